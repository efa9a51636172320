import type { EntityKind } from '../entity.ts';

/** The definition of a well-known metric, shared by detectors, forecasts and views. */
export interface MetricDefinition {
  /** A UCUM unit, with the counted thing in braces. */
  readonly unit: string;
  readonly type: 'gauge' | 'counter';
  readonly of: readonly EntityKind[];
  readonly means: string;
  /** The short name used in playbooks and conditions. */
  readonly word?: string;
  /** The unhealthy direction; null if either may be anomalous. */
  readonly bad: 'rises' | 'falls' | null;
  /**
   * Whether an anomaly in this metric can open an incident. `trouble`: yes, by itself. `hint`: only together with
   * another signal. Absent: no, it only serves as evidence.
   */
  readonly alone?: 'trouble' | 'hint';
  /**
   * Enables comparison between a workload's instances, or between nodes. Differences below `floorRatio` of the median,
   * or below `floor`, are noise.
   */
  readonly peers?: {
    readonly of: readonly ('instance' | 'node')[];
    readonly floorRatio: number;
    readonly floor: number;
  };
  /** The inventory field that holds the metric's hard limit. Other limits come from SLOs. */
  readonly limit?: { readonly instance?: 'memoryLimitBytes'; readonly node?: 'memoryBytes' | 'diskBytes' };
  /**
   * The entity kinds for which the metric is forecast, each with a priority. Priorities decide which series are
   * forecast in a cluster that has too many.
   */
  readonly forecast?: Readonly<Partial<Record<'queue' | 'node' | 'instance', number>>>;
  /**
   * Selects the main series if sources split the metric by an attribute. For example, `state=used` is taken as the
   * memory usage, and other states become separate series.
   */
  readonly counted?: readonly [attribute: string, value: string];
  /** The OpenTelemetry semantic convention names under which the metric may be pushed. */
  readonly pushedAs?: readonly string[];
}

const table = {
  'memory.usage': {
    unit: 'By',
    type: 'gauge',
    of: ['instance', 'node'],
    means: 'working set',
    word: 'memory',
    bad: 'rises',
    peers: { of: ['instance'], floorRatio: 0.1, floor: 16 * 1_048_576 },
    limit: { instance: 'memoryLimitBytes', node: 'memoryBytes' },
    forecast: { node: 3, instance: 4 },
    counted: ['state', 'used'],
    pushedAs: ['container.memory.usage', 'process.memory.usage', 'system.memory.usage'],
  },
  'cpu.utilization': {
    unit: '1',
    type: 'gauge',
    of: ['instance', 'node'],
    means: 'share of the CPU limit in use',
    word: 'cpu',
    bad: null,
    peers: { of: ['instance'], floorRatio: 0.15, floor: 0.08 },
    forecast: { instance: 5, node: 6 },
    counted: ['state', 'used'],
    pushedAs: ['container.cpu.utilization', 'process.cpu.utilization', 'system.cpu.utilization'],
  },
  'cpu.throttled': {
    unit: '1',
    type: 'gauge',
    of: ['instance'],
    means: 'share of CFS periods in which it was held at its CPU limit',
    bad: 'rises',
  },
  'disk.usage': {
    unit: 'By',
    type: 'gauge',
    of: ['instance', 'node'],
    means: 'bytes used of the declared volume',
    word: 'disk',
    bad: 'rises',
    limit: { node: 'diskBytes' },
    forecast: { node: 2 },
    counted: ['state', 'used'],
    pushedAs: ['system.filesystem.usage'],
  },
  'disk.errors': {
    unit: '{error}',
    type: 'counter',
    of: ['node'],
    means: 'I/O errors',
    bad: 'rises',
    alone: 'trouble',
    peers: { of: ['node'], floorRatio: 0.25, floor: 0.1 },
  },
  'work.duration': {
    unit: 'ms',
    type: 'gauge',
    of: ['instance', 'workload'],
    means: 'mean service time of recent items',
    bad: 'rises',
    alone: 'trouble',
    peers: { of: ['instance'], floorRatio: 0.2, floor: 2 },
  },
  'work.latency': {
    unit: 'ms',
    type: 'gauge',
    of: ['workload'],
    means: '95th percentile of request latency',
    word: 'latency',
    bad: 'rises',
    alone: 'hint',
    counted: ['quantile', '0.95'],
  },
  'work.completed': {
    unit: '{item}',
    type: 'counter',
    of: ['instance', 'workload'],
    means: 'items finished',
    bad: 'falls',
    peers: { of: ['instance'], floorRatio: 0.2, floor: 0.5 },
    pushedAs: ['messaging.client.consumed.messages'],
  },
  'work.errors': {
    unit: '{item}',
    type: 'counter',
    of: ['instance', 'workload'],
    means: 'items that failed',
    bad: 'rises',
    alone: 'trouble',
    peers: { of: ['instance'], floorRatio: 0.25, floor: 0.2 },
  },
  'work.active': { unit: '{item}', type: 'gauge', of: ['workload'], means: 'tasks or requests in progress', bad: null },
  'work.blocked': {
    unit: '{item}',
    type: 'gauge',
    of: ['workload'],
    means: 'sessions or requests that wait inside the service, such as for a lock',
    bad: 'rises',
  },
  'scrape.up': {
    unit: '{target}',
    type: 'gauge',
    of: ['instance', 'workload'],
    means: '1 if a service answers its scrapes or its exporter, else 0; exists from the first failure on',
    bad: null,
  },
  'network.errors': {
    unit: '{error}',
    type: 'counter',
    of: ['instance', 'node'],
    means: 'dropped or failed packets',
    bad: 'rises',
    alone: 'trouble',
    peers: { of: ['instance', 'node'], floorRatio: 0.25, floor: 0.3 },
    pushedAs: ['system.network.errors'],
  },
  'call.rate': { unit: '{call}/s', type: 'gauge', of: ['workload'], means: 'calls answered per second', bad: null },
  'call.duration': {
    unit: 'ms',
    type: 'gauge',
    of: ['workload'],
    means: 'mean call latency',
    bad: 'rises',
    alone: 'trouble',
  },
  'call.failures': {
    unit: '1',
    type: 'gauge',
    of: ['workload'],
    means: 'share of calls that failed',
    bad: 'rises',
    alone: 'trouble',
  },
  'dependency.rate': {
    unit: '{call}/s',
    type: 'gauge',
    of: ['workload'],
    means: 'calls per second to the service in the attribute `callee`',
    bad: null,
  },
  'dependency.duration': {
    unit: 'ms',
    type: 'gauge',
    of: ['workload'],
    means: 'mean time that it waits for the service in the attribute `callee`',
    bad: 'rises',
  },
  'dependency.failures': {
    unit: '1',
    type: 'gauge',
    of: ['workload'],
    means: 'share of its calls to the service in the attribute `callee` that failed',
    bad: 'rises',
  },
  'slo.errors': {
    unit: '1',
    type: 'gauge',
    of: ['workload', 'queue'],
    means: 'share of bad events of an SLO with `errors` and `total`; only in signals and statuses',
    bad: 'rises',
  },
  'replica.lag': {
    unit: '{entry}',
    type: 'gauge',
    of: ['instance'],
    means: 'log entries behind the leader',
    bad: 'rises',
    peers: { of: ['instance'], floorRatio: 0.5, floor: 50 },
  },
  'queue.enqueued': {
    unit: '{message}',
    type: 'counter',
    of: ['queue'],
    means: 'messages accepted',
    bad: null,
    forecast: { queue: 1 },
  },
  'queue.depth': {
    unit: '{message}',
    type: 'gauge',
    of: ['queue'],
    means: 'messages waiting',
    word: 'depth',
    bad: 'rises',
    forecast: { queue: 1 },
  },
  'queue.oldest_age': {
    unit: 'ms',
    type: 'gauge',
    of: ['queue'],
    means: 'age of the oldest waiting message',
    word: 'age',
    bad: 'rises',
    forecast: { queue: 1 },
  },
  'queue.dequeued': { unit: '{message}', type: 'counter', of: ['queue'], means: 'messages acknowledged', bad: 'falls' },
  'queue.commit_interval': {
    unit: 'ms',
    type: 'gauge',
    of: ['queue'],
    means: 'time between the commits of a consumer group',
    bad: null,
  },
  'queue.redelivered': {
    unit: '{message}',
    type: 'counter',
    of: ['queue'],
    means: 'messages redelivered',
    bad: 'rises',
    alone: 'hint',
  },
  'queue.resent': {
    unit: '{message}',
    type: 'counter',
    of: ['queue'],
    means: 'messages that producers retried',
    bad: 'rises',
  },
  'clock.offset': {
    unit: 'ms',
    type: 'gauge',
    of: ['node'],
    means: 'offset from reference time',
    bad: null,
    alone: 'trouble',
    peers: { of: ['node'], floorRatio: 0.5, floor: 25 },
  },
  temperature: {
    unit: 'Cel',
    type: 'gauge',
    of: ['node'],
    means: 'inlet temperature',
    bad: 'rises',
    alone: 'trouble',
    peers: { of: ['node'], floorRatio: 0.1, floor: 3 },
    pushedAs: ['hw.temperature'],
  },
  pressure: {
    unit: '1',
    type: 'gauge',
    of: ['node'],
    means: 'share of time in which work waited for a resource',
    bad: 'rises',
  },
  power: { unit: 'W', type: 'gauge', of: ['node'], means: 'electrical power drawn', bad: null, pushedAs: ['hw.power'] },
  'node_group.running': {
    unit: '{node}',
    type: 'gauge',
    of: ['node-group'],
    means: 'machines that the cloud reports as running',
    bad: null,
  },
} as const satisfies Readonly<Record<string, MetricDefinition>>;

export type MetricName = keyof typeof table;

/**
 * The well-known metrics, to which collectors map their sources' metric names. Names follow the OpenTelemetry rules
 * (https://opentelemetry.io/docs/specs/semconv/general/naming/). Findings about several metrics are listed in this
 * table's order.
 */
export const wellKnownMetrics: Readonly<Record<MetricName, MetricDefinition>> = table;

/** The definition of a well-known metric; undefined for a source-specific one. */
export function wellKnownMetric(name: string | null): MetricDefinition | undefined {
  return name !== null && Object.hasOwn(wellKnownMetrics, name) ? wellKnownMetrics[name as MetricName] : undefined;
}
