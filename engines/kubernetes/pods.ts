import type { Exit, Instance, PendingReason, Volume } from '../../model/inventory.ts';
import {
  type Condition,
  type Container,
  type ContainerStatus,
  conditionOf,
  controllerOf,
  isQueued,
  isTrue,
  type Pod,
} from './objects.ts';
import { quantityOf } from './quantity.ts';
import { isStrimziPod, rollWithinMs } from './strimzi/pod-sets.ts';

/** Reasons for which a container waits and will not start by itself, as kubelets write them. */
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
  /** The place that the pod fills. */
  readonly id: string;
  readonly workloadId: string;
  readonly version: string | null;
  /** What the engine's parts have said of it last; null where they said nothing. */
  readonly said: string | null;
  readonly volumes: readonly Volume[];
  /** How long pods of its workload may take to become ready, unless their probes allow more. */
  readonly startAllowedMs: number;
  readonly nowMs: number;
}

export function toInstance(pod: Pod, context: PodContext): Instance {
  const { id, workloadId, version, volumes } = context;
  const { metadata, spec, status } = pod;
  const statuses = status.containerStatuses ?? [];
  return {
    id,
    name: metadata.name,
    workloadId,
    nodeId: spec.nodeName ?? null,
    ...stateOf(pod, context),
    // The API server sets it to the end of the grace period.
    ...(metadata.deletionTimestamp !== undefined && { graceEndsAtMs: Date.parse(metadata.deletionTimestamp) }),
    ...(isPinned(pod) && { pinned: true }),
    ...(controllerOf(pod)?.kind === 'DaemonSet' && { perNode: true }),
    ...(isStrimziPod(pod) && { restartDelayMs: rollWithinMs }),
    ...(volumes.length > 0 && { volumes }),
    ready: isTrue(status.conditions, 'Ready'),
    generation: metadata.uid,
    startedAtMs: startedAtMs(statuses),
    restarts: statuses.reduce((sum, { restartCount }) => sum + restartCount, 0),
    exits: statuses.flatMap(exitsOf).sort((a, b) => a.atMs - b.atMs),
    networkAttached: true,
    cpuLimitCores: limitOf(spec.containers, 'cpu'),
    memoryLimitBytes: limitOf(spec.containers, 'memory'),
    version,
    labels: metadata.labels ?? {},
  };
}

/** A pod has as many states as containers; the one that keeps it from working is told. */
function stateOf(pod: Pod, context: PodContext): Pick<Instance, 'state' | 'pending'> {
  const { metadata, status } = pod;
  const { said } = context;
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
  if (isQueued(pod)) return { state: 'starting' };
  const unscheduled = status.conditions?.find(({ type, status: is }) => type === 'PodScheduled' && is === 'False');
  if (unscheduled !== undefined) return { state: 'pending', pending: unscheduledFor(unscheduled) };
  if (status.phase === 'Unknown') return { state: 'unknown' };
  if (status.phase === 'Running' && waiting.length === 0) return whileRunning(pod, context);
  return said !== null && /volume|mount/i.test(said)
    ? { state: 'pending', pending: { reason: 'volume', detail: said } }
    : { state: 'starting' };
}

/** As long as a deployment waits for a new pod, unless it is told otherwise. */
const startMaxMs = 600_000;

/** A pod is `Running` also between two starts of a container, and before it has ever been ready. */
function whileRunning(
  { spec, status }: Pod,
  { startAllowedMs, nowMs }: PodContext,
): Pick<Instance, 'state' | 'pending'> {
  const { conditions, containerStatuses = [] } = status;
  const ended = containerStatuses.filter(({ state }) => state?.terminated !== undefined);
  if (ended.length > 0)
    return { state: ended.some(({ restartCount }) => restartCount > 1) ? 'crash-looping' : 'starting' };
  const ready = conditionOf(conditions, 'Ready');
  const sinceMs = startedAtMs(containerStatuses) ?? nowMs;
  // Times are whole seconds, and a kubelet notes a restart a moment after it.
  const wasNeverReady = ready?.status !== 'True' && Date.parse(ready?.lastTransitionTime ?? '') <= sinceMs + 2_000;
  if (!wasNeverReady) return { state: 'running' };
  const allowedMs = Math.max(spec.probesAllowMs ?? 0, Math.min(startAllowedMs, startMaxMs));
  if (nowMs - sinceMs < allowedMs) return { state: 'starting' };
  // An overdue pod is reported, and not yet evicted: it may only be slow.
  const detail = `readiness probe has not passed within ${Math.round(allowedMs / 1_000)} s of the start`;
  return nowMs - sinceMs < startMaxMs
    ? { state: 'pending', pending: { reason: 'other', detail } }
    : { state: 'running' };
}

/** Those of daemon sets, what a kubelet starts by itself, and what nobody keeps. */
export const isPinned = (pod: Pod): boolean => ['DaemonSet', 'Node', undefined].includes(controllerOf(pod)?.kind);

function unscheduledFor({ message = '' }: Condition): NonNullable<Instance['pending']> {
  const reason = /PersistentVolumeClaim|volume node affinity/i.test(message) ? 'volume' : 'unschedulable';
  return { reason, detail: message || null };
}

/** Since when all of its containers run; null while one does not. */
function startedAtMs(statuses: readonly ContainerStatus[]): number | null {
  const starts = statuses.map(({ state }) => Date.parse(state?.running?.startedAt ?? ''));
  return starts.length === 0 || starts.some(Number.isNaN) ? null : Math.max(...starts);
}

/** Kubelets keep the last end of each container, and the present one where it has not been started again. */
function exitsOf({ state, lastState }: ContainerStatus): Exit[] {
  return [lastState?.terminated, state?.terminated].flatMap((ended) => {
    const atMs = Date.parse(ended?.finishedAt ?? '');
    if (ended === undefined || Number.isNaN(atMs)) return [];
    return [{ atMs, code: ended.exitCode, reason: ended.reason === 'OOMKilled' ? 'out-of-memory' : 'exited' }];
  });
}

/** Of all containers together; null where one of them has no limit. */
export function limitOf(containers: readonly Container[], resource: 'cpu' | 'memory'): number | null {
  let sum = 0;
  for (const { resources } of containers) {
    const limit = quantityOf(resources?.limits?.[resource]);
    if (limit === null) return null;
    sum += limit;
  }
  return sum;
}
