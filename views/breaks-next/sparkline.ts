import type { UpcomingFailureChart } from './types.ts';

const bars = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
const [pastCells, futureCells] = [14, 6];

/**
 * A chart in one line, such as `▁▁▂▃▄|▅▆▇█`: the past, the present and the expected future. A full bar is the limit.
 * @param ramp the levels, lowest first
 */
export function failureSparkline(
  { measured, ahead, limit: known }: UpcomingFailureChart,
  ramp: readonly string[] = bars,
): string {
  const past = measured.map(([, value]) => value).filter(Number.isFinite);
  const expected = ahead.map(({ middle }) => middle);
  const limit = known ?? Math.max(...past, ...expected);
  const isFalling = limit <= 0 || (expected.at(-1) ?? limit) < (expected[0] ?? limit);
  const reachedAt = expected.findIndex((value) => (isFalling ? value <= limit : value >= limit));
  const future = reachedAt === 0 ? [] : expected.slice(0, reachedAt < 0 ? undefined : reachedAt + 1);
  const all = [...past, ...future, limit];
  const top = isFalling ? Math.max(...all) : limit;
  // Starting at zero would hide a slow rise, and starting at the lowest value would magnify noise at the limit.
  const bottom = Math.min(...all, 0.8 * top);
  const bar = (value: number): string =>
    ramp[Math.round(Math.min(1, (value - bottom) / (top - bottom || 1)) * (ramp.length - 1))] ?? '';
  return [peaks(past, pastCells), peaks(future, futureCells, isFalling ? Math.min : Math.max)]
    .filter((values) => values.length > 0)
    .map((values) => values.map(bar).join(''))
    .join('|');
}

function peaks(values: readonly number[], cellsMax: number, peakOf = Math.max): number[] {
  const cells = Math.min(cellsMax, values.length);
  const startOf = (cell: number): number => Math.floor((cell * values.length) / cells);
  return Array.from({ length: cells }, (_, cell) => peakOf(...values.slice(startOf(cell), startOf(cell + 1))));
}
