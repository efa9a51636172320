import {
  badRatioOf,
  isLogSli,
  type PeriodWork,
  type Sli,
  type SliState,
  sumWork,
  totalWork,
  type WorkCounts,
} from '../../../model/telemetry/sli.ts';
import { minuteMs } from '../../../model/time.ts';
import type { WorkPeriod } from '../../monitor/slis/work-history.ts';
import { consumersOf } from '../../monitor/topology.ts';
import { newestVitals, type ServiceScope } from '../services/readings.ts';
import { failingAbove } from '../services/symptoms.ts';
import { isWorkDue } from './demand.ts';
import { readProbeRuns } from './probe-runs.ts';
import { isAveraged, rateSliOf, rateStepsOf } from './rate-slis.ts';
import { readRoute } from './read-route.ts';
import { type UsualWork, usualWorkOf } from './usual-work.ts';
import { isDown, latenessOf, queueLatenessOf, uncountedQueuesOf } from './waiting-work.ts';

interface Verdict {
  /** Good means enough good work to tell, in line with demand. */
  readonly state: SliState;
  /**
   * Why it is not good. Bad: work is `failing`, `stalled` (it is due and hardly any ends), `late`, or late but
   * `catching-up`. Unknown: the service is `idle`, there is `too-little` work to tell, it is `unmeasured`, or work keeps
   * failing and there is `no-baseline` to say whether that is normal.
   */
  readonly reason:
    | 'failing'
    | 'stalled'
    | 'late'
    | 'catching-up'
    | 'idle'
    | 'too-little'
    | 'unmeasured'
    | 'no-baseline'
    | null;
  /** The work on which the state rests. */
  readonly counts: WorkCounts;
  /** Since when the counts have shown this state without a break. */
  readonly sinceMs: number;
}

export interface SliReading extends Verdict {
  readonly sli: Sli;
  /**
   * The period that `compareWork` takes: the time since the change, or else the last minute, and of that only the time of
   * a fault. Null if nothing was measured.
   */
  readonly work: PeriodWork | null;
  readonly usual: UsualWork;
  /** Far less work ends than usual, whether or not any is due. */
  readonly hasSlowed: boolean;
  /** The pace of good work since the change that the query names. */
  readonly goodPerMs?: number;
}

export interface SliQuery {
  /** The time of a change. Work up to this time is left out. */
  readonly sinceMs?: number;
  /** What is normal is taken from before this time. */
  readonly onsetMs?: number;
  /** What was normal before the onset, for a fault that outlasts the history. */
  readonly usual?: UsualWork;
}

/** Just under two scrapes of 15 s. Sparse work gets a longer window, until that holds enough events. */
const window = { minMs: 28_000, maxMs: 10 * minuteMs, events: 10 };
const goodMin = 5;
const failuresMin = { ofMost: 3, ofSome: 5 };
/** Below this share of its usual work a service has stalled, if at least so much was due. */
const stall = { ratio: 0.25, dueMin: 8 };
/** The good lines of a log have become fewer if, over one of these times, they are below this share of their usual rate. */
const fewerLines = { ratio: 0.75, deviations: 4, overMs: [window.minMs, minuteMs, 2 * minuteMs, 5 * minuteMs] };
/** The detector of activity renews a stall every 10 s while it lasts. */
const stallRenewedMs = 12_000;
/** The accepted chance that work which fails as before looks cured. */
const luckMax = 0.001;
/** A scrape is read by the next poll, and one may be missed. */
const staleAfter = { periods: 2, plusMs: 20_000 };
/** A lasting share of failures counts as normal only below this ratio, and after it has been seen for this long. */
const normalFailures = { ratioMax: 0.2, seenMs: 30 * minuteMs };

interface Evidence {
  readonly scope: ServiceScope;
  readonly sli: Sli;
  /** The last hour, and its part after `afterMs`. */
  readonly all: readonly WorkPeriod[];
  readonly steps: readonly WorkPeriod[];
  readonly afterMs: number;
  readonly onsetMs: number;
  readonly usual: UsualWork;
  /** The end of the newest period. */
  readonly endMs: number;
  readonly isStale: boolean;
}

/** The one reading of work: the state of an SLI at `scope.nowMs`, which may be in the past. */
export function readSli(scope: ServiceScope, sli: Sli, query: SliQuery = {}): SliReading {
  const evidence = evidenceOf(scope, sli, query);
  const verdict = verdictOf(evidence);
  return {
    sli,
    ...verdict,
    sinceMs: Math.min(scope.nowMs, Math.max(evidence.afterMs, verdict.sinceMs)),
    work: periodOf(evidence, verdict),
    usual: evidence.usual,
    ...(query.sinceMs !== undefined && { goodPerMs: goodPerMsOf(evidence.steps) }),
    hasSlowed:
      verdict.reason === 'stalled' ||
      (!evidence.isStale && !sli.route && (lullOf(evidence) !== null || hasPaused(evidence))),
  };
}

function verdictOf(evidence: Evidence): Verdict {
  const { scope, sli, steps, afterMs } = evidence;
  if (sli.isCommand) return readProbeRuns(scope, sli, steps);
  if (sli.route) return readRoute(steps, scope.nowMs, afterMs > -Infinity);
  const lost = restsOnAddedLines(evidence) ? null : (failing(evidence) ?? stalled(evidence) ?? stalledLog(evidence));
  return lost ?? late(evidence) ?? goodOrUnknown(evidence);
}

/** Whether work ends well again. A backlog outlasts its cause, so work that is catching up counts. */
export const isWorkSucceeding = ({ state, reason }: Verdict): boolean => state === 'good' || reason === 'catching-up';

/** The good work since a stall ended, if a reading still shows that stall; otherwise null. */
export function readSinceStallEnded(scope: ServiceScope, { sli, reason, usual }: SliReading): SliReading | null {
  const steps = reason === 'stalled' ? workStepsOf(scope, sli) : [];
  const idle = steps.findLast(({ good }) => good === 0);
  // If only one line of a log has stopped, the work of the others does not show that it is back.
  if (idle === undefined || lullOf(evidenceOf({ ...scope, nowMs: idle.toMs }, sli, { usual })) === null) return null;
  // The next step may have begun during the stall, and then holds too little work.
  const next = steps[steps.indexOf(idle) + 1] ?? idle;
  return [idle, next].map(({ toMs }) => readSli(scope, sli, { sinceMs: toMs, usual })).find(isWorkSucceeding) ?? null;
}

/** Whether work has failed between a time and `scope.nowMs`, also if that is too short to change the SLI's state. */
export function hasFailedSince(scope: ServiceScope, sli: Sli, sinceMs: number): boolean {
  const { all, usual } = evidenceOf(scope, sli, {});
  const counts = sumWork(all.filter(({ toMs }) => toMs > sinceMs));
  return counts.bad >= failuresMin.ofSome && fails(counts, usual);
}

/** The work of an SLI up to `scope.nowMs`, oldest first, whether it is counted or derived from rates. */
export const workStepsOf = (scope: ServiceScope, sli: Sli): WorkPeriod[] =>
  sli.source === 'rate' ? rateStepsOf(scope, sli) : scope.monitor.work.steps(sli.id, scope.nowMs);

function evidenceOf(scope: ServiceScope, sli: Sli, query: SliQuery): Evidence {
  const { nowMs } = scope;
  const all = workStepsOf(scope, sli);
  const { sinceMs: afterMs = -Infinity, onsetMs = Math.min(query.sinceMs ?? nowMs, nowMs - minuteMs) } = query;
  const usual = query.usual ?? usualWorkOf(all.filter(({ toMs }) => toMs <= onsetMs));
  const endMs = all.at(-1)?.toMs ?? nowMs;
  const periodMs = Math.max(window.minMs / 2, Math.min(...all.slice(-3).map(({ fromMs, toMs }) => toMs - fromMs)));
  const isStale = sli.isCommand
    ? readProbeRuns(scope, sli, all).reason === 'unmeasured'
    : all.length === 0 || nowMs - endMs > staleAfter.periods * periodMs + staleAfter.plusMs;
  const steps = all.filter(({ fromMs }) => fromMs >= afterMs);
  return { scope, sli, all, steps, afterMs, onsetMs, usual, endMs, isStale };
}

/** The newest steps that hold enough work to judge. An averaged count covers a window already. */
function windowOf(sli: Sli, steps: readonly WorkPeriod[], eventsMin = window.events): WorkPeriod[] {
  const [endMs, minMs] = [steps.at(-1)?.toMs ?? 0, isAveraged(sli) ? 1 : window.minMs];
  let events = 0;
  const before = steps.findLastIndex((step) => {
    const isOutside = endMs - step.toMs >= (events >= eventsMin ? minMs : window.maxMs);
    events += totalWork(step);
    return isOutside;
  });
  return steps.slice(before + 1);
}

const fails = (counts: WorkCounts, usual: UsualWork): boolean => badRatioOf(counts) >= failingAbove(usual.badRatio);

const lengthMsOf = (steps: readonly WorkPeriod[]): number => (steps.at(-1)?.toMs ?? 0) - (steps[0]?.fromMs ?? 0);

/** The pace of good work in these steps; 0 if there are none. */
export const goodPerMsOf = (steps: readonly WorkPeriod[]): number =>
  lengthMsOf(steps) > 0 ? sumWork(steps).good / lengthMsOf(steps) : 0;

/** Whether the good work of these steps is below a share of some pace, and by more than so many standard deviations of chance. */
export function hasGoodWorkFallen(
  steps: readonly WorkPeriod[],
  goodPerMs: number,
  { ratio, deviations }: { readonly ratio: number; readonly deviations: number },
): boolean {
  const expected = goodPerMs * lengthMsOf(steps);
  return sumWork(steps).good < Math.min(ratio * expected, expected - deviations * Math.sqrt(expected));
}

/** An outsider can add lines to a log, but cannot remove them. A trusted log is therefore bad only if good lines are missing. */
function restsOnAddedLines({ sli, steps, usual, endMs, isStale }: Evidence): boolean {
  if (!sli.isTrusted || !isLogSli(sli) || isStale) return false;
  const within = (ms: number) => steps.filter(({ toMs }) => toMs > endMs - ms);
  return !fewerLines.overMs.some((ms) => hasGoodWorkFallen(within(ms), usual.goodPerMs, fewerLines));
}

function failing({ sli, steps, usual, isStale }: Evidence): Verdict | null {
  const recent = windowOf(sli, steps);
  const counts = sumWork(recent);
  if (isStale || !fails(counts, usual)) return null;
  const isMost = counts.bad >= counts.good;
  // Without a past, a share below a half may be this service's usual one.
  if (!isMost && Number.isNaN(usual.badRatio)) return null;
  const expected = totalWork(counts) * (usual.badRatio || 0);
  if (counts.bad - expected < Math.max(failuresMin[isMost ? 'ofMost' : 'ofSome'], 3 * Math.sqrt(expected))) return null;
  let [sinceMs, goodBefore] = [Infinity, 0];
  for (const step of steps.toReversed()) {
    if (fails(step, usual)) [sinceMs, goodBefore] = [step.fromMs, 0];
    else goodBefore += step.good;
    if (sinceMs < Infinity && goodBefore >= goodMin && sinceMs - step.fromMs >= window.minMs) break;
  }
  return { state: 'bad', reason: 'failing', counts, sinceMs };
}

/** A longer time without work is no chance, and no pause between two batches. */
export const normalPauseMsMax = ({ perMs, pauseMs }: UsualWork): number =>
  Math.max(window.minMs, stall.dueMin / perMs, 1.5 * pauseMs);

/** Since when hardly any of the usual work has ended; null if it has, or if too little was due to tell. */
function lullOf({ scope, sli, all, usual, endMs, isStale }: Evidence): Pick<Verdict, 'counts' | 'sinceMs'> | null {
  // The agent itself sets the pace of probes.
  if (usual.perMs === 0 || sli.isCommand || (sli.source === 'probe' && !isStale)) return null;
  const spanMs = normalPauseMsMax(usual);
  const fromMs = (isStale ? scope.nowMs : endMs) - spanMs;
  const recent = all.filter(({ toMs }) => toMs > fromMs);
  const isBusy = (periods: readonly WorkPeriod[], overMs: number) =>
    totalWork(sumWork(periods)) >= stall.ratio * usual.perMs * overMs;
  // Time that nobody measured, as between two tails of a log, is no lull.
  const measuredMs = isStale ? spanMs : Math.min(spanMs, endMs - (recent[0]?.fromMs ?? endMs));
  if (measuredMs < 0.9 * spanMs || isBusy(recent, spanMs)) return null;
  const lastBusy = all.findLast((step, index) => isBusy([step], step.toMs - (all[index - 1]?.toMs ?? step.fromMs)));
  if (!isStale && lastBusy === all.at(-1)) return null;
  return { counts: sumWork(recent), sinceMs: lastBusy?.toMs ?? fromMs };
}

function stalled(evidence: Evidence): Verdict | null {
  const { scope, sli, steps, afterMs, usual, endMs, isStale } = evidence;
  const lull = lullOf(evidence);
  if (lull === null || (isStale ? scope.nowMs : endMs) - afterMs < window.minMs) return null;
  // Counts that have vanished say nothing by themselves: the work may go on.
  const hasStopped = !isStale || isDown(scope, sli.workloadId) || newestVitals(scope, sli.workloadId).donePerS === 0;
  if (!hasStopped || !isWorkDue(scope, sli.workloadId, lull.sinceMs, 1_000 * usual.perMs)) return null;
  const counts = sumWork(steps.filter(({ toMs }) => toMs > lull.sinceMs));
  return { state: 'bad', reason: 'stalled', counts, sinceMs: lull.sinceMs };
}

/** A trusted log has also stalled if one of its steady lines has stopped while demand goes on, such as its writes. */
function stalledLog({ scope, sli, steps, afterMs }: Evidence): Verdict | null {
  const stall = sli.isTrusted && isLogSli(sli) ? scope.monitor.activity.of(sli.workloadId)?.stall : undefined;
  if (stall === undefined || scope.nowMs > stall.toMs + stallRenewedMs) return null;
  if (scope.nowMs - Math.max(afterMs, stall.fromMs) < window.minMs) return null;
  const counts = sumWork(steps.filter(({ fromMs }) => fromMs >= stall.fromMs));
  return { state: 'bad', reason: 'stalled', counts, sinceMs: stall.fromMs };
}

function late(evidence: Evidence): Verdict | null {
  const { scope, sli, steps, afterMs, onsetMs, isStale } = evidence;
  if (sli.source === 'probe' || (steps.length === 0 && scope.nowMs - afterMs < window.minMs)) return null;
  const lateness = latenessOf(scope, sli.workloadId, onsetMs);
  if (lateness === null) return null;
  // A queue also shrinks when every job fails, so after a change only good work shows that it is catching up.
  if (lateness.reason === 'catching-up' && afterMs > -Infinity && goodOrUnknown(evidence).state !== 'good') return null;
  return { state: 'bad', ...lateness, counts: sumWork(isStale ? [] : windowOf(sli, steps)) };
}

/** The share of work that failed just before `afterMs`; null if it did not fail. */
function failedRatioBefore({ sli, all, afterMs, usual }: Evidence): number | null {
  const counts = sumWork(
    windowOf(
      sli,
      all.filter(({ toMs }) => toMs <= afterMs),
    ),
  );
  return fails(counts, usual) ? badRatioOf(counts) : null;
}

function goodOrUnknown(evidence: Evidence): Verdict {
  const { sli, all, steps, afterMs, usual, endMs, isStale } = evidence;
  const failedRatio = failedRatioBefore(evidence);
  // Where one request in ten had failed, twenty good ones in a row are no news.
  const needed = Math.max(goodMin, failedRatio === null ? 0 : Math.log(luckMax) / Math.log(1 - failedRatio));
  const recent = windowOf(sli, steps, Math.max(window.events, 2 * needed));
  const counts = sumWork(isStale ? [] : recent);
  const unknown = (reason: Verdict['reason'], sinceMs = endMs): Verdict => ({
    state: 'unknown',
    reason,
    counts,
    sinceMs,
  });
  if (isStale) return unknown('unmeasured');
  if (steps.length === 0) return unknown('too-little');
  const [lull, isAfterChange] = [lullOf(evidence), afterMs > -Infinity];
  if (lull !== null && totalWork(lull.counts) === 0) return { ...unknown('idle'), ...lull };
  if (totalWork(counts) === 0) return unknown('idle', recent[0]?.fromMs);
  // After a change, a trickle may be all that gets through.
  if (lull !== null && (isAfterChange || lull.counts.good < goodMin)) return unknown('too-little', lull.sinceMs);
  if (counts.good < needed || (fails(counts, usual) && (isAfterChange || counts.bad > 1))) return unknown('too-little');
  // A log line counts no failures, so the lines that are missing may be failed jobs.
  if (sli.source === 'log' && hasGoodWorkFallen(recent, usual.goodPerMs, { ...fewerLines, deviations: 2 }))
    return unknown('too-little');
  if (isAfterChange) {
    const usualRatio = usual.badRatio || 0;
    const isNoBetter = failedRatio !== null && badRatioOf(counts) > usualRatio + (failedRatio - usualRatio) / 5;
    if (isNoBetter || isFaltering(evidence)) return unknown('too-little');
    if (failedRatio === null && hasUnprovenBacklog(evidence)) return unknown('unmeasured');
  }
  // A fault that began before the history did looks like a service that has always failed so often.
  const isEstablished = failedRatio !== null || endMs - (all[0]?.fromMs ?? endMs) >= normalFailures.seenMs;
  const normalBelow = isEstablished ? normalFailures.ratioMax : failingAbove(0);
  if (Math.min(usual.badRatio, badRatioOf(counts)) >= normalBelow && counts.bad > 1) return unknown('no-baseline');
  return { state: 'good', reason: null, counts, sinceMs: goodSinceMs(evidence) };
}

/**
 * Whether a queue that this workload fills has been late since a change, and nothing shows that its jobs end well.
 * Accepting a job says nothing about the workload that processes it.
 */
function hasUnprovenBacklog({ scope, sli, afterMs, onsetMs }: Evidence): boolean {
  const succeeds = ({ id }: { readonly id: string }): boolean => {
    // A workload that fills its own queue is judged by its own counts.
    if (id === sli.workloadId) return true;
    const rates = rateSliOf(scope, id);
    return rates !== null && !rates.cannotConfirm && isWorkSucceeding(readSli(scope, rates, { onsetMs }));
  };
  return uncountedQueuesOf(scope, sli.workloadId).some(
    (queue) =>
      [afterMs, scope.nowMs].some((nowMs) => queueLatenessOf({ ...scope, nowMs }, [queue], onsetMs)) &&
      !consumersOf(scope.topology, queue.id).every(succeeds),
  );
}

const newestWorkOf = ({ steps, endMs }: Evidence): WorkCounts =>
  sumWork(steps.filter(({ toMs }) => endMs - toMs < window.minMs / 2));

/** Whether the newest counts show no good work, although the usual pace would have brought some. */
function hasPaused(evidence: Evidence): boolean {
  const { steps, usual } = evidence;
  const wasDue = !evidence.sli.isCommand && usual.pauseMs === 0 && (usual.perMs * window.minMs) / 2 >= goodMin;
  return wasDue && steps.length > 0 && newestWorkOf(evidence).good === 0;
}

/** Whether the newest counts no longer show the good work that the window does, as when a fault returns. */
function isFaltering(evidence: Evidence): boolean {
  const { scope, sli, usual } = evidence;
  const newest = newestWorkOf(evidence);
  return isDown(scope, sli.workloadId) || (newest.bad > 1 && fails(newest, usual)) || hasPaused(evidence);
}

function goodSinceMs({ steps, usual, endMs }: Evidence): number {
  const pauseMsMax = normalPauseMsMax(usual);
  let sinceMs = endMs;
  for (const step of steps.toReversed()) {
    if (sinceMs - step.toMs > pauseMsMax || (step.bad >= failuresMin.ofMost && fails(step, usual))) break;
    if (step.good > 0) sinceMs = step.fromMs;
  }
  return sinceMs;
}

function periodOf(evidence: Evidence, { state, reason, sinceMs }: Verdict): PeriodWork | null {
  const { scope, sli, steps, afterMs, usual, endMs, isStale } = evidence;
  const isAfterChange = afterMs > -Infinity;
  const fromMs = isAfterChange ? afterMs : endMs - minuteMs;
  const recent = steps.filter(({ toMs }) => toMs > fromMs);
  if (reason === 'stalled') {
    const ended = sumWork(recent.filter(({ toMs }) => toMs > sinceMs));
    const due = usual.perMs * ((isStale ? scope.nowMs : endMs) - Math.max(fromMs, sinceMs));
    const missing = Math.max(0, due - totalWork(ended));
    return sli.unit === 'jobs' ? { ...ended, waiting: missing } : { ...ended, bad: ended.bad + missing };
  }
  if (isStale || recent.length === 0) return null;
  if (reason === 'idle') return sli.unit === 'jobs' ? { good: 0, bad: 0 } : null;
  const mayBeFailing = reason === 'failing' || (state === 'unknown' && !isAfterChange);
  const beganAtMs = reason === 'failing' ? sinceMs : -Infinity;
  const first = mayBeFailing ? recent.findIndex(({ toMs, bad }) => toMs > beganAtMs && bad > 0) : -1;
  // The step in which the failures began also holds the good work from before them.
  const isWholeStep = first === 0 && (isAfterChange || (steps.at(-recent.length - 1)?.bad ?? 0) > 0);
  if (first < 0 || isWholeStep) return sumWork(recent);
  const ofFault = sumWork(recent.slice(first + 1));
  return ofFault.bad > 0 ? ofFault : { ...sumWork(recent.slice(first)), includesEarlierWork: true };
}
