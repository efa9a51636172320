import { isDataStore } from '../../../model/cluster/stored-data.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { steadyMsMin } from '../../../model/outcome.ts';
import { type Sli, sumWork } from '../../../model/telemetry/sli.ts';
import { minuteMs } from '../../../model/time.ts';
import { consumersOf, hasNoReadyReplica, queuesWrittenBy } from '../../monitor/topology.ts';
import { haveCallsMoved } from '../services/calls.ts';
import {
  historyMs,
  levelsOf,
  newestVitals,
  recentLevels,
  type ServiceScope,
  seriesFor,
  steadyCountersOf,
  usualBefore,
  vitalsBefore,
} from '../services/readings.ts';
import {
  calleesOf,
  callersOf,
  isTaskQueue,
  sendersOf,
  taskQueuesOf,
  withAllCallees,
  withAllCallers,
  workloadRef,
} from '../services/service-graph.ts';
import { trailingRun } from '../services/symptoms.ts';
import { usualWorkOf } from './usual-work.ts';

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

/** A migration that has ended, or a service that was not missed, explains no later lull. */
function hadEndedBy({ topology }: ServiceScope, workloadId: string, atMs: number): boolean {
  const members = topology.instancesOfWorkload.get(workloadId) ?? [];
  return (
    members.length > 0 &&
    members.every(({ state, exits }) => state === 'stopped' && (exits.at(-1)?.atMs ?? Infinity) < atMs)
  );
}

/** Whether all replicas of a workload were interrupted at about this time. Its clients may not have connected again. */
function wasInterruptedAt({ topology }: ServiceScope, workloadId: string, atMs: number): boolean {
  const members = topology.instancesOfWorkload.get(workloadId) ?? [];
  const isThen = (eventMs: number | null = null) => eventMs !== null && Math.abs(eventMs - atMs) <= steadyMsMin;
  return (
    members.length > 0 && members.every(({ startedAtMs, exits }) => isThen(startedAtMs) || isThen(exits.at(-1)?.atMs))
  );
}

const arrivalWords = /_(requests?|connects|connections|received|accepted)(_|$)/i;

/**
 * How much work a workload takes on per second, now and usually, by its requests or else by a counter of arrivals.
 * A request that fails may end before it calls anything, and is left out.
 */
function arrivalsOf(scope: ServiceScope, workloadId: string, beforeMs: number) {
  const { monitor, nowMs } = scope;
  const ofSlis = monitor.work
    .list()
    .filter((sli) => sli.workloadId === workloadId && sli.isTrusted && sli.source === 'metric')
    .map(({ id }) => {
      const recent = monitor.work.periods(id, { fromMs: Math.max(beforeMs, nowMs - minuteMs), toMs: nowMs });
      const overMs = (recent.at(-1)?.toMs ?? 0) - (recent[0]?.fromMs ?? 0);
      return {
        now: (1_000 * sumWork(recent).good) / overMs,
        usual: 1_000 * usualWorkOf(monitor.work.steps(id, beforeMs)).perMs,
      };
    });
  const { donePerS, failedRatio } = newestVitals(scope, workloadId);
  const counters = steadyCountersOf(scope, workloadId).filter((id) =>
    arrivalWords.test(monitor.series.names.metricOf(id)),
  );
  return [
    { now: donePerS * (1 - (failedRatio || 0)), usual: vitalsBefore(scope, workloadId, beforeMs).donePerS },
    ...ofSlis,
    ...counters.map((id) => ({
      now: recentLevels(scope, id).at(-1)?.value ?? Number.NaN,
      usual: usualBefore(scope, beforeMs)(id, true),
    })),
  ].find(({ now, usual }) => Number.isFinite(now / usual));
}

/** Callers that are far busier than a service would hardly change if its demand had ended, and so show nothing. */
const callerDemand = { keptRatio: 0.75, shareMin: 0.5 };

/** Whether anything shows that work is still due, although a workload has ended hardly any since `sinceMs`. */
export function isWorkDue(scope: ServiceScope, workloadId: string, sinceMs: number, usualPerS: number): boolean {
  const { topology } = scope;
  const doers = [workloadId, ...sendersOf(topology, workloadId)];
  // What nobody calls may be a client, whose end is the end of demand.
  const upstream = [...withAllCallers(topology, doers)].filter((id) => callersOf(topology, id).length > 0);
  if (
    [...withAllCallees(topology, doers), ...upstream].some(
      (id) => isDown(scope, id) && !hadEndedBy(scope, id, sinceMs - minuteMs),
    )
  )
    return true;
  const depths = taskQueuesOf(topology, workloadId).flatMap((queue) => seriesFor(scope, queue, 'queue.depth'));
  const waits = depths.map((id) => trailingRun(recentLevels(scope, id), (depth) => depth > 0).length);
  if (waits.some((samples) => samples > 1)) return true;
  const callers = callersOf(topology, workloadId);
  if (callers.some((id) => haveCallsMoved(scope, id, workloadId, sinceMs - minuteMs))) return false;
  const arrivals = callers.flatMap((id) => arrivalsOf(scope, id, sinceMs) ?? []);
  if (depths.length + arrivals.length === 0)
    return calleesOf(topology, workloadId).some(
      (id) => isDataStore(topology.workloads.get(id)) && wasInterruptedAt(scope, id, sinceMs),
    );
  return (
    arrivals.some(({ usual }) => usualPerS >= callerDemand.shareMin * usual) &&
    arrivals.every(({ now, usual }) => now >= callerDemand.keptRatio * usual)
  );
}
