import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import { type KubeCondition, type KubeEvent, kubeControllerRefOf, kubeIdOf, type Pod } from '../objects.ts';
import { nodesInTransition } from './availability.ts';
import {
  causeConfidenceByEvidence,
  fieldEvidenceLine,
  formatNameList,
  formatObjectRef,
  type KubeCause,
  kubectlCommand,
  kubectlDescribeFix,
  kubeEventEvidenceLines,
  relevantFieldFix,
  sanitizeKubeMessage,
} from './cause.ts';
import { firstValueAtFieldPath, locateFields } from './field-paths.ts';
import { type DiagnosisGraph, kubeEventLastSeenAtMs } from './graph.ts';
import { soundsFailing } from './health/conventions.ts';
import { drainGraceMs } from './health/drain-grace.ts';
import { operatorHealthOf } from './health/operators.ts';
import type { CachedKubeObject } from './shapes.ts';
import { resourceEntityOf } from './workloads.ts';

const intended =
  /Suspend|Pause|Hibernat|Stopped|Disabled|ScaledToZero|ScaledDown|Idle|NoTraffic|Cancel|Completed|NotRequested|Deleting|Terminating/i;
const underWay =
  /Progress|Pending|Creating|Provisioning|Initiali[sz]ing|Reconciling|Updating|Upgrading|Issuing|Starting|Waiting|DependencyNotReady|Running/i;

/**
 * An object's `status.conditions`, plus the per-listener conditions of a Gateway and the per-parent conditions of a
 * route.
 */
export const statusConditionsOf = (object: unknown): KubeCondition[] =>
  ['status.conditions', 'status.parents|listeners.conditions']
    .flatMap((path) => locateFields(object, path))
    .flatMap(({ value }) => (Array.isArray(value) ? value : []))
    .filter((one) => typeof one?.type === 'string');

export const isKubeObjectSuspended = ({ spec = {}, metadata }: CachedKubeObject): boolean =>
  spec.suspend === true ||
  spec.paused === true ||
  spec.replicas === 0 ||
  Object.entries(metadata.annotations ?? {}).some(
    ([key, value]) => /paused|hibernation/.test(key) && !/^(false|off)$/.test(value),
  );

/** Whether a failing status condition is neither intended nor likely to pass by itself. */
export function hasStatusLasted(
  graph: DiagnosisGraph,
  object: CachedKubeObject,
  { type, reason = '', lastTransitionTime }: KubeCondition,
): boolean {
  const ageMs = graph.ageMs(lastTransitionTime ?? object.metadata.creationTimestamp);
  // A failed run stays failed forever, so stop reporting it after a day.
  if (intended.test(reason) || (/^(Succeeded|Failed)$/.test(type) && ageMs > 24 * 60 * minuteMs)) return false;
  return ageMs > (underWay.test(reason) && !/fail|err/i.test(reason) ? 15 : 1) * minuteMs;
}

export const formatKubeStatusCondition = ({ type, status, reason, message: detail }: KubeCondition): string =>
  `${type}=${status}${reason ? ` (${sanitizeKubeMessage(String(reason))})` : ''}${detail ? `: ${sanitizeKubeMessage(String(detail))}` : ''}`;

/** Diagnoses an object of a watched kind, whose status conditions follow the naming conventions. */
export function diagnoseFailingStatus(
  graph: DiagnosisGraph,
  ref: ObjectRef,
  object: CachedKubeObject,
): KubeCause | null {
  if (isKubeObjectSuspended(object) || object.metadata.deletionTimestamp) return null;
  if (ref.kind === 'Node' && nodesInTransition(graph).has(ref.name)) return null;
  const failing = statusConditionsOf(object).filter((one) => soundsFailing(one) && hasStatusLasted(graph, object, one));
  const [first] = failing;
  return first
    ? failingStatusCause(graph, ref, object, first.reason ?? first.type, failing.map(formatKubeStatusCondition))
    : null;
}

export function failingStatusCause(
  graph: DiagnosisGraph,
  ref: ObjectRef,
  object: CachedKubeObject,
  reason: string,
  [first, ...rest]: readonly string[],
): KubeCause {
  return {
    type: ref.kind === 'Node' ? 'node-unhealthy' : 'status-failing',
    object: ref,
    entity: ref.kind === 'Node' ? { kind: 'node', id: ref.name } : resourceEntityOf(ref),
    reason: sanitizeKubeMessage(String(reason)),
    summary: templated(phrase('{0} reports {1}'), formatObjectRef(ref), first!),
    evidence: [
      ...rest.slice(0, 3).map((line) => fieldEvidenceLine(ref, 'status', line)),
      ...kubeEventEvidenceLines(graph.events(ref.kind, object)),
    ],
    fix: {
      ...kubectlDescribeFix(ref),
      // To kubectl, `service` is the built-in kind, and `route` may be OpenShift's.
      ...(firstValueAtFieldPath<string>(object, 'apiVersion')?.startsWith('serving.knative.dev/') && {
        command: kubectlCommand(ref, 'describe', `${ref.kind.toLowerCase()}.serving.knative.dev/${ref.name}`),
      }),
    },
    confidence: causeConfidenceByEvidence.reported,
  };
}

/** Kinds whose warnings are handled by another rule, or that emit warnings in normal operation. */
const explainedElsewhere =
  /^(Pod|Node|Deployment|ReplicaSet|StatefulSet|DaemonSet|Job|HorizontalPodAutoscaler|PodDisruptionBudget|Endpoints|EndpointSlice)$/;

/** A controller doubles its retry delay from 5 ms to 1,000 s, which takes 18 retries. Steady retries count up faster. */
function nextWarningWithinMs(count: number, durationMs: number): number {
  const delayMaxMs = 1_000_000;
  const isBackingOff = count >= 15 && count <= 25 + durationMs / delayMaxMs;
  return minuteMs + Math.max(5 * minuteMs, isBackingOff ? Math.min(durationMs, delayMaxMs) : 0);
}

/** Causes for objects about which a controller keeps repeating a warning event. */
export function diagnoseRepeatedWarningEvents(graph: DiagnosisGraph): KubeCause[] {
  return graph.all<KubeEvent>('events').flatMap((event) => {
    const { kind, name, namespace } = event.involvedObject;
    const ref = { kind, namespace: namespace || null, name };
    const lastAtMs = kubeEventLastSeenAtMs(event);
    const durationMs = lastAtMs - Date.parse(event.firstTimestamp ?? event.metadata.creationTimestamp);
    const count = event.series?.count ?? event.count ?? 1;
    const isRepeated =
      count >= 3 && durationMs >= 2 * minuteMs && graph.nowMs - lastAtMs < nextWarningWithinMs(count, durationMs);
    if (!isRepeated || explainedElsewhere.test(kind) || graph.isMissing(ref)) return [];
    if (operatorHealthOf(firstValueAtFieldPath<string>(event, 'involvedObject.apiVersion') ?? '', kind)?.run) return [];
    // Karpenter announces the end of the grace period throughout a drain.
    if (event.reason === 'TerminationGracePeriodExpiring') return [];
    const object = graph.find(ref);
    // Skip suspended objects and unbound PVCs. An unbound PVC is reported only through a pod that waits for it.
    if (
      (kind === 'PersistentVolumeClaim' && object?.status?.phase !== 'Bound') ||
      (object && isKubeObjectSuspended(object))
    )
      return [];
    return {
      type: 'status-failing',
      object: ref,
      entity: resourceEntityOf(ref),
      severity: 4,
      reason: event.reason ?? null,
      summary: templated(
        phrase('{0} reports {1}'),
        formatObjectRef(ref),
        `${event.reason}: ${sanitizeKubeMessage(event.message)}`,
      ),
      evidence: [],
      fix: kubectlDescribeFix(ref),
      confidence: causeConfidenceByEvidence.likely,
    };
  });
}

/**
 * Diagnoses an object whose deletion is blocked by a finalizer. For a pod, the wait is counted from the end of its
 * termination grace period.
 */
export function diagnoseStuckDeletion(
  graph: DiagnosisGraph,
  ref: ObjectRef,
  object: CachedKubeObject,
): KubeCause | null {
  const { deletionTimestamp, finalizers = [] } = object.metadata;
  // The finalizer of a machine waits for its drain and for the cloud.
  const allowedMs = (/^(Node|NodeClaim|\w*Machine)$/.test(ref.kind) ? 10 : 3) * minuteMs;
  if (deletionTimestamp === undefined || graph.ageMs(deletionTimestamp) < allowedMs + drainGraceMs(graph, ref))
    return null;
  const held =
    ref.kind === 'Namespace'
      ? [...finalizers, ...(firstValueAtFieldPath<string[]>(object, 'spec.finalizers') ?? [])]
      : finalizers;
  if (held.length === 0) return null;
  const users = graph
    .workloadsIn(ref.kind === 'PersistentVolumeClaim' ? ref.namespace! : '')
    .flatMap(({ pods }) => pods)
    .filter(({ spec }) => spec.volumes?.some((one) => one.persistentVolumeClaim?.claimName === ref.name));
  const remaining = statusConditionsOf(object).filter(({ type, status }) =>
    type.startsWith('Namespace') ? status === 'True' : /Delet|Drain|Terminat|Detach/.test(type),
  );
  const isBuiltIn = held.every((one) => /^(kubernetes(\.io\/.*)?|foregroundDeletion)$/.test(one));
  return {
    type: 'deletion-stuck',
    object: ref,
    entity: resourceEntityOf(ref),
    severity: 4,
    reason: 'Terminating',
    summary: templated(
      phrase('{0} is stuck in Terminating: it waits for the finalizer {1}'),
      formatObjectRef(ref),
      formatNameList(held),
    ),
    field: { path: finalizers.length > 0 ? 'metadata.finalizers' : 'spec.finalizers', value: formatNameList(held) },
    evidence: [
      ...users
        .slice(0, 3)
        .map(({ metadata }) => templated(phrase('{0} is in use by pod {1}'), formatObjectRef(ref), metadata.name)),
      ...remaining.map((one) => fieldEvidenceLine(ref, 'status', formatKubeStatusCondition(one))),
      ...(ref.kind === 'Node' ? undrainedPodLines(graph, ref) : []),
      ...kubeEventEvidenceLines(graph.events(ref.kind, object), 1),
    ],
    // Nothing shows that a controller is gone rather than waiting, so removing its finalizer is never suggested.
    fix: isBuiltIn
      ? {
          ...kubectlDescribeFix(ref),
          text: templated(
            phrase(
              '{0} is deleted once nothing uses it or remains in it. Save any data that you need before you release it',
            ),
            formatObjectRef(ref),
          ),
        }
      : relevantFieldFix(
          ref,
          'metadata.finalizers',
          templated(
            phrase(
              'Check what the controller of the finalizer waits for, and that it runs. Without its cleanup, a machine, volume or load balancer may be left behind',
            ),
          ),
        ),
    confidence: causeConfidenceByEvidence.proven,
  };
}

function undrainedPodLines(graph: DiagnosisGraph, node: ObjectRef): Statement[] {
  return graph
    .all<Pod>('pods')
    .filter(
      (pod) =>
        pod.spec.nodeName === node.name &&
        pod.status.phase === 'Running' &&
        kubeControllerRefOf(pod)?.kind !== 'DaemonSet',
    )
    .slice(0, 3)
    .map((pod) => templated(phrase('{0} is in use by pod {1}'), formatObjectRef(node), kubeIdOf(pod)));
}
