import { isDataStore } from '../../../model/cluster/stored-data.ts';
import { steadyMsMin } from '../../../model/outcome.ts';
import { sumWork } from '../../../model/telemetry/sli.ts';
import { minuteMs } from '../../../model/time.ts';
import type { OutputMeter } from '../../monitor/activity/workload-activity.ts';
import { slisOfWorkload } from '../../monitor/slis/sli-index.ts';
import { type StoppedOutput, stoppedRatio, trendOf } from '../activity/stops.ts';
import {
  clientsOf,
  type Demand,
  demandInAbandonedRequests,
  demandInFallenCounts,
  demandInLines,
  demandInOwnTraffic,
  demandInStoreTraffic,
  demandInTraffic,
  demandRatio,
  hasFallen,
  isAccompaniedBy,
  isMonitoring,
  isRequestKind,
  neighboursOf,
  steadyLinesOf,
  storesOf,
  unknownDemand,
  weigh,
} from '../activity/witnesses.ts';
import { haveCallsMoved } from '../services/calls.ts';
import {
  answersRequests,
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
  sendersOf,
  taskQueuesOf,
  withAllCallees,
  withAllCallers,
  withAllConnected,
} from '../services/service-graph.ts';
import { trailingRun } from '../services/symptoms.ts';
import { usualWorkOf } from './usual-work.ts';
import { isDown } from './waiting-work.ts';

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
  const ofSlis = slisOfWorkload(monitor.work, workloadId)
    .filter((sli) => sli.isTrusted && sli.source === 'metric')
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

/** A witness that is far busier than a service would hardly change if its demand had ended, and so shows nothing. */
const shareOfArrivalsMin = 0.5;

/**
 * Whether work is still due, although a workload has ended hardly any since `sinceMs`. Log text can only deny it, since
 * the answer decides whether a trusted SLI is bad.
 */
export function isWorkDue(scope: ServiceScope, workloadId: string, sinceMs: number, usualPerS: number): boolean {
  const { activity, work } = scope.monitor;
  const counted = activity.counted.get(`workload/${workloadId}`);
  const output = {
    sinceMs,
    usualPerS,
    meters: counted ? [counted] : [],
    outages: activity.of(workloadId)?.outages ?? [],
  };
  const doesJobs = slisOfWorkload(work, workloadId).some((sli) => sli.unit === 'jobs');
  const { state, isFromText } = demandFor(scope, workloadId, output, doesJobs ? 'progress' : 'read');
  return state === 'continues' && !isFromText;
}

/**
 * Whether the demand for some output has gone on since it stopped. The first of these that shows anything decides: an
 * outage around the workload, its queue, its callers, its own traffic, and the other clients of its broker or store.
 * @param kind what the output is. A workload that answers requests takes no work from a store.
 */
export function demandFor(
  scope: ServiceScope,
  workloadId: string,
  output: StoppedOutput,
  kind: OutputMeter['kind'],
): Demand {
  const { topology } = scope;
  const { sinceMs, usualPerS } = output;
  const doers = [workloadId, ...sendersOf(topology, workloadId)];
  // What nobody calls may be a client, whose end is the end of demand.
  const upstream = [...withAllCallers(topology, doers)].filter((id) => callersOf(topology, id).length > 0);
  const needed = [...withAllCallees(topology, doers), ...upstream];
  if (needed.some((id) => isDown(scope, id) && !hadEndedBy(scope, id, sinceMs - minuteMs)))
    return { state: 'continues' };
  const depths = taskQueuesOf(topology, workloadId).flatMap((queue) => seriesFor(scope, queue, 'queue.depth'));
  const waits = depths.map((id) => trailingRun(recentLevels(scope, id), (depth) => depth > 0).length);
  if (waits.some((samples) => samples > 1)) return { state: 'continues' };
  const callers = callersOf(topology, workloadId);
  if (callers.some((id) => haveCallsMoved(scope, id, workloadId, sinceMs - minuteMs))) return { state: 'ended' };
  const arrivals = callers.flatMap((id) => arrivalsOf(scope, id, sinceMs) ?? []);
  if (arrivals.some(({ now, usual }) => now < demandRatio.kept * usual)) return { state: 'ended' };
  if (arrivals.some(({ usual }) => usualPerS >= shareOfArrivalsMin * usual)) return { state: 'continues' };
  if (depths.some((id) => recentLevels(scope, id).length > 0)) return { state: 'ended' };
  const mayNotHaveReconnected = (id: string) =>
    isDataStore(topology.workloads.get(id)) && wasInterruptedAt(scope, id, sinceMs);
  if (depths.length + arrivals.length === 0 && calleesOf(topology, workloadId).some(mayNotHaveReconnected))
    return { state: 'continues' };
  const isServer = isRequestKind(kind) || clientsOf(topology, workloadId).length > 0;
  return isServer
    ? demandOfClients(scope, workloadId, output, kind)
    : demandBesideStore(scope, workloadId, output, kind);
}

/**
 * Whether the requests to every front end of a workload's application have ended, with nothing wrong at any of them.
 * All that stops behind them is then idle.
 */
export function isInLull(scope: ServiceScope, workloadId: string, sinceMs: number): boolean {
  const { monitor, topology, nowMs } = scope;
  const entries = [...withAllConnected(topology, [workloadId])]
    .filter((id) => clientsOf(topology, id).length === 0 && !isMonitoring(topology, id))
    .map((id) => ({ id, lines: steadyLinesOf(scope, id, sinceMs).filter(({ meter }) => isRequestKind(meter.kind)) }))
    .filter(({ lines }) => lines.length > 0);
  const rests = ({ id, lines }: (typeof entries)[number]): boolean => {
    const activity = monitor.activity.of(id);
    if (activity === undefined || isDown(scope, id)) return false;
    // A front end that hangs still receives requests, and one whose backend hangs logs errors.
    const received = trendOf(activity.received, sinceMs, nowMs);
    return (
      lines.every(({ perS, usualPerS }) => perS < stoppedRatio * usualPerS) &&
      activity.errors.amount.lastAtMs < sinceMs &&
      received !== null &&
      received.perS < demandRatio.fallen * received.usualPerS &&
      nowMs - activity.cpu.amount.lastAtMs < minuteMs
    );
  };
  return entries.length > 0 && entries.every(rests);
}

const firstKnown = (...sources: (() => Demand)[]): Demand =>
  sources
    .values()
    .map((source) => source())
    .find(({ state }) => state !== 'unknown') ?? unknownDemand;

function demandOfClients(scope: ServiceScope, id: string, output: StoppedOutput, kind: OutputMeter['kind']): Demand {
  const inLines = (ids: readonly string[]) =>
    weigh(ids.flatMap((other) => (['request', 'other'] as const).map((of) => demandInLines(scope, other, output, of))));
  return firstKnown(
    () => demandInAbandonedRequests(scope, id, output),
    () => inLines(clientsOf(scope.topology, id)),
    () => (isRequestKind(kind) ? demandInOwnTraffic(scope, id, output) : unknownDemand),
    // Its neighbours give it no work, but if they rest too, the application has a lull.
    () => (inLines(neighboursOf(scope, id)).state === 'ended' ? { state: 'ended' } : unknownDemand),
  );
}

/** What a workload that takes requests shows of the demand behind it: by its counts, its access log and its traffic. */
function demandAtEntry(scope: ServiceScope, witnessId: string, output: StoppedOutput): Demand {
  const { monitor, topology } = scope;
  const takesJobs =
    taskQueuesOf(topology, witnessId).length > 0 ||
    slisOfWorkload(monitor.work, witnessId).some((sli) => sli.unit === 'jobs');
  const arrivals =
    takesJobs && !answersRequests(scope, witnessId) ? undefined : arrivalsOf(scope, witnessId, output.sinceMs);
  const inLines = demandInLines(scope, witnessId, output, 'request');
  if (arrivals === undefined) return weigh([inLines, demandInTraffic(scope, witnessId, output)]);
  const { now, usual } = arrivals;
  if (now < demandRatio.kept * usual || hasFallen(scope, output, now / usual))
    return weigh([inLines, demandInFallenCounts(scope, witnessId, output, arrivals)]);
  const continues =
    output.usualPerS >= shareOfArrivalsMin * usual &&
    isAccompaniedBy(scope, output, monitor.activity.counted.get(`workload/${witnessId}`));
  return weigh([inLines, continues ? { state: 'continues', witnessId } : unknownDemand]);
}

/** The demand for a workload that fetches its work, such as a worker behind an API that keeps accepting jobs. */
function demandBesideStore(scope: ServiceScope, id: string, output: StoppedOutput, kind: OutputMeter['kind']): Demand {
  const [neighbours, stores] = [neighboursOf(scope, id), storesOf(scope, id)];
  const atEntries = weigh(neighbours.map((other) => demandAtEntry(scope, other, output)));
  // The workers behind a producer go on for a while after it has handed over its last job.
  if (atEntries.state !== 'unknown' || kind === 'handover' || stores.length === 0) return atEntries;
  const continuing = (demands: readonly Demand[]) => weigh(demands.filter(({ state }) => state === 'continues'));
  return firstKnown(
    () => continuing(stores.map((store) => demandInStoreTraffic(scope, store, output))),
    () => weigh(neighbours.map((other) => demandInLines(scope, other, output, 'other'))),
    // A store whose own lines have stopped may only be where the output went.
    () =>
      continuing(
        stores.flatMap((store) =>
          weigh((['request', 'other'] as const).map((of) => demandInLines(scope, store, output, of))),
        ),
      ),
  );
}
