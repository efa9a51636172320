import type { MetricName } from '../../model/telemetry/metrics.ts';
import type { PrometheusLabels } from './series.ts';

/** Maps an exporter's series to one of the agent's metrics. */
export interface MetricMappingRule {
  readonly metric: MetricName;
  readonly of: 'instance' | 'node' | 'queue';
  /**
   * How to find the entity of a series.
   * - `container`: a cAdvisor container or pod
   * - `process`: the scraped process itself
   * - `host`: a node-exporter host
   * - `consumergroup`, `topic`: the queue named by that label
   */
  readonly by: 'container' | 'process' | 'host' | 'consumergroup' | 'topic';
  /**
   * The exporter metrics to add up, each with a multiplier: for example, -1 to subtract it, or 1,000 to convert seconds
   * to ms.
   */
  readonly sum: Readonly<Record<string, number>>;
  /** Substitutes for metrics in `sum` that the server does not store. */
  readonly fallbacks?: Readonly<Record<string, string>>;
  /**
   * Set for metrics that count CPU seconds, and says whether they count used or idle time. The seconds are converted to
   * CPU utilization.
   */
  readonly seconds?: 'used' | 'idle';
  /** For disk metrics, the label that names the volume, such as `mountpoint`. */
  readonly volume?: string;
  /**
   * Name of a Prometheus recording rule that gives the same value more cheaply. It is queried instead if it has a
   * series for every host.
   */
  readonly recorded?: string;
}

/**
 * The cAdvisor metrics for a container's CPU quota and period, in µs. Quota divided by period is the CPU limit in
 * cores.
 */
export const cpuQuotaMetric = 'container_spec_cpu_quota';
export const cpuPeriodMetric = 'container_spec_cpu_period';

export const cpuThrottledMetric = 'container_cpu_cfs_throttled_periods_total';

const ofProcess = { of: 'instance', by: 'process' } as const;

/**
 * How exporter metrics map to the agent's metrics. If several rules give the same metric for an entity, the first wins.
 * An exporter metric may appear in only one rule. The names come from:
 * - https://github.com/google/cadvisor/blob/master/docs/storage/prometheus.md
 * - https://github.com/prometheus/node_exporter
 * - https://github.com/prometheus/node_exporter/tree/master/docs/node-mixin
 * - https://prometheus.io/docs/instrumenting/writing_clientlibs/#process-metrics
 * - https://github.com/danielqsj/kafka_exporter
 */
export const metricMappingRules: readonly MetricMappingRule[] = [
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
    // Use available bytes, not free bytes. Free bytes include blocks reserved for root, which other users cannot write
    // to.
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
  // The next two metrics come from a Spark driver, and are summed over all its executors.
  { metric: 'work.errors', ...ofProcess, sum: { metrics_executor_failedTasks_total: 1 } },
  { metric: 'disk.usage', ...ofProcess, sum: { metrics_executor_diskUsed_bytes: 1 } },
  { metric: 'queue.depth', of: 'queue', by: 'consumergroup', sum: { kafka_consumergroup_lag: 1 } },
  { metric: 'queue.dequeued', of: 'queue', by: 'consumergroup', sum: { kafka_consumergroup_current_offset: 1 } },
  { metric: 'queue.enqueued', of: 'queue', by: 'topic', sum: { kafka_topic_partition_current_offset: 1 } },
];

/**
 * Returns the mapping rules, switched to Prometheus recording rules where those are available.
 * @param recorded names of the recording rules that cover every host
 */
export function rulesPreferringRecordedSeries(recorded: ReadonlySet<string>): readonly MetricMappingRule[] {
  return metricMappingRules.map((rule) =>
    recorded.has(rule.recorded ?? '') ? recordedRules.get(rule.recorded!)! : rule,
  );
}

const recordedRules = new Map(
  metricMappingRules.flatMap(({ metric, of, by, recorded }): [string, MetricMappingRule][] =>
    recorded === undefined ? [] : [[recorded, { metric, of, by, sum: { [recorded]: 1 } }]],
  ),
);
export const recordingRuleNames = [...recordedRules.keys()];

const ruleBySeries = new Map(
  [...metricMappingRules, ...recordedRules.values()].flatMap((rule) =>
    sourceMetricNamesOfRule(rule).map((name) => [name, rule] as const),
  ),
);

export function mappingRuleForMetric(name: string | undefined): MetricMappingRule | undefined {
  return ruleBySeries.get(name ?? '');
}

/** Names of all source metrics that a rule needs. */
export function sourceMetricNamesOfRule({ by, sum, seconds, fallbacks = {} }: MetricMappingRule): string[] {
  const limits = by === 'container' && seconds === 'used' ? [cpuQuotaMetric, cpuPeriodMetric] : [];
  return [...Object.keys(sum), ...Object.values(fallbacks), ...limits];
}

/**
 * Filters out useless series: cgroups that are not containers, non-idle CPU modes, in-memory file systems and virtual
 * network devices. A missing label counts as the empty string.
 */
const labelFilters: readonly (readonly [label: string, operator: '=~' | '!~', pattern: string])[] = [
  ['id', '=~', '|.*[0-9a-f]{12}.*'],
  ['mode', '=~', '|idle'],
  ['fstype', '!~', 'tmpfs|ramfs'],
  ['device', '!~', 'lo|veth.*|br-.*|virbr.*|cali.*|cni.*|flannel.*'],
];

const compiledFilters = labelFilters.map(([label, operator, pattern]) => {
  return { label, wanted: operator === '=~', pattern: new RegExp(`^(?:${pattern})$`) };
});

export function passesLabelFilters(labels: PrometheusLabels): boolean {
  // Other exporters use the same labels for other things, such as a lock's `mode`.
  if (!/^(node|container)_/.test(labels.__name__ ?? '')) return true;
  return compiledFilters.every(({ label, wanted, pattern }) => pattern.test(labels[label] ?? '') === wanted);
}

/** Labels that every series must carry. */
export type LabelSelector = PrometheusLabels;

/**
 * For each filtered label, the metrics whose queries include the filter. Add entries sparingly: a regex filter makes
 * Prometheus scan every value of the label.
 */
const filteredMetrics = { mode: /^node_cpu_/, fstype: /^node_filesystem_/, device: /^node_network_/ };

/** The label filters for a metric, as PromQL matchers. */
export function promqlFilterMatchersFor(metric: string): string[] {
  const labels = Object.entries(filteredMetrics).flatMap(([label, metrics]) => (metrics.test(metric) ? label : []));
  return labelFilters.flatMap(([label, operator, pattern]) =>
    labels.includes(label) ? `${label}${operator}"${pattern}"` : [],
  );
}

export function labelSelectorToPromqlMatchers(only: LabelSelector): string[] {
  return Object.entries(only).map(([label, value]) => `${label}=${JSON.stringify(value)}`);
}

/*
 * True for a Kafka broker's JMX metric. Only the prefix is checked, because the rest depends on the JMX exporter's
 * rules. For example, `kafka_server_ReplicaManager_Value{name="LeaderCount"}` and
 * `kafka_server_replicamanager_leadercount` (with or without `_value`) are the same metric.
 */
export function isBrokerJmxMetric(name: string): boolean {
  return /^kafka_(server|controller)_/.test(name);
}

/** Normalizes the different spellings of a Kafka JMX metric to one name. */
export function canonicalMetricName({ __name__: name = '', name: attribute = '' }: PrometheusLabels): string {
  if (!isBrokerJmxMetric(name)) return name;
  const plain = name.toLowerCase();
  const [, bean] = /^(kafka_[a-z]+_[a-z]+)_value$/.exec(plain) ?? [];
  return bean === undefined ? plain.replace(/_value$/, '') : `${bean}_${attribute.toLowerCase()}`;
}
