import type { PaceOfChange, RolloutPace } from '../../../model/cluster/rollout-pace.ts';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import type { DiagnosisGraph } from '../conditions/graph.ts';
import { matchingNodes, untoleratedTaints } from '../conditions/node-fit.ts';
import type { PodSpec } from '../conditions/shapes.ts';
import type { KubeChangeHistory } from '../history/change-history.ts';
import { kubeWorkloadKinds } from '../history/change-traits.ts';
import type { KubeFieldDifference } from '../history/diff.ts';
import { objectAtSideOfChange } from '../history/restore.ts';
import { isNodeStateTaint, type KubeNode, type WorkloadController } from '../objects.ts';
import { setsStrategy, strategyPaceOf } from './strategy.ts';

/**
 * How a workload rolls out toward either side of a change, which may itself set the strategy, the count or the nodes.
 * @param object the whole object, at either side
 */
export function paceOfChange(
  graph: DiagnosisGraph,
  ref: ObjectRef,
  object: object,
  differences: readonly KubeFieldDifference[],
): { pace?: PaceOfChange } {
  const live = kubeWorkloadKinds.includes(ref.kind) ? graph.find<WorkloadController>(ref) : undefined;
  if (live === undefined || !('spec' in object)) return {};
  const specAt = (side: keyof PaceOfChange) =>
    (objectAtSideOfChange(object, differences, side) as WorkloadController).spec;
  const nodesAt = (side: keyof PaceOfChange) =>
    new Set(ref.kind === 'DaemonSet' ? daemonNodesOf(graph, specAt(side).template.spec as PodSpec) : []);
  const toward = (side: keyof PaceOfChange, from: keyof PaceOfChange): RolloutPace => {
    const nodes = nodesAt(side);
    const status = { ...live.status, desiredNumberScheduled: nodes.size || (live.status.desiredNumberScheduled ?? 0) };
    const pace = strategyPaceOf(ref.kind, { ...live, spec: specAt(side), status });
    // Without access to the nodes, any change of placement may remove every pod.
    const isBlind = graph.all('nodes').length === 0 && differences.some(({ at }) => placement.test(`${at[3]}`));
    const dropped = isBlind ? status.desiredNumberScheduled : nodesAt(from).difference(nodes).size;
    return { ...pace, ...(setsStrategy(differences) && { slowest: pace.atOnce }), ...(dropped > 0 && { dropped }) };
  };
  return { pace: { before: toward('before', 'after'), after: toward('after', 'before') } };
}

const placement = /^(nodeSelector|affinity|tolerations)$/;

/** The DaemonSet controller adds tolerations for the taints that describe a node's condition. */
const daemonNodesOf = (graph: DiagnosisGraph, spec: PodSpec): KubeNode[] =>
  matchingNodes(graph, spec).filter((node) => untoleratedTaints(spec, node).every(isNodeStateTaint));

/** Most reverts leave the workload's pace as it is, and are spared the cost of building the graph. */
export function paceOfRevert(
  graph: () => DiagnosisGraph,
  history: KubeChangeHistory,
  id: string,
): { pace?: PaceOfChange } {
  const { change, edits: differences = [] } = history.find(id) ?? {};
  const mayDiffer = setsStrategy(differences) || differences.some(({ at }) => at[1] === 'replicas');
  if (change === undefined || !(mayDiffer || change.object.kind === 'DaemonSet')) return {};
  return paceOfChange(graph(), change.object, history.copyOf(change.object), differences);
}
