import { wordsOfName } from '../../../model/prediction/name-words.ts';
import { sum } from '../../../model/statistics.ts';
import { joiner, placeOfSeries, type SeriesSteps, type UsageRow } from '../resources/usage-rows.ts';
import type { SeriesEntityLookups } from '../series-entities.ts';
import type { FoundLimit } from './found-limit.ts';
import { fillsByDesign } from './limits-by-name.ts';

export const seriesPerLimitMax = 500;
/** An operator raises a limit once or twice. A peak, a counter or an elastic size keeps rising. */
const risesMax = 2;
/** Their values say which part of a whole a series measures. */
const kindLabels = ['state', 'type', 'kind', 'area', 'pool', 'id'];

/** What the past says of one resource. */
interface Past {
  mostFree: number;
  limit: number;
  rises: number;
}

/** Turns the series of one found limit into resources. */
export class LimitRows {
  readonly found: FoundLimit;
  readonly #past = new Map<string, Past>();

  constructor(found: FoundLimit) {
    this.found = found;
  }

  /** @param learns false for steps that are older than some that it has seen */
  of(
    series: { readonly values: readonly SeriesSteps[]; readonly limits: readonly SeriesSteps[] },
    names: SeriesEntityLookups,
    learns: boolean,
  ): UsageRow[] {
    const { name, type, value: query, isDoubtful } = this.found;
    // A client library's metrics are the exporter's own.
    const isExported = !/\b(process|go)_/.test(query) || undefined;
    return this.#joined(series.values, series.limits).flatMap(([value, limits]): UsageRow | [] => {
      const place = placeOfSeries(type.name, value.labels, names, name === type.name ? [] : [name]);
      const past = this.#pastOf(place.key);
      if (learns) learn(past, value.highs, limits);
      if (isDoubtful && past.rises > risesMax) return [];
      const usage = usageOf(this.found, value, limits, past.mostFree);
      return usage.highs.every(Number.isNaN) ? [] : { ...place, ...usage, type, role: 'usage', isExported };
    });
  }

  #pastOf(key: string): Past {
    const past = this.#past.get(key) ?? { mostFree: -Infinity, limit: Infinity, rises: 0 };
    this.#past.delete(key);
    this.#past.set(key, past);
    const [leastRecent = ''] = this.#past.keys();
    if (this.#past.size > 2 * seriesPerLimitMax) this.#past.delete(leastRecent);
    return past;
  }

  #joined(all: readonly SeriesSteps[], limits: readonly SeriesSteps[]): (readonly [SeriesSteps, readonly number[]])[] {
    const { limit, origin, type, form } = this.found;
    if (typeof limit === 'number') return all.map((value) => [value, value.highs.map(() => limit)]);
    const values = origin === 'rule' ? all : all.filter(isUsage);
    // Connections and bytes share their limit. That of a queue's length may hold for each queue.
    const isShared = origin === 'names' && form === 'used' && (type.name === 'connections' || type.unit === 'By');
    const [anchors, others] = isShared ? [limits, values] : [values, limits];
    const matchesOf = joiner(anchors, others);
    return anchors.flatMap((own) => {
      const matches = matchesOf(own);
      if (!isShared) return matches.slice(0, 1).map(({ highs }) => [own, highs] as const);
      return [[{ labels: own.labels, lows: total(matches, 'lows'), highs: total(matches, 'highs') }, own.highs]];
    });
  }
}

export function isUsage({ labels }: Pick<SeriesSteps, 'labels'>): boolean {
  const words = kindLabels.flatMap((label) => wordsOfName(labels[label] ?? '')).join(' ');
  return !fillsByDesign.test(words) && !/\b(heap|free|available|total|max)\b/.test(words);
}

const total = (parts: readonly SeriesSteps[], side: 'lows' | 'highs'): number[] =>
  (parts[0]?.[side] ?? []).map((_, step) => {
    const known = parts.map((part) => part[side][step] ?? Number.NaN).filter(Number.isFinite);
    return known.length === 0 ? Number.NaN : sum(known);
  });

function learn(past: Past, values: readonly number[], limits: readonly number[]): void {
  past.mostFree = Math.max(past.mostFree, ...values.filter(Number.isFinite));
  for (const limit of limits.filter(Number.isFinite)) {
    if (limit > past.limit) past.rises += 1;
    past.limit = limit;
  }
}

/** What falls to a floor has no known size, so its usage counts from the most that was free. */
function usageOf({ form }: FoundLimit, { lows, highs }: SeriesSteps, given: readonly number[], mostFree: number) {
  const limits = form === 'floor' ? given.map((floor) => mostFree - floor) : given;
  const used = (value: number, step: number) => {
    const limit = limits[step] ?? Number.NaN;
    if (!(limit > 0 && Number.isFinite(limit + value))) return Number.NaN;
    // Growth beyond the limit leaves nothing to predict.
    return Math.max(0, Math.min(limit, form === 'used' ? value : (form === 'free' ? limit : mostFree) - value));
  };
  const [least, most] = form === 'used' ? [lows, highs] : [highs, lows];
  return { lows: least.map(used), highs: most.map(used), limits };
}
