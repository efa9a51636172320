import { matchesAnyLabel } from '../../../config/profile.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { sum } from '../../../model/statistics.ts';
import { isHealthPath } from '../../../model/telemetry/http-work.ts';
import { routeOf } from '../../../model/telemetry/route.ts';
import { totalWork, type WorkMeasure } from '../../../model/telemetry/sli.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import type { ProfilePoll } from '../profiles/poll.ts';
import { matchesWhere, targetLabels, withoutTargetLabels } from '../profiles/series-reads.ts';
import type { DeclaredQueue } from '../queues/declared-queue.ts';
import { ScrapedSeries } from '../scrape/scraped-series.ts';
import type { PrometheusLabels, PrometheusSeries } from '../series.ts';
import type { LabeledPoint } from '../series-snapshot.ts';
import { scrapeTargetKey } from '../targets.ts';
import { conventionalSeriesOf, tellsResults, withUnlabelledSuccesses } from './conventional-series.ts';
import { clientCallLabels, countsClientCalls, mayExcludeFailures } from './conventions.ts';
import type { CounterRead, CounterSource, DeclaredTypes } from './counter-source.ts';
import { httpStatusOf } from './result-labels.ts';
import type { SliRule } from './sli-rules.ts';
import { type Subject, subjectLabelsOf, subjectOf } from './sli-subject.ts';
import { type CountedPeriod, type ResultSeries, type SeriesResult, TargetCounts } from './target-counts.ts';
import { type SeriesTraits, WorkloadEvidence } from './workload-evidence.ts';

export interface SliPoll {
  readonly poll: ProfilePoll;
  readonly counters: CounterSource;
  readonly queues: readonly DeclaredQueue[];
  /** The labels that tell apart the copies of a target in a replicated store. */
  readonly replicaLabels: readonly string[];
  /** The `up` series. */
  readonly scrapes: readonly LabeledPoint[];
  readonly types: DeclaredTypes;
}

/** What one target reports of one instance or workload. */
export interface SliReport extends Subject {
  readonly reporter: string;
  readonly measure: WorkMeasure;
  readonly series: readonly (ResultSeries & { readonly metric: string; readonly labels: PrometheusLabels })[];
  readonly periods: readonly CountedPeriod[];
}

interface Described extends Pick<ResultSeries, 'key' | 'repeat' | 'answer'>, SeriesTraits {
  readonly metric: string;
  /** Null if the series has no label with a result. */
  readonly result: SeriesResult | null;
  readonly reporter: string;
  readonly labels: PrometheusLabels;
}

/** Two scrapes at an interval of a minute. The first read, and one after a gap, reach further back. */
const lookbackMs = { min: 2 * minuteMs, max: 10 * minuteMs };
const routeLabels = [
  ...['path', 'route', 'handler', 'uri', 'url', 'url_rule', 'url_path', 'path_template', 'view', 'endpoint'],
  ...['exported_endpoint', 'http_route', 'http_target', 'controller'],
];

const methodLabels = ['method', 'http_method', 'http_request_method'];

/** Reads the series of one rule. */
export class RuleReader {
  /** The workloads for which the last survey or read could tell good work from bad. */
  workloadIds: readonly string[] = [];
  /** The metric has series, and none of them has a result. */
  isUnfit = false;
  #rule: SliRule;
  readonly #beganAtMs: number;
  readonly #targets = new Map<string, TargetCounts>();
  readonly #evidence = new Map<string, WorkloadEvidence>();
  /** When each target last named several services. */
  readonly #sharedAtMs = new Map<string, number>();
  /** A scraped series lives on between polls, and parsing its labels again is costly. */
  #described = new WeakMap<ScrapedSeries, Described | null>();
  #seriesCount = 0;
  #readAtMs = -Infinity;
  #peak = 0;

  constructor(rule: SliRule, beganAtMs: number) {
    this.#rule = rule;
    this.#beganAtMs = beganAtMs;
  }

  get rule(): SliRule {
    return this.#rule;
  }

  /**
   * Takes a newer form of its rule if that has a further metric. One that has lost a metric is no better, since a
   * restarted process has no labelled series until it needs them.
   * @returns whether it did
   */
  extend(rule: SliRule): boolean {
    if (rule.metrics.every((metric) => this.#rule.metrics.includes(metric))) return false;
    this.#rule = rule;
    this.#described = new WeakMap();
    return true;
  }

  /** Finds the workloads without reading any counts. */
  async survey(context: SliPoll): Promise<void> {
    const { needsRoute, origin } = this.#rule;
    const traitLabels = [
      needsRoute ? [...routeLabels, ...methodLabels] : [],
      origin === 'convention' ? clientCallLabels : [],
    ].flat();
    const described: Described[] = [];
    let seriesCount = 0;
    for (const read of this.#reads(context, traitLabels)) {
      const rows = await context.counters.survey(read);
      if (rows === null) return;
      seriesCount += sum(rows.map((row) => row.seriesCount));
      for (const { labels } of rows) described.push(...[this.#describe(context, read, labels) ?? []].flat());
    }
    // It decides whether the server sums the series, and so may change only while none is followed.
    if (this.#targets.size === 0) this.#seriesCount = seriesCount;
    this.isUnfit = seriesCount > 0 && described.every(({ result }) => result === null);
    this.#attribute(context, described, true);
  }

  /** The work since the last read. If one counter of a pair cannot be read, neither counts. */
  async read(context: SliPoll): Promise<SliReport[]> {
    const { atMs } = context.poll;
    // The clock was set back.
    if (atMs < this.#readAtMs - minuteMs) this.#targets.clear();
    const backMs = Math.min(lookbackMs.max, Math.max(lookbackMs.min, atMs - this.#readAtMs + minuteMs));
    const found: (Described & Pick<ResultSeries, 'points'>)[] = [];
    for (const read of this.#reads(context)) {
      const all = await context.counters.totals(read, backMs, this.#seriesCount);
      if (all === null) return [];
      for (const series of all) {
        const described = this.#describeOnce(context, read, series);
        if (described !== null) found.push({ ...described, points: series.points });
      }
    }
    this.#readAtMs = atMs;
    for (const [key, target] of this.#targets) if (atMs - target.atMs > hourMs) this.#targets.delete(key);
    const newAfterMs = Math.max(this.#beganAtMs, atMs - backMs + minuteMs);
    const workloads = this.#attribute(context, found, context.counters.keepsLabels(this.#seriesCount));
    return workloads.flatMap(({ evidence, groups }) => {
      const reports = groups.map(({ workloadId, instanceId, reporter, copy, series: read }) => {
        const series = evidence.countsFailuresApart ? read.map(endedAsGood) : read;
        const target = this.#targets.get(copy) ?? new TargetCounts();
        this.#targets.set(copy, target);
        const periods = target.advance(series, newAfterMs, this.#peak);
        evidence.countsFailuresApart ||= target.countsFailuresApart && mayExcludeFailures(this.#rule.name);
        this.#peak = Math.max(this.#peak, ...periods.map(totalWork));
        return { workloadId, instanceId, reporter, series, periods };
      });
      evidence.noteCounts(reports, atMs);
      // The names and labels of a counter that has never shown a success may have been misread.
      if (this.#rule.origin === 'convention' && (!evidence.hasSucceeded || evidence.isClient)) return [];
      const { draft } = this.#rule;
      const measure = { ...evidence.measureOf(this.#rule, atMs), ...(draft && { draft }) };
      return reports.map((report) => ({ ...report, measure }));
    });
  }

  #reads({ replicaLabels, scrapes }: SliPoll, more: readonly string[] = []): CounterRead[] {
    const { metrics, labels, ignore, where = {} } = this.#rule;
    const own = [...labels, ...subjectLabelsOf(this.#rule), ...Object.keys(where), ...more];
    const by = [...new Set([...targetLabels, ...replicaLabels, ...own])];
    return withoutTargetLabels(
      metrics.map((metric) => ({ metric, by, ignore, where })),
      scrapes,
    );
  }

  #describeOnce(context: SliPoll, read: CounterRead, series: PrometheusSeries): Described | null {
    if (!(series instanceof ScrapedSeries)) return this.#describe(context, read, series.labels);
    if (!this.#described.has(series)) {
      this.#described.set(series, this.#describe(context, read, series.labels));
      series.dropLabels();
    }
    return this.#described.get(series) ?? null;
  }

  #describe(context: SliPoll, { metric, ignore, where }: CounterRead, labels: PrometheusLabels): Described | null {
    if (matchesAnyLabel(ignore, labels) || !matchesWhere(labels, where) || 'quantile' in labels) return null;
    const rule = this.#rule;
    // The Prometheus Operator sets `endpoint` to the name of the scraped port.
    const isOfScrape = (label: string) => label === 'endpoint' && endpointsOf(context.scrapes).has(labels[label]);
    const routes = routeLabels.flatMap((label) => (isOfScrape(label) ? [] : (labels[label] ?? [])));
    if (rule.origin !== 'owner' && routes.some(isHealthPath)) return null;
    const result = rule.resultOf(metric, labels);
    const path = routes.find((route) => route.startsWith('/')) ?? routes[0];
    const status = rule.unit === 'requests' ? httpStatusOf(labels, result) : undefined;
    const method = methodLabels.map((label) => labels[label]).find(Boolean);
    return {
      key: `${metric} ${JSON.stringify(labels)}`,
      metric,
      result,
      answer: path && status ? { route: routeOf(method, path), status } : undefined,
      repeat: labels[rule.repeatedBy ?? ''],
      reporter: valuesOf(labels, [...targetLabels, ...context.replicaLabels, ...subjectLabelsOf(rule)]),
      labels,
      hasRoute: routes.length > 0,
      mayBeCheck: !methodLabels.some((label) => /^(post|put|patch|delete)$/i.test(labels[label] ?? '')),
      isClientCall: rule.origin === 'convention' && countsClientCalls(metric, labels),
      value: rule.declared && labels[rule.labels[0] ?? ''],
    };
  }

  /** Groups series by who reports them, finds whose work they count, and notes those workloads. */
  #attribute<Series extends Described>(context: SliPoll, all: readonly Series[], hasAllLabels: boolean) {
    const { atMs } = context.poll;
    const rule = this.#rule;
    const byReporter = [...Map.groupBy(all, ({ reporter }) => reporter)];
    if (rule.services)
      this.#noteSharedTargets(
        byReporter.map(([, [first]]) => first?.labels ?? {}),
        atMs,
      );
    const groups = byReporter.flatMap(([copy, own]) => {
      const labels = own[0]?.labels ?? {};
      const subject = subjectOf(rule, context, labels, this.#sharedAtMs.has(scrapeTargetKey(labels)));
      // Two jobs, or two servers, may scrape one process. Their periods overlap, and the agent counts that time once.
      const reporter = valuesOf(labels, ['instance', 'pod', 'exported_job', ...subjectLabelsOf(rule)]);
      const read = rule.origin === 'convention' ? conventionalSeriesOf(rule, own, context.types) : own;
      const series = (rule.declared ? read : withUnlabelledSuccesses(rule, read)).filter(
        (one): one is Series & { result: SeriesResult } => one.result !== null,
      );
      return subject && series.length > 0 ? { ...subject, reporter, copy, series } : [];
    });
    for (const [id, { seenAtMs }] of this.#evidence) if (atMs - seenAtMs > hourMs) this.#evidence.delete(id);
    const workloads = [...Map.groupBy(groups, ({ workloadId }) => workloadId)].map(([id, own]) => {
      const series = own.flatMap((group) => group.series);
      const evidence = this.#evidence.get(id) ?? new WorkloadEvidence();
      this.#evidence.set(id, evidence);
      evidence.noteLabels(series, hasAllLabels, atMs);
      const isFit = rule.origin !== 'convention' || (!evidence.isClient && tellsResults(rule, series, context.types));
      return { id, evidence, groups: own, isFit };
    });
    this.workloadIds = workloads.flatMap(({ id, isFit }) => (isFit ? id : []));
    return workloads;
  }

  /** @param reporters the labels of one series for each target and service */
  #noteSharedTargets(reporters: readonly PrometheusLabels[], atMs: number): void {
    for (const [key, seenAtMs] of this.#sharedAtMs) if (atMs - seenAtMs > hourMs) this.#sharedAtMs.delete(key);
    for (const [key, own] of Map.groupBy(reporters, scrapeTargetKey)) {
      const services = new Set(own.map((labels) => valuesOf(labels, this.#rule.services?.name ?? [])));
      if (services.size > 1) this.#sharedAtMs.set(key, atMs);
    }
  }
}

const endedAsGood = <Series extends ResultSeries>(series: Series): Series =>
  series.result === 'ended' ? { ...series, result: 'good' } : series;

const endpointsOf = memoizeWeak(
  (scrapes: readonly LabeledPoint[]) => new Set(scrapes.map(({ labels }) => labels.endpoint)),
);

const valuesOf = (labels: PrometheusLabels, names: readonly string[]): string =>
  names.flatMap((name) => labels[name] ?? []).join('|');
