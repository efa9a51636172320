import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { type HorizontalPodAutoscaler, objectRefOf } from '../objects.ts';
import {
  causeConfidenceByEvidence,
  fieldEvidenceLines,
  formatObjectRef,
  type KubeCause,
  kubectlDescribeFix,
  kubeEventEvidenceLines,
} from './cause.ts';
import { locateFields } from './field-paths.ts';
import type { DiagnosisGraph } from './graph.ts';
import { explainSharedPods } from './progress/shared-pods.ts';
import { danglingReferenceCause, objectReferencesOf } from './references.ts';
import { withExplanation } from './semantics/explanation.ts';
import { formatKubeStatusCondition } from './statuses.ts';
import { DiagnosisSubject } from './subject.ts';
import { type DiagnosedWorkload, desiredPodCountOf, idOfObjectRef, resourceEntityOf } from './workloads.ts';

/**
 * How long an autoscaler may lack metrics before this is reported. Metrics are briefly missing whenever a pod or the
 * metrics server starts.
 */
const metricsGraceMs = 5 * 60_000;

export function diagnoseHorizontalPodAutoscaler(
  graph: DiagnosisGraph,
  autoscaler: HorizontalPodAutoscaler,
): KubeCause | null {
  const object = objectRefOf('HorizontalPodAutoscaler', autoscaler);
  const base = { type: 'autoscaler-failing', object, entity: resourceEntityOf(object) } as const;
  const [reference] = objectReferencesOf(object, autoscaler);
  if (reference === undefined) return null;
  const failing = autoscaler.status?.conditions?.find(
    ({ type, status, reason }) =>
      status === 'False' && /^(AbleToScale|ScalingActive)$/.test(type) && /Failed|Invalid|Ambiguous/.test(reason ?? ''),
  );
  const events = kubeEventEvidenceLines(graph.events(object.kind, autoscaler), 1);
  const missing = danglingReferenceCause(graph, reference);
  if (missing !== null)
    return {
      ...missing,
      ...base,
      reason: failing?.reason ?? missing.reason,
      evidence: [...events, ...missing.evidence],
    };
  const workload = graph.workloads.get(idOfObjectRef(reference.to));
  const { minReplicas = 1, maxReplicas } = autoscaler.spec;
  if (failing === undefined || minReplicas === maxReplicas || (workload && desiredPodCountOf(workload) === 0))
    return null;
  const lacking = workload ? missingRequestsOf(graph, autoscaler, workload) : [];
  const reported = templated(phrase('{0} reports {1}'), formatObjectRef(object), formatKubeStatusCondition(failing));
  const reason = failing.reason ?? null;
  if (workload && lacking.length > 0) {
    const { name, resource } = lacking[0]!;
    return {
      ...base,
      related: [workload.ref],
      reason,
      summary: templated(
        phrase('{0} cannot compute utilization: container {1} of {2} has no resources.requests.{3}'),
        formatObjectRef(object),
        name,
        formatObjectRef(workload.ref),
        resource,
      ),
      evidence: [reported],
      fix: requestFix(new DiagnosisSubject(graph, workload, null, name), resource),
      confidence: causeConfidenceByEvidence.proven,
    };
  }
  if (graph.ageMs(failing.lastTransitionTime) < (/Metric/.test(reason ?? '') ? metricsGraceMs : 0)) return null;
  const evidence = fieldEvidenceLines(object, autoscaler, 'spec.scaleTargetRef|metrics');
  const cause: KubeCause = {
    ...base,
    severity: 4,
    reason,
    summary: reported,
    evidence,
    fix: kubectlDescribeFix(object),
    confidence: causeConfidenceByEvidence.reported,
  };
  const shared = workload && explainSharedPods(graph, workload, formatKubeStatusCondition(failing));
  return shared ? withExplanation(cause, shared) : cause;
}

function requestFix(subject: DiagnosisSubject, resource: string): KubeCause['fix'] {
  const text = templated(phrase('Give the container a {0} request that fits its use'), resource);
  const patch = { resources: { requests: { [resource]: resource === 'cpu' ? '100m' : '128Mi' } } };
  return subject.containerFix(text, patch, {
    path: `resources.requests.${resource}`,
    isShownWrong: true,
    isExample: true,
    hint: text,
  });
}

function missingRequestsOf(graph: DiagnosisGraph, autoscaler: HorizontalPodAutoscaler, workload: DiagnosedWorkload) {
  const utilised = locateFields(autoscaler, 'spec.metrics.resource').flatMap(({ value }) => {
    const { name, target } = value as { name: string; target: { type: string } };
    return target.type === 'Utilization' ? name : [];
  });
  const spec = new DiagnosisSubject(graph, workload, workload.pods[0]).spec;
  return utilised.flatMap((resource) =>
    spec.containers
      .filter(({ resources }) => !(resources?.requests?.[resource] ?? resources?.limits?.[resource]))
      .map(({ name }) => ({ name, resource })),
  );
}
