import { isDeepStrictEqual } from 'node:util';
import type { EntityRef } from '../../../model/entity.ts';
import type { MetricSample } from '../../../model/observation.ts';
import { wellKnownMetrics } from '../../../model/telemetry/metrics.ts';
import { cpuPeriodMetric, cpuQuotaMetric, type MetricMappingRule } from '../rules.ts';
import { metricPlaceOf, replicaKeyOf, seriesToSamples } from '../samples.ts';
import type { SeriesEntityLookups } from '../series-entities.ts';
import { ScrapedSeriesGrouper, seriesInGroup } from './grouping.ts';
import type { ScrapedSeries, SeriesGroup } from './scraped-series.ts';

type Lists = readonly (readonly ScrapedSeries[])[];

/** One metric of one entity. */
interface Metric {
  readonly entity: EntityRef;
  readonly attributes: MetricSample['attributes'];
  /**
   * True if all series of this metric are known to come from one exporter. They can then be summed without checking for
   * duplicates.
   */
  isSingle: boolean;
  /** The container name (cAdvisor's `name` label) of this metric's series; null if they have different names. */
  container: string | null;
  /**
   * Timestamp of the latest sample that was already returned. `hasSample` says whether the last scrape gave a sample.
   */
  reportedAtMs: number;
  hasSample: boolean;
}

/**
 * Converts scraped series to samples of the agent's metric, following one mapping rule. Series from one exporter with
 * equal timestamps are summed on a fast path. Other series go through `seriesToSamples`, which is slower but gives the
 * same result.
 */
export class ScrapedSeriesToSamples {
  readonly #rule: MetricMappingRule;
  readonly #parts: readonly string[];
  readonly #factors: readonly number[];
  readonly #grouping = new ScrapedSeriesGrouper<Metric>();
  #names: SeriesEntityLookups | null = null;

  constructor(rule: MetricMappingRule) {
    this.#rule = rule;
    this.#parts = Object.keys(rule.sum);
    this.#factors = Object.values(rule.sum);
  }

  newest(lists: Lists, names: SeriesEntityLookups): MetricSample[] {
    return this.#groups(lists, names).flatMap((group) => this.#sampleOf(group, names) ?? []);
  }

  /**
   * Appends to `out` the samples that are new since the last call.
   * @param preferred converters of higher-priority rules; a sample that one of them provides is skipped
   */
  unreported(
    lists: Lists,
    names: SeriesEntityLookups,
    preferred: readonly ScrapedSeriesToSamples[],
    out: MetricSample[],
  ): void {
    const isProvided = (key: string) => preferred.some((other) => other.#grouping.find(key)?.state.hasSample);
    for (const group of this.#groups(lists, names)) {
      const { state, key } = group;
      const sample = this.#sampleOf(group, names);
      state.hasSample = sample !== null;
      if (sample === null || (preferred.length > 0 && isProvided(key))) continue;
      if (sample.observedAtMs > state.reportedAtMs) out.push(sample);
      state.reportedAtMs = sample.observedAtMs;
    }
  }

  #groups(lists: Lists, names: SeriesEntityLookups): readonly SeriesGroup<Metric>[] {
    const isRenamed = this.#names === null ? null : renamed(this.#rule, this.#names, names);
    this.#names = names;
    for (const list of isRenamed === null ? [] : lists)
      for (const one of list) if (isRenamed!(one.group?.state as Metric | undefined)) one.group = undefined;
    const replicaKeys = new Map<string, string>();
    return this.#grouping.regroup(lists, (series) => this.#assignGroup(series, names, replicaKeys));
  }

  /**
   * Finds or creates the group of series that this series is summed with.
   * @param replicaKeys which exporter each new group came from; kept for only one scrape, to save memory
   */
  #assignGroup(
    series: ScrapedSeries,
    names: SeriesEntityLookups,
    replicaKeys: Map<string, string>,
  ): SeriesGroup<Metric> | null {
    const { labels } = series;
    // Free the labels of container series to save memory. Other series keep theirs, because the inventory and
    // regrouping read them on every scrape.
    if (this.#rule.by === 'container') series.dropLabels();
    const place = metricPlaceOf(labels, names);
    if (place === null) return null;
    const { key, subject, volume } = place;
    const replicaKey = replicaKeyOf(labels);
    const container = labels.name ?? '';
    const group = this.#grouping.groupOf(key, series, () => {
      replicaKeys.set(key, replicaKey);
      const attributes = volume === null ? undefined : { volume };
      return { entity: subject.entity, attributes, isSingle: true, container, reportedAtMs: 0, hasSample: false };
    });
    if (replicaKeys.get(key) !== replicaKey) group.state.isSingle = false;
    if (group.state.container !== container) group.state.container = null;
    return group;
  }

  #sampleOf(group: SeriesGroup<Metric>, names: SeriesEntityLookups): MetricSample | null {
    const { first, state } = group;
    const lead = memberNamed(first, this.#parts[0]!);
    if (lead === null) return null;
    const isUtilization = this.#rule.seconds !== undefined;
    // CPU utilization is a rate, so there is no sample until the series has been scraped twice.
    if (isUtilization && Number.isNaN(lead.atMs(1)) && countNamed(first, lead.name) === 1) return null;
    const value = !state.isSingle
      ? Number.NaN
      : isUtilization
        ? this.#utilization(group, lead, names)
        : this.#sum(first, lead, 0);
    if (Number.isNaN(value)) return this.#slowSampleOf(group, names);
    const { metric: name } = this.#rule;
    const { unit, type } = wellKnownMetrics[name];
    const { entity, attributes } = state;
    const sample = {
      kind: 'metric',
      source: 'prometheus',
      observedAtMs: lead.atMs(),
      entity,
      name,
      unit,
      type,
      value,
    } as const;
    return attributes === undefined ? sample : { ...sample, attributes };
  }

  #slowSampleOf(group: SeriesGroup<Metric>, names: SeriesEntityLookups): MetricSample | null {
    const members = seriesInGroup(group);
    // Return to the fast path once the series have no duplicates. A container restart causes duplicates only briefly.
    group.state.isSingle ||= new Set(members.map(({ labels }) => replicaKeyOf(labels))).size === 1;
    return seriesToSamples(members, names).at(-1) ?? null;
  }

  #utilization({ first, state }: SeriesGroup<Metric>, lead: ScrapedSeries, { cpuLimits }: SeriesEntityLookups): number {
    const now = this.#sum(first, lead, 0);
    const before = this.#sum(first, lead, 1);
    if (Number.isNaN(before)) return before;
    // A smaller value means that the counter was reset.
    const busy = (now >= before ? now - before : now) / ((lead.atMs() - lead.atMs(1)) / 1_000);
    if (this.#rule.seconds === 'idle') return Math.max(0, 1 - busy / countNamed(first, lead.name));
    const cores = quotaCores(first);
    return busy / (cores === 0 ? (this.#rule.by === 'container' && cpuLimits?.get(state.entity.id)) || 1 : cores);
  }

  #nameOf(first: ScrapedSeries, part: string): string {
    const fallback = this.#rule.fallbacks?.[part];
    return fallback === undefined || memberNamed(first, part) !== null ? part : fallback;
  }

  /**
   * Sums the series of one group, each times its factor in the mapping rule. NaN if a metric is missing or a timestamp
   * differs from that of `lead`.
   */
  #sum(first: ScrapedSeries, lead: ScrapedSeries, back: number): number {
    let value = 0;
    for (let part = 0; part < this.#parts.length; part += 1) {
      const name = this.#nameOf(first, this.#parts[part]!);
      let sum = Number.NaN;
      for (let one: ScrapedSeries | null = first; one !== null; one = one.next) {
        if (one.name !== name) continue;
        if (one.atMs(back) !== lead.atMs(back)) return Number.NaN;
        sum = Number.isNaN(sum) ? one.value(back) : sum + one.value(back);
      }
      value += this.#factors[part]! * sum;
    }
    return value;
  }
}

function memberNamed(first: ScrapedSeries, name: string): ScrapedSeries | null {
  let one: ScrapedSeries | null = first;
  while (one !== null && one.name !== name) one = one.next;
  return one;
}

function countNamed(first: ScrapedSeries, name: string): number {
  let count = 0;
  for (let one: ScrapedSeries | null = first; one !== null; one = one.next) if (one.name === name) count += 1;
  return count;
}

/** CPU quota in cores; 0 if there is none, NaN if there are several. */
function quotaCores(first: ScrapedSeries): number {
  if (countNamed(first, cpuQuotaMetric) > 1 || countNamed(first, cpuPeriodMetric) > 1) return Number.NaN;
  const [quota, period] = [memberNamed(first, cpuQuotaMetric), memberNamed(first, cpuPeriodMetric)];
  const cores = quota === null || period === null ? 0 : quota.value() / period.value();
  return cores > 0 ? cores : 0;
}

/**
 * When hosts or container names change, a series may belong to a different entity than before. Returns a test for the
 * metrics that must be reassigned, or null if there are none.
 */
function renamed(
  { by }: MetricMappingRule,
  before: SeriesEntityLookups,
  now: SeriesEntityLookups,
): ((metric?: Metric) => boolean) | null {
  if (by === 'consumergroup' || by === 'topic') return null;
  if (by === 'host') return isDeepStrictEqual(before.hosts, now.hosts) ? null : () => true;
  if (by === 'process') return () => true;
  const changed = new Set(before.shared).symmetricDifference(now.shared);
  return changed.size === 0
    ? null
    : (metric) => metric !== undefined && (metric.container === null || changed.has(metric.container));
}
