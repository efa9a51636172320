import type { MetricName } from '../../model/metrics.ts';
import type { Labels } from './series.ts';

/** How series of an exporter become one of our metrics. */
export interface Rule {
  readonly metric: MetricName;
  readonly of: 'instance' | 'node' | 'queue';
  /**
   * Whom its labels name: a container or pod as cAdvisor sees it, the process that tells it of itself, a host by its
   * node-exporter, or what a label of this name says.
   */
  readonly by: 'container' | 'process' | 'host' | 'consumergroup' | 'topic';
  /** Series that are added up over the labels that split them, each times the factor that brings it into our unit. */
  readonly sum: Readonly<Record<string, number>>;
  /** Series that stand in for one of `sum` where a server does not keep that. */
  readonly fallbacks?: Readonly<Record<string, string>>;
  /** The sum is processor time in seconds, in use or idle; the metric is the share in use. */
  readonly seconds?: 'used' | 'idle';
  /** Label that tells volumes apart. */
  readonly volume?: string;
  /** A recording rule that holds the same, which costs the server nothing; used where it tells of every host. */
  readonly recorded?: string;
}

/** Processor time that a container may use in each period, both in µs. */
export const cpuQuota = 'container_spec_cpu_quota';
export const cpuPeriod = 'container_spec_cpu_period';

const ofProcess = { of: 'instance', by: 'process' } as const;

/**
 * Names after the exporters' own pages: https://github.com/google/cadvisor/blob/master/docs/storage/prometheus.md,
 * https://github.com/prometheus/node_exporter, https://prometheus.io/docs/instrumenting/writing_clientlibs/#process-metrics,
 * https://github.com/danielqsj/kafka_exporter; the recording rule is one of https://github.com/prometheus/node_exporter/tree/master/docs/node-mixin.
 * A series stands in one rule at most. Of several that tell one metric of one thing the first is believed.
 */
export const rules: readonly Rule[] = [
  { metric: 'memory.usage', of: 'instance', by: 'container', sum: { container_memory_working_set_bytes: 1 } },
  {
    metric: 'cpu.utilization',
    of: 'instance',
    by: 'container',
    sum: { container_cpu_usage_seconds_total: 1 },
    seconds: 'used',
  },
  {
    metric: 'network.errors',
    of: 'instance',
    by: 'container',
    sum: {
      container_network_receive_errors_total: 1,
      container_network_transmit_errors_total: 1,
      container_network_receive_packets_dropped_total: 1,
      container_network_transmit_packets_dropped_total: 1,
    },
  },
  {
    metric: 'memory.usage',
    of: 'node',
    by: 'host',
    sum: { node_memory_MemTotal_bytes: 1, node_memory_MemAvailable_bytes: -1 },
  },
  {
    metric: 'cpu.utilization',
    of: 'node',
    by: 'host',
    sum: { node_cpu_seconds_total: 1 },
    seconds: 'idle',
    recorded: 'instance:node_cpu_utilisation:rate5m',
  },
  {
    metric: 'disk.usage',
    of: 'node',
    by: 'host',
    // Blocks reserved for root are free but not available: for every other user the disk is full without them.
    sum: { node_filesystem_size_bytes: 1, node_filesystem_avail_bytes: -1 },
    fallbacks: { node_filesystem_avail_bytes: 'node_filesystem_free_bytes' },
    volume: 'mountpoint',
  },
  {
    metric: 'network.errors',
    of: 'node',
    by: 'host',
    sum: {
      node_network_receive_errs_total: 1,
      node_network_transmit_errs_total: 1,
      node_network_receive_drop_total: 1,
      node_network_transmit_drop_total: 1,
    },
  },
  { metric: 'clock.offset', of: 'node', by: 'host', sum: { node_timex_offset_seconds: 1_000 } },
  { metric: 'memory.usage', ...ofProcess, sum: { process_resident_memory_bytes: 1 } },
  { metric: 'cpu.utilization', ...ofProcess, sum: { process_cpu_seconds_total: 1 }, seconds: 'used' },
  { metric: 'cpu.utilization', ...ofProcess, sum: { flink_taskmanager_Status_JVM_CPU_Load: 1 } },
  { metric: 'cpu.utilization', ...ofProcess, sum: { flink_jobmanager_Status_JVM_CPU_Load: 1 } },
  { metric: 'replica.lag', ...ofProcess, sum: { kafka_server_replicafetchermanager_maxlag: 1 } },
  { metric: 'disk.usage', ...ofProcess, sum: { fs_namesystem_capacity_used: 1 } },
  // A driver of Spark tells of all its executors.
  { metric: 'work.errors', ...ofProcess, sum: { metrics_executor_failedTasks_total: 1 } },
  { metric: 'disk.usage', ...ofProcess, sum: { metrics_executor_diskUsed_bytes: 1 } },
  { metric: 'queue.depth', of: 'queue', by: 'consumergroup', sum: { kafka_consumergroup_lag: 1 } },
  { metric: 'queue.dequeued', of: 'queue', by: 'consumergroup', sum: { kafka_consumergroup_current_offset: 1 } },
  { metric: 'queue.enqueued', of: 'queue', by: 'topic', sum: { kafka_topic_partition_current_offset: 1 } },
];

/** The same rules as one server answers them best. @param recorded names that it has recorded of every host */
export function rulesWith(recorded: ReadonlySet<string>): readonly Rule[] {
  return rules.map((rule) => (recorded.has(rule.recorded ?? '') ? recordedRules.get(rule.recorded!)! : rule));
}

const recordedRules = new Map(
  rules.flatMap(({ metric, of, by, recorded }): [string, Rule][] =>
    recorded === undefined ? [] : [[recorded, { metric, of, by, sum: { [recorded]: 1 } }]],
  ),
);
export const recordedNames = [...recordedRules.keys()];

const ruleBySeries = new Map(
  [...rules, ...recordedRules.values()].flatMap((rule) => seriesOf(rule).map((name) => [name, rule] as const)),
);

/** The rule in which a series stands. */
export function ruleOf(name: string | undefined): Rule | undefined {
  return ruleBySeries.get(name ?? '');
}

/** Names of all series that a rule needs. */
export function seriesOf({ by, sum, seconds, fallbacks = {} }: Rule): string[] {
  const limits = by === 'container' && seconds === 'used' ? [cpuQuota, cpuPeriod] : [];
  return [...Object.keys(sum), ...Object.values(fallbacks), ...limits];
}

/**
 * Series that say nothing here are left at the server: whole hosts seen as a container, processor time in use, file systems
 * in memory, and network devices without hardware. A label that a series does not have is an empty text.
 */
const sifted: readonly (readonly [label: string, operator: '=~' | '!~', pattern: string])[] = [
  ['id', '=~', '|.*[0-9a-f]{12}.*'],
  ['mode', '=~', '|idle'],
  ['fstype', '!~', 'tmpfs|ramfs'],
  ['device', '!~', 'lo|veth.*|br-.*|virbr.*|cali.*|cni.*|flannel.*'],
];

const sieve = sifted.map(([label, operator, pattern]) => {
  return { label, wanted: operator === '=~', pattern: new RegExp(`^(?:${pattern})$`) };
});

/** Whether a series would be of any use. */
export function isSelected(labels: Labels): boolean {
  return sieve.every(({ label, wanted, pattern }) => pattern.test(labels[label] ?? '') === wanted);
}

/** Labels that every series must carry. */
export type Only = Labels;

/** By which labels the server sifts a metric. Each pattern costs it a pass over all values of the label, in every metric. */
const siftedBy = { mode: /^node_cpu_/, fstype: /^node_filesystem_/, device: /^node_network_/ };

/** The same as PromQL matchers. */
export function sieveOf(metric: string): string[] {
  const labels = Object.entries(siftedBy).flatMap(([label, metrics]) => (metrics.test(metric) ? label : []));
  return sifted.flatMap(([label, operator, pattern]) =>
    labels.includes(label) ? `${label}${operator}"${pattern}"` : [],
  );
}

export function matchersOf(only: Only): string[] {
  return Object.entries(only).map(([label, value]) => `${label}=${JSON.stringify(value)}`);
}

/*
 * Kafka tells its beans through an agent whose rules name them: `kafka_server_ReplicaManager_Value{name="LeaderCount"}`
 * without any, `kafka_server_replicamanager_leadercount` or that with `_value` behind it with the common ones.
 */
export function isBeanMetric(name: string): boolean {
  return /^kafka_(server|controller)_/.test(name);
}

/** The one name under which a series is known here. */
export function plainName({ __name__: name = '', name: attribute = '' }: Labels): string {
  if (!isBeanMetric(name)) return name;
  const plain = name.toLowerCase();
  const [, bean] = /^(kafka_[a-z]+_[a-z]+)_value$/.exec(plain) ?? [];
  return bean === undefined ? plain.replace(/_value$/, '') : `${bean}_${attribute.toLowerCase()}`;
}
