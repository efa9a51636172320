import { hasOngoingErrors } from '../../../model/logs/error-lines.ts';
import type { Pod } from '../objects.ts';
import { failingContainer } from './availability.ts';
import type { DiagnosisGraph } from './graph.ts';
import { failedJobOf, failedPodOf } from './jobs.ts';
import type { ContainerLogRequest, LogExcerpt } from './snapshot.ts';
import {
  compareKubeObjectsNewestFirst,
  type DiagnosedWorkload,
  isBatchWorkload,
  isPodLive,
  isPodReady,
} from './workloads.ts';

/**
 * Time before a container's log is read again: if the container is failing, if it logs errors (`suspect`), and
 * otherwise (`quiet`).
 */
const freshMs = { failing: 30_000, suspect: 25_000, quiet: 25_000 } as const;
/**
 * A log whose lines have just stopped is read in every round, from up to three pods. The guard tells a hang from a long task
 * by the silence that has been read, so turns would put off a repair by up to a minute.
 */
const newSilence = { fromMs: 10_000, untilMs: 120_000, freshMs: 5_000, pods: 3 } as const;
/** The most containers of a ready pod whose logs are read. */
export const containersMax = 3;
const urgentReadsPerQuiet = 3;

/**
 * The container logs to read next, in order: failing containers, containers that log errors, and then those unread the
 * longest. Those also get every fourth read, or else known faults could use up the budget and hide a new one.
 */
export function dueLogRequests(graph: DiagnosisGraph): ContainerLogRequest[] {
  const due = [...graph.workloads.values()].flatMap((workload) => {
    const read = graph.snapshot.logsOf(workload.id);
    const isSilent = read.some((one) => hasFallenSilent(one, graph.nowMs));
    const ready = readyLogs(workload, read, isSilent ? newSilence.pods : 1);
    return [...failingLogs(graph, workload), ...ready].flatMap((request) => {
      const same = read.filter((one) => one.container === request.container && one.previous === request.previous);
      const isSuspect = same.some((one) => one.pod === request.pod && hasOngoingErrors(one));
      const last = request.isFailing ? same.find(({ pod }) => pod === request.pod) : same[0];
      const ageMs = graph.nowMs - (last?.askedAtMs ?? 0);
      const rank = request.isFailing ? 'failing' : isSuspect ? 'suspect' : 'quiet';
      const isFresh = ageMs < (isSilent && rank === 'quiet' ? newSilence.freshMs : freshMs[rank]);
      return isFresh ? [] : { request, ageMs, rank, order: Object.keys(freshMs).indexOf(rank) };
    });
  });
  due.sort((a, b) => a.order - b.order || b.ageMs - a.ageMs);
  const { urgent = [], quiet = [] } = Object.groupBy(due, ({ rank }) => (rank === 'quiet' ? 'quiet' : 'urgent'));
  const mixed = urgent.flatMap((read, index) =>
    (index + 1) % urgentReadsPerQuiet === 0 ? [read, ...quiet.splice(0, 1)] : [read],
  );
  return [...mixed, ...quiet].map(({ request }) => request);
}

/** Whether a ready container has paused for longer than its last lines took together, and not long ago. */
function hasFallenSilent({ last, readAtMs, isFailing }: LogExcerpt, nowMs: number): boolean {
  const [first, newest] = [last[0], last.at(-1)];
  if (isFailing || first === undefined || newest === undefined) return false;
  const pauseMsMin = Math.max(newSilence.fromMs, newest.atMs - first.atMs);
  return readAtMs - newest.atMs > pauseMsMin && nowMs - newest.atMs < newSilence.untilMs;
}

const requestFor = ({ id, ref }: DiagnosedWorkload, pod: Pod, container: string) => ({
  owner: id,
  namespace: ref.namespace,
  pod: pod.metadata.name,
  container,
});

/**
 * Requests the logs of a workload's failing containers as soon as they fail, because a Job may soon delete the pod and
 * its log.
 */
function failingLogs(graph: DiagnosisGraph, workload: DiagnosedWorkload): ContainerLogRequest[] {
  const run = isBatchWorkload(workload) ? failedJobOf(graph, workload) : undefined;
  const failed = run
    ? failedPodOf(workload, run)
    : workload.ref.kind === 'Pod' && workload.pods[0]?.status.phase === 'Failed' && workload.pods[0];
  const unhealthy = workload.pods.filter((pod) => isPodLive(pod) && failingContainer(graph, pod) !== undefined);
  return [...(failed ? [failed] : []), ...unhealthy.sort(compareKubeObjectsNewestFirst).slice(0, 2)].flatMap((pod) => {
    const status = failingContainer(graph, pod);
    if (status === undefined || (status.containerID === undefined && status.restartCount === 0)) return [];
    const request = { ...requestFor(workload, pod, status.name), isFailing: true };
    // Request the previous run's log only if the container is running again. While it waits to restart, the current log
    // is still that of the crashed run.
    const hasPrevious = status.state?.running !== undefined && status.restartCount > 0;
    return [{ ...request, previous: false }, ...(hasPrevious ? [{ ...request, previous: true }] : [])];
  });
}

/** Reads the ready pod of a workload that logged errors, or else the next pods in round-robin order. */
function readyLogs(workload: DiagnosedWorkload, read: readonly LogExcerpt[], podsMax: number): ContainerLogRequest[] {
  const ready = workload.pods.filter(isPodReady);
  const [last] = read.filter(({ previous }) => !previous);
  const suspect = ready.find(({ metadata }) => read.some((one) => one.pod === metadata.name && hasOngoingErrors(one)));
  const next = ready.findIndex(({ metadata }) => metadata.name === last?.pod) + 1;
  const pods = suspect ? [suspect] : [...ready.slice(next), ...ready.slice(0, next)].slice(0, podsMax);
  return pods.flatMap((pod) => {
    const { containerStatuses = [], initContainerStatuses = [] } = pod.status;
    const running = [...containerStatuses, ...initContainerStatuses].filter(({ state }) => state?.running);
    return running
      .slice(0, containersMax)
      .map(({ name }) => ({ ...requestFor(workload, pod, name), previous: false, isFailing: false }));
  });
}
