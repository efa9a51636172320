import type { MetricPoint } from '../../model/telemetry/point.ts';

/** Data points whose timestamps differ by at most this much count as taken at the same time, and can be aggregated. */
const sameMeasurementMs = 2_000;

interface Total {
  readonly index: number;
  readonly parts: Set<string>;
  sum: number;
}

export type OtlpPointAggregation = 'sum' | 'mean' | 'max';

/**
 * Aggregates the points of a request that differ only in attributes that the agent drops, such as `cpu` or `device`.
 */
export class OtlpPointAggregator {
  readonly #points: MetricPoint[];
  readonly #totals = new Map<string, Total[]>();

  /** @param points output array for the aggregated points */
  constructor(points: MetricPoint[]) {
    this.#points = points;
  }

  /**
   * Combines a data point with the other points of its series that were taken at the same time.
   * @param part what the point measures, such as one CPU or one device
   */
  add(
    series: string,
    part: string,
    point: MetricPoint & { readonly told: number },
    combine: OtlpPointAggregation,
  ): void {
    const totals = this.#totals.get(series) ?? [];
    this.#totals.set(series, totals);
    // Find the running total to add this point to. It must be for the same time, and must not already include this CPU
    // or device.
    const total = totals
      .slice(-measurementsMax)
      .find(({ index, parts }) => !parts.has(part) && isSameMeasurement(this.#points[index]!, point));
    if (total === undefined) {
      totals.push({ index: this.#points.push(point) - 1, parts: new Set([part]), sum: point.told });
      return;
    }
    total.parts.add(part);
    total.sum = combine === 'max' ? Math.max(total.sum, point.told) : total.sum + point.told;
    const value = combine === 'mean' ? total.sum / total.parts.size : total.sum;
    this.#points[total.index] = { ...this.#points[total.index]!, told: value };
  }

  /**
   * Adds a point without combining it with others. If the series' last point has the same time, the new point replaces
   * it.
   */
  replace(series: string, point: MetricPoint): void {
    const last = this.#totals.get(series)?.at(-1);
    if (last !== undefined && isSameMeasurement(this.#points[last.index]!, point)) this.#points[last.index] = point;
    else this.#totals.set(series, [{ index: this.#points.push(point) - 1, parts: new Set(), sum: 0 }]);
  }
}

/**
 * A new point is compared with at most this many recent totals of its series. Without a limit, a malicious request
 * could cause quadratic work.
 */
const measurementsMax = 32;

const isSameMeasurement = (a: MetricPoint, b: MetricPoint): boolean =>
  Math.abs(a.of.observedAtMs - b.of.observedAtMs) <= sameMeasurementMs;
