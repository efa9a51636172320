import { logReadUntil } from '../../monitor/activity/log-coverage.ts';
import { type Meter, measure, periodAt } from '../../monitor/activity/meter.ts';
import type { OutputMeter, WorkloadActivity } from '../../monitor/activity/workload-activity.ts';
import type { ServiceScope } from '../services/readings.ts';
import { startUpMs } from '../services/symptoms.ts';
import { baselineOf, type Stop, type StoppedOutput, shortfallOf, stopOf, stoppedRatio, trendOf } from './stops.ts';
import { clientsOf, demandRatio, isRequestKind, steadyLinesOf } from './witnesses.ts';

/** What a workload did steadily and no longer does. `usage` is the CPU and network use of one that logs no work. */
export interface StoppedActivity extends StoppedOutput {
  readonly kind: OutputMeter['kind'] | 'usage';
  /** The usual rate of the first meter. It differs from `usualPerS` for `usage`, which counts no events. */
  readonly meterPerS: number;
  /** The usual rate of all lines that show work. */
  readonly allLinesPerS: number;
  readonly errorsPerS: number;
}

/** A rarer template says too little about a workload, such as one route of a busy API. */
export const shareOfLinesMin = 0.1;
/** Without network use to confirm it, CPU use must have fallen to this share. Timers use the rest. */
const cpuAloneRatio = 0.1;

/** A line that had only become fewer is back at this share of its usual rate, over so many periods. */
const backInFull = { ratio: 0.9, periods: 7 };

/** The steady lines of a workload that have stopped or given way to errors, or its use of CPU and network if it has no such lines. */
export function stoppedActivityOf(scope: ServiceScope, id: string, activity: WorkloadActivity): StoppedActivity | null {
  const end = logReadUntil(activity, scope.topology.instancesOfWorkload.get(id) ?? [], scope.nowMs);
  if (end === null) return null;
  const stopped =
    stoppedLinesOf(activity, (meter) => stopOf(meter, end, activity.outages)) ??
    failingLinesOf(activity, end) ??
    stoppedUsageOf(scope, id, activity, end);
  if (stopped === null || isHousekeeping(scope, id, activity, stopped)) return null;
  return hasResumed(scope, id, activity, stopped) ? null : stopped;
}

/** A server logs much besides its requests, such as compactions. The end of that means nothing while it is as busy as before. */
function isHousekeeping(
  { topology, nowMs }: ServiceScope,
  id: string,
  { cpu }: WorkloadActivity,
  { kind, sinceMs }: StoppedActivity,
): boolean {
  if (kind === 'usage' || isRequestKind(kind) || clientsOf(topology, id).length === 0) return false;
  const usage = trendOf(cpu, sinceMs, nowMs);
  return usage === null || usage.perS >= demandRatio.fallen * usage.usualPerS;
}

function stoppedLinesOf(
  activity: WorkloadActivity,
  stopIn: (meter: OutputMeter) => Stop | null,
): StoppedActivity | null {
  const { templates, output, errors, outages } = activity;
  const stopsOf = (meters: Iterable<OutputMeter>) =>
    [...meters].flatMap((meter) => {
      const stop = stopIn(meter);
      const allLinesPerS = (stop && baselineOf(output, periodAt(stop.sinceMs), outages)?.perS) ?? 0;
      return stop && stop.usualPerS >= shareOfLinesMin * allLinesPerS ? { ...stop, meter, allLinesPerS } : [];
    });
  const ofTemplates = stopsOf(templates.values()).sort((a, b) => b.usualPerS - a.usualPerS);
  const [busiest] = ofTemplates.length > 0 ? ofTemplates : stopsOf([output]);
  if (busiest === undefined) return null;
  const { meter, sinceMs, usualPerS, allLinesPerS } = busiest;
  const onset = periodAt(sinceMs);
  // The lines of an earlier release, which ended long ago, also show when this workload used to work.
  const ended = [...templates.values()].filter((other) => other !== meter && other.amount.lastAtMs <= sinceMs);
  const errorsPerS = baselineOf(errors, onset)?.perS ?? 0;
  const meters = [meter, ...ended];
  return { kind: meter.kind, sinceMs, usualPerS, meterPerS: usualPerS, meters, outages, allLinesPerS, errorsPerS };
}

/** Requests that fail are left to the SLI of the access log, which tells a client's errors from the server's. */
function failingLinesOf(activity: WorkloadActivity, end: number): StoppedActivity | null {
  const { templates, output, errors, outages } = activity;
  const logsRequests = templates.values().some(({ kind }) => isRequestKind(kind));
  const fewer = stoppedLinesOf(activity, (meter) =>
    isRequestKind(meter.kind) || (meter === output && logsRequests) ? null : shortfallOf(meter, errors, end, outages),
  );
  return fewer && { ...fewer, isPartial: true };
}

/** What has clients may rest whenever they do, so only a workload that fetches its work is judged by its usage. */
function stoppedUsageOf(
  scope: ServiceScope,
  id: string,
  activity: WorkloadActivity,
  end: number,
): StoppedActivity | null {
  const { cpu, sent, outages } = activity;
  const hasNetwork = sent.watchedMs.lastAtMs > 0;
  const stop = stopOf(cpu, end, outages, hasNetwork ? stoppedRatio : cpuAloneRatio);
  if (stop === null || clientsOf(scope.topology, id).length > 0) return null;
  const { sinceMs, usualPerS: meterPerS } = stop;
  if ((hasNetwork && stopOf(sent, end, outages) === null) || steadyLinesOf(scope, id, sinceMs).length > 0) return null;
  return {
    kind: 'usage',
    sinceMs,
    usualPerS: Number.NaN,
    meterPerS,
    meters: [cpu],
    outages,
    allLinesPerS: 0,
    errorsPerS: 0,
  };
}

/** The newest periods in which a meter was watched. The last of them may have only just begun. */
function lately(meter: Meter, sinceMs: number, nowMs: number, periods = 4) {
  const end = periodAt(Math.min(nowMs, meter.watchedMs.lastAtMs)) + 1;
  return measure(meter, Math.max(periodAt(sinceMs) + 2, end - periods), end);
}

/**
 * Whether work is seen again: the output is back, or it only looks different now.
 * @param demandShare the share of the usual demand that was seen to go on. No more output than that can be expected.
 */
export function hasResumed(
  scope: ServiceScope,
  id: string,
  activity: WorkloadActivity,
  stopped: StoppedActivity,
  demandShare = 1,
): boolean {
  const { nowMs } = scope;
  const { kind, meters, sinceMs, meterPerS, allLinesPerS, errorsPerS } = stopped;
  const isBack = (meter: Meter | undefined, perS: number, periods?: number) => {
    const now = meter && lately(meter, sinceMs, nowMs, periods);
    return now !== undefined && now.amount >= 2 && now.perS >= perS;
  };
  const duePerS = demandShare * meterPerS;
  if (stopped.isPartial) {
    const { ratio, periods } = backInFull;
    const stillFails = isBack(activity.errors, 2 * errorsPerS + (1 - ratio) * duePerS, periods);
    return stillFails ? isBack(meters[0], ratio * meterPerS, periods) : isBack(activity.output, 0);
  }
  if (isBack(kind === 'usage' ? activity.cpu : meters[0], demandRatio.fallen * duePerS)) return true;
  if (kind === 'usage' || isBack(activity.errors, 2 * errorsPerS + stoppedRatio * meterPerS)) return false;
  return isBack(activity.output, allLinesPerS - meterPerS / 2) || worksWithoutLogging(scope, id, activity, sinceMs);
}

/** A release may log less than the last did. Its use of CPU and network then stays as it was. */
function worksWithoutLogging(scope: ServiceScope, id: string, activity: WorkloadActivity, sinceMs: number): boolean {
  const { topology, nowMs } = scope;
  const starts = (topology.instancesOfWorkload.get(id) ?? []).flatMap(({ startedAtMs }) => startedAtMs ?? []);
  // A restart during a stall changes nothing that is logged.
  if (!starts.some((atMs) => Math.abs(atMs - sinceMs) <= startUpMs)) return false;
  const trend = [activity.sent, activity.cpu].flatMap((meter) => {
    const usualPerS = trendOf(meter, sinceMs - startUpMs, nowMs)?.usualPerS;
    return usualPerS === undefined ? [] : lately(meter, sinceMs, nowMs, 7).perS / usualPerS;
  });
  return trend.length > 0 && trend.every((ratio) => ratio >= demandRatio.fallen);
}
