import { sum } from '../../../model/statistics.ts';
import type { WorkResult } from '../../../model/telemetry/results.ts';
import type { RouteCount } from '../../../model/telemetry/route.ts';
import { totalWork, type WorkCounts } from '../../../model/telemetry/sli.ts';
import { minuteMs } from '../../../model/time.ts';
import { defaultPollIntervalMs } from '../poll-interval.ts';
import type { SeriesPoint } from '../series.ts';

/**
 * What a series counts. `ended` work includes its `failures`, which are counted in a metric of their own. `otherFailures`
 * are errors in a counter with a similar name; they are not counted, and only cast doubt.
 */
export type SeriesResult = WorkResult | 'ended' | 'failures' | 'otherFailures';

export interface ResultSeries {
  readonly key: string;
  readonly result: SeriesResult;
  /** Series that differ in this count the same work again. */
  readonly repeat: string | undefined;
  /** Set if its labels name a route and an HTTP status. */
  readonly answer?: Pick<RouteCount, 'route' | 'status'> | undefined;
  readonly points: readonly SeriesPoint[];
}

export interface CountedPeriod extends WorkCounts {
  readonly rejected?: number;
  readonly routes?: readonly RouteCount[];
  readonly fromMs: number;
  readonly toMs: number;
}

type Increase = Pick<ResultSeries, 'result' | 'repeat' | 'answer'> & { readonly count: number };

export function countsOf(increases: readonly Increase[]): Omit<CountedPeriod, 'fromMs' | 'toMs'> {
  const repeats = [...Map.groupBy(increases, ({ repeat }) => repeat).values()].map((own) => {
    const tally = {
      good: 0,
      bad: 0,
      denied: 0,
      missing: 0,
      neither: 0,
      unknown: 0,
      ended: 0,
      failures: 0,
      otherFailures: 0,
    };
    for (const { result, count } of own) tally[result] += count;
    // A failure may be counted both under a label and in a metric of its own.
    const bad = own.some(({ result }) => result === 'bad') ? tally.bad : tally.failures;
    const good = tally.good + Math.max(0, tally.ended - bad);
    const routes = own.flatMap(({ answer, count }) => (answer && count > 0 ? { ...answer, count } : []));
    return {
      good,
      // Refused credentials are one client's mistake, unless they are most of the work.
      bad: bad + (tally.denied > good ? tally.denied : 0),
      ...(tally.missing > 0 && { rejected: tally.missing }),
      ...(routes.length > 0 && { routes }),
    };
  });
  return repeats.sort((a, b) => totalWork(b) - totalWork(a))[0] ?? { good: 0, bad: 0 };
}

type Total = Increase & { readonly key: string };

/** One scrape's worth of work, as a multiple of the most seen so far. A larger total is that of an older process. */
const freshProcess = { timesPeak: 1.5, eventsMin: 50, withoutPeak: 300 };
/** Replicas that take turns at one address show it again within this many scrapes. */
const doubtedScrapes = 12;
/** A program may count a failure a moment before its end, so a lead of the failures must grow this often. */
const leadRisesMin = 3;
const keptMs = 10 * minuteMs;

/**
 * Turns the totals of one scrape target into the work between its scrapes. While several replicas answer at its address,
 * it counts nothing: the differences between their totals are no work.
 */
export class TargetCounts {
  /** The time of the last scrape that was read. */
  atMs = -Infinity;
  /** Its `failures` have outgrown its `ended` work, which therefore cannot include them. */
  countsFailuresApart = false;
  /** By how much the failures are ahead of the ended work, the most that they were, and how often that grew. */
  #lead = { count: 0, max: 0, rises: 0 };
  readonly #counters = new Map<string, SeriesPoint>();
  #intervalMs = defaultPollIntervalMs;
  #total = 0;
  /** When the present process was seen to take the place of another. */
  #restartedAtMs = -Infinity;
  /** The last fall, while it may yet prove to be no restart. */
  #fall: { readonly fromTotal: number; scrapesLeft: number; isShared: boolean } | null = null;

  /**
   * @param newAfterMs a target whose first sample is later than this did not have the series before
   * @param peak the most work that such a target has done between two scrapes
   */
  advance(all: readonly ResultSeries[], newAfterMs: number, peak: number): CountedPeriod[] {
    const unread = all.flatMap(({ key, result, repeat, answer, points }) =>
      points.flatMap(({ atMs, value: count }) =>
        atMs > this.atMs && count >= 0 ? { key, result, repeat, answer, atMs, count } : [],
      ),
    );
    const periods: CountedPeriod[] = [];
    for (const [toMs, scrape] of [...Map.groupBy(unread, ({ atMs }) => atMs)].sort(([a], [b]) => a - b)) {
      const most = Math.max(peak, ...periods.map(totalWork));
      const { timesPeak, eventsMin, withoutPeak } = freshProcess;
      const period = this.#count(scrape, toMs, most === 0 ? withoutPeak : Math.max(eventsMin, timesPeak * most));
      if (period !== null && (this.atMs > -Infinity || toMs > newAfterMs)) periods.push(period);
      for (const { key, count } of scrape) this.#counters.set(key, { atMs: toMs, value: count });
      this.atMs = toMs;
    }
    for (const [key, { atMs }] of this.#counters) if (this.atMs - atMs > keptMs) this.#counters.delete(key);
    return periods;
  }

  #count(scrape: readonly Total[], toMs: number, freshMax: number): CountedPeriod | null {
    const totals = countsOf(scrape);
    const [total, fromTotal] = [totalWork(totals), this.#total];
    this.#total = total;
    if (this.#fall !== null && this.#fall.scrapesLeft-- === 0) this.#fall = null;
    if (this.#isOfAnotherProcess(scrape)) {
      const isFresh = total <= freshMax;
      // A restarted worker may begin with a whole backlog, but not with most of the total of a long run.
      const hadRunLong = toMs - this.#restartedAtMs > keptMs;
      const isShared = !isFresh && ((hadRunLong && 2 * total >= fromTotal) || this.#fall?.isShared === true);
      this.#restartedAtMs = isFresh && this.#counters.size > 0 ? toMs : -Infinity;
      if (this.#counters.size > 0) this.#fall = { fromTotal, scrapesLeft: doubtedScrapes, isShared };
      this.#counters.clear();
      return isFresh ? { fromMs: Math.max(this.atMs, toMs - this.#intervalMs), toMs, ...totals } : null;
    }
    const increases = scrape.map((own) => ({
      ...own,
      count: Math.max(0, own.count - (this.#counters.get(own.key)?.value ?? 0)),
    }));
    const counts = countsOf(increases);
    this.#followLead(increases);
    this.#intervalMs = Math.min(toMs - this.atMs, 2 * this.#intervalMs);
    // A restarted counter passes its old total at its own pace, whereas the other replica's is one leap away.
    const fall = this.#fall;
    if (
      fall !== null &&
      totalWork(counts) > Math.max(freshMax, fall.fromTotal / 2) &&
      fromTotal < fall.fromTotal &&
      total >= fall.fromTotal
    )
      fall.isShared = true;
    return fall?.isShared ? null : { fromMs: this.atMs, toMs, ...counts };
  }

  #followLead(increases: readonly Increase[]): void {
    const totalOf = (wanted: SeriesResult) =>
      sum(increases.map(({ result, count }) => (result === wanted ? count : 0)));
    const { count: before, max, rises } = this.#lead;
    const count = before + totalOf('failures') - totalOf('ended');
    this.#lead =
      count > 0
        ? { count, max: Math.max(max, count), rises: rises + Number(count > max) }
        : { count: 0, max: 0, rises: 0 };
    this.countsFailuresApart ||= this.#lead.rises >= leadRisesMin;
  }

  /** A counter has fallen since the last scrape, or none is left of it. */
  #isOfAnotherProcess(scrape: readonly Total[]): boolean {
    const changes = scrape.flatMap(({ key, count }) => {
      const last = this.#counters.get(key);
      return last?.atMs === this.atMs ? count - last.value : [];
    });
    return changes.length === 0 || changes.some((change) => change < 0);
  }
}
