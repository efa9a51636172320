import type { Labels, Point, Series } from './series.ts';

/** What a series said at one moment. */
export interface Said extends Point {
  readonly labels: Labels;
}

/** All that a server knew at one moment, by the name of the series. */
export type Moment = ReadonlyMap<string, readonly Said[]>;

/** Name of what there is only where a server has asked its targets for two minutes at least. */
export const remembered = 'remembered';

/** How long the last sample of a series stands for it, ms: as long as for the server itself. */
const standsMs = 300_000;

/**
 * What series said at one moment of a longer time.
 * @param atMs null for the newest word of each
 */
export function momentOf(series: readonly Series[], atMs: number | null): Moment {
  const said = series.flatMap(({ labels, points }): Said | [] => {
    const last = atMs === null ? points.at(-1) : lastBefore(points, atMs);
    return last === undefined ? [] : { labels, atMs: last.atMs, value: last.value };
  });
  return Map.groupBy(said, ({ labels }) => labels.__name__ ?? '');
}

function lastBefore(points: readonly Point[], atMs: number): Point | undefined {
  let from = 0;
  let to = points.length;
  while (from < to) {
    const middle = (from + to) >> 1;
    if (points[middle]!.atMs <= atMs) from = middle + 1;
    else to = middle;
  }
  const last = points[from - 1];
  return last !== undefined && atMs - last.atMs < standsMs ? last : undefined;
}
