import { sum } from '../../../../model/statistics.ts';
import type { RouteCount } from '../../../../model/telemetry/route.ts';
import { hourMs, minuteMs } from '../../../../model/time.ts';

export interface RouteCounts {
  good: number;
  failed: number;
  /** The failures of callers that have succeeded on this route before. */
  failedUsual: number;
}

/** One period of a route, as one reporter has counted it. */
export interface RouteStep extends Readonly<RouteCounts> {
  readonly fromMs: number;
  readonly toMs: number;
  readonly failures: readonly RouteFailure[];
}

export interface RouteFailure {
  readonly status: string;
  readonly count: number;
  /** Set if this caller has succeeded on the route before. */
  readonly usualCaller: number | undefined;
  /** Undefined if the source names no address. */
  readonly address: number | undefined;
  /** Behind a proxy, an address without a user agent may stand for all clients. */
  readonly hasUserAgent: boolean;
}

/** A route has a past once it has succeeded in this many periods. */
const goodPeriodsMin = 5;
/** "Nearly always" is nine failures for each success. */
const failuresPerSuccess = 9;
const limits = { callers: 64, steps: 120, failuresPerStep: 8 };
/** A longer pause, such as a night, says nothing about the pace at which a route is used. */
const pauseMsMax = 5 * minuteMs;

export const isGoodStatus = (status: string): boolean => status < '4';

/** FNV-1a. Callers are only compared, so neither an address nor a user agent is kept. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash;
}

const callerOf = ({ address, userAgent }: RouteCount): number | undefined =>
  // The version of a browser or a library changes with each update.
  (address ?? userAgent) === undefined ? undefined : hashOf(`${address} ${userAgent?.replace(/\d+/g, '')}`);

export const sumRouteCounts = (steps: readonly Readonly<RouteCounts>[]): RouteCounts => ({
  good: sum(steps.map(({ good }) => good)),
  failed: sum(steps.map(({ failed }) => failed)),
  failedUsual: sum(steps.map(({ failedUsual }) => failedUsual)),
});

const nearlyAllFail = ({ good, failed }: RouteCounts): boolean => failed > 0 && failed >= failuresPerSuccess * good;

/** What is usual for one route, and its present run of failures. Its size does not grow with time or traffic. */
export class RouteRecord {
  /** About the last hour, without the present run. Older counts fade. */
  readonly usual = { good: 0, failed: 0, failedUsual: 0, overMs: 0, toMs: -Infinity };
  /** The successes of the most recent callers. */
  readonly callers = new Map<number, number>();
  /** The periods since nearly all requests began to fail; empty if they do not. */
  run: RouteStep[] = [];
  /** How long the route had been without a success when that run began. */
  pauseBeforeRunMs = 0;
  lastGoodAtMs = -Infinity;
  /** The run is a known fault, and so never becomes part of what is usual. */
  isFault = false;
  goodPeriods = 0;

  get hasPast(): boolean {
    return this.goodPeriods >= goodPeriodsMin;
  }

  add(counts: readonly RouteCount[], fromMs: number, toMs: number): RouteStep {
    const step = this.#stepOf(counts, fromMs, toMs);
    // A flood of failures beside the usual successes does not begin a run, and nor does another replica's older period.
    const hasFewSuccesses = step.good <= (0.25 * this.usual.good * (toMs - fromMs)) / this.usual.overMs;
    const isFailing = this.hasPast && nearlyAllFail(step) && hasFewSuccesses;
    if (this.run.length > 0 || (isFailing && toMs > this.lastGoodAtMs)) this.#extendRun(step, isFailing);
    else if (!this.isFault) this.#learn(step);
    if (step.good === 0) return step;
    if (this.run.length === 0) this.isFault = false;
    if (toMs > this.lastGoodAtMs) this.goodPeriods += 1;
    this.lastGoodAtMs = Math.max(this.lastGoodAtMs, toMs);
    for (const count of counts) if (isGoodStatus(count.status)) this.#noteCaller(count);
    return step;
  }

  /** Drops the run so far, because a wider outage explains it. Further failures begin a new one. */
  dismissRun(): void {
    this.run = [];
    this.isFault = true;
  }

  #extendRun(step: RouteStep, isFailing: boolean): void {
    if (this.run.length === 0 && !this.isFault) this.pauseBeforeRunMs = step.fromMs - this.lastGoodAtMs;
    const isBack = !isFailing && step.good > 0 && this.run.slice(-2).every(({ good }) => good > 0);
    this.run.push(step);
    const hasEnded = isBack || !nearlyAllFail(sumRouteCounts(this.run));
    for (const old of this.run.splice(0, hasEnded ? Infinity : this.run.length - limits.steps))
      if (!this.isFault) this.#learn(old);
  }

  #learn({ good, failed, failedUsual, fromMs, toMs }: RouteStep): void {
    const { usual } = this;
    const sinceMs = usual.overMs === 0 ? toMs - fromMs : toMs - usual.toMs;
    usual.overMs += Math.min(pauseMsMax, Math.max(0, sinceMs));
    usual.toMs = Math.max(usual.toMs, toMs);
    usual.good += good;
    usual.failed += failed;
    usual.failedUsual += failedUsual;
    if (usual.overMs <= hourMs) return;
    for (const key of ['good', 'failed', 'failedUsual', 'overMs'] as const) usual[key] /= 2;
    for (const [caller, successes] of this.callers) this.callers.set(caller, successes / 2);
  }

  #stepOf(counts: readonly RouteCount[], fromMs: number, toMs: number): RouteStep {
    const totals = { good: 0, failed: 0, failedUsual: 0 };
    const failures: RouteFailure[] = [];
    for (const one of counts) {
      const { status, count, address, userAgent } = one;
      totals[isGoodStatus(status) ? 'good' : 'failed'] += count;
      if (isGoodStatus(status)) continue;
      const caller = callerOf(one);
      const usualCaller = caller !== undefined && this.callers.has(caller) ? caller : undefined;
      if (usualCaller !== undefined) totals.failedUsual += count;
      const from = { address: address === undefined ? undefined : hashOf(address), hasUserAgent: Boolean(userAgent) };
      failures.push({ status, count, usualCaller, ...from });
    }
    const isUsual = ({ usualCaller }: RouteFailure) => Number(usualCaller !== undefined);
    failures.sort((a, b) => isUsual(b) - isUsual(a) || b.count - a.count);
    return { fromMs, toMs, ...totals, failures: failures.slice(0, limits.failuresPerStep) };
  }

  #noteCaller(count: RouteCount): void {
    const caller = callerOf(count);
    if (caller === undefined) return;
    const successes = (this.callers.get(caller) ?? 0) + count.count;
    this.callers.delete(caller);
    this.callers.set(caller, successes);
    if (this.callers.size > limits.callers) this.callers.delete(this.callers.keys().next().value ?? 0);
  }
}
