import type { Point } from '../../model/point.ts';

/** Parts of one measurement are taken within so long of each other, ms. */
const togetherMs = 2_000;

interface Total {
  readonly index: number;
  readonly parts: Set<string>;
  sum: number;
}

export type Combine = 'sum' | 'mean' | 'max';

/** Makes one point of those in a request that differ only in what the model does not keep, such as `cpu` or `device`. */
export class PointSums {
  readonly #points: Point[];
  readonly #totals = new Map<string, Total[]>();

  /** @param points where the combined points are put */
  constructor(points: Point[]) {
    this.#points = points;
  }

  /** @param part what tells the point from the others of its series */
  add(series: string, part: string, point: Point & { readonly told: number }, combine: Combine): void {
    const totals = this.#totals.get(series) ?? [];
    this.#totals.set(series, totals);
    // A batch may hold several measurements; a part that comes again belongs to the next.
    const total = totals
      .slice(-measurementsMax)
      .find(({ index, parts }) => !parts.has(part) && isTogether(this.#points[index]!, point));
    if (total === undefined) {
      totals.push({ index: this.#points.push(point) - 1, parts: new Set([part]), sum: point.told });
      return;
    }
    total.parts.add(part);
    total.sum = combine === 'max' ? Math.max(total.sum, point.told) : total.sum + point.told;
    const told = combine === 'mean' ? total.sum / total.parts.size : total.sum;
    this.#points[total.index] = { ...this.#points[total.index]!, told };
  }

  /** Takes a point that is a total already, in the place of the one before it from the same measurement. */
  replace(series: string, point: Point): void {
    const last = this.#totals.get(series)?.at(-1);
    if (last !== undefined && isTogether(this.#points[last.index]!, point)) this.#points[last.index] = point;
    else this.#totals.set(series, [{ index: this.#points.push(point) - 1, parts: new Set(), sum: 0 }]);
  }
}

/** Measurements of a series that are searched for a point's own, so that a hostile batch costs linear time. */
const measurementsMax = 32;

const isTogether = (a: Point, b: Point): boolean => Math.abs(a.of.observedAtMs - b.of.observedAtMs) <= togetherMs;
