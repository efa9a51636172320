import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { LogLine, MetricSample, SpanRecord } from '../../model/observation.ts';
import { sum } from '../../model/statistics.ts';
import { wellKnownMetric, wellKnownMetrics } from '../../model/telemetry/metrics.ts';
import type { HistogramBuckets, MetricPoint } from '../../model/telemetry/point.ts';
import { requestBeforeCut } from '../log-text.ts';
import { getOtlpAttribute, type OtlpAttributes } from './attributes.ts';
import {
  type EntityResolver,
  entityFromAttributes,
  otlpIdLengthMax,
  type TelemetryOrigin,
  telemetryOriginOf,
} from './entity.ts';
import type { OtlpLogRecord } from './logs.ts';
import type { OtlpMetricColumns, OtlpMetricDescriptor } from './metric-columns.ts';
import { type OtlpPointAggregation, OtlpPointAggregator } from './point-aggregator.ts';
import type { OtlpResource } from './records-json.ts';
import { histogramQuantile, type OtlpSeriesState } from './series-state.ts';
import type { OtlpSpan } from './spans.ts';

const source = 'otlp';

/** Maximum number of items accepted per request. The OpenTelemetry Collector's default batch size is 8,192. */
const itemsMax = 10_000;

/** The accepted items of one OTLP request, and the number of rejected ones. */
export interface OtlpConversionResult<Item> {
  readonly accepted: readonly Item[];
  readonly rejected: number;
}

export const otlpRejectionMessage = `rejected: non-finite values, entity names longer than ${otlpIdLengthMax} characters, and items beyond the first ${itemsMax} of a request`;

/**
 * What is needed to convert an OTLP request: the cluster's id, an inventory lookup, and the sender's earlier values.
 */
export interface OtlpContext {
  readonly clusterId: string;
  readonly resolveEntity: EntityResolver;
  readonly seriesState: OtlpSeriesState;
}

/** Returns a function that resolves a resource to its entity, cached per resource. */
function originResolver({ clusterId, resolveEntity }: OtlpContext): (from: OtlpResource) => TelemetryOrigin | null {
  const cache = new Map<OtlpResource, TelemetryOrigin | null>();
  return (from) => {
    let origin = cache.get(from);
    if (origin === undefined) {
      origin = telemetryOriginOf(from.attributes, clusterId, resolveEntity);
      cache.set(from, origin);
    }
    return origin;
  };
}

/** Maps OpenTelemetry semantic convention names to well-known metric names. */
const metricNames = new Map(
  Object.entries(wellKnownMetrics).flatMap(([name, { pushedAs = [] }]) => pushedAs.map((alias) => [alias, name])),
);

type SampleBase = MetricPoint['of'];

/** Converts all data points of a request to samples: one per number, several per histogram or summary. */
export function otlpMetricSamples(
  columns: OtlpMetricColumns,
  context: OtlpContext,
): OtlpConversionResult<MetricSample> {
  const samples: MetricSample[] = [];
  const points = otlpMetricPoints(columns, context);
  let rejected = points.rejected;
  for (const point of points.accepted) {
    if (samples.length >= itemsMax) rejected += 1;
    else samples.push(...otlpPointToSamples(point, context.seriesState));
  }
  return { accepted: samples, rejected };
}

/** Converts the valid data points of a request to the agent's metric names and entities. */
export function otlpMetricPoints(columns: OtlpMetricColumns, context: OtlpContext): OtlpConversionResult<MetricPoint> {
  const originOf = originResolver(context);
  const points: MetricPoint[] = [];
  const sums = new OtlpPointAggregator(points);
  let used = 0;
  for (let row = 0; row < columns.count && used < itemsMax; row += 1) {
    const descriptor = columns.metrics[columns.metric[row]!]!;
    const attributes = columns.attributes[row]!;
    const entity = entityFromAttributes(attributes) ?? originOf(descriptor.from)?.entity;
    const measurement = columns.distributions.get(row) ?? columns.values[row]!;
    if (
      entity === undefined ||
      entity.id.length > otlpIdLengthMax ||
      !isName(descriptor.name) ||
      !isValidMeasurement(measurement)
    )
      continue;
    used += 1;
    const point = {
      of: sampleBaseOf(descriptor, attributes, entity, columns.atMs[row]!),
      told: measurement,
      isDelta: descriptor.kind !== 'gauge' && descriptor.isDelta,
      isCounter: descriptor.kind === 'sum' && descriptor.isMonotonic,
    };
    if (typeof measurement !== 'number' || wellKnownMetric(point.of.name) === undefined) points.push(point);
    else if (attributes.length === 0 && containerIn(descriptor) === undefined) points.push(point);
    else addPart(sums, descriptor, attributes, { ...point, told: measurement }, context.seriesState);
  }
  return { accepted: points, rejected: columns.count - used };
}

/**
 * Name of the container that reported the metric. Needed to tell the containers of a pod apart, because they all map to
 * the same entity.
 */
function containerIn({ from: { attributes } }: OtlpMetricDescriptor): string | undefined {
  const name = getOtlpAttribute(attributes, 'k8s.container.name');
  return name ?? (getOtlpAttribute(attributes, 'k8s.pod.name') && getOtlpAttribute(attributes, 'container.name'));
}

const hostCpu = 'system.cpu.utilization';
const combines = new Map<string, OtlpPointAggregation>([
  [hostCpu, 'mean'],
  ['hw.temperature', 'max'],
]);

/**
 * Adds a data point to the total of its series. For example, the points of a pod's containers are summed into one value
 * for the pod.
 */
function addPart(
  sums: OtlpPointAggregator,
  descriptor: OtlpMetricDescriptor,
  attributes: OtlpAttributes,
  point: MetricPoint & { readonly told: number },
  seriesState: OtlpSeriesState,
): void {
  const container = containerIn(descriptor);
  const part = `${container} ${attributes.join(' ')}`;
  const series = `${descriptor.name} ${keyOf(point.of)}`;
  const combine = combines.get(descriptor.name) ?? 'sum';
  // Each container of a pod may report in a separate request, so sum the containers' latest values across requests.
  if (container !== undefined && !point.isDelta && combine === 'sum' && point.of.entity.kind === 'instance')
    sums.replace(series, { ...point, told: seriesState.sumOfParts(series, part, point.told, point.of.observedAtMs) });
  else sums.add(series, part, point, combine);
  // Hosts report CPU utilization only per state (user, system, idle). Compute overall utilization as 1 minus the idle
  // share.
  if (descriptor.name !== hostCpu || point.of.attributes?.state !== 'idle') return;
  const { attributes: _, ...of } = point.of;
  sums.add(`${series} used`, part, { ...point, of, told: Math.max(0, 1 - point.told) }, 'mean');
}

/** Maximum number of buckets per histogram: twice OpenTelemetry's default limit for exponential histograms. */
const bucketsMax = 320;

const countOf = ({ counts }: HistogramBuckets) => sum(counts);

export function isValidMeasurement(measurement: MetricPoint['told']): boolean {
  if (typeof measurement === 'number') return Number.isFinite(measurement);
  if (!('bounds' in measurement)) return measurement.length > 0 && measurement.length <= bucketsMax;
  const { bounds, counts } = measurement;
  return counts.length === bounds.length + 1 && counts.length <= bucketsMax && Number.isFinite(countOf(measurement));
}

function isName(name: string): boolean {
  return name !== '' && name.length <= otlpIdLengthMax;
}

function sampleBaseOf(
  descriptor: OtlpMetricDescriptor,
  attributes: OtlpAttributes,
  entity: EntityRef,
  atMs: number,
): SampleBase {
  const name = metricNames.get(descriptor.name) ?? descriptor.name;
  const known = wellKnownMetric(name);
  const parts = seriesAttributesOf(attributes, known !== undefined);
  // Give each container its own series if the agent does not know the metric. Summing such a metric over a pod may make
  // no sense.
  const container = known === undefined && parts.length < seriesAttributesMax ? containerIn(descriptor) : undefined;
  if (container) parts.push(['container', container.slice(0, attributeLengthMax)]);
  return {
    kind: 'metric',
    source,
    observedAtMs: Math.floor(atMs),
    entity,
    name,
    unit: known?.unit ?? descriptor.unit.slice(0, attributeLengthMax),
    ...(parts.length === 0 ? {} : { attributes: Object.fromEntries(parts) }),
  };
}

/**
 * Converts a data point to metric samples, and updates the running totals of its series. Call it only once per point,
 * or a delta is counted twice.
 */
export function otlpPointToSamples(
  { of, told: measurement, isDelta, isCounter }: MetricPoint,
  seriesState: OtlpSeriesState,
): MetricSample[] {
  if (typeof measurement === 'number') {
    const value = isDelta ? seriesState.total(keyOf(of), measurement) : measurement;
    return Number.isFinite(value) ? [{ ...of, type: isCounter ? 'counter' : 'gauge', value }] : [];
  }
  const samples =
    'bounds' in measurement
      ? histogramSamples(measurement, of, isDelta, seriesState)
      : quantileSamples(measurement, of);
  return samples.filter(({ value }) => Number.isFinite(value));
}

function keyOf({ entity, name, attributes }: SampleBase): string {
  return `${entityKey(entity)} ${name} ${attributes === undefined ? '' : JSON.stringify(attributes)}`;
}

const quantiles = [0.5, 0.95];

/** Samples for a histogram: the total count, and p50 and p95 of the observations since the previous point. */
function histogramSamples(
  measurement: HistogramBuckets,
  point: SampleBase,
  isDelta: boolean,
  seriesState: OtlpSeriesState,
): MetricSample[] {
  const count = countOf(measurement);
  const key = keyOf(point);
  const cumulative = isDelta ? seriesState.total(key, count) : count;
  const newest = isDelta ? measurement : seriesState.bucketDelta(key, measurement);
  const values =
    newest === null ? [] : quantiles.map((share): [number, number] => [share, histogramQuantile(newest, share)]);
  const name = `${point.name}.count`;
  return [{ ...point, name, unit: '1', type: 'counter', value: cumulative }, ...quantileSamples(values, point)];
}

function quantileSamples(measurement: readonly (readonly [number, number])[], point: SampleBase): MetricSample[] {
  return measurement.map(([share, value]) => {
    const attributes = { ...point.attributes, quantile: String(share) };
    return { ...point, attributes, type: 'gauge', value };
  });
}

/** Maps semantic convention attributes, including deprecated names, to the agent's attribute names. */
const attributeAliases: Readonly<Record<string, string>> = {
  state: 'state',
  'system.memory.state': 'state',
  'system.filesystem.state': 'state',
  'cpu.mode': 'state',
  mountpoint: 'volume',
  'system.filesystem.mountpoint': 'volume',
  direction: 'direction',
  'network.io.direction': 'direction',
};
/** Attributes that identify the sender rather than the series. */
const resourceAttributePattern = /^(messaging|service|host|container|k8s|process|telemetry|server)\./;
const attributeLengthMax = 63;
export const seriesAttributesMax = 8;

/**
 * Selects the attributes that distinguish one series of a metric from another. For metrics that the agent knows, these
 * are only the ones in `attributeAliases`. Other metrics also keep custom attributes. The root volume `/` is the
 * default and is omitted.
 */
function seriesAttributesOf(attributes: OtlpAttributes, isKnown: boolean): (readonly [string, string])[] {
  const parts: (readonly [string, string])[] = [];
  for (let i = 0; i < attributes.length && parts.length < seriesAttributesMax; i += 2) {
    const key = attributes[i]!;
    const name = Object.hasOwn(attributeAliases, key)
      ? attributeAliases[key]
      : isKnown || resourceAttributePattern.test(key)
        ? undefined
        : key;
    const text = attributes[i + 1]!.slice(0, attributeLengthMax);
    if (name !== undefined && !(name === 'volume' && text === '/'))
      parts.push([name.slice(0, attributeLengthMax), text]);
  }
  return parts;
}

/** Maximum stored length of a log line, in characters. */
const textLengthMax = 8_192;

export function otlpLogLines(records: readonly OtlpLogRecord[], context: OtlpContext): OtlpConversionResult<LogLine> {
  const originOf = originResolver(context);
  const lines = records
    .slice(0, itemsMax)
    .flatMap(({ from, attributes, atMs, seenAtMs, severity, text, traceId, spanId }): LogLine[] => {
      const entity = entityFromAttributes(attributes) ?? originOf(from)?.entity;
      if (entity === undefined || entity.id.length > otlpIdLengthMax) return [];
      const observedAtMs = Math.floor(atMs || seenAtMs);
      const within = { traceId: traceId.slice(0, 2 * spanIdLength), spanId: spanId.slice(0, spanIdLength) };
      return [
        {
          kind: 'log',
          source,
          observedAtMs,
          entity,
          severity: severityOf(severity),
          text: text.slice(0, textLengthMax),
          ...requestBeforeCut(text, textLengthMax),
          ...(spanId === '' ? {} : { within }),
        },
      ];
    });
  return { accepted: lines, rejected: records.length - lines.length };
}

/**
 * Maps an OTLP severity number to a level. Each level covers four numbers:
 * https://opentelemetry.io/docs/specs/otel/logs/data-model/#field-severitynumber
 */
function severityOf(severity: number): LogLine['severity'] {
  const levels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const;
  return levels[Math.floor((severity - 1) / 4)] ?? 'unknown';
}

export function otlpSpanRecords(spans: readonly OtlpSpan[], context: OtlpContext): OtlpConversionResult<SpanRecord> {
  const originOf = originResolver(context);
  const records = spans.slice(0, itemsMax).flatMap((span): SpanRecord[] => {
    const origin = originOf(span.from);
    const durationMs = span.endMs - span.startMs;
    const calls = calleeOf(span, context.resolveEntity);
    // Treat the span of a message consumer as a root span, because the producer (its parent) does not wait for it.
    const isRoot = span.parentId === '' || span.kind === consumerKind;
    const parentId = isRoot ? null : span.parentId.slice(0, spanIdLength);
    if (origin === null || !(durationMs >= 0) || (calls?.id.length ?? 0) > otlpIdLengthMax) return [];
    return [
      {
        kind: 'span',
        source,
        observedAtMs: Math.floor(span.endMs),
        entity: origin.entity,
        name: span.name.slice(0, otlpIdLengthMax),
        durationMs,
        failed: span.status === errorStatus,
        calls,
        place: {
          spanId: span.id.slice(0, spanIdLength),
          parentId,
          isEntry: parentId === null || span.kind === serverKind,
          service: origin.service,
        },
      },
    ];
  });
  return { accepted: records, rejected: spans.length - records.length };
}

/** A span id is eight bytes in hexadecimal. */
const spanIdLength = 16;
const errorStatus = 2;
const serverKind = 2;
const clientKind = 3;
const consumerKind = 5;

/**
 * Span attributes that name the called service, in order of preference. Used for services that send no spans
 * themselves, such as databases.
 */
const calleeAttributes = ['server.address', 'net.peer.name', 'db.system.name', 'db.system'];

function calleeOf({ attributes, kind }: OtlpSpan, resolveEntity: EntityResolver): EntityRef | null {
  const peer = getOtlpAttribute(attributes, 'peer.service') ?? getOtlpAttribute(attributes, 'service.peer.name');
  if (peer) return { kind: 'workload', id: peer };
  const name = calleeAttributes.map((one) => getOtlpAttribute(attributes, one)).find(Boolean);
  if (kind !== clientKind || name === undefined) return null;
  return { kind: 'workload', id: resolveEntity({ 'server.address': name })?.workloadId ?? name };
}
