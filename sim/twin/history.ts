import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { ClusterSnapshot } from '../../model/simulation/cluster-snapshot.ts';

/**
 * An instance with no samples for more than this many 10 s steps was probably down, since scrape intervals are shorter.
 */
const awaySteps = 6;

/**
 * Recent metrics by entity and name, with one value per time step. Values from step `asOf` on are hidden, so that a
 * backtest cannot see the future.
 */
export class TwinMetricHistory {
  readonly stepMs: number;
  readonly steps: number;
  readonly asOf: number;
  readonly #byKey: ReadonlyMap<string, Float64Array>;

  constructor(snapshot: ClusterSnapshot, asOf = snapshot.steps) {
    this.stepMs = snapshot.stepMs;
    this.steps = snapshot.steps;
    this.asOf = asOf;
    this.#byKey = new Map(
      snapshot.series.map(({ entity, metric, values }) => [`${entityKey(entity)} ${metric}`, values]),
    );
  }

  /** A gauge's values; NaN for steps without a sample. */
  values(entity: EntityRef, metric: string): Float64Array {
    return this.#byKey.get(`${entityKey(entity)} ${metric}`)?.subarray(0, this.asOf) ?? new Float64Array(0);
  }

  /** The newest value within the last `within` steps; NaN if there is none. */
  latest(entity: EntityRef, metric: string, within = 6): number {
    const values = this.values(entity, metric);
    for (let i = values.length - 1; i >= Math.max(0, values.length - within); i--)
      if (!Number.isNaN(values[i]!)) return values[i]!;
    return Number.NaN;
  }

  /**
   * A counter's increase in each time step, allowing for resets. An increase across a gap in the samples is spread
   * evenly over the gap. NaN before the first sample and after the last.
   */
  increments(entity: EntityRef, metric: string): Float64Array {
    const values = this.values(entity, metric);
    const grown = new Float64Array(values.length).fill(Number.NaN);
    let last = -1;
    for (const [i, value] of values.entries()) {
      if (Number.isNaN(value)) continue;
      if (last >= 0) {
        const step = value >= values[last]! ? value - values[last]! : value;
        // A process that restarts after a long gap did no work during the gap.
        const wasAway = entity.kind === 'instance' && value < values[last]! && i - last > awaySteps;
        if (wasAway) grown.fill(0, last + 1, i)[i] = step;
        else grown.fill(step / (i - last), last + 1, i + 1);
      }
      last = i;
    }
    return grown;
  }
}

export function measuredValues(values: Float64Array, from = 0, to = values.length): number[] {
  const found: number[] = [];
  for (let i = Math.max(0, from); i < Math.min(to, values.length); i++)
    if (!Number.isNaN(values[i]!)) found.push(values[i]!);
  return found;
}

/** The sum of several series in one step, ignoring missing values. */
export function sumAtStep(series: readonly Float64Array[], step: number): number {
  return series.reduce((sum, values) => sum + (values[step] || 0), 0);
}
