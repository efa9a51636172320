import { fullLoad, isTaintTolerated, matchesNodeChoice, nodeLoadWith } from '../../../model/cluster/placement.ts';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { matchesLabelSelector } from '../label-selector.ts';
import type { KubeNode } from '../objects.ts';
import { nodeNeedsOf, nodeSchedulingOf, selectableLabelsOf, taintsOf } from '../state/pod-placement.ts';
import { type NodeSelector, type PlacedPodSpec, toNodeChoice } from '../state/specs.ts';
import { firstValueAtFieldPath } from './field-paths.ts';
import type { DiagnosisGraph } from './graph.ts';
import { objectReferencesOf } from './references.ts';
import type { KubeNodeTaint, PodSpec } from './shapes.ts';

export const requiredAffinity = 'requiredDuringSchedulingIgnoredDuringExecution';

export const matchesNodeSelector = ({ nodeSelector = {} }: PodSpec, { metadata }: KubeNode): boolean =>
  matchesLabelSelector({ matchLabels: nodeSelector }, metadata.labels ?? {});

/* The diagnosis types only the fields that it shows, but holds the same whole spec as the guard's placement. */
const needsOf = (spec: PodSpec) => nodeNeedsOf(spec as PlacedPodSpec);

export const untoleratedTaints = (spec: PodSpec, node: KubeNode): KubeNodeTaint[] =>
  taintsOf(node.spec).filter((taint) => !isTaintTolerated(taint, needsOf(spec).tolerations));

export const matchingNodes = (graph: DiagnosisGraph, spec: PodSpec, nodes = graph.all<KubeNode>('nodes')): KubeNode[] =>
  nodes.filter((node) => matchesNodeChoice(needsOf(spec).nodes, selectableLabelsOf(node)));

/** The nodes that a pod selects, and whose taints it tolerates. */
export const usableNodes = (graph: DiagnosisGraph, spec: PodSpec, nodes?: KubeNode[]): KubeNode[] =>
  matchingNodes(graph, spec, nodes).filter((node) => untoleratedTaints(spec, node).length === 0);

/** Whether the pod would fit on the node if that were empty. A machine that is starting may not state its size yet. */
export function isLargeEnough(node: KubeNode, spec: PodSpec): boolean {
  const { allocatable } = nodeSchedulingOf(node);
  return allocatable.cpu === undefined || nodeLoadWith(needsOf(spec), { pods: 1, ...allocatable }) < fullLoad;
}

/** The nodes from which all the bound volumes of a pod spec can be reached. */
export function nodesOfVolumes(
  graph: DiagnosisGraph,
  owner: ObjectRef,
  spec: PodSpec,
  nodes: readonly KubeNode[],
): KubeNode[] {
  const affinities = objectReferencesOf(owner, spec, 'spec')
    .filter(({ to }) => to.kind === 'PersistentVolumeClaim')
    .map(({ to }) =>
      graph.find({ kind: 'PersistentVolume', namespace: null, name: `${graph.find(to)?.spec?.volumeName ?? ''}` }),
    )
    .map((volume) => firstValueAtFieldPath<NodeSelector>(volume, 'spec.nodeAffinity.required'));
  return nodes.filter((node) =>
    affinities.every((affinity) => !affinity || matchesNodeChoice(toNodeChoice(affinity), selectableLabelsOf(node))),
  );
}
