import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { matchesLabelSelector } from '../../label-selector.ts';
import type { DisruptionBudget, HorizontalPodAutoscaler, KubeLabelSelector, KubeNode, Pod } from '../../objects.ts';
import { overduePods } from '../availability.ts';
import {
  causeConfidenceByEvidence,
  fieldEvidenceLines,
  formatNameList,
  formatObjectRef,
  type KubeCause,
} from '../cause.ts';
import type { DiagnosisGraph } from '../graph.ts';
import type { CauseExplanation } from '../semantics/explanation.ts';
import { type DiagnosedWorkload, isPodLive } from '../workloads.ts';

const selects = (selector: unknown, { metadata }: Pod): boolean =>
  Boolean(selector) && matchesLabelSelector(selector as KubeLabelSelector, metadata.labels ?? {});

/** Explains a failing autoscaler by a second autoscaler or workload that claims the same pods. */
export function explainSharedPods(
  graph: DiagnosisGraph,
  workload: DiagnosedWorkload,
  message: string,
): CauseExplanation | null {
  const { ref, object } = workload;
  const isAmbiguous = message.includes('AmbiguousSelector');
  const names = graph
    .all<HorizontalPodAutoscaler>('horizontalpodautoscalers', ref.namespace)
    .filter(({ spec: { scaleTargetRef: to } }) => to.kind === ref.kind && to.name === ref.name)
    .map(({ metadata }) => metadata.name);
  if (isAmbiguous && names.length > 1)
    return {
      why: templated(
        phrase('The autoscalers {0} all target {1}, so none of them scales it'),
        formatNameList(names),
        formatObjectRef(ref),
      ),
      fix: { text: templated(phrase('Merge them into one autoscaler with all their metrics')) },
    };
  const other = graph
    .workloadsIn(ref.namespace)
    .find((one) => one !== workload && one.pods.some((pod) => selects(object?.spec?.selector, pod)));
  if (other === undefined || !(isAmbiguous || message.includes('missing request'))) return null;
  return {
    why: templated(
      phrase('The selector of {0} overlaps with the pods of {1}, which its autoscaler counts too'),
      formatObjectRef(ref),
      formatObjectRef(other.ref),
    ),
    evidence: fieldEvidenceLines(ref, object, 'spec.selector'),
    fix: { text: templated(phrase('Give the two workloads labels that tell their pods apart')) },
  };
}

/** Warns of a pod on a cordoned node that its disruption budgets never let go. */
export function blockedEvictionCauses(graph: DiagnosisGraph): KubeCause[] {
  const cordoned = new Set(
    graph.all<KubeNode>('nodes').flatMap(({ spec, metadata }) => (spec.unschedulable ? metadata.name : [])),
  );
  if (cordoned.size === 0) return [];
  return [...graph.workloads.values()].flatMap((workload) => {
    const pod = workload.pods.find(
      (one) => isPodLive(one) && one.status.phase === 'Running' && cordoned.has(one.spec.nodeName!),
    );
    if (pod === undefined || workload.ref.kind === 'DaemonSet') return [];
    const budgets = graph
      .all<DisruptionBudget>('poddisruptionbudgets', workload.ref.namespace)
      .filter(({ spec }) => selects(spec.selector, pod));
    const keepsUnready = ({ spec, status = {} }: DisruptionBudget) =>
      spec.unhealthyPodEvictionPolicy !== 'AlwaysAllow' && (status.currentHealthy ?? 0) < (status.desiredHealthy ?? 0);
    if (budgets.length < 2 && !(budgets.some(keepsUnready) && overduePods(graph, workload).includes(pod))) return [];
    const text =
      budgets.length > 1
        ? phrase('Pod {0} cannot be evicted from node {1}: more than one PodDisruptionBudget selects it ({2})')
        : phrase(
            'The unready pod {0} cannot be evicted from node {1}: PodDisruptionBudget {2} is not met, and its unhealthyPodEvictionPolicy is not AlwaysAllow',
          );
    return {
      type: 'deletion-stuck',
      object: workload.ref,
      isWarning: true,
      reason: null,
      evidence: [],
      summary: templated(
        text,
        pod.metadata.name,
        pod.spec.nodeName!,
        formatNameList(budgets.map(({ metadata }) => metadata.name)),
      ),
      confidence: causeConfidenceByEvidence.proven,
    };
  });
}
