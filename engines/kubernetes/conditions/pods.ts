import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import {
  type ContainerStatus,
  type KubeEvent,
  type KubeNode,
  objectRefOf,
  type Pod,
  statusConditionOf,
} from '../objects.ts';
import {
  containerStatusesOf,
  failingContainer,
  isCrashing,
  lastTerminationOf,
  nodesInTransition,
} from './availability.ts';
import {
  causeConfidenceByEvidence,
  formatObjectRef,
  type KubeCause,
  kubectlDescribeFix,
  kubeEventEvidenceLines,
  sanitizeKubeMessage,
} from './cause.ts';
import {
  containerStartCause,
  crashCause,
  explainErrorLines,
  imagePullCause,
  lastLogLines,
  logEvidenceLine,
  oomKillCause,
  withMemoryHint,
} from './containers.ts';
import { findUpstreamKubeCause } from './dependencies.ts';
import type { DiagnosisGraph } from './graph.ts';
import { kubeletKillCause } from './kubelet-kills.ts';
import { mountErrorEndedAtMs } from './mount-errors.ts';
import { diagnoseProbeFailure, latestProbeFailureEvent } from './probes.ts';
import { danglingReferenceCause, missingKeyOrPortCause, missingObjectCause } from './references.ts';
import { diagnoseUnschedulablePod } from './scheduling.ts';
import { explainBySpec } from './semantics/explain-by-spec.ts';
import { diagnoseUnusablePvc, volumeEvidenceLines } from './storage.ts';
import { DiagnosisSubject } from './subject.ts';
import type { DiagnosedWorkload } from './workloads.ts';

/** The best explanation of why a pod is unavailable or has failed, checking from the node up to the container. */
export function diagnosePodFailure(graph: DiagnosisGraph, workload: DiagnosedWorkload, pod: Pod): KubeCause {
  const status = failingContainer(graph, pod);
  const subject = new DiagnosisSubject(graph, workload, pod, status?.name);
  return explainBySpec(subject, symptomOf(subject, pod, status));
}

function symptomOf(subject: DiagnosisSubject, pod: Pod, status: ContainerStatus | undefined): KubeCause {
  const { graph } = subject;
  const events = graph
    .events('Pod', pod)
    .filter((event) => mountErrorEndedAtMs(graph, subject.workload, pod, event) === null)
    .filter(({ involvedObject: { fieldPath } }) => !status || !fieldPath || fieldPath.includes(`{${status.name}}`));
  if (pod.status.reason !== undefined && pod.status.phase === 'Failed')
    return evictionOrRejectionCause(subject, pod.status.reason, pod.status.message);
  const waits = status === undefined || status.state?.waiting?.reason?.startsWith('CreateContainerConfig');
  const found = nodeCause(subject) ?? (waits ? referenceCause(subject, events) : null);
  if (found !== null) return found;
  if (pod.spec.nodeName === undefined) return diagnoseUnschedulablePod(subject);
  return status === undefined ? sandboxCause(subject, events) : containerCause(subject, status, events);
}

/** The cause for a pod that the kubelet has evicted or rejected. */
export function evictionOrRejectionCause(subject: DiagnosisSubject, reason: string, detail = ''): KubeCause {
  if (reason !== 'Evicted') return containerStartCause(subject, reason, detail);
  const paths = /emptydir/i.test(detail) ? ['volumes.emptyDir.sizeLimit'] : ['container.resources'];
  const [field] = subject.fields(...paths);
  return {
    type: 'pod-evicted',
    object: subject.workload.ref,
    reason,
    summary: templated(phrase('{0} was evicted: {1}'), subject.name, sanitizeKubeMessage(detail)),
    field,
    evidence: lastLogLines(subject).slice(-2).map(logEvidenceLine),
    fix: subject.relevantFieldFix(field),
    confidence: causeConfidenceByEvidence.proven,
  };
}

function nodeCause({ graph, pod }: DiagnosisSubject): KubeCause | null {
  const node = graph.find<KubeNode>({ kind: 'Node', namespace: null, name: pod!.spec.nodeName ?? '' });
  const ready = statusConditionOf(node?.status.conditions, 'Ready');
  if (node === undefined || ready === undefined || ready.status === 'True') return null;
  if (nodesInTransition(graph).get(node.metadata.name) === 'joining') return null;
  const object = objectRefOf('Node', node);
  return {
    type: 'node-unhealthy',
    object,
    entity: { kind: 'node', id: object.name },
    reason: 'NodeNotReady',
    summary: templated(phrase('{0} is NotReady: {1}'), formatObjectRef(object), sanitizeKubeMessage(ready.message)),
    evidence: kubeEventEvidenceLines(graph.events('Node', node)),
    fix: kubectlDescribeFix(object),
    confidence: causeConfidenceByEvidence.proven,
  };
}

/**
 * The cause for a pod that references a missing object. Secrets are never read; the kubelet's message names a missing
 * one.
 */
function referenceCause(subject: DiagnosisSubject, events: readonly KubeEvent[]): KubeCause | null {
  const { graph, pod } = subject;
  if (pod!.status.phase !== 'Pending' && subject.container === undefined) return null;
  const waiting = containerStatusesOf(pod!).flatMap(({ state }) => state?.waiting ?? []);
  const reports = [
    ...waiting,
    ...events.filter(({ reason }) => reason === 'FailedMount' || reason === 'FailedScheduling'),
  ];
  const needed = subject.references.filter(
    ({ to, isOptional }) => !isOptional && (to.kind === 'PersistentVolumeClaim' || pod!.spec.nodeName !== undefined),
  );
  const causes = needed.flatMap((reference) => {
    const { to, keys } = reference;
    const isAbsent = (detail = '') => detail.toLowerCase().includes(`${to.kind.toLowerCase()} "${to.name}" not found`);
    const lacked = (detail = '') =>
      keys.find(
        (key) =>
          detail.includes(`key ${key} in ${to.kind} ${to.namespace}/${to.name}`) || detail.endsWith(`key: ${key}`),
      );
    const report = reports.find((one) => isAbsent(one.message) || lacked(one.message));
    const key = lacked(report?.message);
    const reported = () =>
      key === undefined
        ? missingObjectCause(graph, reference)
        : missingKeyOrPortCause(reference, templated(phrase('key {0}'), key), []);
    const cause = danglingReferenceCause(graph, reference) ?? (report && !graph.find(to) ? reported() : null);
    if (cause === null) return [];
    const detail = report
      ? [templated(phrase('{0} cannot start: {1}'), subject.name, sanitizeKubeMessage(report.message))]
      : [];
    return { ...cause, reason: report?.reason ?? cause.reason, evidence: [...detail, ...cause.evidence] };
  });
  const [first, ...others] = causes;
  return first
    ? { ...first, evidence: [...first.evidence, ...others.slice(0, 3).map(({ summary }) => summary)] }
    : null;
}

/**
 * Diagnoses an unready pod that has no failing container. Its volumes, its network or a readiness gate may be blocking
 * it.
 */
function sandboxCause(subject: DiagnosisSubject, events: readonly KubeEvent[]): KubeCause {
  const { pod } = subject;
  const gate = statusConditionOf(pod!.status.conditions, 'Ready')?.reason === 'ReadinessGatesNotReady';
  const event = events.find(({ reason }) => reason !== 'FailedScheduling');
  if (pod!.status.phase === 'Pending' && event !== undefined) {
    const cause = containerStartCause(subject, event.reason ?? '', event.message ?? '');
    if (!/Mount|Attach|Volume/.test(event.reason ?? '')) return cause;
    const [field] = subject.fields('volumes');
    const evidence = volumeEvidenceLines(subject);
    return (
      diagnoseUnusablePvc(subject) ?? {
        ...cause,
        type: 'volume-unavailable',
        field,
        fix: subject.relevantFieldFix(field),
        evidence,
      }
    );
  }
  const state = statusConditionOf(pod!.status.conditions, 'Ready')?.message ?? pod!.status.phase ?? '';
  const [field] = gate ? subject.fields('readinessGates') : [];
  return {
    type: 'replicas-unavailable',
    object: subject.ref,
    reason: gate ? 'ReadinessGatesNotReady' : (containerStatusesOf(pod!)[0]?.state?.waiting?.reason ?? null),
    summary: templated(phrase('{0} is not ready: {1}'), subject.name, sanitizeKubeMessage(state)),
    field,
    evidence: kubeEventEvidenceLines(events),
    fix: subject.relevantFieldFix(field) ?? kubectlDescribeFix(objectRefOf('Pod', pod!)),
    confidence: gate ? causeConfidenceByEvidence.proven : causeConfidenceByEvidence.symptom,
  };
}

function containerCause(subject: DiagnosisSubject, status: ContainerStatus, events: readonly KubeEvent[]): KubeCause {
  const { graph, pod, container } = subject;
  const { reason = '', message: detail = '' } = status.state?.waiting ?? {};
  if (/Image/.test(reason)) return imagePullCause(subject, status, events);
  const exit = lastTerminationOf(status);
  const hasEnded = exit !== undefined && (status.state?.running === undefined || isCrashing(graph, pod!, status));
  if (hasEnded && /StartError|CannotRun/.test(exit.reason ?? ''))
    return containerStartCause(subject, exit.reason!, exit.message ?? detail);
  const hook = events.find((one) => one.reason === 'FailedPostStartHook');
  if (hook && hasEnded)
    return containerStartCause(subject, hook.reason!, `${hook.message} ${/Hook/.test(reason) ? detail : ''}`);
  if (/Err/.test(reason)) return containerStartCause(subject, reason, detail);
  if (hasEnded && exit.reason === 'OOMKilled') return oomKillCause(subject);
  const own = hasEnded ? exitCause(subject, status, events) : runningCause(subject, events);
  const isOwnFault = own.type === 'probe-failing' && own.confidence === causeConfidenceByEvidence.proven;
  const probed =
    container?.readinessProbe && !hasEnded ? (latestProbeFailureEvent(events, 'readinessProbe')?.message ?? []) : [];
  const behind = isOwnFault ? null : findUpstreamKubeCause(subject, [lastLogLines(subject), probed].flat(), true);
  return behind === null
    ? own
    : { ...behind, evidence: [own.summary, ...behind.evidence, ...own.evidence.slice(0, 3)] };
}

function exitCause(subject: DiagnosisSubject, status: ContainerStatus, events: readonly KubeEvent[]): KubeCause {
  const exit = lastTerminationOf(status)!;
  const killed = kubeletKillCause(subject, status, events);
  if (killed !== null) return killed;
  const crash = crashCause(subject, status, events);
  return exit.exitCode === 137 ? withMemoryHint(subject, crash) : crash;
}

function runningCause(subject: DiagnosisSubject, events: readonly KubeEvent[]): KubeCause {
  const { container, isInit } = subject;
  const probes = (['readinessProbe', 'startupProbe'] as const).filter((name) => container?.[name]);
  const probe = probes.find((name) => latestProbeFailureEvent(events, name)) ?? probes[0];
  if (probe !== undefined) return diagnoseProbeFailure(subject, probe, events);
  const logTail = lastLogLines(subject);
  const explanation = explainErrorLines(subject, logTail);
  return {
    ...explanation,
    type: 'replicas-unavailable',
    object: subject.ref,
    reason: isInit ? 'PodInitializing' : 'ContainersNotReady',
    summary: templated(phrase('{0} is still running and holds up the start of the pod'), subject.name),
    field: subject.fields('container.command', 'container.args')[0],
    evidence: [...logTail.map(logEvidenceLine), ...kubeEventEvidenceLines(events), ...explanation.evidence],
    confidence: causeConfidenceByEvidence.likely,
  };
}
