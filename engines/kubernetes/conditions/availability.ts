import { minuteMs, secondMs } from '../../../model/time.ts';
import { type NodeTransitions, nodeTransitionsOf } from '../node-transitions.ts';
import {
  type ContainerStatus,
  isConditionTrue,
  isIntentionallyPending,
  isSchedulingEvent,
  type Pod,
  statusConditionOf,
  type WorkloadController,
} from '../objects.ts';
import { isRolloutOutage } from '../rollout-outage.ts';
import { startupAllowancesMs } from '../startup.ts';
import { podsUnreadyByDesign } from '../unready-by-design.ts';
import { firstValueAtFieldPath } from './field-paths.ts';
import type { DiagnosisGraph } from './graph.ts';
import { mountErrorEndedAtMs } from './mount-errors.ts';
import { podsAwaitingNodes } from './scale-up/pod-scale-up.ts';
import {
  compareKubeObjectsNewestFirst,
  type DiagnosedWorkload,
  desiredPodCountOf,
  isBatchWorkload,
  isPodLive,
  isPodReady,
} from './workloads.ts';

/** How long a pod may stay in each state before it counts as unavailable. */
const graceMs = {
  /** Grace period after the kubelet or scheduler reports an error that will not clear by itself. */
  error: 10 * secondMs,
  /** Grace period for a pod that fits on no node, while a cluster autoscaler may be adding one. */
  capacity: 2 * minuteMs,
  /** Grace period for a crashing container, which may only be waiting for its dependencies to start. */
  crashing: 75 * secondMs,
  /** Grace period for a pod that was ready before, or that has a warning event explaining why it does not start. */
  warned: minuteMs,
  /** Grace period for a pod that is starting with no sign of failure. */
  starting: 4 * minuteMs,
  /** Grace period for a pod whose containers have not started yet; it may be pulling a large image. */
  creating: 8 * minuteMs,
} as const;

const waitsForError = /Err|Invalid|ImagePullBackOff|CannotRun/;

export const containerStatusesOf = ({ status }: Pod): ContainerStatus[] => [
  ...(status.initContainerStatuses ?? []),
  ...(status.containerStatuses ?? []),
];

export const lastTerminationOf = ({ state, lastState }: ContainerStatus) => state?.terminated ?? lastState?.terminated;

const isDone = ({ state, ready }: ContainerStatus, pod: Pod): boolean =>
  state?.terminated?.exitCode === 0 && (ready || pod.spec.restartPolicy !== 'Always');

/** Whether a container has restarted repeatedly, and its current run is not much longer than the previous one. */
export function isCrashing(graph: DiagnosisGraph, pod: Pod, container: ContainerStatus): boolean {
  const exit = lastTerminationOf(container);
  if (exit === undefined || isDone(container, pod)) return false;
  if (container.restartCount < (exit.reason === 'OOMKilled' ? 1 : 2)) return false;
  const startedAt = container.state?.running?.startedAt;
  if (startedAt === undefined) return true;
  const ranMs = Date.parse(exit.finishedAt ?? '') - Date.parse(exit.startedAt ?? '');
  const limitMs = Math.min(2 * ranMs + 10 * secondMs, 15 * minuteMs);
  return container.restartCount >= 2 && ranMs < 30 * minuteMs && graph.ageMs(startedAt) < limitMs;
}

/**
 * The container that keeps the pod from being ready. A failing container takes precedence over one that is only waiting
 * to start.
 */
export function failingContainer(graph: DiagnosisGraph, pod: Pod): ContainerStatus | undefined {
  const all = containerStatusesOf(pod);
  const hasFailed = ({ state }: ContainerStatus) => (state?.terminated?.exitCode ?? 0) !== 0;
  return (
    all.find(({ state }) => waitsForError.test(state?.waiting?.reason ?? '')) ??
    all.find((one) => isCrashing(graph, pod, one)) ??
    (pod.status.containerStatuses ?? []).find(hasFailed) ??
    all.find(hasFailed) ??
    all.find((one) => !one.ready && !isDone(one, pod) && one.state?.waiting === undefined)
  );
}

export const nodesInTransition = (graph: DiagnosisGraph): NodeTransitions =>
  graph.once('node transitions', () => nodeTransitionsOf(graph.snapshot.objects, graph.nowMs));

const isUnreadyByDesign = (graph: DiagnosisGraph, { metadata }: Pod): boolean =>
  graph
    .once('unready by design', () => podsUnreadyByDesign(graph.snapshot.objects, nodesInTransition(graph), graph.nowMs))
    .has(metadata.uid);

export const isDownByRollout = (graph: DiagnosisGraph, { id, ref, pods }: DiagnosedWorkload): boolean =>
  graph.once(`outage ${id}`, () => {
    const deployment = ref.kind === 'Deployment' ? graph.find<WorkloadController>(ref) : undefined;
    return deployment !== undefined && isRolloutOutage(deployment, pods, graph.nowMs);
  });

function isOverdue(graph: DiagnosisGraph, workload: DiagnosedWorkload, pod: Pod): boolean {
  const { conditions } = pod.status;
  const all = containerStatusesOf(pod);
  const crashing = all.filter((one) => isCrashing(graph, pod, one));
  if (crashing.some((one) => one.restartCount >= (lastTerminationOf(one)?.reason === 'OOMKilled' ? 2 : 4))) return true;
  if (isConditionTrue(conditions, 'Ready')) return crashing.some(({ restartCount }) => restartCount >= 3);
  if (crashing.length === 0 && isUnreadyByDesign(graph, pod)) return false;
  const ageMs = graph.ageMs(pod.metadata.creationTimestamp);
  if (pod.spec.nodeName === undefined) {
    if (isIntentionallyPending(pod) || podsAwaitingNodes(graph).has(pod.metadata.uid)) return false;
    const mayPass = /Insufficient|Too many pods|unbound|^$/.test(
      statusConditionOf(conditions, 'PodScheduled')?.message ?? '',
    );
    return ageMs > (mayPass ? graceMs.capacity : 3 * graceMs.error);
  }
  if (all.some(({ state }) => waitsForError.test(state?.waiting?.reason ?? ''))) return ageMs > graceMs.error;
  if (isDownByRollout(graph, workload)) return true;
  const unreadyMs = graph.ageMs(statusConditionOf(conditions, 'Ready')?.lastTransitionTime) || ageMs;
  if (crashing.length > 0) return unreadyMs > graceMs.crashing || crashing.some((one) => one.restartCount >= 3);
  const started = all.flatMap(({ state }) => state?.running?.startedAt ?? []);
  if (started.length === 0) return isCreationOverdue(graph, workload, pod, unreadyMs);
  if (isBatchWorkload(workload) && pod.status.phase === 'Running') return false;
  const wasReady = pod.status.phase === 'Running' && started.every((at) => graph.ageMs(at) > unreadyMs + 2 * secondMs);
  return unreadyMs > (wasReady ? graceMs.warned : startupGraceMs(graph, workload, pod));
}

function isCreationOverdue(graph: DiagnosisGraph, workload: DiagnosedWorkload, pod: Pod, unreadyMs: number): boolean {
  // Warnings from the wait for a node say nothing about the start.
  const warnings = graph.events('Pod', pod).filter((event) => !isSchedulingEvent(event));
  if (warnings.length === 0) return unreadyMs > graceMs.creating;
  const endings = warnings.flatMap((event) => mountErrorEndedAtMs(graph, workload, pod, event) ?? []);
  if (endings.length < warnings.length) return unreadyMs > graceMs.warned;
  return graph.nowMs - Math.max(...endings) > graceMs.starting;
}

/**
 * The startup time allowed for a pod. It is based on its probes, how long the other replicas took to start, and the
 * progress deadline if one was set.
 */
function startupGraceMs(graph: DiagnosisGraph, workload: DiagnosedWorkload, pod: Pod): number {
  const members = workload.pods.map((one) => ({ workloadId: workload.id, pod: one }));
  const tookMs = graph.once(`start ${workload.id}`, () => startupAllowancesMs(members, []).get(workload.id)!);
  const deadlineS = firstValueAtFieldPath<number>(workload.object, 'spec.progressDeadlineSeconds') ?? 600;
  const isDefault = deadlineS === 600 || deadlineS === 2 ** 31 - 1;
  // A probe response of 401, 404 or 405 means that the server has started and the probe is misconfigured, so allow no
  // extra startup time.
  const isMisdirected = graph.events('Pod', pod).some(({ message = '' }) => /statuscode: 40[145]/.test(message));
  const ownMs = isDefault ? Math.max(tookMs, isMisdirected ? 0 : graceMs.starting) : secondMs * deadlineS;
  return Math.max(ownMs, (pod.spec.probesAllowMs ?? 0) + 30 * secondMs);
}

/** A workload's pods that have been unavailable beyond their grace period, newest first. */
export function overduePods(graph: DiagnosisGraph, workload: DiagnosedWorkload): Pod[] {
  return graph.once(`overdue ${workload.id}`, () =>
    workload.pods
      .filter((pod) => isPodLive(pod) && isOverdue(graph, workload, pod))
      .sort(compareKubeObjectsNewestFirst),
  );
}

/** SEV2 if no replica is ready, SEV3 if replicas are missing, SEV4 if only a rollout is blocked. */
export function workloadSeverityOf(workload: DiagnosedWorkload): 2 | 3 | 4 {
  if (isBatchWorkload(workload) || workload.ref.kind === 'Pod') return 3;
  const ready = workload.pods.filter(isPodReady).length;
  if (ready === 0) return 2;
  return ready < desiredPodCountOf(workload) || ready === workload.pods.filter(isPodLive).length ? 3 : 4;
}
