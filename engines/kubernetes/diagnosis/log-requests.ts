import type { Pod } from '../objects.ts';
import { failingContainer } from './availability.ts';
import type { Graph } from './graph.ts';
import { failedPodOf, failedRun } from './jobs.ts';
import { isOngoing } from './log-lines.ts';
import type { LogExcerpt, LogRequest } from './snapshot.ts';
import { isBatch, isLive, isReady, newestFirst, type Workload } from './workloads.ts';

/** How long an excerpt is good for. */
const freshMs = { failing: 30_000, suspect: 25_000, quiet: 60_000 } as const;
const containersMax = 3;

/** The logs that are due, in the order of their worth: failing containers, those that logged errors, then the longest unread. */
export function logRequests(graph: Graph): LogRequest[] {
  const due = [...graph.workloads.values()].flatMap((workload) => {
    const read = graph.snapshot.logsOf(workload.id);
    return [...failingLogs(graph, workload), ...readyLogs(workload, read)].flatMap((request) => {
      const same = read.filter((one) => one.container === request.container && one.previous === request.previous);
      const isSuspect = same.some((one) => one.pod === request.pod && isOngoing(one));
      const last = request.isFailing ? same.find(({ pod }) => pod === request.pod) : same[0];
      const ageMs = graph.nowMs - (last?.askedAtMs ?? 0);
      const rank = request.isFailing ? 'failing' : isSuspect ? 'suspect' : 'quiet';
      return ageMs < freshMs[rank] ? [] : { request, ageMs, order: Object.keys(freshMs).indexOf(rank) };
    });
  });
  return due.sort((a, b) => a.order - b.order || b.ageMs - a.ageMs).map(({ request }) => request);
}

const requestFor = ({ id, ref }: Workload, pod: Pod, container: string) => ({
  owner: id,
  namespace: ref.namespace,
  pod: pod.metadata.name,
  container,
});

/** Read before the pod is overdue: a Job deletes the pod whose restarts have run out, and its log with it. */
function failingLogs(graph: Graph, workload: Workload): LogRequest[] {
  const run = isBatch(workload) ? failedRun(graph, workload) : undefined;
  const failed = run
    ? failedPodOf(workload, run)
    : workload.ref.kind === 'Pod' && workload.pods[0]?.status.phase === 'Failed' && workload.pods[0];
  const unwell = workload.pods.filter((pod) => isLive(pod) && failingContainer(graph, pod) !== undefined);
  return [...(failed ? [failed] : []), ...unwell.sort(newestFirst).slice(0, 2)].flatMap((pod) => {
    const status = failingContainer(graph, pod);
    if (status === undefined || (status.containerID === undefined && status.restartCount === 0)) return [];
    const request = { ...requestFor(workload, pod, status.name), isFailing: true };
    // For a container that waits to restart, the current log is that of the run that ended.
    const hasPrevious = status.state?.running !== undefined && status.restartCount > 0;
    return [{ ...request, previous: false }, ...(hasPrevious ? [{ ...request, previous: true }] : [])];
  });
}

/** One ready pod of a workload at a time: the one that logged errors, or else the next in turn. */
function readyLogs(workload: Workload, read: readonly LogExcerpt[]): LogRequest[] {
  const ready = workload.pods.filter(isReady);
  const [last] = read.filter(({ previous }) => !previous);
  const suspect = ready.find(({ metadata }) => read.some((one) => one.pod === metadata.name && isOngoing(one)));
  const pod = suspect ?? ready[(ready.findIndex(({ metadata }) => metadata.name === last?.pod) + 1) % ready.length];
  if (pod === undefined) return [];
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status;
  const running = [...containerStatuses, ...initContainerStatuses].filter(({ state }) => state?.running);
  return running
    .slice(0, containersMax)
    .map(({ name }) => ({ ...requestFor(workload, pod, name), previous: false, isFailing: false }));
}
