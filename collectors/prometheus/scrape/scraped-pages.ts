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
    const samples = this.#byRule.get(rule) ?? new RuleSamples(rule);
    this.#byRule.set(rule, samples);
    const own = seriesOf(rule);
    return samples.newest(
      this.named((name) => own.includes(name)),
      names,
    );
  }
}
