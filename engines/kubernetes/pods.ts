import { totalLimitsOf } from '../../model/cluster/containers.ts';
import type { Instance, PendingReason, ProcessExit, Volume } from '../../model/inventory.ts';
import { isBetweenCrashes } from '../shared/between-crashes.ts';
import { activeStatusesOf, podContainersOf } from './containers.ts';
import {
  type ContainerStatus,
  isConditionTrue,
  isIntentionallyPending,
  type KubeCondition,
  kubeControllerRefOf,
  type Pod,
  statusConditionOf,
} from './objects.ts';
import { podPlacementOf } from './state/pod-placement.ts';
import { isStrimziPod, strimziRollTimeoutMs } from './strimzi/pod-sets.ts';

/** The kubelet's waiting reasons from which a container does not recover by itself. */
const waitingReasons: Readonly<Record<string, PendingReason>> = {
  ErrImagePull: 'image',
  ImagePullBackOff: 'image',
  InvalidImageName: 'image',
  ErrImageNeverPull: 'image',
  CreateContainerConfigError: 'config',
  CreateContainerError: 'config',
  RunContainerError: 'config',
};

export interface PodContext {
  /** The pod's instance id, which a replacement pod inherits. */
  readonly id: string;
  readonly workloadId: string;
  readonly version: string | null;
  /** The pod's latest event message; null if there is none. */
  readonly lastEvent: string | null;
  readonly volumes: readonly Volume[];
  /** How long pods of the workload may take to become ready, unless their probes allow more. */
  readonly startAllowedMs: number;
  readonly nowMs: number;
}

export function podToInstance(pod: Pod, context: PodContext): Instance {
  const { id, workloadId, version, volumes } = context;
  const { metadata, spec, status } = pod;
  const statuses = activeStatusesOf(pod);
  const containers = podContainersOf(pod);
  const hasSeveral = containers.length > 1 || statuses.length > 1;
  return {
    id,
    name: metadata.name,
    workloadId,
    nodeId: spec.nodeName ?? null,
    ...stateOf(pod, context),
    // The API server sets the deletion timestamp to the end of the grace period.
    ...(metadata.deletionTimestamp !== undefined && { graceEndsAtMs: Date.parse(metadata.deletionTimestamp) }),
    ...(isPinnedToNode(pod) && { pinned: true }),
    ...(kubeControllerRefOf(pod)?.kind === 'DaemonSet' && { perNode: true }),
    ...(isStrimziPod(pod) && { restartDelayMs: strimziRollTimeoutMs }),
    ...(volumes.length > 0 && { volumes }),
    placement: podPlacementOf(pod),
    ready: isConditionTrue(status.conditions, 'Ready'),
    generation: metadata.uid,
    startedAtMs: startedAtMs(statuses),
    restarts: statuses.reduce((sum, { restartCount }) => sum + restartCount, 0),
    exits: statuses.flatMap((container) => exitsOf(container, hasSeveral)).sort((a, b) => a.atMs - b.atMs),
    networkAttached: true,
    ...totalLimitsOf(containers),
    ...(containers.length > 1 && { containers }),
    version,
    labels: metadata.labels ?? {},
  };
}

/**
 * The pod's overall state. If its containers are in different states, the one that keeps the pod from working is
 * reported.
 */
function stateOf(pod: Pod, context: PodContext): Pick<Instance, 'state' | 'pending'> {
  const { metadata, status } = pod;
  const { lastEvent } = context;
  if (status.reason === 'Evicted') return { state: 'evicted' };
  if (metadata.deletionTimestamp !== undefined) return { state: 'terminating' };
  if (status.phase === 'Succeeded' || status.phase === 'Failed') return { state: 'stopped' };
  const waiting = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])].flatMap(
    ({ state }) => state?.waiting ?? [],
  );
  if (waiting.some(({ reason }) => reason === 'CrashLoopBackOff')) return { state: 'crash-looping' };
  for (const { reason = '', message } of waiting) {
    const why = waitingReasons[reason];
    if (why !== undefined) return { state: 'pending', pending: { reason: why, detail: message ?? reason } };
  }
  if (isIntentionallyPending(pod)) return { state: 'starting' };
  const unscheduled = status.conditions?.find(({ type, status: is }) => type === 'PodScheduled' && is === 'False');
  if (unscheduled !== undefined) return { state: 'pending', pending: unscheduledFor(unscheduled) };
  if (status.phase === 'Unknown') return { state: 'unknown' };
  if (status.phase === 'Running' && waiting.length === 0) return whileRunning(pod, context);
  return lastEvent !== null && /volume|mount/i.test(lastEvent)
    ? { state: 'pending', pending: { reason: 'volume', detail: lastEvent } }
    : { state: 'starting' };
}

/** A Deployment's default progress deadline. */
const startMaxMs = 600_000;

/**
 * The state of a pod in phase `Running`. That phase also covers a pod between container restarts and a pod that has
 * never been ready.
 */
function whileRunning(pod: Pod, { startAllowedMs, nowMs }: PodContext): Pick<Instance, 'state' | 'pending'> {
  const { spec, status } = pod;
  const containerStatuses = activeStatusesOf(pod);
  if (isPodBetweenCrashes(pod, nowMs)) return { state: 'crash-looping' };
  const ended = containerStatuses.filter(({ state }) => state?.terminated !== undefined);
  if (ended.length > 0)
    return { state: ended.some(({ restartCount }) => restartCount > 1) ? 'crash-looping' : 'starting' };
  const ready = statusConditionOf(status.conditions, 'Ready');
  const sinceMs = startedAtMs(containerStatuses) ?? nowMs;
  // Allow 2 s of slack: the timestamps have second resolution, and the kubelet updates the Ready condition shortly
  // after a restart.
  const wasNeverReady = ready?.status !== 'True' && Date.parse(ready?.lastTransitionTime ?? '') <= sinceMs + 2_000;
  if (!wasNeverReady) return { state: 'running' };
  const allowedMs = Math.max(spec.probesAllowMs ?? 0, Math.min(startAllowedMs, startMaxMs));
  if (nowMs - sinceMs < allowedMs) return { state: 'starting' };
  // A pod that is still not ready after its allowed startup time is reported as pending for up to 10 min, so that a
  // slow pod is not evicted.
  const detail = `readiness probe has not passed within ${Math.round(allowedMs / 1_000)} s of the start`;
  return nowMs - sinceMs < startMaxMs
    ? { state: 'pending', pending: { reason: 'other', detail } }
    : { state: 'running' };
}

/** Whether a container runs at the moment, but keeps exiting. */
export function isPodBetweenCrashes(pod: Pod, nowMs: number): boolean {
  return activeStatusesOf(pod).some(({ restartCount, state, lastState }) => {
    if (restartCount < 2 || state?.running === undefined) return false;
    const { startedAt = '', finishedAt = '' } = lastState?.terminated ?? {};
    return isBetweenCrashes(
      Date.parse(finishedAt) - Date.parse(startedAt),
      nowMs - Date.parse(state.running.startedAt),
    );
  });
}

/** Whether a pod cannot move to another node: a DaemonSet pod, a static pod or a pod without a controller. */
export const isPinnedToNode = (pod: Pod): boolean =>
  ['DaemonSet', 'Node', undefined].includes(kubeControllerRefOf(pod)?.kind);

function unscheduledFor({ message = '' }: KubeCondition): NonNullable<Instance['pending']> {
  const reason = /PersistentVolumeClaim|volume node affinity/i.test(message) ? 'volume' : 'unschedulable';
  return { reason, detail: message || null };
}

/** The time since which all containers have been running; null if any is not. */
function startedAtMs(statuses: readonly ContainerStatus[]): number | null {
  const starts = statuses.map(({ state }) => Date.parse(state?.running?.startedAt ?? ''));
  return starts.length === 0 || starts.some(Number.isNaN) ? null : Math.max(...starts);
}

/** A container's known exits: the previous one, and the current one if the container has not restarted yet. */
function exitsOf({ name, state, lastState }: ContainerStatus, isNamed: boolean): ProcessExit[] {
  return [lastState?.terminated, state?.terminated].flatMap((ended) => {
    const atMs = Date.parse(ended?.finishedAt ?? '');
    if (ended === undefined || Number.isNaN(atMs)) return [];
    const reason = ended.reason === 'OOMKilled' ? 'out-of-memory' : 'exited';
    return [{ atMs, code: ended.exitCode, reason, ...(isNamed && { container: name }) }];
  });
}
