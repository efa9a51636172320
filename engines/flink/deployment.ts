import type { Cluster, Run } from './api.ts';

type Configured = Pick<Cluster, 'config'>;

/* How a cluster is deployed, from the configuration of its JobManager. */

export const hasStandby = ({ config }: Configured): boolean =>
  (config.get('high-availability.type') ?? config.get('high-availability') ?? 'none').toLowerCase() !== 'none';

/** The JobManager runs its job at every start, and takes no jar. */
export const isApplicationMode = ({ config }: Configured): boolean =>
  /^embedded$|-application$/.test(config.get('execution.target') ?? '');

export const isAdaptive = ({ schedulerType }: Run, { config }: Configured): boolean =>
  /adaptive$/i.test(schedulerType ?? config.get('jobmanager.scheduler') ?? '');

export const isUnderOperator = ({ config }: Configured): boolean =>
  config.get('kubernetes.jobmanager.annotations')?.includes('flinkdeployment.flink.apache.org/') ?? false;

/** On YARN and natively on Kubernetes, Flink starts and releases TaskManagers by itself: one that is gone is not missing. */
export const ownsTaskManagers = ({ config }: Configured): boolean =>
  config.has('kubernetes.internal.jobmanager.entrypoint.class') ||
  /^(yarn|kubernetes)-/.test(config.get('execution.target') ?? '') ||
  /^application_\d+_\d+$/.test(config.get('high-availability.cluster-id') ?? '');

/** Whether the autoscaler sets the parallelism; undefined where the configuration does not say. */
export function autoscalerSetting({ config }: Configured): boolean | undefined {
  const setting = (key: string) => (config.get(key) ?? config.get(`kubernetes.operator.${key}`))?.toLowerCase();
  if (setting('job.autoscaler.scaling.enabled') === 'false') return false;
  const enabled = setting('job.autoscaler.enabled');
  return enabled === undefined ? undefined : enabled === 'true';
}

/**
 * Whether something else sets the parallelism. Newer versions of the Kubernetes operator hide the autoscaler's settings from
 * the JobManager, so every cluster with the operator's annotation counts unless the autoscaler is visibly off.
 */
export const isAutoscaled = (cluster: Configured): boolean => autoscalerSetting(cluster) ?? isUnderOperator(cluster);
