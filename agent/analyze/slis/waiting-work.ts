import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Sli } from '../../../model/telemetry/sli.ts';
import { consumersOf, hasNoReadyReplica, queuesWrittenBy } from '../../monitor/topology.ts';
import { historyMs, levelsOf, recentLevels, type ServiceScope, seriesFor, usualBefore } from '../services/readings.ts';
import { isTaskQueue, sendersOf, taskQueuesOf, workloadRef } from '../services/service-graph.ts';
import { trailingRun } from '../services/symptoms.ts';

const countedWorkloads = memoizeWeak(
  (slis: readonly Sli[]) =>
    new Set(slis.filter((sli) => sli.isTrusted && sli.source !== 'probe').map((sli) => sli.workloadId)),
);

/** The task queues that a workload fills, and whose end nothing counts. Their delay shows where the work enters. */
export function uncountedQueuesOf({ monitor, topology }: ServiceScope, workloadId: string): EntityRef[] {
  const counted = countedWorkloads(monitor.work.list());
  return queuesWrittenBy(topology, workloadId).flatMap(({ id }) => {
    const [queue, consumers] = [{ kind: 'queue', id } as const, consumersOf(topology, id)];
    const isUncounted = consumers.length > 0 && !consumers.some((consumer) => counted.has(consumer.id));
    return isUncounted && isTaskQueue(topology, queue) ? queue : [];
  });
}

export interface Lateness {
  readonly reason: 'late' | 'catching-up';
  readonly sinceMs: number;
}

/** Without an objective, work is late at this multiple of its usual time, if that adds enough for a user to notice. */
const late = { factor: 4, waitMs: 30_000, answerMs: 1_000 };

function excessOf(scope: ServiceScope, entity: EntityRef, metric: string, addedMs: number, onsetMs: number) {
  return seriesFor(scope, entity, metric).flatMap((id) => {
    if (!((recentLevels(scope, id).at(-1)?.value ?? 0) > addedMs)) return [];
    const levels = levelsOf(scope, id, scope.nowMs - 3 * historyMs, scope.nowMs);
    // A long delay must not become its own baseline.
    const beganAtMs = trailingRun(levels, (value) => value > addedMs)[0]?.atMs ?? onsetMs;
    const usuals = [Math.min(onsetMs, beganAtMs), onsetMs].map((atMs) => usualBefore(scope, atMs)(id, false));
    const usualMs = usuals.find(Number.isFinite) ?? Number.NaN;
    return trailingRun(levels, (value) => value > Math.max(late.factor * usualMs, usualMs + addedMs));
  });
}

/** Whether work waits in one of these queues for far longer than usual. */
export function queueLatenessOf(scope: ServiceScope, queues: readonly EntityRef[], onsetMs: number): Lateness | null {
  const found = queues.flatMap((queue): Lateness[] => {
    const [first] = excessOf(scope, queue, 'queue.oldest_age', late.waitMs, onsetMs);
    if (first === undefined) return [];
    const depths = seriesFor(scope, queue, 'queue.depth').flatMap((id) => recentLevels(scope, id));
    const isShrinking = (depths.at(-1)?.value ?? 0) < (depths.at(-2)?.value ?? 0);
    return [{ reason: isShrinking ? 'catching-up' : 'late', sinceMs: first.atMs }];
  });
  return found.find(({ reason }) => reason === 'late') ?? found[0] ?? null;
}

/** Whether a workload's tasks wait, or its answers take, far longer than usual. */
export function latenessOf(scope: ServiceScope, workloadId: string, onsetMs: number): Lateness | null {
  const [first, second] = excessOf(scope, workloadRef(workloadId), 'call.duration', late.answerMs, onsetMs);
  if (first && second) return { reason: 'late', sinceMs: first.atMs };
  const queues = [...taskQueuesOf(scope.topology, workloadId), ...uncountedQueuesOf(scope, workloadId)];
  return queueLatenessOf(scope, queues, onsetMs);
}

/** Whether the engine shows that a workload cannot work. A relay that is down only loses telemetry. */
export const isDown = ({ topology }: ServiceScope, workloadId: string): boolean =>
  hasNoReadyReplica(topology, workloadId) && sendersOf(topology, workloadId).length === 0;
