import type { MetricSample } from '../../model/observation.ts';
import { sum } from '../../model/statistics.ts';
import { type WatchedCounter, watchedCounterName } from '../../model/telemetry/watched-counter.ts';
import { hourMs, minuteMs } from '../../model/time.ts';
import type { HttpFailure } from '../../net/fetch-text.ts';
import { unprofiledMetricsOf } from './catalog.ts';
import { prometheusSample } from './metric-sample.ts';
import { rateWindowMsOf } from './poll-interval.ts';
import type { ProfilePoll } from './profiles/poll.ts';
import { targetLabels } from './profiles/series-reads.ts';
import { rateLimitedPrometheusRequest, runPromqlInstantQuery } from './query.ts';
import type { PrometheusSource } from './source.ts';

/** Each watched counter costs one query per poll, and each look at another's past costs one. */
const counterBudget = { watchedPerRole: 15, surveyedPerPoll: 30, workloadsPerCounter: 20 };
/** A steady counter has grown in this share of the last day's minutes, which allows for a few restarts. */
const steadyRatioMin = 0.99;

/** Runtimes, exporters' own health, and amounts that count no events. */
const ignored =
  /^(go|process|python|nodejs|jvm|promhttp|prometheus|alertmanager|scrape|net|node|kube|container|machine|apiserver|etcd|otelcol)_|_exporter_|_(bucket|sum|created)$|_(bytes|seconds)_total$|:/i;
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
  readonly labels: Readonly<Record<string, string | undefined>>;
  readonly value: number;
}

const totalOf = (rows: readonly Row[]): number => sum(rows.map(({ value }) => value));

const statusLabels = ['code', 'status', 'status_code', 'result', 'outcome'];
/** Each counts from a share of all events. Refused credentials are one client's trouble, unless they are most. */
const failedStatuses = [
  { pattern: /^(5(\d\d|xx)$|fail|error|timeout)/i, ratioMin: 0.05 },
  { pattern: /^40[13]$/, ratioMin: 0.5 },
];

/** A steady counter keeps growing while its events fail, and only a label shows that. */
function failedRateOf(rows: readonly Row[]): number {
  const rates = failedStatuses.map(({ pattern, ratioMin }) => {
    const perS = totalOf(rows.filter(({ labels }) => statusLabels.some((label) => pattern.test(labels[label] ?? ''))));
    return perS > ratioMin * totalOf(rows) ? perS : 0;
  });
  return Math.max(...rates);
}

/** Polls the rates of counters that no profile knows: those that have always grown, and those of failures. */
export class WatchedCounters {
  readonly #source: PrometheusSource;
  readonly #watched = new Map<string, WatchedCounter & { readonly workloadIds?: ReadonlySet<string> }>();
  readonly #surveys = new Map<string, { readonly sinceMs: number; readonly dueAtMs: number }>();
  #names: readonly string[] = [];
  #counters: readonly string[] = [];

  constructor(source: PrometheusSource) {
    this.#source = source;
  }

  /** @param failures receives the queries that fail */
  async sample(poll: ProfilePoll, signal: AbortSignal, failures: HttpFailure[]): Promise<MetricSample[]> {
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
    await this.#refreshCounters(signal);
    for (const metric of this.#takeDueSurveys(poll.atMs)) {
      const shares = await byWorkload(metric, `avg_over_time((${rateBy(targetLabels)} > bool 0)[1d:${windowS}s])`);
      const steady = shares.filter(({ rows }) => rows.every(({ value }) => value >= steadyRatioMin));
      if (steady.length > 0 && this.#hasRoom('steady'))
        this.#watched.set(metric, { metric, role: 'steady', workloadIds: new Set(steady.map(({ id }) => id)) });
    }
    const samples: MetricSample[] = [];
    for (const counter of this.#watched.values()) {
      const { metric, role, workloadIds } = counter;
      const all = await byWorkload(
        metric,
        rateBy(role === 'steady' ? [...targetLabels, ...statusLabels] : targetLabels),
      );
      const rates = all.filter(({ id }) => workloadIds?.has(id) ?? true);
      for (const { id, rows } of rates.slice(0, counterBudget.workloadsPerCounter)) {
        const add = (name: string, perS: number) =>
          samples.push({ ...prometheusSample(name, { kind: 'workload', id }, poll.atMs, perS), unit: '{event}/s' });
        add(watchedCounterName(counter), totalOf(rows));
        if (rows.some(({ labels }) => statusLabels.some((label) => label in labels)))
          add(watchedCounterName({ metric, role: 'failures' }), failedRateOf(rows));
      }
    }
    return samples;
  }

  #hasRoom(role: WatchedCounter['role']): boolean {
    return [...this.#watched.values()].filter((counter) => counter.role === role).length < counterBudget.watchedPerRole;
  }

  /** StatsD's counters have no suffix, so the server is asked for the types when a new name appears. */
  async #refreshCounters(signal: AbortSignal): Promise<void> {
    const names = unprofiledMetricsOf(this.#source).filter((name) => !ignored.test(name));
    if (names.join() === this.#names.join()) return;
    this.#names = names;
    const request = { path: 'metadata', signal, bytesMax: 8 * 2 ** 20 } as const;
    const result = await rateLimitedPrometheusRequest(this.#source, request);
    const metadata = (result.ok && result.data ? result.data : {}) as Record<string, { type?: unknown }[] | undefined>;
    const isCounter = (name: string) => {
      const type = metadata[name]?.[0]?.type;
      return type === undefined ? /_(total|count|failures|errors)$/.test(name) : type === 'counter';
    };
    this.#counters = inOrderOfBudget(names.filter(isCounter));
    const listed = new Set(this.#counters);
    for (const known of [this.#watched, this.#surveys])
      for (const metric of known.keys()) if (!listed.has(metric)) known.delete(metric);
    for (const metric of this.#counters)
      if (failureWords.test(metric) && this.#hasRoom('failures'))
        this.#watched.set(metric, { metric, role: 'failures' });
  }

  /** A counter that is not steady is looked at again ever more rarely, since it may only be young. */
  #takeDueSurveys(nowMs: number): string[] {
    if (!this.#hasRoom('steady')) return [];
    const isDue = (metric: string) =>
      !this.#watched.has(metric) && !failureWords.test(metric) && (this.#surveys.get(metric)?.dueAtMs ?? 0) <= nowMs;
    const due = this.#counters.filter(isDue).slice(0, counterBudget.surveyedPerPoll);
    for (const metric of due) {
      const sinceMs = this.#surveys.get(metric)?.sinceMs ?? nowMs;
      this.#surveys.set(metric, { sinceMs, dueAtMs: nowMs + Math.min(6 * hourMs, minuteMs / 2 + nowMs - sinceMs) });
    }
    return due;
  }
}
