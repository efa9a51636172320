import type { MetricSample } from '../../../model/observation.ts';
import { type Rule, seriesOf } from '../rules.ts';
import type { Names } from '../things.ts';
import type { PageReader } from './page-reader.ts';
import { RuleSamples } from './rule-samples.ts';
import type { ScrapedSeries } from './scraped-series.ts';

/** What several pages hold together. */
export class ScrapedPages {
  readonly #readers: readonly PageReader[];
  readonly #byRule = new Map<Rule, RuleSamples>();

  constructor(readers: readonly PageReader[]) {
    this.#readers = readers;
  }

  /** The series of these names, one list per page and name. */
  named(isNamed: (name: string) => boolean): (readonly ScrapedSeries[])[] {
    return this.#readers.flatMap(({ byName }) => [...byName].filter(([name]) => isNamed(name)).map(([, list]) => list));
  }

  newest(rule: Rule, names: Names): MetricSample[] {
    return this.#samplesOf(rule).newest(this.#listsOf(rule), names);
  }

  /** Samples that are newer than at the last call. Of several rules that give one metric of one entity, the first is believed. */
  unreported(rules: readonly Rule[], names: Names): MetricSample[] {
    const samples: MetricSample[] = [];
    for (const [index, rule] of rules.entries()) {
      const rivals = rules.slice(0, index).filter(({ of, metric }) => of === rule.of && metric === rule.metric);
      const preferred = rivals.map((rival) => this.#samplesOf(rival));
      this.#samplesOf(rule).unreported(this.#listsOf(rule), names, preferred, samples);
    }
    return samples;
  }

  #samplesOf(rule: Rule): RuleSamples {
    if (!this.#byRule.has(rule)) this.#byRule.set(rule, new RuleSamples(rule));
    return this.#byRule.get(rule)!;
  }

  #listsOf(rule: Rule): (readonly ScrapedSeries[])[] {
    const names = seriesOf(rule);
    return this.#readers.flatMap(({ byName }) => names.map((name) => byName.get(name) ?? []));
  }
}
