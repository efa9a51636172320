import { z } from 'zod';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { flinkObservedGenerationOf } from '../../shared/flink-reconciliation.ts';
import { type KubeResourceType, kubeObjectMetaShape } from '../../shared/kube-resources.ts';
import type { FlinkRunDetails } from '../api.ts';
import type { JobRestorePoint } from '../restore-points.ts';

/*
 * The parts of the Flink operator's CRDs that are used:
 * https://nightlies.apache.org/flink/flink-kubernetes-operator-docs-stable/docs/custom-resource/reference/
 */

export const flinkResourceTypes = {
  FlinkDeployment: { apiVersion: 'flink.apache.org/v1beta1', plural: 'flinkdeployments' },
  FlinkSessionJob: { apiVersion: 'flink.apache.org/v1beta1', plural: 'flinksessionjobs' },
} as const satisfies Record<string, KubeResourceType>;

const [text, number] = [z.string().nullish(), z.number().nullish()];

/** Flattens a nested Flink configuration into dotted keys with string values. */
function flatten(value: unknown, key = ''): [string, string][] {
  if (typeof value !== 'object' || value === null) return key === '' ? [] : [[key, String(value)]];
  return Object.entries(value).flatMap(([name, inner]) => flatten(inner, key === '' ? name : `${key}.${name}`));
}

const spec = z.object({
  deploymentName: text,
  mode: text,
  restartNonce: number,
  flinkConfiguration: z
    .unknown()
    .optional()
    .transform((written) => new Map(flatten(written))),
  taskManager: z.object({ replicas: number }).nullish(),
  job: z
    .object({
      state: text,
      parallelism: number,
      upgradeMode: text,
      savepointRedeployNonce: number,
      allowNonRestoredState: z.boolean().nullish(),
    })
    .nullish(),
});

const lastSavepoint = z.object({ location: text, timeStamp: number, triggerType: text });
const status = z.object({
  error: text,
  observedGeneration: number,
  lifecycleState: text,
  jobManagerDeploymentStatus: text,
  reconciliationStatus: z.object({ state: text, lastReconciledSpec: text }).nullish(),
  jobStatus: z
    .object({
      jobId: text,
      jobName: text,
      state: text,
      startTime: text,
      upgradeSavepointPath: text,
      savepointInfo: z.object({ lastSavepoint: lastSavepoint.nullish() }).nullish(),
    })
    .nullish(),
});

const managedFields = z.object({
  manager: text,
  fieldsV1: z
    .object({ 'f:spec': z.object({ 'f:job': z.record(z.string(), z.unknown()).nullish() }).nullish() })
    .nullish(),
});

export const flinkResourceSchema = z.object({
  kind: z.enum(['FlinkDeployment', 'FlinkSessionJob']),
  metadata: kubeObjectMetaShape.extend({ managedFields: z.array(managedFields).default([]) }),
  spec,
  status: status.default({}),
});
export type FlinkResource = z.output<typeof flinkResourceSchema>;

export const flinkPodSchema = z.object({
  metadata: kubeObjectMetaShape,
  status: z.object({ phase: text, podIP: text }).default({}),
});
export type FlinkPod = z.output<typeof flinkPodSchema>;
/** Selects Flink pods. They also carry the deployment's name in `app`, and their role in `component`. */
export const flinkPodSelector = 'type in (flink-native-kubernetes,flink-standalone-kubernetes)';

/** `NAMESPACE/DEPLOYMENT` of a FlinkDeployment, or of the deployment that a session job runs in. */
export const flinkClusterIdOf = ({ kind, metadata, spec }: FlinkResource): string =>
  `${metadata.namespace}/${kind === 'FlinkDeployment' ? metadata.name : (spec.deploymentName ?? '')}`;

export const flinkResourceIdOf = (resource: FlinkResource): string =>
  resource.kind === 'FlinkDeployment'
    ? flinkClusterIdOf(resource)
    : `${flinkClusterIdOf(resource)}/${resource.metadata.name}`;

export const flinkObjectRefOf = ({ kind, metadata: { namespace, name } }: FlinkResource): ObjectRef => ({
  kind,
  namespace,
  name,
});

export const isFlinkResourceSuspended = ({ metadata, spec }: FlinkResource): boolean =>
  spec.job?.state === 'suspended' || metadata.deletionTimestamp !== undefined;

/**
 * Returns the resource's lifecycle state. Falls back to the reconciliation state, because old Kubernetes operator
 * versions have no `lifecycleState`.
 */
export const flinkLifecycleStateOf = ({ status }: FlinkResource): string =>
  status.lifecycleState ?? status.reconciliationStatus?.state ?? 'CREATED';

const isFlinkResourceUpgrading = (resource: FlinkResource): boolean =>
  ['UPGRADING', 'ROLLING_BACK'].includes(flinkLifecycleStateOf(resource));

/** Whether the Kubernetes operator has yet to deploy the current spec. */
export function hasPendingSpec(resource: FlinkResource): boolean {
  const { metadata, status } = resource;
  const lifecycle = flinkLifecycleStateOf(resource);
  if (isFlinkResourceUpgrading(resource) || lifecycle === 'CREATED') return true;
  if (lifecycle === 'SUSPENDED' && !isFlinkResourceSuspended(resource)) return true;
  return (flinkObservedGenerationOf(status) ?? Number.POSITIVE_INFINITY) < (metadata.generation ?? 0);
}

/** True if upgrades drop the job's state. This includes an unset `upgradeMode`, because the default is `stateless`. */
export const hasStatelessUpgradeMode = ({ spec }: FlinkResource): boolean =>
  spec.job?.upgradeMode !== 'savepoint' && spec.job?.upgradeMode !== 'last-state';

export function flinkRestUrlOf(
  { metadata, spec }: FlinkResource,
  template = 'http://{name}-rest.{namespace}.svc:{port}',
) {
  const written = spec.flinkConfiguration.get('rest.port') ?? '';
  // Accept only digits, so that the resource's author cannot inject another host through the port.
  const values = {
    name: metadata.name,
    namespace: metadata.namespace,
    port: /^\d{1,5}$/.test(written) ? written : '8081',
  };
  return template.replace(/\{(name|namespace|port)\}/g, (_, key: keyof typeof values) => values[key]);
}

/** The newest savepoint of known age, either taken by this run or recorded by the Kubernetes operator. */
export function latestSavepointOf(
  { status }: FlinkResource,
  run: FlinkRunDetails | undefined,
): Pick<JobRestorePoint, 'savepoint' | 'savepointAtMs'> {
  const recorded = status.jobStatus?.savepointInfo?.lastSavepoint;
  const taken = run?.latest.savepoint;
  const all = [
    { savepoint: taken?.external_path ?? '', savepointAtMs: taken?.trigger_timestamp ?? 0 },
    // Ignore a recorded savepoint with the trigger `UNKNOWN`. It is really a checkpoint or an initial path, and its
    // timestamp does not show when it was taken.
    ...(recorded && recorded.triggerType !== 'UNKNOWN'
      ? [{ savepoint: recorded.location ?? '', savepointAtMs: recorded.timeStamp ?? 0 }]
      : []),
  ].filter(({ savepoint, savepointAtMs }) => savepoint.includes('/') && savepointAtMs > 0);
  return all.toSorted((a, b) => b.savepointAtMs - a.savepointAtMs)[0] ?? { savepoint: null };
}
