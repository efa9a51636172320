import type { Cluster, Run } from './api.ts';

/* How a cluster is deployed, from the configuration of its JobManager. */

export const hasStandby = ({ config }: Cluster): boolean =>
  (config.get('high-availability.type') ?? config.get('high-availability') ?? 'none').toLowerCase() !== 'none';

/** The JobManager runs its job at every start, and takes no jar. */
export const isApplicationMode = ({ config }: Cluster): boolean =>
  /^embedded$|-application$/.test(config.get('execution.target') ?? '');

export const isAdaptive = ({ schedulerType }: Run, { config }: Cluster): boolean =>
  /adaptive$/i.test(schedulerType ?? config.get('jobmanager.scheduler') ?? '');

/**
 * Whether something else sets the parallelism. Newer versions of the Kubernetes operator hide the autoscaler's settings from
 * the JobManager, so every cluster with the operator's annotation counts unless the autoscaler is visibly off.
 */
export function isAutoscaled({ config }: Cluster): boolean {
  const setting = (key: string) => (config.get(key) ?? config.get(`kubernetes.operator.${key}`))?.toLowerCase();
  if (setting('job.autoscaler.scaling.enabled') === 'false') return false;
  const enabled = setting('job.autoscaler.enabled');
  if (enabled !== undefined) return enabled === 'true';
  return config.get('kubernetes.jobmanager.annotations')?.includes('flinkdeployment.flink.apache.org/') ?? false;
}
