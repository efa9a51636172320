import type { AlertRule } from '../../prediction/rules.ts';

const byService = (series: string): string => `sum by (service) (${series})`;

/** Used over limit, for each limit that the exporters show. */
export const shares: Readonly<Record<string, string>> = {
  memory: 'container_memory_working_set_bytes / (container_spec_memory_limit_bytes > 0)',
  threads: 'container_threads / (container_threads_max > 0)',
  descriptors: 'namedprocess_namegroup_worst_fd_ratio',
  disk: '1 - node_filesystem_avail_bytes / (node_filesystem_size_bytes > 0)',
  inodes: '1 - node_filesystem_files_free / (node_filesystem_files > 0)',
  'PostgreSQL connections': `${byService('pg_stat_activity_count')} / ${byService('pg_settings_max_connections')}`,
  'MySQL connections': 'mysql_global_status_threads_connected / mysql_global_variables_max_connections',
  'MySQL prepared statements':
    'mysql_global_status_prepared_stmt_count / (mysql_global_variables_max_prepared_stmt_count > 0)',
  'Redis memory': 'redis_memory_used_bytes / (redis_memory_max_bytes > 0)',
  'Redis clients': 'redis_connected_clients / redis_config_maxclients',
  'Memcached memory': 'memcached_current_bytes / memcached_limit_bytes',
  'Memcached connections': 'memcached_current_connections / memcached_max_connections',
};

/** For leaks of 10 to 20 min. The usual rules look back 6 h and wait an hour, and would never fire. */
const reachesLimit = (share: string): string => `predict_linear((${share})[5m:15s], 600) > 1`;

export const baselineRules: Readonly<Record<string, (share: string) => AlertRule>> = {
  'linear above 60 %': (share) => ({ expression: `(${share}) > 0.6 and ${reachesLimit(share)}`, forS: 60 }),
  'linear alone': (share) => ({ expression: reachesLimit(share), forS: 60 }),
};
