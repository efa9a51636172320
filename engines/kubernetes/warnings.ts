import { Cron } from 'croner';
import { nearlyRatio, type Warning } from '../../model/warning.ts';
import type { Objects } from './cluster.ts';
import type { CollectionName } from './collections.ts';
import {
  type Certificate,
  type CronJob,
  type DisruptionBudget,
  idOf,
  type Keeper,
  type Lease,
  type Quota,
} from './objects.ts';
import { operatorOf } from './owners.ts';
import { quantityOf } from './quantity.ts';

/** What no object of the API server tells. */
export interface Measured {
  /** By the id of their claims. */
  readonly volumes: ReadonlyMap<string, { readonly usedBytes: number; readonly capacityBytes: number }>;
  /** Until when those of the connection are valid, by whose they are. */
  readonly certificates: ReadonlyMap<string, number>;
}

const minuteMs = 60_000;
const dayMs = 86_400_000;
const expiresWithinMs = 30 * dayMs;

/** What will bite next week. */
export function warningsOf(cluster: Objects, { volumes, certificates }: Measured, nowMs: number): Warning[] {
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
    ...lost.map((one): Warning => ({ kind: 'unusable', about: `PVC ${idOf(one)}`, detail: 'Lost' })),
    ...failed.map(
      (one): Warning => ({
        kind: 'unusable',
        about: `PersistentVolume ${idOf(one)}`,
        detail: one.status.message ?? 'Failed',
      }),
    ),
  ];
}

const expiring = (about: string, atMs: number, nowMs: number): Warning[] =>
  atMs - nowMs < expiresWithinMs ? [{ kind: 'expires', about, atMs }] : [];

const nearlyUsed = (about: string, what: string, ratio: number): Warning[] =>
  Number.isFinite(ratio) && ratio >= nearlyRatio ? [{ kind: 'nearly-used', about, what, ratio }] : [];

/** One that lives for a day always ends soon: it counts once its renewal is overdue. */
function ofCertificate(certificate: Certificate, nowMs: number): Warning[] {
  const { notAfter = '', renewalTime = '' } = certificate.status ?? {};
  return Date.parse(renewalTime) > nowMs
    ? []
    : expiring(`certificate ${idOf(certificate)}`, Date.parse(notAfter), nowMs);
}

/** No rollout, autoscaler or job in the namespace ever needs an extra pod, so a quota that fits it exactly is no risk. */
function isFixedInSize(cluster: Objects, namespace: string | undefined): boolean {
  const within = <Name extends CollectionName>(name: Name) =>
    cluster.all(name).filter(({ metadata }) => metadata.namespace === namespace);
  const deployments = within('deployments');
  const surges = ({ spec: { strategy } }: Keeper) =>
    strategy?.type !== 'Recreate' && !/^0%?$/.test(`${strategy?.rollingUpdate?.maxSurge}`);
  const growing = (['horizontalpodautoscalers', 'cronjobs', 'jobs'] as const).some((name) => within(name).length > 0);
  return deployments.length + within('statefulsets').length > 0 && !deployments.some(surges) && !growing;
}

function ofQuota(quota: Quota): Warning[] {
  const { hard = {}, used = {} } = quota.status;
  return Object.keys(hard).flatMap((what) =>
    nearlyUsed(`ResourceQuota ${idOf(quota)}`, what, (quantityOf(used[what]) ?? 0) / (quantityOf(hard[what]) ?? 0)),
  );
}

function ofBudget(budget: DisruptionBudget): Warning[] {
  const { currentHealthy: healthy = 0, desiredHealthy = 0, expectedPods = 0 } = budget.status ?? {};
  // An operator that guards its primary with a budget moves it by itself when the node is drained.
  const letsNoneGo = healthy > 0 && desiredHealthy >= expectedPods && operatorOf(budget) === null;
  const { minAvailable, maxUnavailable } = budget.spec;
  const field = minAvailable === undefined ? `maxUnavailable: ${maxUnavailable}` : `minAvailable: ${minAvailable}`;
  return letsNoneGo
    ? [{ kind: 'blocks-drains', about: `PodDisruptionBudget ${idOf(budget)} (${field})`, healthy }]
    : [];
}

/** What was uninstalled leaves its lease behind, and so does every API server: after a day nobody misses the holder. */
function ofLease(lease: Lease, nowMs: number): Warning[] {
  const { holderIdentity, renewTime = '', leaseDurationSeconds = 0 } = lease.spec;
  const atMs = Date.parse(renewTime);
  const overdueMs = nowMs - atMs - 1_000 * leaseDurationSeconds;
  const isMissed =
    holderIdentity && !holderIdentity.startsWith('apiserver-') && overdueMs > 2 * minuteMs && overdueMs < dayMs;
  return isMissed ? [{ kind: 'not-renewed', about: `Lease ${idOf(lease)}`, atMs }] : [];
}

function ofCronJob(job: CronJob, nowMs: number): Warning[] {
  const atMs = job.spec.suspend ? undefined : dueAtMs(job);
  return atMs !== undefined && nowMs - atMs > 10 * minuteMs
    ? [{ kind: 'not-run', about: `CronJob ${idOf(job)}`, atMs }]
    : [];
}

function dueAtMs({ metadata, spec, status }: CronJob): number | undefined {
  try {
    const last = new Date(status.lastScheduleTime ?? metadata.creationTimestamp);
    return new Cron(spec.schedule, { timezone: spec.timeZone ?? 'UTC' }).nextRun(last)?.getTime();
  } catch {
    // Kubernetes knows a few forms more, such as `@every 1h`.
    return undefined;
  }
}
