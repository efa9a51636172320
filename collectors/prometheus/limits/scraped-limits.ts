import type { Profile } from '../../../config/profile.ts';
import { hasSameItems } from '../../../model/collections/same-data.ts';
import type { SettingLimit } from '../../../model/prediction/limit.ts';
import { resourceMetricsOf, type SeriesSteps, type UsageRow } from '../resources/usage-rows.ts';
import type { SeriesEntityLookups } from '../series-entities.ts';
import { keyOfLimit } from './found-limit.ts';
import { LimitRows, seriesPerLimitMax } from './limit-rows.ts';
import { limitsByName } from './limits-by-name.ts';
import { limitsBySetting } from './limits-by-setting.ts';

const budget = { names: 20_000, nameChars: 200, limits: 100 };

/** Finds limits in the names that scraped endpoints serve. Their series are kept from the next scrape on. */
export class ScrapedLimits {
  readonly #profiles: readonly Profile[];
  readonly #settingsOf: () => readonly SettingLimit[];
  #settings: readonly SettingLimit[] = [];
  readonly #seen = new Set<string>();
  #pairedNames = 0;
  #wanted = new Set<string | number>();
  #limits = new Map<string, LimitRows>();

  constructor(profiles: readonly Profile[], settingsOf: () => readonly SettingLimit[] = () => []) {
    this.#profiles = profiles;
    this.#settingsOf = settingsOf;
  }

  /** Notes a name, and says whether its series are needed. */
  wants(name: string): boolean {
    if (this.#seen.size < budget.names && name.length <= budget.nameChars) this.#seen.add(name);
    return this.#wanted.has(name);
  }

  rows(seriesOf: (metric: string) => readonly SeriesSteps[], names: SeriesEntityLookups): UsageRow[] {
    if (this.#seen.size > this.#pairedNames || !hasSameItems(this.#settings, this.#settingsOf())) this.#pair();
    return [...this.#limits.values()].flatMap((own) => {
      const [values, limits] = [seriesOf(own.found.value), seriesOf(String(own.found.limit))];
      return Math.max(values.length, limits.length) > seriesPerLimitMax ? [] : own.of({ values, limits }, names, true);
    });
  }

  #pair(): void {
    this.#pairedNames = this.#seen.size;
    this.#settings = this.#settingsOf();
    const named = limitsByName([...this.#seen], this.#profiles);
    const predicted = resourceMetricsOf(this.#profiles).union(
      new Set(named.flatMap(({ value, limit }) => [value, limit])),
    );
    const ofSettings = limitsBySetting([...this.#seen], this.#settings).filter(({ value }) => !predicted.has(value));
    const pairs = [...named, ...ofSettings].slice(0, budget.limits);
    this.#wanted = new Set(pairs.flatMap(({ value, limit }) => [value, limit]));
    this.#limits = new Map(
      pairs.map((found) => [keyOfLimit(found), this.#limits.get(keyOfLimit(found)) ?? new LimitRows(found)]),
    );
  }
}
