import type { HistogramBuckets } from '../../model/telemetry/point.ts';
import { emptyOtlpAttributes, type OtlpAttributes } from './attributes.ts';
import type { OtlpResource } from './records-json.ts';

export const otlpMetricKinds = ['gauge', 'sum', 'histogram', 'exponentialHistogram', 'summary'] as const;
export type OtlpMetricKind = (typeof otlpMetricKinds)[number];

/** The value of `AGGREGATION_TEMPORALITY_DELTA` in the OTLP protocol. */
export const otlpDeltaTemporality = 1;

/** Metadata shared by all data points of one metric. */
export interface OtlpMetricDescriptor {
  name: string;
  unit: string;
  kind: OtlpMetricKind | null;
  /** Delta temporality: each value is the increase since the last export, not a cumulative total. */
  isDelta: boolean;
  /** The value never decreases. */
  isMonotonic: boolean;
  readonly from: OtlpResource;
}

/** A decoded data point of any metric kind. The object is reused for the next point. */
export interface DataPointBuffer {
  attributes: OtlpAttributes;
  atMs: number;
  value: number;
  flags: number;
  sum: number;
  /** Upper bounds of all buckets except the last, which is unbounded. */
  bounds: number[];
  counts: number[];
  /** Scale of an exponential histogram: bucket `i` ends at `2 ** ((offset + i + 1) / 2 ** scale)`. */
  scale: number;
  offset: number;
  /** Count of the zero bucket of an exponential histogram. */
  zeros: number;
  quantiles: [quantile: number, value: number][];
}

function newDataPointBuffer(): DataPointBuffer {
  const draft = { bounds: [], counts: [], quantiles: [] } as unknown as DataPointBuffer;
  resetDataPointBuffer(draft);
  return draft;
}

export function resetDataPointBuffer(draft: DataPointBuffer): void {
  draft.attributes = emptyOtlpAttributes;
  draft.atMs = 0;
  draft.value = Number.NaN;
  draft.flags = 0;
  draft.sum = Number.NaN;
  if (draft.bounds.length > 0) draft.bounds = [];
  if (draft.counts.length > 0) draft.counts = [];
  if (draft.quantiles.length > 0) draft.quantiles = [];
  draft.scale = 0;
  draft.offset = 0;
  draft.zeros = 0;
}

/** OTLP's `noRecordedValue` flag. A data point with this flag has no value and marks the end of its series. */
const noValueFlag = 1;

/** The data points of one request in columnar form, which avoids allocating an object per point. */
export class OtlpMetricColumns {
  readonly metrics: OtlpMetricDescriptor[] = [];
  count = 0;
  /** Unix ms with three decimals. */
  atMs = new Float64Array(1_024);
  /** The value of each data point. NaN if the point has none, or is a histogram or summary (see `distributions`). */
  values = new Float64Array(1_024);
  /** For each data point, the index of its metric in `metrics`. */
  metric = new Uint32Array(1_024);
  readonly attributes: OtlpAttributes[] = [];
  /** The buckets or quantiles of each histogram or summary point, keyed by the point's index. */
  readonly distributions = new Map<number, HistogramBuckets | DataPointBuffer['quantiles']>();

  readonly draft = newDataPointBuffer();

  begin(from: OtlpResource): OtlpMetricDescriptor {
    const descriptor: OtlpMetricDescriptor = {
      name: '',
      unit: '1',
      kind: null,
      isDelta: false,
      isMonotonic: false,
      from,
    };
    this.metrics.push(descriptor);
    return descriptor;
  }

  /** Stores the data point that was just decoded into `draft`. It belongs to the metric that was added last. */
  add(kind: OtlpMetricKind): void {
    const { draft, count: row } = this;
    if (row === this.values.length) this.#grow();
    this.atMs[row] = draft.atMs;
    this.values[row] = (draft.flags & noValueFlag) === 0 ? draft.value : Number.NaN;
    this.metric[row] = this.metrics.length - 1;
    this.attributes.push(draft.attributes);
    this.count = row + 1;
    if (kind === 'gauge' || kind === 'sum' || (draft.flags & noValueFlag) !== 0) return;
    this.distributions.set(row, kind === 'summary' ? draft.quantiles : bucketsOf(kind, draft));
  }

  #grow(): void {
    const widen = <Column extends Float64Array | Uint32Array>(next: Column, old: Column): Column => {
      next.set(old);
      return next;
    };
    const rows = 2 * this.values.length;
    this.atMs = widen(new Float64Array(rows), this.atMs);
    this.values = widen(new Float64Array(rows), this.values);
    this.metric = widen(new Uint32Array(rows), this.metric);
  }
}

/** Converts an explicit or exponential histogram to buckets with explicit bounds. */
function bucketsOf(
  kind: OtlpMetricKind,
  { bounds, counts, scale, offset, zeros, sum }: DataPointBuffer,
): HistogramBuckets {
  if (kind === 'histogram') return { bounds, counts, sum };
  const ends = Array.from({ length: counts.length + 1 }, (_, i) => 2 ** ((offset + i) / 2 ** scale));
  return { bounds: ends, counts: [zeros, ...counts, 0], sum };
}
