import { Cron } from 'croner';
import { type EarlyWarning, nearlyUsedRatio } from '../../model/prediction/warning.ts';
import { dayMs, minuteMs } from '../../model/time.ts';
import type { KubeObjects } from './cluster-cache.ts';
import type { KubeCollectionName } from './collections.ts';
import {
  type CertManagerCertificate,
  type CronJob,
  type DisruptionBudget,
  type KubeLease,
  kubeIdOf,
  type ResourceQuota,
  type WorkloadController,
} from './objects.ts';
import { kubeOperatorOf } from './owners.ts';
import { parseQuantity } from './quantity.ts';

/** Volume usage and certificate expiry times, which the agent measures because no Kubernetes object reports them. */
export interface ClusterMeasurements {
  readonly isPatchDenied?: (resource: string, namespace?: string) => boolean;
  /** Volume usage by PVC id. */
  readonly volumes: ReadonlyMap<string, { readonly usedBytes: number; readonly capacityBytes: number }>;
  /** The containers that have written next to nothing to their own layers, by `layerKey`. */
  readonly bareLayers?: ReadonlySet<string>;
  /** Expiry time in Unix ms of each certificate used to reach Kubernetes, keyed by a name such as `the API server`. */
  readonly certificates: ReadonlyMap<string, number>;
}

const expiresWithinMs = 30 * dayMs;

/** Warnings about problems that are not faults yet, such as expiring certificates and nearly exhausted quotas. */
export function clusterWarningsOf(
  cluster: KubeObjects,
  { volumes, certificates }: ClusterMeasurements,
  nowMs: number,
): EarlyWarning[] {
  const lost = cluster.all('persistentvolumeclaims').filter(({ status }) => status.phase === 'Lost');
  const failed = cluster.all('persistentvolumes').filter(({ status }) => status.phase === 'Failed');
  return [
    ...[...certificates].flatMap(([whose, atMs]) => expiring(`certificate of ${whose}`, atMs, nowMs)),
    ...cluster.all('certificates').flatMap((one) => ofCertificate(one, nowMs)),
    ...cluster
      .all('resourcequotas')
      .filter((one) => ofQuota(one).length > 0 && !isFixedInSize(cluster, one.metadata.namespace))
      .flatMap(ofQuota),
    ...[...volumes].flatMap(([id, one]) => nearlyUsed(`PVC ${id}`, 'bytes', one.usedBytes / one.capacityBytes)),
    ...cluster.all('poddisruptionbudgets').flatMap(ofBudget),
    ...cluster.all('leases').flatMap((one) => ofLease(one, nowMs)),
    ...cluster.all('cronjobs').flatMap((one) => ofCronJob(one, nowMs)),
    ...lost.map((one): EarlyWarning => ({ kind: 'unusable', about: `PVC ${kubeIdOf(one)}`, detail: 'Lost' })),
    ...failed.map(
      (one): EarlyWarning => ({
        kind: 'unusable',
        about: `PersistentVolume ${kubeIdOf(one)}`,
        detail: one.status.message ?? 'Failed',
      }),
    ),
  ];
}

const expiring = (about: string, atMs: number, nowMs: number): EarlyWarning[] =>
  atMs - nowMs < expiresWithinMs ? [{ kind: 'expires', about, atMs }] : [];

const nearlyUsed = (about: string, what: string, ratio: number): EarlyWarning[] =>
  Number.isFinite(ratio) && ratio >= nearlyUsedRatio ? [{ kind: 'nearly-used', about, what, ratio }] : [];

/** A short-lived certificate always expires soon, so warn only once its renewal is overdue. */
function ofCertificate(certificate: CertManagerCertificate, nowMs: number): EarlyWarning[] {
  const { notAfter = '', renewalTime = '' } = certificate.status ?? {};
  return Date.parse(renewalTime) > nowMs
    ? []
    : expiring(`certificate ${kubeIdOf(certificate)}`, Date.parse(notAfter), nowMs);
}

/**
 * True if no rollout, autoscaler or Job in the namespace ever needs an extra pod. A fully used quota is then not a
 * risk.
 */
function isFixedInSize(cluster: KubeObjects, namespace: string | undefined): boolean {
  const within = <Name extends KubeCollectionName>(name: Name) =>
    cluster.all(name).filter(({ metadata }) => metadata.namespace === namespace);
  const deployments = within('deployments');
  const surges = ({ spec: { strategy } }: WorkloadController) =>
    strategy?.type !== 'Recreate' && !/^0%?$/.test(`${strategy?.rollingUpdate?.maxSurge}`);
  const growing = (['horizontalpodautoscalers', 'cronjobs', 'jobs'] as const).some((name) => within(name).length > 0);
  return deployments.length + within('statefulsets').length > 0 && !deployments.some(surges) && !growing;
}

function ofQuota(quota: ResourceQuota): EarlyWarning[] {
  const { hard = {}, used = {} } = quota.status;
  return Object.keys(hard).flatMap((what) =>
    nearlyUsed(
      `ResourceQuota ${kubeIdOf(quota)}`,
      what,
      (parseQuantity(used[what]) ?? 0) / (parseQuantity(hard[what]) ?? 0),
    ),
  );
}

function ofBudget(budget: DisruptionBudget): EarlyWarning[] {
  const { currentHealthy: healthy = 0, desiredHealthy = 0, expectedPods = 0 } = budget.status ?? {};
  // Do not warn about a PodDisruptionBudget that a Kubernetes operator owns. The operator moves its primary by itself
  // when the node is drained.
  const letsNoneGo = healthy > 0 && desiredHealthy >= expectedPods && kubeOperatorOf(budget) === null;
  const { minAvailable, maxUnavailable } = budget.spec;
  const field = minAvailable === undefined ? `maxUnavailable: ${maxUnavailable}` : `minAvailable: ${minAvailable}`;
  return letsNoneGo
    ? [{ kind: 'blocks-drains', about: `PodDisruptionBudget ${kubeIdOf(budget)} (${field})`, healthy }]
    : [];
}

/**
 * Warns about a Lease that its holder no longer renews. After a day it is ignored, because uninstalled components leave
 * their Leases behind.
 */
function ofLease(lease: KubeLease, nowMs: number): EarlyWarning[] {
  const { holderIdentity, renewTime = '', leaseDurationSeconds = 0 } = lease.spec;
  const atMs = Date.parse(renewTime);
  const overdueMs = nowMs - atMs - 1_000 * leaseDurationSeconds;
  const isMissed =
    holderIdentity && !holderIdentity.startsWith('apiserver-') && overdueMs > 2 * minuteMs && overdueMs < dayMs;
  return isMissed ? [{ kind: 'not-renewed', about: `Lease ${kubeIdOf(lease)}`, atMs }] : [];
}

function ofCronJob(job: CronJob, nowMs: number): EarlyWarning[] {
  const atMs = job.spec.suspend ? undefined : dueAtMs(job);
  return atMs !== undefined && nowMs - atMs > 10 * minuteMs
    ? [{ kind: 'not-run', about: `CronJob ${kubeIdOf(job)}`, atMs }]
    : [];
}

function dueAtMs({ metadata, spec, status }: CronJob): number | undefined {
  try {
    const last = new Date(status.lastScheduleTime ?? metadata.creationTimestamp);
    return new Cron(spec.schedule, { timezone: spec.timeZone ?? 'UTC' }).nextRun(last)?.getTime();
  } catch {
    // The schedule is unknown if the cron parser rejects it, as it does `@every 1h`, which Kubernetes accepts.
    return undefined;
  }
}
