import type { EntityRef } from '../../../model/entity.ts';
import { mean } from '../../../model/statistics.ts';
import { durationText } from '../../../model/text.ts';
import { hourMs, minuteMs, secondMs } from '../../../model/time.ts';
import { levelsOf, recentLevels, valuesOf } from '../../analyze/services/readings.ts';
import type { SeriesId } from '../../monitor/series-store.ts';
import type { BriefScope } from './scope.ts';

/** A value before the fault and now. NaN stands for one that was not measured. */
export interface BeforeAndNow {
  readonly before: number;
  readonly now: number;
}

/** Two significant digits, or a whole number; `?` if it is unknown. */
export function figure(value: number): string {
  if (!Number.isFinite(value)) return '?';
  const size = Math.abs(value);
  if (size >= 1e7 || (size > 0 && size < 1e-3)) return value.toExponential(1);
  return String(size >= 10 ? Math.round(value) : Number(value.toPrecision(2)));
}

/** Such as `12→48 MiB`, or `12 MiB` if it has not changed. */
export function shift({ before, now }: BeforeAndNow, unit = '', scale = 1): string {
  const [was, is] = [figure(before * scale), figure(now * scale)];
  return `${was === is ? is : `${was}→${is}`}${unit}`;
}

export const isMeasured = ({ before, now }: BeforeAndNow): boolean => Number.isFinite(before) || Number.isFinite(now);

export function span(ms: number): string {
  const unitMs = ms < 10 * minuteMs ? secondMs : minuteMs;
  return ms < secondMs ? '0 s' : durationText(Math.round(ms / unitMs) * unitMs);
}

export const ago = ({ nowMs }: Pick<BriefScope, 'nowMs'>, atMs: number): string => `${span(nowMs - atMs)} ago`;

/** Workloads and instances are named by their id alone, and other entities by their kind too. */
export const nameOf = ({ kind, id }: EntityRef): string =>
  kind === 'workload' || kind === 'instance' || kind === 'resource' ? id : `${kind} ${id}`;

/** The first few items, and how many more there are. */
export function listed(items: readonly string[], max: number, separator = ', '): string {
  return [...items.slice(0, max), ...(items.length > max ? [`${items.length - max} more`] : [])].join(separator);
}

/** The best item of each group, then the second best of each, so that one noisy group leaves room for the others. */
export function inTurns<Item>(groups: readonly (readonly Item[])[]): Item[] {
  return groups
    .flatMap((items) => items.map((item, turn) => ({ item, turn })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ item }) => item);
}

const meanOf = (values: readonly number[]): number => (values.length === 0 ? Number.NaN : mean(values));

/** A gauge's mean before the fault and its newest value, or a counter's rates per second. */
export function seriesShift(scope: BriefScope, id: SeriesId): BeforeAndNow {
  const { series } = scope.monitor;
  const recent = valuesOf(recentLevels(scope, id));
  const before = meanOf(valuesOf(levelsOf(scope, id, scope.before.fromMs, scope.before.toMs)));
  const isNoisy = series.names.isCounter(id) || series.names.metricOf(id).startsWith('cpu.');
  return {
    before: Number.isNaN(before) ? hourlyMeanBefore(scope, id) : before,
    now: meanOf(isNoisy ? recent : recent.slice(-1)),
  };
}

/** For a fault that is older than the samples: the mean of the last whole hour before it. */
function hourlyMeanBefore({ monitor, before }: BriefScope, id: SeriesId): number {
  const { hours, means } = monitor.series.hourly.read(id);
  return means[hours.indexOf(Math.floor(before.toMs / hourMs) - 1)] ?? Number.NaN;
}

/** Adds up what is measured. */
export function totalShift(parts: readonly BeforeAndNow[]): BeforeAndNow {
  const total = (values: readonly number[]) => {
    const known = values.filter(Number.isFinite);
    return known.length * meanOf(known);
  };
  return { before: total(parts.map(({ before }) => before)), now: total(parts.map(({ now }) => now)) };
}

export function meanShift(parts: readonly BeforeAndNow[]): BeforeAndNow {
  const of = (period: keyof BeforeAndNow) => meanOf(parts.map((part) => part[period]).filter(Number.isFinite));
  return { before: of('before'), now: of('now') };
}

/** The first items, as many as fit into a number of characters. */
export function fitting<Item>(items: readonly Item[], charsMax: number, charsOf: (item: Item) => number): Item[] {
  let room = charsMax;
  return items.filter((item) => {
    room -= charsOf(item);
    return room >= 0;
  });
}
