import { sum } from '../../../model/statistics.ts';
import { resultOfValue } from '../../../model/telemetry/results.ts';
import { badRatioOf, totalWork, type WorkCounts } from '../../../model/telemetry/sli.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { type RouteRecord, type RouteStep, sumRouteCounts } from '../../monitor/slis/routes/route-record.ts';
import { commonStatusOf, failuresIn } from '../../monitor/slis/routes/routes.ts';
import { outageRatio } from './bad-work.ts';
import { isRouteServing } from './read-route.ts';

/** The failures that show a route to be broken. */
export interface RouteFailureRun {
  readonly steps: readonly RouteStep[];
  readonly status: string;
  /** Whether it rests only on callers that have succeeded on the route before. */
  readonly countsOnlyUsual: boolean;
}

/** A restart fails requests for less time than this. */
const lastsMsMin = 30 * secondMs;
const failuresMin = 5;
/** The accepted chance that so many requests fail in a row by luck. Every route gets many tries. */
const luckMax = 1e-4;
/** The successes that must have been due, if nearly all usual callers fail, and otherwise. */
const dueMin = { ofAllCallers: 3, otherwise: 8 };
/** One caller's failures, such as those of an expired token, count only if it did this share of the route's work. */
const callerShare = { min: 1 / 3, nearlyAll: 0.9 };
const callersMin = 3;
/** A route with this many callers is public, and newcomers are usual on it. */
const publicCallersMin = 20;

/**
 * Whether a route that used to succeed now nearly always fails.
 * @param totalIn the work of all routes of its SLI within a time
 * @returns `outage` if the rest of the work fails too, which the SLI of the total shows
 */
export function judgeRouteRun(
  record: RouteRecord,
  totalIn: (fromMs: number, toMs: number) => WorkCounts,
): RouteFailureRun | 'outage' | null {
  const { run, usual, callers } = record;
  if (lengthMsOf(run) < lastsMsMin) return null;
  const [own, total] = [sumRouteCounts(run), totalIn(run[0]?.fromMs ?? 0, run.at(-1)?.toMs ?? 0)];
  const others = { good: Math.max(0, total.good - own.good), bad: Math.max(0, total.bad - own.failed) };
  const isInTotal = resultOfValue(commonStatusOf(failuresIn(run, false)) ?? '', 'http') === 'bad';
  if (totalWork(others) === 0 ? isInTotal : badRatioOf(others) >= outageRatio) return 'outage';
  const othersFailRatio = badRatioOf(others) || 0;
  const ofUsual = failureOfUsualCallers(record, othersFailRatio);
  if (ofUsual !== null) return ofUsual;
  // Where callers are not named, or always change, failures must have taken the place of the successes.
  const addresses = new Set(failuresIn(run, false).map(({ address }) => address));
  const mayBeUsual = callers.size === 0 || (callers.size >= publicCallersMin && addresses.size >= callersMin);
  if (!mayBeUsual || !followsSuccesses(record)) return null;
  return failureIn(run, usual, { countsOnlyUsual: false, othersFailRatio, due: dueMin.otherwise });
}

const lengthMsOf = (steps: readonly RouteStep[]): number => (steps.at(-1)?.toMs ?? 0) - (steps[0]?.fromMs ?? 0);

/** Whether the failures began when the next successes were due. Those that begin in a lull may be anybody's. */
const followsSuccesses = ({ pauseBeforeRunMs, usual }: RouteRecord): boolean =>
  pauseBeforeRunMs <= Math.max(minuteMs, (5 * usual.overMs) / usual.good);

function failureOfUsualCallers(record: RouteRecord, othersFailRatio: number): RouteFailureRun | null {
  const { run, usual, callers } = record;
  const hasUsual = ({ failedUsual }: RouteStep) => failedUsual > 0;
  const steps = run.slice(run.findIndex(hasUsual), run.findLastIndex(hasUsual) + 1);
  const failures = failuresIn(steps, true);
  const failing = new Set(failures.map(({ usualCaller = 0 }) => usualCaller));
  const share = sum([...failing].map((caller) => callers.get(caller) ?? 0)) / sum([...callers.values()]);
  if (!(share >= callerShare.min) && failing.size < callersMin) return null;
  const isExact = failures.some(({ hasUserAgent }) => hasUserAgent);
  if (!isExact && !followsSuccesses(record)) return null;
  const due = isExact && share >= callerShare.nearlyAll ? dueMin.ofAllCallers : dueMin.otherwise;
  return failureIn(steps, usual, { countsOnlyUsual: true, othersFailRatio, due });
}

function failureIn(
  steps: readonly RouteStep[],
  usual: RouteRecord['usual'],
  { countsOnlyUsual, othersFailRatio, due }: { countsOnlyUsual: boolean; othersFailRatio: number; due: number },
): RouteFailureRun | null {
  const kind = countsOnlyUsual ? 'failedUsual' : 'failed';
  const counts = sumRouteCounts(steps);
  const [now, before] = [counts, usual].map((one) => ({ good: one.good, bad: one[kind] })) as [WorkCounts, WorkCounts];
  const scale = lengthMsOf(steps) / usual.overMs;
  const expected = { good: scale * before.good, bad: scale * before.bad };
  const isBroken =
    lengthMsOf(steps) >= lastsMsMin &&
    isRouteServing(before) &&
    !isRouteServing(now) &&
    // A client can add failures, but cannot remove the successes of others.
    expected.good >= due &&
    now.good <= expected.good / 4 &&
    // Failures that merely go on while the successes pause are no news.
    now.bad - expected.bad >= Math.max(failuresMin, 3 * Math.sqrt(expected.bad)) &&
    Math.max(badRatioOf(before), othersFailRatio) ** now.bad <= luckMax;
  const status = commonStatusOf(failuresIn(steps, countsOnlyUsual));
  return isBroken && status !== undefined ? { steps, status, countsOnlyUsual } : null;
}
