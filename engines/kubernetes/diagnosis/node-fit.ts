import type { ObjectRef } from '../../../model/condition.ts';
import { matchesNodeChoice, nodeNameKey } from '../../../model/placement.ts';
import type { KubeNode } from '../objects.ts';
import { type NodeSelector, toNodeChoice } from '../state/specs.ts';
import { matchesLabelSelector } from '../vetoes.ts';
import { firstValueAtFieldPath } from './field-paths.ts';
import type { DiagnosisGraph } from './graph.ts';
import { objectReferencesOf } from './references.ts';
import type { KubeNodeTaint, PodSpec } from './shapes.ts';

export const requiredAffinity = 'requiredDuringSchedulingIgnoredDuringExecution';

export const matchesNodeSelector = ({ nodeSelector = {} }: PodSpec, { metadata }: KubeNode): boolean =>
  matchesLabelSelector({ matchLabels: nodeSelector }, metadata.labels ?? {});

const matchesAffinity = (selector: NodeSelector | undefined, { metadata }: KubeNode): boolean =>
  selector === undefined ||
  matchesNodeChoice(toNodeChoice(selector), { ...metadata.labels, [nodeNameKey]: metadata.name });

export function untoleratedTaints({ tolerations = [] }: PodSpec, node: KubeNode): KubeNodeTaint[] {
  const isTolerated = (taint: KubeNodeTaint) =>
    tolerations.some(
      ({ key, operator, value = '', effect }) =>
        (!key || key === taint.key) &&
        (!effect || effect === taint.effect) &&
        (operator === 'Exists' || value === (taint.value ?? '')),
    );
  // A controller adds the taint for a cordon, but the scheduler does not wait for it.
  const { taints = [], unschedulable } = node.spec;
  const cordon = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };
  const all = unschedulable ? [...taints.filter(({ key }) => key !== cordon.key), cordon] : taints;
  return all.filter((taint) => taint.effect !== 'PreferNoSchedule' && !isTolerated(taint));
}

export function matchingNodes(graph: DiagnosisGraph, spec: PodSpec, nodes = graph.all<KubeNode>('nodes')): KubeNode[] {
  const affinity = firstValueAtFieldPath<NodeSelector>(spec, `affinity.nodeAffinity.${requiredAffinity}`);
  return nodes.filter((node) => matchesNodeSelector(spec, node) && matchesAffinity(affinity, node));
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
  return nodes.filter((node) => affinities.every((one) => matchesAffinity(one, node)));
}
