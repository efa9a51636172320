import { t } from '../../model/messages/language.ts';
import type { MetricSample } from '../../model/observation.ts';
import { sum } from '../../model/statistics.ts';
import { type WatchedCounter, watchedCounterName, watchedCounterOf } from '../../model/telemetry/watched-counter.ts';
import { hourMs, minuteMs } from '../../model/time.ts';
import type { HttpFailure } from '../../net/fetch-text.ts';
import { ownMetricsOf, unprofiledMetricsOf } from './catalog.ts';
import { prometheusSample } from './metric-sample.ts';
import { rateWindowMsOf } from './poll-interval.ts';
import type { ProfilePoll } from './profiles/poll.ts';
import { targetLabels } from './profiles/series-reads.ts';
import { rateLimitedPrometheusRequest, runPromqlInstantQuery } from './query.ts';
import type { PrometheusLabels } from './series.ts';
import { countsRefusals, namesWork } from './slis/conventions.ts';
import { resultOfLabels } from './slis/result-labels.ts';
import type { PrometheusSource } from './source.ts';

/** Each watched counter costs one query per poll, for all its workloads, and each look at another costs one. */
const counterBudget = { perWorkloadAndRole: 15, metricsPerRole: 60, surveyedPerPoll: 30, sweptPerPoll: 30 };
/** A counter has started if it was flat this recently, and grows with this share of the requests. */
const started = { withinMs: 10 * minuteMs, requestsRatio: 0.5, watchedForMs: hourMs };
/** A steady counter has grown in this share of the last day's minutes, which allows for a few restarts. */
const steadyRatioMin = 0.99;

/** Runtimes, exporters' own health, and amounts that count no events. */
const ignored =
  /^(go|process|python|nodejs|jvm|promhttp|prometheus|alertmanager|scrape|net|node|kube|container|machine|apiserver|etcd|otelcol)_|_exporter_|_(bucket|sum|created)$|_(bytes|seconds|time)_total$|:/i;
/** Names what is measured, not an outcome, and in some exporters is a level such as a queue's length. */
const histogramCount = /_(bytes|seconds)_count$/;
const failureWords = /fail|error|exception|timeout|timed_out|reject|dropped|panic|dead_letter/i;
/** Counters of finished work and signs of life get the budget first. */
const progressWords = /heartbeat|succe|complet|finish|processed|handled|_acked|consumed|delivered|done|sent|loop|tick/i;
const preferenceOf = (metric: string): number => Number(progressWords.test(metric)) - metric.length / 1_000;

/** Programs, known by their prefix, take turns, so that one with hundreds of counters leaves room for the others. */
function inOrderOfBudget(metrics: readonly string[]): string[] {
  const preferred = metrics.toSorted((a, b) => preferenceOf(b) - preferenceOf(a));
  return [...Map.groupBy(preferred, (metric) => metric.split('_')[0]).values()]
    .flatMap((own) => own.map((metric, turn) => ({ metric, turn })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ metric }) => metric);
}

interface Row {
  readonly labels: PrometheusLabels;
  readonly value: number;
}

const totalOf = (rows: readonly Row[]): number => sum(rows.map(({ value }) => value));

const statusLabels = ['code', 'status', 'status_code', 'result', 'outcome'];
/** Each counts from a share of all events. Refused credentials are one client's trouble, unless they are most. */
const failedStatuses = [
  { result: 'bad', ratioMin: 0.05 },
  { result: 'denied', ratioMin: 0.5 },
];

/** A steady counter keeps growing while its events fail, and only a label shows that. */
function failedRateOf(metric: string, rows: readonly Row[]): number {
  const rates = failedStatuses.map(({ result, ratioMin }) => {
    const perS = totalOf(rows.filter(({ labels }) => resultOfLabels(metric, labels, statusLabels) === result));
    return perS > ratioMin * totalOf(rows) ? perS : 0;
  });
  return Math.max(...rates);
}

type Role = WatchedCounter['role'];

/** What is known of one counter. Its maps and sets are by workload. */
interface CounterState {
  readonly metric: string;
  /** What its name and prefix suggest. Any counter may be watched as one that has started. */
  readonly role: Role;
  readonly watched: Map<string, { readonly role: Role; seenAtMs: number }>;
  /** When it last stood still while its workload had requests. */
  readonly flatAtMs: Map<string, number>;
  readonly leftOut: Set<string>;
  readonly listedAtMs: number;
  surveyDueAtMs: number;
  readAtMs: number;
}

type RowsByWorkload = readonly { readonly id: string; readonly rows: readonly Row[] }[];

/** Polls the rates of counters that no profile knows: those that have always grown, of failures, or that have started. */
export class WatchedCounters {
  readonly #source: PrometheusSource;
  #counters: readonly CounterState[] = [];
  #names: readonly string[] = [];
  /** Of each workload, at the last poll. */
  #requestsPerS = new Map<string, number>();

  constructor(source: PrometheusSource) {
    this.#source = source;
  }

  /** What the budgets leave out. */
  get notes(): string[] {
    const all = this.#counters.flatMap(({ metric, leftOut }) => [...leftOut].map((id) => ({ id, metric })));
    return [...Map.groupBy(all, ({ id }) => id)].map(
      ([id, own]) => t`The budget for counters of ${id} leaves out: ${own.map(({ metric }) => metric).join(', ')}`,
    );
  }

  /**
   * @param profiled this poll's samples from profiles
   * @param failures receives the queries that fail
   */
  async sample(
    poll: ProfilePoll,
    profiled: readonly MetricSample[],
    signal: AbortSignal,
    failures: HttpFailure[],
  ): Promise<MetricSample[]> {
    const { atMs } = poll;
    const windowS = rateWindowMsOf(this.#source) / 1_000;
    const rateBy = (labels: readonly string[]) => `sum by (${labels}) (rate($[${windowS}s]))`;
    const byWorkload = async (metric: string, expression: string) => {
      const result = await runPromqlInstantQuery(this.#source, { metric, expression }, signal);
      if (!result.ok) failures.push(result);
      const owned = Map.groupBy(result.ok ? result.found : [], ({ labels }) => poll.ownerOf(labels)?.workloadId);
      return [...owned].flatMap(([id, rows]) =>
        id === undefined
          ? []
          : { id, rows: rows.map(({ labels, points }): Row => ({ labels, value: points[0]?.value ?? 0 })) },
      );
    };
    await this.#refreshCounters(atMs, signal);
    const growing = `avg_over_time((${rateBy(targetLabels)} > bool 0)[1d:${windowS}s])`;
    const due = this.#counters.filter(({ role, surveyDueAtMs }) => role !== 'failures' && surveyDueAtMs <= atMs);
    for (const counter of due.sort((a, b) => a.surveyDueAtMs - b.surveyDueAtMs).slice(0, counterBudget.surveyedPerPoll))
      this.#noteShares(counter, await byWorkload(counter.metric, growing), atMs);
    const samples: MetricSample[] = [];
    for (const counter of this.#dueReads(atMs)) {
      const { metric, watched } = counter;
      const labels = counter.role === 'steady' ? [...targetLabels, ...statusLabels] : targetLabels;
      counter.readAtMs = atMs;
      for (const { id, rows } of await byWorkload(metric, rateBy(labels))) {
        this.#noteRate(counter, id, totalOf(rows), atMs);
        const role = watched.get(id)?.role;
        if (role === undefined) continue;
        const add = (name: string, perS: number) =>
          samples.push({ ...prometheusSample(name, { kind: 'workload', id }, atMs, perS), unit: '{event}/s' });
        add(watchedCounterName({ metric, role }), totalOf(rows));
        if (role === 'steady' && rows.some((row) => statusLabels.some((label) => label in row.labels)))
          add(watchedCounterName({ metric, role: 'failures' }), failedRateOf(metric, rows));
      }
    }
    this.#requestsPerS = requestRatesOf(profiled, samples);
    return samples;
  }

  /** The watched counters, and in turn the others that may start. */
  #dueReads(atMs: number): CounterState[] {
    for (const { watched } of this.#counters)
      for (const [id, { seenAtMs }] of watched) if (atMs - seenAtMs > started.watchedForMs) watched.delete(id);
    const swept = this.#counters
      .filter(({ role, watched, flatAtMs }) => watched.size === 0 && (role === 'failures' || flatAtMs.size > 0))
      .sort((a, b) => a.readAtMs - b.readAtMs);
    return [...this.#counters.filter(({ watched }) => watched.size > 0), ...swept.slice(0, counterBudget.sweptPerPoll)];
  }

  /** @param shares of the last day's minutes in which it grew */
  #noteShares(counter: CounterState, shares: RowsByWorkload, atMs: number): void {
    const { role, watched, flatAtMs, leftOut, listedAtMs } = counter;
    for (const known of [flatAtMs, leftOut])
      for (const id of known.keys()) if (!shares.some((share) => share.id === id)) known.delete(id);
    for (const { id, rows } of shares) {
      if (role === 'steady' && rows.every(({ value }) => value >= steadyRatioMin)) this.#watch(counter, id, role, atMs);
      const isFlat = rows.every(({ value }) => value <= 1 - steadyRatioMin);
      if (isFlat && !flatAtMs.has(id) && !histogramCount.test(counter.metric)) flatAtMs.set(id, -Infinity);
    }
    // One that is not steady is looked at again ever more rarely, since it may only be young.
    const isSettled =
      shares.length > 0 && shares.every(({ id }) => watched.has(id) || flatAtMs.has(id) || leftOut.has(id));
    counter.surveyDueAtMs = atMs + Math.min(6 * hourMs, (isSettled ? 2 : 0.5) * minuteMs + atMs - listedAtMs);
  }

  #noteRate(counter: CounterState, id: string, perS: number, atMs: number): void {
    const { role, watched, flatAtMs } = counter;
    const known = watched.get(id);
    // One that has started and goes on growing is normal after a while.
    if (known !== undefined && known.role !== 'started') known.seenAtMs = atMs;
    if (role === 'failures') this.#watch(counter, id, role, atMs);
    if (watched.has(id) || (role !== 'failures' && !flatAtMs.has(id))) return;
    const requestsPerS = this.#requestsPerS.get(id) ?? 0;
    // On an idle service every counter is flat, and all start with the first request.
    if (role !== 'failures' && requestsPerS === 0) return;
    if (perS === 0) flatAtMs.set(id, atMs);
    else if (atMs - (flatAtMs.get(id) ?? -Infinity) > started.withinMs) flatAtMs.delete(id);
    else if (perS >= started.requestsRatio * requestsPerS) this.#watch(counter, id, 'started', atMs);
  }

  #watch(counter: CounterState, id: string, role: Role, atMs: number): void {
    if (counter.watched.has(id)) return;
    const alike = this.#counters.filter(({ watched }) => watched.values().some((watch) => watch.role === role));
    const own = alike.filter(({ watched }) => watched.get(id)?.role === role);
    const isAffordable = counter.watched.size > 0 || alike.length < counterBudget.metricsPerRole;
    if (isAffordable && own.length < counterBudget.perWorkloadAndRole) {
      counter.watched.set(id, { role, seenAtMs: atMs });
      counter.leftOut.delete(id);
    } else counter.leftOut.add(id);
  }

  /** StatsD's counters have no suffix, so the server is asked for the types when a new name appears. */
  async #refreshCounters(atMs: number, signal: AbortSignal): Promise<void> {
    const names = ownMetricsOf(this.#source).filter((name) => !ignored.test(name));
    if (names.join() === this.#names.join()) return;
    this.#names = names;
    const request = { path: 'metadata', signal, bytesMax: 8 * 2 ** 20 } as const;
    const result = await rateLimitedPrometheusRequest(this.#source, request);
    const metadata = (result.ok && result.data ? result.data : {}) as Record<string, { type?: unknown }[] | undefined>;
    const isCounter = (name: string) => {
      const type = metadata[name]?.[0]?.type;
      return type === undefined ? /_(total|count|failures|errors)$/.test(name) : type === 'counter';
    };
    const before = new Map(this.#counters.map((counter) => [counter.metric, counter]));
    const unprofiled = new Set(unprofiledMetricsOf(this.#source));
    this.#counters = inOrderOfBudget(names.filter(isCounter)).map((metric) => {
      const named = failureWords.test(metric) ? 'failures' : 'steady';
      // A request that is refused at a limit may never reach the counters that a generic profile reads.
      const role = countsRefusals(metric) ? 'failures' : unprofiled.has(metric) ? named : 'started';
      const unread = {
        watched: new Map(),
        flatAtMs: new Map(),
        leftOut: new Set<string>(),
        surveyDueAtMs: 0,
        readAtMs: 0,
      };
      return before.get(metric) ?? { metric, role, listedAtMs: atMs, ...unread };
    });
  }
}

/** By a profile, or else by the busiest steady counter that is named for requests or jobs. */
function requestRatesOf(profiled: readonly MetricSample[], watched: readonly MetricSample[]): Map<string, number> {
  const steady = watched.filter(({ name }) => {
    const counter = watchedCounterOf(name);
    return counter?.role === 'steady' && namesWork(counter.metric);
  });
  const rates = [...steady.sort((a, b) => a.value - b.value), ...profiled.filter(({ name }) => name === 'call.rate')];
  return new Map(rates.map(({ entity, value }) => [entity.id, value]));
}
