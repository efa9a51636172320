import { isDeepStrictEqual } from 'node:util';
import type { EntityRef } from '../../../model/entity.ts';
import { wellKnownMetrics } from '../../../model/metrics.ts';
import type { MetricSample } from '../../../model/observation.ts';
import { cpuPeriod, cpuQuota, type Rule } from '../rules.ts';
import { collect, toSamples } from '../samples.ts';
import type { Names } from '../things.ts';
import { Grouping, membersOf } from './grouping.ts';
import type { Group, ScrapedSeries } from './scraped-series.ts';

type Lists = readonly (readonly ScrapedSeries[])[];

/** One metric of one entity. */
interface Metric {
  readonly entity: EntityRef;
  readonly attributes: MetricSample['attributes'];
  /** Whether all members are known to be parts of one measurement, and not copies from several exporters. */
  isSingle: boolean;
  /** The label `name` of all members; null where they differ. */
  container: string | null;
  /** Time of its last sample that `unreported` returned, and whether it had one the last time. */
  reportedAtMs: number;
  hasSample: boolean;
}

/**
 * The newest sample of each metric that one rule makes of scraped series: the same as the last of `toSamples`. The usual
 * case, one exporter that measured all parts at once, is added up here without an object in between. Any other goes there.
 */
export class RuleSamples {
  readonly #rule: Rule;
  readonly #parts: readonly string[];
  readonly #factors: readonly number[];
  readonly #grouping = new Grouping<Metric>();
  #names: Names | null = null;

  constructor(rule: Rule) {
    this.#rule = rule;
    this.#parts = Object.keys(rule.sum);
    this.#factors = Object.values(rule.sum);
  }

  newest(lists: Lists, names: Names): MetricSample[] {
    return this.#groups(lists, names).flatMap((group) => this.#sampleOf(group, names) ?? []);
  }

  /** Adds those that are newer than the last time to `out`. @param preferred rules that are believed before this one */
  unreported(lists: Lists, names: Names, preferred: readonly RuleSamples[], out: MetricSample[]): void {
    for (const group of this.#groups(lists, names)) {
      const { state, key } = group;
      const sample = this.#sampleOf(group, names);
      state.hasSample = sample !== null;
      if (sample === null || preferred.some((other) => other.#grouping.find(key)?.state.hasSample)) continue;
      if (sample.observedAtMs > state.reportedAtMs) out.push(sample);
      state.reportedAtMs = sample.observedAtMs;
    }
  }

  #groups(lists: Lists, names: Names): readonly Group<Metric>[] {
    const isRenamed = this.#names === null ? null : renamed(this.#rule, this.#names, names);
    this.#names = names;
    for (const list of isRenamed === null ? [] : lists)
      for (const one of list) if (isRenamed!(one.group?.state as Metric | undefined)) one.group = undefined;
    const tellers = new Map<string, string>();
    return this.#grouping.regroup(lists, (series) => this.#place(series, names, tellers));
  }

  /** @param tellers of the groups that this scrape has begun, by key; they are too long to keep */
  #place(series: ScrapedSeries, names: Names, tellers: Map<string, string>): Group<Metric> | null {
    const { labels } = series;
    // Those of hosts, processes and queues are read for the inventory too, or placed again on every scrape.
    if (this.#rule.by === 'container') series.dropLabels();
    for (const [key, { thing, volume, tellings }] of collect([{ labels, points: [] }], names)) {
      const teller = tellings.keys().next().value!;
      const container = labels.name ?? '';
      const group = this.#grouping.groupOf(key, series, () => {
        tellers.set(key, teller);
        const attributes = volume === null ? undefined : { volume };
        return { entity: thing.entity, attributes, isSingle: true, container, reportedAtMs: 0, hasSample: false };
      });
      if (tellers.get(key) !== teller) group.state.isSingle = false;
      if (group.state.container !== container) group.state.container = null;
      return group;
    }
    return null;
  }

  #sampleOf(group: Group<Metric>, names: Names): MetricSample | null {
    const { first, state } = group;
    const lead = memberNamed(first, this.#parts[0]!);
    if (lead === null) return null;
    const isShare = this.#rule.seconds !== undefined;
    // A share takes two points.
    if (isShare && Number.isNaN(lead.atMs(1)) && countNamed(first, lead.name) === 1) return null;
    const value = !state.isSingle ? Number.NaN : isShare ? this.#share(group, lead, names) : this.#sum(first, lead, 0);
    if (Number.isNaN(value)) return this.#inFull(group, names);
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

  #inFull(group: Group<Metric>, names: Names): MetricSample | null {
    const members = membersOf(group);
    // A container that was restarted under its name has one exporter again once the old one is gone.
    group.state.isSingle ||= collect(members, names).get(group.key)!.tellings.size === 1;
    return toSamples(members, names).at(-1) ?? null;
  }

  #share({ first, state }: Group<Metric>, lead: ScrapedSeries, { cpuLimits }: Names): number {
    const now = this.#sum(first, lead, 0);
    const before = this.#sum(first, lead, 1);
    if (Number.isNaN(before)) return before;
    // A smaller value is a counter that was reset.
    const busy = (now >= before ? now - before : now) / ((lead.atMs() - lead.atMs(1)) / 1_000);
    if (this.#rule.seconds === 'idle') return Math.max(0, 1 - busy / countNamed(first, lead.name));
    const cores = quotaCores(first);
    return busy / (cores === 0 ? (this.#rule.by === 'container' && cpuLimits?.get(state.entity.id)) || 1 : cores);
  }

  #nameOf(first: ScrapedSeries, part: string): string {
    const fallback = this.#rule.fallbacks?.[part];
    return fallback === undefined || memberNamed(first, part) !== null ? part : fallback;
  }

  /** NaN unless every part is there, and was measured when `lead` was. */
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

/** 0 where there is no quota, NaN where there are several. */
function quotaCores(first: ScrapedSeries): number {
  if (countNamed(first, cpuQuota) > 1 || countNamed(first, cpuPeriod) > 1) return Number.NaN;
  const [quota, period] = [memberNamed(first, cpuQuota), memberNamed(first, cpuPeriod)];
  const cores = quota === null || period === null ? 0 : quota.value() / period.value();
  return cores > 0 ? cores : 0;
}

/** Which metrics may belong to another entity now; null where none does. */
function renamed({ by }: Rule, before: Names, now: Names): ((metric?: Metric) => boolean) | null {
  if (by === 'consumergroup' || by === 'topic') return null;
  if (by === 'host') return isDeepStrictEqual(before.hosts, now.hosts) ? null : () => true;
  if (by === 'process') return () => true;
  const changed = new Set(before.shared).symmetricDifference(now.shared);
  return changed.size === 0
    ? null
    : (metric) => metric !== undefined && (metric.container === null || changed.has(metric.container));
}
