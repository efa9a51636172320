import { isDeepStrictEqual } from 'node:util';
import type { MetricSample } from '../../../model/observation.ts';
import { cpuPeriod, cpuQuota, type Rule } from '../rules.ts';
import { collect, toSamples } from '../samples.ts';
import type { Names } from '../things.ts';
import { type Group, Grouping, membersOf } from './grouping.ts';
import type { ScrapedSeries } from './scraped-series.ts';

interface Metric {
  /** The exporter of all members; null where several report it. */
  teller: string | null;
  /** An earlier sample, for all but its time and value. */
  like: MetricSample | undefined;
  /** The label `name` of all members; null where they differ. */
  container: string | null;
  /** Whether the members have dropped their labels. */
  isLean: boolean;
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

  newest(lists: readonly (readonly ScrapedSeries[])[], names: Names): MetricSample[] {
    const isRenamed = this.#names === null ? null : renamed(this.#rule, this.#names, names);
    if (isRenamed !== null)
      for (const list of lists) for (const one of list) if (isRenamed(one.group?.state as Metric | undefined)) one.group = undefined;
    this.#names = names;
    const samples: MetricSample[] = [];
    for (const group of this.#grouping.regroup(lists, (series) => this.#place(series, names))) {
      const added = this.#added(group);
      if (added !== undefined && !group.state.isLean) this.#dropLabels(group);
      const sample = added ?? this.#inFull(group, names);
      if (sample !== undefined) samples.push(sample);
    }
    return samples;
  }

  #place(series: ScrapedSeries, names: Names): Group<Metric> | null {
    for (const [key, { tellings }] of collect([{ labels: series.labels, points: [] }], names)) {
      const teller = tellings.keys().next().value!;
      const container = series.labels.name ?? '';
      const group = this.#grouping.groupOf(key, series, () => ({ teller, like: undefined, container, isLean: false }));
      if (group.state.teller !== teller) group.state.teller = null;
      if (group.state.container !== container) group.state.container = null;
      group.state.isLean = false;
      return group;
    }
    if (this.#rule.by === 'container') series.dropLabels();
    return null;
  }

  /** The series of hosts, processes and queues are read for the inventory too. */
  #dropLabels(group: Group<Metric>): void {
    group.state.isLean = true;
    if (this.#rule.by === 'container') for (const member of membersOf(group)) member.dropLabels();
  }

  #inFull(group: Group<Metric>, names: Names): MetricSample | undefined {
    const [members, { state }] = [membersOf(group), group];
    if (state.teller === null) {
      // A container that was restarted under its name has one exporter again once the old one is gone.
      const tellers = [...collect(members, names).get(group.key)!.tellings.keys()];
      state.teller = tellers.length === 1 ? tellers[0]! : null;
    }
    const sample = toSamples(members, names).at(-1);
    state.like ??= sample;
    state.isLean = false;
    return sample;
  }

  /** Undefined in any but the usual case. */
  #added({ first, state: { teller, like } }: Group<Metric>): MetricSample | undefined {
    if (teller === null || like === undefined) return undefined;
    const { seconds } = this.#rule;
    const lead = memberNamed(first, this.#parts[0]!);
    if (lead === null) return undefined;
    let value = this.#sum(first, lead, 0);
    if (seconds !== undefined) {
      const before = this.#sum(first, lead, 1);
      const busy = (value >= before ? value - before : value) / ((lead.atMs() - lead.atMs(1)) / 1_000);
      value = seconds === 'idle' ? Math.max(0, 1 - busy / countNamed(first, lead.name)) : busy / coresOf(first);
      if (Number.isNaN(before)) return undefined;
    }
    if (Number.isNaN(value)) return undefined;
    const { kind, source, entity, name, unit, type, attributes } = like;
    const observedAtMs = lead.atMs();
    return attributes === undefined
      ? { kind, source, observedAtMs, entity, name, unit, type, value }
      : { kind, source, observedAtMs, entity, name, unit, type, attributes, value };
  }

  /** NaN unless every part is there, and was measured when `lead` was. */
  #sum(first: ScrapedSeries, lead: ScrapedSeries, back: number): number {
    let value = 0;
    for (let part = 0; part < this.#parts.length; part += 1) {
      let sum = Number.NaN;
      for (let one: ScrapedSeries | null = first; one !== null; one = one.next) {
        if (one.name !== this.#parts[part]) continue;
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

/** NaN where there are several quotas. */
function coresOf(first: ScrapedSeries): number {
  if (countNamed(first, cpuQuota) > 1 || countNamed(first, cpuPeriod) > 1) return Number.NaN;
  const [quota, period] = [memberNamed(first, cpuQuota), memberNamed(first, cpuPeriod)];
  const cores = quota === null || period === null ? 0 : quota.value() / period.value();
  return cores > 0 ? cores : 1;
}

/** Which metrics may belong to another entity now; null where none does. */
function renamed({ by }: Rule, before: Names, now: Names): ((metric?: Metric) => boolean) | null {
  if (by === 'consumergroup' || by === 'topic') return null;
  if (by === 'host') return isDeepStrictEqual(before.hosts, now.hosts) ? null : () => true;
  if (by === 'process') return () => true;
  const changed = new Set(before.shared).symmetricDifference(now.shared);
  return changed.size === 0 ? null : (metric) => metric !== undefined && (metric.container === null || changed.has(metric.container));
}
