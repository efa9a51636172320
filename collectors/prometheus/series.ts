/** One series in a Prometheus query result. */
export interface PrometheusSeries {
  /** Includes the metric name as `__name__`. */
  readonly labels: PrometheusLabels;
  /** Sorted by time. */
  readonly points: readonly SeriesPoint[];
  /** Set if the value is a native histogram. */
  readonly histogram?: NativeHistogram;
  /** The same for a range query, oldest first. */
  readonly histograms?: readonly NativeHistogram[];
}

export interface NativeHistogram {
  readonly atMs: number;
  readonly count: number;
  readonly sum: number;
  readonly buckets: readonly { readonly from: number; readonly to: number; readonly count: number }[];
}

export type PrometheusLabels = Readonly<Record<string, string>>;

export interface SeriesPoint {
  readonly atMs: number;
  readonly value: number;
}

/** The API sends numbers either as JSON numbers or as strings. */
const numberOf = (value: unknown): number =>
  typeof value === 'number' || typeof value === 'string' ? Number(value) : Number.NaN;

const isFinitePoint = ({ atMs, value }: SeriesPoint): boolean => Number.isFinite(atMs) && Number.isFinite(value);

/**
 * Parses an instant or range query result (https://prometheus.io/docs/prometheus/latest/querying/api/). Non-finite
 * samples are dropped.
 * @returns null if the data is not a query result
 */
export function parseQueryResult(data: unknown): PrometheusSeries[] | null {
  if (!isObject(data)) return null;
  const result = data.resultType === 'scalar' ? [{ metric: {}, value: data.result }] : data.result;
  if (!Array.isArray(result)) return null;
  const series: PrometheusSeries[] = [];
  for (const one of result as unknown[]) {
    if (!isObject(one) || !areLabels(one.metric)) return null;
    const raw = one.values ?? (one.value === undefined ? [] : [one.value]);
    if (!Array.isArray(raw) || !raw.every(Array.isArray)) return null;
    // `map` allocates the exact length, whereas `filter` would give a single point room for seventeen.
    const points = (raw as unknown[][]).map((pair) => ({
      atMs: Math.round(1_000 * numberOf(pair[0])),
      value: numberOf(pair[1]),
    }));
    const histogram = readHistogram(one.histogram);
    series.push({
      labels: one.metric,
      points: points.every(isFinitePoint) ? points : points.filter(isFinitePoint),
      ...(histogram === null ? {} : { histogram }),
      ...(Array.isArray(one.histograms) && { histograms: one.histograms.flatMap((raw) => readHistogram(raw) ?? []) }),
    });
  }
  return series;
}

/** Parses `[time, { count, sum, buckets: [[boundary rule, from, to, count]] }]`, with numbers as strings. */
function readHistogram(raw: unknown): NativeHistogram | null {
  if (!Array.isArray(raw) || !isObject(raw[1])) return null;
  const { count, sum, buckets = [] } = raw[1];
  if (!Array.isArray(buckets) || !buckets.every(Array.isArray)) return null;
  const all = (buckets as unknown[][]).map(([, from, to, inside]) => {
    return { from: Number(from), to: Number(to), count: Number(inside) };
  });
  const numbers = [Number(raw[0]), Number(count), Number(sum), ...all.flatMap(({ to, count: inside }) => [to, inside])];
  if (!numbers.every(Number.isFinite)) return null;
  return { atMs: Math.round(1_000 * numbers[0]!), count: numbers[1]!, sum: numbers[2]!, buckets: all };
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

function areLabels(value: unknown): value is PrometheusLabels {
  if (!isObject(value)) return false;
  for (const label in value) if (typeof value[label] !== 'string') return false;
  return true;
}

/** Joins the parts of each series that were read for successive periods. */
export function joinSeries(series: readonly PrometheusSeries[]): PrometheusSeries[] {
  return [...Map.groupBy(series, ({ labels }) => JSON.stringify(labels)).values()].map((parts) => ({
    labels: parts[0]!.labels,
    points: parts.flatMap(({ points }) => points),
  }));
}
