import { queryRange } from './prometheus.ts';
import type { Warning } from './score.ts';

export interface AlertRule {
  readonly expression: string;
  readonly forS: number;
}

type Pair = readonly [free: string, size: string];

const diskBytes: Pair = ['node_filesystem_avail_bytes', 'node_filesystem_size_bytes'];
const diskInodes: Pair = ['node_filesystem_files_free', 'node_filesystem_files'];
const claimBytes: Pair = ['kubelet_volume_stats_available_bytes', 'kubelet_volume_stats_capacity_bytes'];

const perTarget = (expression: string): string => `sum by (job, instance) (${expression})`;

/** Used over limit, for every kind of resource in the cases. */
const shares: readonly string[] = [
  ...[diskBytes, diskInodes, claimBytes].map(([free, size]) => `1 - ${free} / ${size}`),
  'container_memory_working_set_bytes / (container_spec_memory_limit_bytes > 0)',
  'container_threads / (container_threads_max > 0)',
  'process_open_fds / process_max_fds',
  'process_files_open_files / process_files_max_files',
  'jvm_memory_bytes_used{area="heap"} / jvm_memory_bytes_max',
  `${perTarget('jvm_memory_used_bytes{area="heap"}')} / ${perTarget('jvm_memory_max_bytes{area="heap"} > 0')}`,
  'redis_memory_used_bytes / (redis_memory_max_bytes > 0)',
  `${perTarget('pg_stat_activity_count')} / ${perTarget('pg_settings_max_connections')}`,
  'hikaricp_connections_active / hikaricp_connections_max',
  'go_sql_in_use_connections / (go_sql_max_open_connections > 0)',
].map((share) => `(${share})`);

const fillingUp = ([free, size]: Pair, freeShare: number, hours: number): string =>
  `${free} / ${size} < ${freeShare} and predict_linear(${free}[6h], ${hours * 3600}) < 0`;

/** The file system warnings of node-mixin, and the one for PVCs of kubernetes-mixin. */
const mixin: readonly AlertRule[] = [
  fillingUp(diskBytes, 0.4, 24),
  fillingUp(diskInodes, 0.4, 24),
  fillingUp(claimBytes, 0.15, 96),
  ...[diskBytes, diskInodes].map(([free, size]) => `${free} / ${size} < 0.05`),
].map((expression) => ({ expression, forS: 3600 }));

/** The linear rule's times, which suit the pace of a set. */
export interface LinearRuleTimes {
  /** A subquery's range and resolution. */
  readonly window: string;
  readonly aheadS: number;
  readonly forS: number;
}

export function rivalsOf({ window, aheadS, forS }: LinearRuleTimes): Record<string, readonly AlertRule[]> {
  return {
    'node-mixin': mixin,
    'over-80%': shares.map((share) => ({ expression: `${share} > 0.8`, forS: 120 })),
    linear: shares.map((share) => ({
      expression: `${share} > 0.6 and predict_linear(${share}[${window}], ${aheadS}) > 1`,
      forS,
    })),
  };
}

export interface Range {
  readonly startS: number;
  readonly lengthS: number;
  readonly stepS: number;
}

/** The alerts that a rule fires when it is evaluated at each step. */
export async function alertsOf(url: string, { expression, forS }: AlertRule, range: Range): Promise<Warning[]> {
  const { startS, lengthS, stepS } = range;
  const alerts: Warning[] = [];
  for (const { metric, values } of await queryRange(url, expression, startS, startS + lengthS, stepS)) {
    const times = values.map(([atS]) => atS - startS);
    let pendingAtS = times[0] ?? 0;
    for (const [index, atS] of times.entries()) {
      const nextS = times[index + 1];
      if (nextS === atS + stepS) continue;
      if (atS >= pendingAtS + forS) alerts.push({ names: Object.values(metric), fromS: pendingAtS + forS, toS: atS });
      pendingAtS = nextS ?? 0;
    }
  }
  return alerts;
}
