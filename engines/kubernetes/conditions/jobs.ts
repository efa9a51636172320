import { Cron } from 'croner';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { type CronJob, isConditionTrue, type KubeCondition, kubeControllerRefOf, objectRefOf } from '../objects.ts';
import {
  causeConfidenceByEvidence,
  fieldEvidenceLine,
  fieldEvidenceLines,
  formatObjectRef,
  type KubeCause,
  kubectlCommand,
  kubectlPatchFix,
  kubectlTarget,
  kubeEventEvidenceLines,
  sanitizeKubeMessage,
} from './cause.ts';
import { explainErrorLines, lastLogLines, logEvidenceLine } from './containers.ts';
import { findUpstreamKubeCause } from './dependencies.ts';
import { firstValueAtFieldPath, locateFields } from './field-paths.ts';
import type { DiagnosisGraph } from './graph.ts';
import { diagnosePodFailure } from './pods.ts';
import type { CachedKubeObject } from './shapes.ts';
import { DiagnosisSubject } from './subject.ts';
import {
  compareKubeObjectsNewestFirst,
  type DiagnosedWorkload,
  isPodLive,
  kubeObjectCreatedAtMs,
} from './workloads.ts';

/** A one-off Job or bare pod that failed longer ago than this is not reported. */
export const jobFailureRetentionMs = 24 * 3_600_000;
/** Number of failed attempts at which a Job that is still retrying is reported. */
const attemptsMin = 4;

/**
 * Container names that suggest a sidecar. Only these are blamed for blocking a Job, because ordinary parallel
 * containers may finish hours apart.
 */
const sidecarName = /sidecar|proxy|istio|envoy|linkerd|agent|log|fluent|forward|ship|export|metric|collector|vault/;

const failureOf = ({ status }: CachedKubeObject): KubeCondition | undefined =>
  status?.conditions?.find((one) => (one.type === 'Failed' || one.type === 'FailureTarget') && one.status === 'True');

const isFinished = (job: CachedKubeObject): boolean =>
  failureOf(job) !== undefined || isConditionTrue(job.status?.conditions, 'Complete');

/**
 * The workload's failed Job, if any. Looks at the newest Job that has either finished or failed several attempts
 * without a success.
 */
export function failedJobOf(
  graph: DiagnosisGraph,
  { ref, object, children }: DiagnosedWorkload,
): CachedKubeObject | undefined {
  if (object?.spec?.suspend === true) return undefined;
  const isFailing = (job: CachedKubeObject) =>
    (firstValueAtFieldPath<number>(job, 'status.failed') ?? 0) >= attemptsMin &&
    !firstValueAtFieldPath(job, 'status.succeeded');
  const job = children.find((one) => isFinished(one) || isFailing(one));
  if (job === undefined || isConditionTrue(job.status?.conditions, 'Complete')) return undefined;
  // Ignore the failure if the CronJob has succeeded since. The successful Job itself may have been deleted by the
  // history limit.
  if (Date.parse(firstValueAtFieldPath(object, 'status.lastSuccessfulTime') ?? '') > kubeObjectCreatedAtMs(job))
    return undefined;
  return ref.kind === 'Job' && graph.ageMs(failureOf(job)?.lastTransitionTime) > jobFailureRetentionMs
    ? undefined
    : job;
}

export const failedPodOf = ({ pods }: DiagnosedWorkload, job: CachedKubeObject) =>
  pods
    .filter((pod) => kubeControllerRefOf(pod)?.uid === job.metadata.uid && pod.status.phase === 'Failed')
    .sort(compareKubeObjectsNewestFirst)[0];

export function jobRunCause(graph: DiagnosisGraph, workload: DiagnosedWorkload): KubeCause | null {
  const job = failedJobOf(graph, workload);
  if (job === undefined)
    return (
      sidecarCause(graph, workload) ??
      blockedCause(graph, workload) ??
      missedDeadlineCause(graph, workload) ??
      replacedRunsCause(workload)
    );
  const failure = failureOf(job);
  const ref = objectRefOf('Job', job);
  const reason = failure?.reason ?? 'BackOff';
  const failed = failure
    ? templated(phrase('{0} failed with {1}: {2}'), formatObjectRef(ref), reason, sanitizeKubeMessage(failure.message))
    : templated(
        phrase('{0} has failed {1} times and is still retrying'),
        formatObjectRef(ref),
        firstValueAtFieldPath<number>(job, 'status.failed')!,
      );
  const pod = reason === 'DeadlineExceeded' ? undefined : failedPodOf(workload, job);
  if (pod !== undefined) {
    const cause = diagnosePodFailure(graph, workload, pod);
    const isOwn = cause.type === 'container-crashing' || cause.type === 'pod-evicted';
    return { ...cause, ...(isOwn && { type: 'run-failed', reason }), evidence: [...cause.evidence, failed] };
  }
  const subject = new DiagnosisSubject(graph, workload);
  const logTail = lastLogLines(subject);
  const explanation = explainErrorLines(subject, logTail);
  const deadline = reason === 'DeadlineExceeded' ? job.spec?.activeDeadlineSeconds : undefined;
  const path = `${workload.ref.kind === 'CronJob' ? 'spec.jobTemplate.' : ''}spec.activeDeadlineSeconds`;
  const behind = findUpstreamKubeCause(subject, logTail, true);
  if (behind !== null) return { ...behind, evidence: [failed, ...logTail.map(logEvidenceLine), ...behind.evidence] };
  return {
    ...explanation,
    type: 'run-failed',
    object: workload.ref,
    reason,
    summary: failed,
    field: deadline === undefined ? undefined : { path, value: String(deadline) },
    evidence: [
      ...logTail.map(logEvidenceLine),
      ...kubeEventEvidenceLines(graph.events('Job', job).filter((one) => one.reason !== reason)),
      ...explanation.evidence,
    ],
    ...(deadline !== undefined && {
      fix: { text: templated(phrase('Raise activeDeadlineSeconds, or find out why the run takes so long')) },
    }),
    confidence:
      logTail.length > 0 || deadline !== undefined
        ? causeConfidenceByEvidence.reported
        : causeConfidenceByEvidence.symptom,
  };
}

/** How long a Job's sidecar may keep running after the main container has completed. */
const sidecarGraceMs = 3 * 60_000;

/** Reports a Job that cannot finish because a sidecar keeps running after the main container has completed. */
function sidecarCause(graph: DiagnosisGraph, workload: DiagnosedWorkload): KubeCause | null {
  for (const pod of workload.pods.filter(isPodLive)) {
    const statuses = pod.status.containerStatuses ?? [];
    // A mesh may inject its proxy as the first container.
    const first = pod.spec.containers.find(({ name }) => !/proxy|sidecar/.test(name)) ?? pod.spec.containers[0];
    const main = statuses.find(({ name }) => name === first?.name);
    const exit = main?.state?.terminated;
    const running = statuses.find(({ state }) => state?.running);
    if (exit?.exitCode !== 0 || running === undefined || !sidecarName.test(running.name)) continue;
    if (graph.ageMs(exit.finishedAt) < sidecarGraceMs) continue;
    const subject = new DiagnosisSubject(graph, workload, pod, running.name);
    return {
      type: 'run-blocked',
      object: subject.ref,
      reason: 'NotReady',
      summary: templated(
        phrase('{0} is still running after container {1} has completed, so the Job never completes'),
        subject.name,
        main!.name,
      ),
      evidence: fieldEvidenceLines(workload.ref, workload.object, 'spec.concurrencyPolicy'),
      fix: { text: templated(phrase('Make it a native sidecar: an init container with restartPolicy Always')) },
      confidence: causeConfidenceByEvidence.reported,
    };
  }
  return null;
}

/** A running Job counts as hung once `concurrencyPolicy: Forbid` has skipped this many scheduled runs because of it. */
const skippedMin = 5;

function blockedCause(graph: DiagnosisGraph, workload: DiagnosedWorkload): KubeCause | null {
  const { ref, object, children, pods } = workload;
  const [active, before] = children;
  if (object?.spec?.concurrencyPolicy !== 'Forbid' || object.spec.suspend || !active || isFinished(active)) return null;
  const tookMs =
    Date.parse(firstValueAtFieldPath(before, 'status.completionTime') ?? '') -
      (before ? kubeObjectCreatedAtMs(before) : 0) || 0;
  const ageMs = graph.ageMs(active.metadata.creationTimestamp);
  const isBounded = active.spec?.activeDeadlineSeconds !== undefined || active.spec?.suspend === true;
  if (
    isBounded ||
    ageMs < 2 * tookMs ||
    !(scheduledAtMs(object as CronJob, kubeObjectCreatedAtMs(active), skippedMin) < graph.nowMs)
  )
    return null;
  const job = objectRefOf('Job', active);
  return {
    type: 'run-blocked',
    object: ref,
    reason: 'JobAlreadyActive',
    summary: templated(
      phrase('{0} skips its runs because {1} is still running'),
      formatObjectRef(ref),
      formatObjectRef(job),
    ),
    field: { path: 'spec.concurrencyPolicy', value: 'Forbid' },
    evidence: [
      ...lastLogLines(new DiagnosisSubject(graph, workload, pods.toSorted(compareKubeObjectsNewestFirst)[0])).map(
        logEvidenceLine,
      ),
      ...fieldEvidenceLines(ref, object, 'spec.schedule'),
      ...pods
        .filter(isPodLive)
        .flatMap((pod) =>
          (pod.status.containerStatuses ?? []).map(({ name, state = {} }) =>
            fieldEvidenceLine(objectRefOf('Pod', pod), `containerStatuses[name=${name}]`, Object.keys(state).join()),
          ),
        )
        .slice(0, 4),
    ],
    fix: {
      text: templated(
        phrase(
          'Check whether {0} still makes progress; deleting it loses its unfinished work. activeDeadlineSeconds bounds later runs',
        ),
        formatObjectRef(job),
      ),
      command: kubectlCommand(job, 'describe', kubectlTarget(job)),
    },
    confidence: causeConfidenceByEvidence.likely,
  };
}

/** When the `count`th run after `sinceMs` is due. */
function scheduledAtMs({ spec }: CronJob, sinceMs: number, count: number): number {
  try {
    const runs = new Cron(spec.schedule, { timezone: spec.timeZone ?? 'UTC' }).nextRuns(count, new Date(sinceMs));
    return runs.at(-1)?.getTime() ?? Number.NaN;
  } catch {
    // The schedule is unknown if the cron parser rejects it, as it does `@every 1h`, which Kubernetes accepts.
    return Number.NaN;
  }
}

/** The CronJob controller may need this long to notice that a run is due. */
const startingDeadlineMinS = 10;

/** Reports a CronJob that has missed two runs, and whose deadline leaves the controller no time to start one. */
function missedDeadlineCause(graph: DiagnosisGraph, { ref, object, children }: DiagnosedWorkload): KubeCause | null {
  const deadlineS = Number(object?.spec?.startingDeadlineSeconds);
  if (!object || !(deadlineS < startingDeadlineMinS) || object.spec?.suspend || !children.every(isFinished))
    return null;
  const sinceMs = unchangedSinceMs(object, 'status.lastScheduleTime');
  if (!(scheduledAtMs(object as CronJob, sinceMs, 2) + 1_000 * startingDeadlineMinS < graph.nowMs)) return null;
  const path = 'spec.startingDeadlineSeconds';
  return {
    type: 'run-failed',
    object: ref,
    reason: 'MissSchedule',
    summary: templated(
      phrase('{0} misses its runs: startingDeadlineSeconds ({1}) passes before the controller starts them'),
      formatObjectRef(ref),
      deadlineS,
    ),
    field: { path, value: `${deadlineS}` },
    evidence: [
      ...kubeEventEvidenceLines(graph.events(ref.kind, object)),
      ...fieldEvidenceLines(ref, object, 'spec.schedule'),
    ],
    fix: kubectlPatchFix(ref, path, { pointer: '/spec/startingDeadlineSeconds', value: 60 }, true),
    confidence: causeConfidenceByEvidence.proven,
  };
}

/** Warns of a CronJob whose runs are each deleted by the next. Some use `Replace` to restart an endless task. */
function replacedRunsCause({ ref, object, children }: DiagnosedWorkload): KubeCause | null {
  const [active] = children;
  if (object?.spec?.concurrencyPolicy !== 'Replace' || object.spec.suspend || !active || isFinished(active))
    return null;
  const sinceMs = unchangedSinceMs(object, 'status.lastSuccessfulTime');
  if (!(scheduledAtMs(object as CronJob, sinceMs, skippedMin) <= kubeObjectCreatedAtMs(active))) return null;
  return {
    type: 'run-blocked',
    object: ref,
    reason: null,
    isWarning: true,
    evidence: [],
    summary: templated(
      phrase('No recent run of {0} has completed: concurrencyPolicy Replace deletes each when the next is due'),
      formatObjectRef(ref),
    ),
    confidence: causeConfidenceByEvidence.likely,
  };
}

/** The later of a time in the status and the last edit: a CronJob that was just resumed has missed nothing. */
function unchangedSinceMs(object: CachedKubeObject, statusPath: string): number {
  const times = [statusPath, 'metadata.creationTimestamp', 'metadata.managedFields.time'].flatMap((path) =>
    locateFields(object, path),
  );
  return Math.max(...times.map(({ value }) => Date.parse(String(value))));
}
