export const halves = ['development', 'held-out'] as const;
export type Half = (typeof halves)[number];

export type Labels = Readonly<Record<string, string>>;

/** Consecutive samples of a series. A series with gaps has several runs. */
export interface SeriesRun {
  readonly name: string;
  readonly labels: Labels;
  /** Index of the first sample's step. */
  readonly from: number;
  /** A value is the running sum of `deltas` times this. In `*_time_seconds` it counts from the start of the trace. */
  readonly unit: number;
  readonly deltas: readonly number[];
}

/** Times are in seconds from the start of the trace. */
export interface TraceCase {
  readonly name: string;
  /** Label values, and parts of entity ids, that belong to the case. */
  readonly entities: readonly string[];
  /** The first failure; null for a healthy case. */
  readonly failsAt: number | null;
  /** The least lead, in seconds, that counts as in time. */
  readonly leadMin: number;
  /** When each entity failed, in a case with replicas. */
  readonly replicaFailsAt?: Readonly<Record<string, number>>;
  /** The error or exit that the recorder saw. */
  readonly event?: string;
}

export interface Trace {
  /** Seconds between two samples. */
  readonly step: number;
  readonly series: readonly SeriesRun[];
  readonly cases: readonly TraceCase[];
}

/** Encodes one value for each step, where NaN is a missing sample. */
export function encodeSeries(name: string, labels: Labels, unit: number, values: Iterable<number>): SeriesRun[] {
  const runs: SeriesRun[] = [];
  let deltas: number[] = [];
  let [step, previous] = [0, 0];
  for (const value of values) {
    if (Number.isFinite(value)) {
      if (deltas.length === 0) runs.push({ name, labels, from: step, unit, deltas });
      const units = Math.round(value / unit);
      deltas.push(units - previous);
      previous = units;
    } else if (deltas.length > 0) [deltas, previous] = [[], 0];
    step++;
  }
  return runs;
}

export function valuesOf({ unit, deltas }: SeriesRun): number[] {
  let sum = 0;
  return deltas.map((delta) => {
    sum += delta;
    return sum * unit;
  });
}

export const lengthSOf = ({ step, series }: Trace): number =>
  step * series.reduce((last, { from, deltas }) => Math.max(last, from + deltas.length - 1), 0);
