import { type EntityRef, entityKey } from '../../model/entity.ts';
import { wellKnown, wellKnownMetrics } from '../../model/metrics.ts';
import type { LogLine, MetricSample, SpanRecord } from '../../model/observation.ts';
import type { Buckets, Point } from '../../model/point.ts';
import { type Attributes, attributeOf } from './attributes.ts';
import { type Identify, idLengthMax, namedIn, type Teller, tellerOf } from './entity.ts';
import type { LogRecord } from './logs.ts';
import type { MetricColumns, MetricHead } from './metric-columns.ts';
import { type PastPoints, quantileOf } from './past-points.ts';
import { type Combine, PointSums } from './point-sums.ts';
import type { From } from './records-json.ts';
import type { Span } from './spans.ts';

const source = 'otlp';

/** What is taken of one request: an OpenTelemetry collector sends 8,192 at once unless told otherwise. */
const itemsMax = 10_000;

/** What one request amounts to, and how many of its items are not taken. */
export interface Push<Item> {
  readonly taken: readonly Item[];
  readonly rejected: number;
}

export const whyRejected = `rejected: non-finite values, entity names longer than ${idLengthMax} characters, and items beyond the first ${itemsMax} of a request`;

/** What the sender and the cluster are known by. */
export interface Listener {
  readonly clusterId: string;
  readonly identify: Identify;
  readonly past: PastPoints;
}

/** Finds out once for each resource whom it is. */
function tellers({ clusterId, identify }: Listener): (from: From) => Teller | null {
  const known = new Map<From, Teller | null>();
  return (from) => {
    let teller = known.get(from);
    if (teller === undefined) {
      teller = tellerOf(from.attributes, clusterId, identify);
      known.set(from, teller);
    }
    return teller;
  };
}

/** Names of the semantic conventions that mean one of ours. */
const metricNames = new Map(
  Object.entries(wellKnownMetrics).flatMap(([name, { pushedAs = [] }]) => pushedAs.map((theirs) => [theirs, name])),
);

type Measured = Point['of'];

/** Samples of every point of a request: one of a number, some of a distribution. */
export function metricSamples(columns: MetricColumns, listener: Listener): Push<MetricSample> {
  const samples: MetricSample[] = [];
  const points = metricPoints(columns, listener);
  let rejected = points.rejected;
  for (const point of points.taken) {
    if (samples.length >= itemsMax) rejected += 1;
    else samples.push(...samplesOf(point, listener.past));
  }
  return { taken: samples, rejected };
}

/** The points of a request that can be used, in the words of the model. */
export function metricPoints(columns: MetricColumns, listener: Listener): Push<Point> {
  const tellerOfRow = tellers(listener);
  const points: Point[] = [];
  const sums = new PointSums(points);
  let used = 0;
  for (let row = 0; row < columns.count && used < itemsMax; row += 1) {
    const head = columns.metrics[columns.metric[row]!]!;
    const attributes = columns.attributes[row]!;
    const entity = namedIn(attributes) ?? tellerOfRow(head.from)?.entity;
    const told = columns.distributions.get(row) ?? columns.values[row]!;
    if (entity === undefined || entity.id.length > idLengthMax || !isName(head.name) || !isUsable(told)) continue;
    used += 1;
    const point = {
      of: measuredOf(head, attributes, entity, columns.atMs[row]!),
      told,
      isDelta: head.kind !== 'gauge' && head.isDelta,
      isCounter: head.kind === 'sum' && head.isMonotonic,
    };
    if (typeof told !== 'number' || wellKnown(point.of.name) === undefined) points.push(point);
    else if (attributes.length === 0 && containerIn(head) === undefined) points.push(point);
    else addPart(sums, head, attributes, { ...point, told }, listener.past);
  }
  return { taken: points, rejected: columns.count - used };
}

/** Which container of a pod measured; several share the pod's entity. */
function containerIn({ from: { attributes } }: MetricHead): string | undefined {
  const name = attributeOf(attributes, 'k8s.container.name');
  return name ?? (attributeOf(attributes, 'k8s.pod.name') && attributeOf(attributes, 'container.name'));
}

const hostCpu = 'system.cpu.utilization';
const combines = new Map<string, Combine>([
  [hostCpu, 'mean'],
  ['hw.temperature', 'max'],
]);

/** A point of a metric that the model knows, which may be one of several parts of its series. */
function addPart(
  sums: PointSums,
  head: MetricHead,
  attributes: Attributes,
  point: Point & { readonly told: number },
  past: PastPoints,
): void {
  const container = containerIn(head);
  const part = `${container} ${attributes.join(' ')}`;
  const series = `${head.name} ${keyOf(point.of)}`;
  const combine = combines.get(head.name) ?? 'sum';
  // The containers of a pod may each send a request of their own.
  if (container !== undefined && !point.isDelta && combine === 'sum' && point.of.entity.kind === 'instance')
    sums.replace(series, { ...point, told: past.sumOfParts(series, part, point.told, point.of.observedAtMs) });
  else sums.add(series, part, point, combine);
  // Hosts report the share of each CPU state, and none of them is `used`.
  if (head.name !== hostCpu || point.of.attributes?.state !== 'idle') return;
  const { attributes: _, ...of } = point.of;
  sums.add(`${series} used`, part, { ...point, of, told: Math.max(0, 1 - point.told) }, 'mean');
}

/** Twice what an exponential histogram has unless told otherwise. */
const bucketsMax = 320;

const countOf = ({ counts }: Buckets) => counts.reduce((sum, one) => sum + one, 0);

export function isUsable(told: Point['told']): boolean {
  if (typeof told === 'number') return Number.isFinite(told);
  if (!('bounds' in told)) return told.length > 0 && told.length <= bucketsMax;
  const { bounds, counts } = told;
  return counts.length === bounds.length + 1 && counts.length <= bucketsMax && Number.isFinite(countOf(told));
}

function isName(name: string): boolean {
  return name !== '' && name.length <= idLengthMax;
}

function measuredOf(head: MetricHead, attributes: Attributes, entity: EntityRef, atMs: number): Measured {
  const name = metricNames.get(head.name) ?? head.name;
  const known = wellKnown(name);
  const parts = partsOf(attributes, known !== undefined);
  // What an unknown metric means is not known, so those of a pod's containers are not added up.
  const container = known === undefined && parts.length < partsMax ? containerIn(head) : undefined;
  if (container) parts.push(['container', container.slice(0, partLengthMax)]);
  return {
    kind: 'metric',
    source,
    observedAtMs: Math.floor(atMs),
    entity,
    name,
    unit: known?.unit ?? head.unit.slice(0, partLengthMax),
    ...(parts.length === 0 ? {} : { attributes: Object.fromEntries(parts) }),
  };
}

/** What a usable point amounts to after those before it. An increase that is handed in twice counts twice. */
export function samplesOf({ of, told, isDelta, isCounter }: Point, past: PastPoints): MetricSample[] {
  if (typeof told === 'number') {
    const value = isDelta ? past.total(keyOf(of), told) : told;
    return Number.isFinite(value) ? [{ ...of, type: isCounter ? 'counter' : 'gauge', value }] : [];
  }
  const samples = 'bounds' in told ? ofBuckets(told, of, isDelta, past) : ofQuantiles(told, of);
  return samples.filter(({ value }) => Number.isFinite(value));
}

function keyOf({ entity, name, attributes }: Measured): string {
  return `${entityKey(entity)} ${name} ${attributes === undefined ? '' : JSON.stringify(attributes)}`;
}

const quantiles = [0.5, 0.95];

/** How many there were, and what half and nearly all of the newest stay below. */
function ofBuckets(told: Buckets, point: Measured, isDelta: boolean, past: PastPoints): MetricSample[] {
  const count = countOf(told);
  const key = keyOf(point);
  const sofar = isDelta ? past.total(key, count) : count;
  const newest = isDelta ? told : past.newIn(key, told);
  const values = newest === null ? [] : quantiles.map((share): [number, number] => [share, quantileOf(newest, share)]);
  const name = `${point.name}.count`;
  return [{ ...point, name, unit: '1', type: 'counter', value: sofar }, ...ofQuantiles(values, point)];
}

function ofQuantiles(told: readonly (readonly [number, number])[], point: Measured): MetricSample[] {
  return told.map(([share, value]) => {
    const attributes = { ...point.attributes, quantile: String(share) };
    return { ...point, attributes, type: 'gauge', value };
  });
}

/** Attributes by which the conventions split a metric, older names too, in the words of the model. */
const splits: Readonly<Record<string, string>> = {
  state: 'state',
  'system.memory.state': 'state',
  'system.filesystem.state': 'state',
  'cpu.mode': 'state',
  mountpoint: 'volume',
  'system.filesystem.mountpoint': 'volume',
  direction: 'direction',
  'network.io.direction': 'direction',
};
/** These say who tells, and no part of what is told. */
const ofSender = /^(messaging|service|host|container|k8s|process|telemetry|server)\./;
const partLengthMax = 63;
export const partsMax = 8;

/**
 * What tells a point from others of its metric. A metric that the model knows is split as the model has it, any other one
 * as its sender does. The root of a host is the disk that is meant without a name.
 */
function partsOf(attributes: Attributes, isKnown: boolean): (readonly [string, string])[] {
  const parts: (readonly [string, string])[] = [];
  for (let i = 0; i < attributes.length && parts.length < partsMax; i += 2) {
    const key = attributes[i]!;
    const name = Object.hasOwn(splits, key) ? splits[key] : isKnown || ofSender.test(key) ? undefined : key;
    const text = attributes[i + 1]!.slice(0, partLengthMax);
    if (name !== undefined && !(name === 'volume' && text === '/')) parts.push([name.slice(0, partLengthMax), text]);
  }
  return parts;
}

/** Longest line that is kept, characters. */
const textLengthMax = 8_192;

export function logLines(records: readonly LogRecord[], listener: Listener): Push<LogLine> {
  const tellerOfRecord = tellers(listener);
  const lines = records
    .slice(0, itemsMax)
    .flatMap(({ from, attributes, atMs, seenAtMs, severity, text, traceId, spanId }): LogLine[] => {
      const entity = namedIn(attributes) ?? tellerOfRecord(from)?.entity;
      if (entity === undefined || entity.id.length > idLengthMax) return [];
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
          ...(spanId === '' ? {} : { within }),
        },
      ];
    });
  return { taken: lines, rejected: records.length - lines.length };
}

/** Ranges of four per level: https://opentelemetry.io/docs/specs/otel/logs/data-model/#field-severitynumber */
function severityOf(severity: number): LogLine['severity'] {
  const levels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const;
  return levels[Math.floor((severity - 1) / 4)] ?? 'unknown';
}

export function spanRecords(spans: readonly Span[], listener: Listener): Push<SpanRecord> {
  const tellerOfSpan = tellers(listener);
  const records = spans.slice(0, itemsMax).flatMap((span): SpanRecord[] => {
    const teller = tellerOfSpan(span.from);
    const durationMs = span.endMs - span.startMs;
    const calls = calledBy(span, listener.identify);
    // Whoever put a message into a queue does not wait for its reader.
    const isOwnBegin = span.parentId === '' || span.kind === consumerKind;
    const parentId = isOwnBegin ? null : span.parentId.slice(0, spanIdLength);
    if (teller === null || !(durationMs >= 0) || (calls?.id.length ?? 0) > idLengthMax) return [];
    return [
      {
        kind: 'span',
        source,
        observedAtMs: Math.floor(span.endMs),
        entity: teller.entity,
        name: span.name.slice(0, idLengthMax),
        durationMs,
        failed: span.status === errorStatus,
        calls,
        place: {
          spanId: span.id.slice(0, spanIdLength),
          parentId,
          isEntry: parentId === null || span.kind === serverKind,
          service: teller.service,
        },
      },
    ];
  });
  return { taken: records, rejected: spans.length - records.length };
}

/** Eight bytes in hexadecimal digits. */
const spanIdLength = 16;
const errorStatus = 2;
const serverKind = 2;
const clientKind = 3;
const consumerKind = 5;

/** Names of what is called where that sends no spans itself, as a database, the most telling first. */
const calledAttributes = ['server.address', 'net.peer.name', 'db.system.name', 'db.system'];

function calledBy({ attributes, kind }: Span, identify: Identify): EntityRef | null {
  const peer = attributeOf(attributes, 'peer.service') ?? attributeOf(attributes, 'service.peer.name');
  if (peer) return { kind: 'workload', id: peer };
  const name = calledAttributes.map((one) => attributeOf(attributes, one)).find(Boolean);
  if (kind !== clientKind || name === undefined) return null;
  return { kind: 'workload', id: identify({ 'server.address': name })?.workloadId ?? name };
}
