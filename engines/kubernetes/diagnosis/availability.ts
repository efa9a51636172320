import { type ContainerStatus, conditionOf, isQueued, isTrue, type Pod } from '../objects.ts';
import { startAllowances } from '../startup.ts';
import type { Graph } from './graph.ts';
import { valueAt } from './paths.ts';
import { isBatch, isLive, isReady, newestFirst, type Workload, wantedOf } from './workloads.ts';

const secondMs = 1_000;
const minuteMs = 60_000;

/** How long a pod may stay in each state before it counts as unavailable. */
const patience = {
  /** The kubelet or the scheduler has reported an error that needs a change to go away. */
  error: 10 * secondMs,
  /** A cluster autoscaler may be adding a node. */
  capacity: 2 * minuteMs,
  /** A container may crash a few times while its dependencies start. */
  crashing: 75 * secondMs,
  /** It was ready, or a warning event says why it does not start. */
  warned: minuteMs,
  /** It starts, and nothing says that it fails. */
  starting: 4 * minuteMs,
  /** It may be pulling a large image. */
  creating: 8 * minuteMs,
} as const;

const waitsForError = /Err|Invalid|ImagePullBackOff|CannotRun/;

export const statusesOf = ({ status }: Pod): ContainerStatus[] => [
  ...(status.initContainerStatuses ?? []),
  ...(status.containerStatuses ?? []),
];

export const lastExitOf = ({ state, lastState }: ContainerStatus) => state?.terminated ?? lastState?.terminated;

const isDone = ({ state, ready }: ContainerStatus, pod: Pod): boolean =>
  state?.terminated?.exitCode === 0 && (ready || pod.spec.restartPolicy !== 'Always');

/** It has restarted repeatedly, and its current run is not much longer than the one before. */
export function isCrashing(graph: Graph, pod: Pod, container: ContainerStatus): boolean {
  const exit = lastExitOf(container);
  if (exit === undefined || isDone(container, pod)) return false;
  if (container.restartCount < (exit.reason === 'OOMKilled' ? 1 : 2)) return false;
  const startedAt = container.state?.running?.startedAt;
  if (startedAt === undefined) return true;
  const ranMs = Date.parse(exit.finishedAt ?? '') - Date.parse(exit.startedAt ?? '');
  const limitMs = Math.min(2 * ranMs + 10 * secondMs, 15 * minuteMs);
  return container.restartCount >= 2 && ranMs < 30 * minuteMs && graph.ageMs(startedAt) < limitMs;
}

/** The container that keeps the pod from being ready: a failing one before one that only waits its turn. */
export function failingContainer(graph: Graph, pod: Pod): ContainerStatus | undefined {
  const all = statusesOf(pod);
  const hasFailed = ({ state }: ContainerStatus) => (state?.terminated?.exitCode ?? 0) !== 0;
  return (
    all.find(({ state }) => waitsForError.test(state?.waiting?.reason ?? '')) ??
    all.find((one) => isCrashing(graph, pod, one)) ??
    (pod.status.containerStatuses ?? []).find(hasFailed) ??
    all.find(hasFailed) ??
    all.find((one) => !one.ready && !isDone(one, pod) && one.state?.waiting === undefined)
  );
}

function isOverdue(graph: Graph, workload: Workload, pod: Pod): boolean {
  const { conditions } = pod.status;
  const all = statusesOf(pod);
  const crashing = all.filter((one) => isCrashing(graph, pod, one));
  if (crashing.some((one) => one.restartCount >= (lastExitOf(one)?.reason === 'OOMKilled' ? 2 : 4))) return true;
  if (isTrue(conditions, 'Ready')) return crashing.some(({ restartCount }) => restartCount >= 3);
  const ageMs = graph.ageMs(pod.metadata.creationTimestamp);
  if (pod.spec.nodeName === undefined) {
    if (isQueued(pod)) return false;
    const mayPass = /Insufficient|Too many pods|unbound|^$/.test(
      conditionOf(conditions, 'PodScheduled')?.message ?? '',
    );
    return ageMs > (mayPass ? patience.capacity : 3 * patience.error);
  }
  if (all.some(({ state }) => waitsForError.test(state?.waiting?.reason ?? ''))) return ageMs > patience.error;
  const unreadyMs = graph.ageMs(conditionOf(conditions, 'Ready')?.lastTransitionTime) || ageMs;
  if (crashing.length > 0) return unreadyMs > patience.crashing || crashing.some((one) => one.restartCount >= 3);
  const started = all.flatMap(({ state }) => state?.running?.startedAt ?? []);
  if (started.length === 0)
    return unreadyMs > (graph.events('Pod', pod).length > 0 ? patience.warned : patience.creating);
  if (isBatch(workload) && pod.status.phase === 'Running') return false;
  const wasReady = pod.status.phase === 'Running' && started.every((at) => graph.ageMs(at) > unreadyMs + 2 * secondMs);
  return unreadyMs > (wasReady ? patience.warned : startPatienceMs(graph, workload, pod));
}

/** What its probes allow, what its ready replicas took, and a progress deadline that its owner has set. */
function startPatienceMs(graph: Graph, workload: Workload, pod: Pod): number {
  const members = workload.pods.map((one) => ({ workloadId: workload.id, pod: one }));
  const tookMs = graph.once(`start ${workload.id}`, () => startAllowances(members, []).get(workload.id)!);
  const deadlineS = valueAt<number>(workload.object, 'spec.progressDeadlineSeconds') ?? 600;
  const isDefault = deadlineS === 600 || deadlineS === 2 ** 31 - 1;
  // A server that answers its probe with 404 has started, and lacks the path.
  const isMisdirected = graph.events('Pod', pod).some(({ message = '' }) => /statuscode: 40[145]/.test(message));
  const ownMs = isDefault ? Math.max(tookMs, isMisdirected ? 0 : patience.starting) : secondMs * deadlineS;
  return Math.max(ownMs, (pod.spec.probesAllowMs ?? 0) + 30 * secondMs);
}

/** Its pods that are unavailable for longer than they may be, the newest first. */
export function overduePods(graph: Graph, workload: Workload): Pod[] {
  return graph.once(`overdue ${workload.id}`, () =>
    workload.pods.filter((pod) => isLive(pod) && isOverdue(graph, workload, pod)).sort(newestFirst),
  );
}

/** SEV2 where nothing serves, SEV3 where replicas are missing, SEV4 where only a rollout is held up. */
export function severityOf(workload: Workload): 2 | 3 | 4 {
  if (isBatch(workload) || workload.ref.kind === 'Pod') return 3;
  const ready = workload.pods.filter(isReady).length;
  if (ready === 0) return 2;
  return ready < wantedOf(workload) || ready === workload.pods.filter(isLive).length ? 3 : 4;
}
