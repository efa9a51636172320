import { hasOngoingErrors, hasPersistentErrors } from '../../../model/logs/error-lines.ts';
import { errorSignatureOf } from '../../../model/logs/error-signatures.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { homeostatAnnotationOf, isSchedulingGated, type KubeEvent, statusConditionOf } from '../objects.ts';
import { admissionCause, admissionRefusalOf } from './admission.ts';
import { failingContainer, isDownByRollout, nodesInTransition, overduePods } from './availability.ts';
import {
  causeConfidenceByEvidence,
  fieldEvidenceLines,
  formatObjectRef,
  type KubeCause,
  kubectlDescribeFix,
  kubeEventEvidenceLines,
} from './cause.ts';
import { explainErrorLines, lastLogLines, logEvidenceLine } from './containers.ts';
import { slowedByLimitCause, throttledContainersOf } from './cpu-throttling.ts';
import { calledServiceEvidenceLines, calledWorkloadsOf, findUpstreamKubeCause } from './dependencies.ts';
import { firstValueAtFieldPath } from './field-paths.ts';
import { type DiagnosisGraph, kubeEventLastSeenAtMs } from './graph.ts';
import { jobFailureRetentionMs, jobRunCause } from './jobs.ts';
import { distinctLogLines } from './log-lines.ts';
import { diagnosePodFailure, evictionOrRejectionCause } from './pods.ts';
import { explainByController } from './progress/explain-by-controller.ts';
import { danglingReferenceCause, objectReferencesOf } from './references.ts';
import { explainBySpec } from './semantics/explain-by-spec.ts';
import { serviceBackendsOf } from './services.ts';
import type { DiagnosedService } from './shapes.ts';
import { areErrorsSteady } from './steady-errors.ts';
import { DiagnosisSubject } from './subject.ts';
import {
  compareKubeObjectsNewestFirst,
  type DiagnosedWorkload,
  declaredPodSpecOf,
  desiredPodCountOf,
  idOfObjectRef,
  isBatchWorkload,
  isPodLive,
  isPodReady,
  workloadEntitiesOf,
} from './workloads.ts';

const recentMs = 10 * 60_000;
/** Maximum number of pods diagnosed per workload. Further pods usually fail for the same reasons. */
const podsExplainedMax = 5;

/** Why a workload is unavailable, fails or logs errors. Empty if it is in its intended state. */
export function diagnoseKubeWorkload(graph: DiagnosisGraph, workload: DiagnosedWorkload): KubeCause[] {
  const key = `causes ${workload.id}`;
  // Cache the result per workload. It is an empty list while the diagnosis runs, so that workloads that depend on each
  // other cause no endless recursion.
  const found = graph.once<{ causes: KubeCause[] | null }>(key, () => ({ causes: null }));
  if (found.causes !== null) return found.causes;
  found.causes = [];
  const isLeaving =
    workload.object?.metadata.deletionTimestamp ??
    graph.namespaceOf(workload.ref.namespace)?.metadata.deletionTimestamp;
  if (!isLeaving) found.causes = causesOf(graph, workload);
  return found.causes;
}

function causesOf(graph: DiagnosisGraph, workload: DiagnosedWorkload): KubeCause[] {
  const refusal = admissionRefusalOf(graph, workload);
  const pods = overduePods(graph, workload).slice(0, podsExplainedMax);
  const explained = (cause: KubeCause) => explainByController(new DiagnosisSubject(graph, workload), cause);
  const unavailable = [
    ...(refusal === null ? [] : [explained(admissionCause(new DiagnosisSubject(graph, workload), refusal))]),
    ...pods.map((pod) => {
      const cause = diagnosePodFailure(graph, workload, pod);
      const isSymptom =
        /^(container-crashing|probe-failing|replicas-unavailable)$/.test(cause.type) &&
        cause.confidence < causeConfidenceByEvidence.proven;
      const subject = new DiagnosisSubject(graph, workload, pod, failingContainer(graph, pod)?.name);
      return explainByController(subject, isSymptom ? throughCallees(subject, lastLogLines(subject), cause) : cause);
    }),
  ];
  if (unavailable.length > 0) return unavailable.map((cause) => withDrainingStrategy(graph, workload, cause));
  const stalled = isBatchWorkload(workload)
    ? jobRunCause(graph, workload)
    : (endedPodsCause(graph, workload) ?? missingPodsCause(graph, workload));
  if (stalled && !stalled.isWarning) return [explained(stalled)];
  const logged = loggedCause(graph, workload) ?? governingServiceCause(graph, workload);
  // A broken dependency says more than the CPU that the retries use.
  const slowed = logged && logged.type !== 'errors-logged' ? null : slowedByLimitCause(graph, workload);
  return [stalled, slowed, logged]
    .filter((one) => one !== null)
    .sort((a, b) => Number(a.isWarning ?? 0) - Number(b.isWarning ?? 0));
}

/** Names the setting that let a rolling update end every old pod first. A rollback restores only the template. */
function withDrainingStrategy(graph: DiagnosisGraph, workload: DiagnosedWorkload, cause: KubeCause): KubeCause {
  const atOnce = firstValueAtFieldPath(workload.object, 'spec.strategy.rollingUpdate.maxUnavailable');
  if (!(atOnce === '100%' || Number(atOnce) >= desiredPodCountOf(workload)) || !isDownByRollout(graph, workload))
    return cause;
  const line = templated(
    phrase('maxUnavailable is {0}, so the rollout ended every old pod first. Lower it; a rollback does not'),
    String(atOnce),
  );
  return { ...cause, evidence: [line, ...cause.evidence] };
}

/**
 * If the workload's errors name a dependency that is itself failing, returns the dependency's cause. Otherwise returns
 * the workload's own cause, with added evidence about the dependency.
 */
function throughCallees(subject: DiagnosisSubject, lines: readonly string[], own: KubeCause): KubeCause {
  const { graph } = subject;
  for (const callee of calledWorkloadsOf(subject, lines)) {
    const timesOut = lines.some((line) => errorSignatureOf(line)?.id === 'timeout');
    const cause =
      diagnoseKubeWorkload(graph, callee).find(({ isWarning }) => !isWarning) ??
      (timesOut ? throttledContainersOf(graph, callee)[0]?.cause : undefined);
    const isServing = callee.pods.some(isPodReady) && overduePods(graph, callee).length > 0;
    if (cause === undefined || isServing) continue;
    return { entity: workloadEntitiesOf(callee)[0]!, ...cause, evidence: [...cause.evidence, own.summary] };
  }
  return { ...own, evidence: [...own.evidence, ...calledServiceEvidenceLines(subject, lines)] };
}

/** Whether these are the leftover pods of a run that the agent has replaced, such as a failed Spark driver's executors. */
function wasResubmitted(graph: DiagnosisGraph, { ref }: DiagnosedWorkload): boolean {
  const owners = graph.find(ref)?.metadata.ownerReferences ?? [];
  return owners.some(({ uid }) =>
    graph.snapshot.custom.some((one) => one.metadata.uid === uid && homeostatAnnotationOf(one, 'retried-as')),
  );
}

/** Reports a failed pod that has no controller, or a workload whose pods the kubelet keeps evicting or rejecting. */
function endedPodsCause(graph: DiagnosisGraph, workload: DiagnosedWorkload): KubeCause | null {
  const ended = workload.pods
    .filter((pod) => !isPodLive(pod) && !pod.metadata.deletionTimestamp)
    .sort(compareKubeObjectsNewestFirst);
  const ageMs = (pod: (typeof ended)[number]) =>
    graph.ageMs(
      statusConditionOf(pod.status.conditions, 'Ready')?.lastTransitionTime ?? pod.metadata.creationTimestamp,
    );
  if (workload.ref.kind === 'Pod' && ended[0]?.status.phase === 'Failed')
    return ageMs(ended[0]) < jobFailureRetentionMs && !wasResubmitted(graph, workload)
      ? diagnosePodFailure(graph, workload, ended[0])
      : null;
  const reports = ended.flatMap((pod) => {
    const { reason, message } = graph.events('Pod', pod).find((one) => one.reason === 'Evicted') ?? pod.status;
    return reason && !/Shutdown|Terminated|Preempt/.test(reason) && ageMs(pod) < recentMs
      ? { pod, reason, message }
      : [];
  });
  // Require evicted pods with at least two different creation times. Pods created and evicted together are a single
  // event, and their replacements may be healthy.
  const isRepeated =
    new Set(reports.map(({ pod }) => pod.metadata.creationTimestamp)).size >= 2 && workload.object !== null;
  const [last] = reports;
  if (!last || !isRepeated) return null;
  const subject = new DiagnosisSubject(graph, workload, last.pod);
  return explainBySpec(subject, evictionOrRejectionCause(subject, last.reason, last.message));
}

/** Reports a workload whose controller does not create the missing pods, when no admission error explains why. */
function missingPodsCause(graph: DiagnosisGraph, workload: DiagnosedWorkload): KubeCause | null {
  const { ref, object, pods } = workload;
  const wanted = desiredPodCountOf(workload);
  if (object === null || ref.kind === 'Pod' || object.spec?.paused || pods.some(isSchedulingGated)) return null;
  const ready = pods.filter(isPodReady).length;
  if (ready + (ref.kind === 'DaemonSet' ? nodesInTransition(graph).size : 0) >= wanted) return null;
  const subject = new DiagnosisSubject(graph, workload);
  // Check for a `nodeName` that names a missing node. Such pods are deleted and recreated too quickly to be reported as
  // unavailable.
  const pinned =
    subject.spec.nodeName &&
    subject.references.flatMap((one) => (one.to.kind === 'Node' && danglingReferenceCause(graph, one)) || [])[0];
  if (pinned) return pinned;
  const times = [
    object.metadata.creationTimestamp,
    ...(object.metadata.managedFields ?? []).map(({ time }) => time),
    ...pods.map(({ metadata }) => metadata.deletionTimestamp ?? metadata.creationTimestamp),
  ];
  const changedAtMs = graph.snapshot.changesOf(ref)[0]?.atMs ?? 0;
  const isSettled = times.every((time) => graph.ageMs(time) > 180_000) && graph.nowMs - changedAtMs > 180_000;
  const lostMs =
    graph.ageMs(statusConditionOf(object.status?.conditions, 'Available')?.lastTransitionTime) ||
    Number.POSITIVE_INFINITY;
  const isCounted = (firstValueAtFieldPath<number>(object, 'status.readyReplicas|numberReady') ?? 0) < wanted;
  if (!isSettled || !isCounted || lostMs < 180_000 || pods.some((pod) => isPodLive(pod) && !isPodReady(pod)))
    return null;
  const events = graph
    .events(ref.kind, object)
    .filter((one: KubeEvent) => graph.nowMs - kubeEventLastSeenAtMs(one) < recentMs);
  return {
    type: 'replicas-unavailable',
    object: ref,
    reason: null,
    summary: templated(
      phrase('{0} has {1} of {2} replicas ready, and its controller creates no more'),
      formatObjectRef(ref),
      ready,
      wanted,
    ),
    evidence: [...kubeEventEvidenceLines(events), ...fieldEvidenceLines(ref, object, 'status.conditions.message')],
    fix: kubectlDescribeFix(ref),
    confidence: causeConfidenceByEvidence.symptom,
  };
}

/** The cause for a workload whose pods are ready but keep logging errors. */
function loggedCause(graph: DiagnosisGraph, workload: DiagnosedWorkload): KubeCause | null {
  let warning: KubeCause | null = null;
  for (const excerpt of graph.snapshot.logsOf(workload.id)) {
    if (excerpt.previous || !hasOngoingErrors(excerpt) || graph.nowMs - excerpt.readAtMs > recentMs) continue;
    const pod = workload.pods.find((one) => one.metadata.name === excerpt.pod);
    if (pod === undefined || !isPodReady(pod)) continue;
    const subject = new DiagnosisSubject(graph, workload, pod, excerpt.container);
    const lastAtMs = excerpt.errors.at(-1)!.atMs;
    const lines = distinctLogLines(
      excerpt.errors.filter(({ atMs }, index, all) => lastAtMs - atMs < 60_000 || index >= all.length - 3),
      3,
    );
    const summary = templated(
      phrase('{0} is ready but keeps logging errors: {1}'),
      subject.name,
      lines.findLast(errorSignatureOf) ?? lines.at(-1)!,
    );
    const isSettled = hasPersistentErrors(excerpt);
    const behind = findUpstreamKubeCause(subject, lines, isSettled);
    if (behind !== null && (isSettled || !behind.suspected))
      return { ...behind, evidence: [summary, ...behind.evidence] };
    const isStarting = (callee: DiagnosedWorkload) =>
      !callee.pods.some(isPodReady) && diagnoseKubeWorkload(graph, callee).length === 0;
    if (!isSettled || calledWorkloadsOf(subject, lines).some(isStarting)) continue;
    const explanation = explainErrorLines(subject, lines);
    const context = distinctLogLines(excerpt.last, 2).filter(
      (line) => !excerpt.errors.some(({ text }) => text === line),
    );
    const cause = throughCallees(subject, lines, {
      ...explanation,
      type: 'errors-logged',
      object: subject.ref,
      reason: null,
      summary,
      evidence: [
        ...[...lines.filter((line) => line !== (lines.findLast(errorSignatureOf) ?? lines.at(-1))), ...context].map(
          logEvidenceLine,
        ),
        ...explanation.evidence,
      ],
      confidence: lines.some(errorSignatureOf) ? causeConfidenceByEvidence.likely : causeConfidenceByEvidence.symptom,
      suspected: true,
    });
    if (cause.summary !== summary) return cause;
    const explained = explainBySpec(subject, cause);
    if (!areErrorsSteady(subject, excerpt, cause)) return explained;
    warning ??= { ...explained, isWarning: true };
  }
  return warning && (governingServiceCause(graph, workload) ?? warning);
}

/**
 * Reports a StatefulSet whose `spec.serviceName` names a missing Service, if its pods appear to need their DNS names.
 */
function governingServiceCause(graph: DiagnosisGraph, workload: DiagnosedWorkload): KubeCause | null {
  const { ref, object } = workload;
  const [reference] =
    ref.kind === 'StatefulSet' && desiredPodCountOf(workload) > 0 ? objectReferencesOf(ref, object) : [];
  const cause = reference && danglingReferenceCause(graph, reference);
  if (!cause || graph.ageMs(object!.metadata.creationTimestamp) < 60_000) return null;
  const isHeadless = (service: DiagnosedService) =>
    service.spec.clusterIP === 'None' &&
    serviceBackendsOf(graph, service).some((one) => idOfObjectRef(one.workload.ref) === workload.id);
  const isAddressed = declaredPodSpecOf(workload).addresses.some(({ host }) =>
    host.split('.').slice(1).includes(reference.to.name),
  );
  return isAddressed || graph.all<DiagnosedService>('services', ref.namespace).some(isHeadless)
    ? { ...cause, severity: 4 }
    : null;
}
