import type { ActionName } from '../../../model/actions.ts';
import { t } from '../../../model/messages/language.ts';
import { type KubeResourceClient, kubeResourcePath } from '../../shared/kube-resources.ts';
import type { ActionHandler, ActionRequest, PolledEngine } from '../../shared/polled-engine.ts';
import { readFlinkJobRun } from '../api.ts';
import type { FlinkClusterJobs } from '../cluster-jobs.ts';
import { savepointAgeAndIoErrorOf, throwIfRefused } from '../refusals.ts';
import { flinkIdempotencyIdOf } from '../rest-actions.ts';
import { defaultFlinkParallelismOf, flinkOperatorParallelismMaxOf } from './parallelism.ts';
import {
  flinkOperatorRescaleRefusalReason,
  flinkRedeployRefusalReason,
  flinkRestartRefusalReason,
  flinkUpgradeRefusalReason,
} from './refusals.ts';
import { type FlinkSpecChange, flinkJobFieldChange, replacedFlinkJobField } from './replaced-fields.ts';
import {
  type FlinkResource,
  flinkResourceIdOf,
  flinkResourceSchema,
  flinkResourceTypes,
  isFlinkResourceSuspended,
  latestSavepointOf,
} from './resources.ts';
import { recordedUpgradePathOf } from './resume-point.ts';

/** The agent writes this annotation with every change, so that it can later check whether the change was applied. */
const changedBy = 'homeostat.dev/changed-by';

export interface FlinkOperatorActionTarget {
  readonly kube: KubeResourceClient;
  /** The resource as of the last poll, which is the version that the guard evaluated. */
  readonly polledResource: FlinkResource;
  readonly deployment: FlinkResource | undefined;
  readonly jobs: FlinkClusterJobs | undefined;
}

const next = (nonce: number | null | undefined): number =>
  Number.isSafeInteger((nonce ?? 0) + 1) ? (nonce ?? 0) + 1 : 1;

/**
 * Actions on a job that the Kubernetes operator manages. Each patches the resource's spec, and the operator applies it.
 */
export const flinkOperatorJobActions = (target: FlinkOperatorActionTarget): PolledEngine['actions'] => ({
  'job.restart': specChangeHandler(target, (resource) => {
    throwIfRefused(flinkRestartRefusalReason(resource));
    if (recordedUpgradePathOf(resource) !== recordedUpgradePathOf(target.polledResource))
      throw new Error(t`its resume point has changed since it was last read`);
    return isFlinkResourceSuspended(resource)
      ? flinkJobFieldChange(resource, 'state', 'running', 'running')
      : { fields: { restartNonce: next(resource.spec.restartNonce) } };
  }),
  'job.stop': specChangeHandler(target, (resource) => {
    throwIfRefused(flinkUpgradeRefusalReason(resource));
    return flinkJobFieldChange(resource, 'state', 'suspended', 'running');
  }),
  'job.rescale': specChangeHandler<'job.rescale'>(target, async (resource, { spec, signal }) => {
    const { run, settings, config, cluster } = await readJob(target, signal);
    const { parallelism } = spec.params;
    // A job that sets its parallelism in code ignores a rescale. The spec is put back all the same.
    const isUndo = parallelism === replacedFlinkJobField(resource, 'parallelism')?.meant;
    const asDeclared = isUndo ? { ...run, parallelism: resource.spec.job!.parallelism! } : run;
    throwIfRefused(flinkOperatorRescaleRefusalReason(resource, asDeclared, config, settings));
    const parallelismMax = flinkOperatorParallelismMaxOf(run, cluster, target.deployment);
    if (parallelism > parallelismMax) throw new Error(t`its maximum parallelism is ${parallelismMax}`);
    return flinkJobFieldChange(resource, 'parallelism', parallelism, defaultFlinkParallelismOf(resource, config));
  }),
  'job.restore': specChangeHandler(target, async (resource, { signal }) => {
    const { run, settings } = await readJob(target, signal);
    const saved = latestSavepointOf(resource, run);
    throwIfRefused(flinkRedeployRefusalReason(resource, savepointAgeAndIoErrorOf(run, saved, settings)));
    return {
      fields: {
        'job/initialSavepointPath': saved.savepoint!,
        'job/savepointRedeployNonce': next(resource.spec.job?.savepointRedeployNonce),
      },
    };
  }),
});

async function readJob({ polledResource, deployment, jobs }: FlinkOperatorActionTarget, signal: AbortSignal) {
  const id = flinkResourceIdOf(polledResource);
  const cluster = await jobs?.read(signal);
  const last = cluster?.runs.get(id)?.at(-1);
  if (!jobs || !cluster || !last) throw new Error(t`the JobManager has no record of the job`);
  return {
    cluster,
    run: await readFlinkJobRun(cluster.rest, last, signal),
    settings: jobs.settingsOf(id, last.name),
    config: new Map([...cluster.config, ...(deployment?.spec.flinkConfiguration ?? [])]),
  };
}

function specChangeHandler<Name extends ActionName>(
  { kube, polledResource }: FlinkOperatorActionTarget,
  changeOf: (resource: FlinkResource, order: ActionRequest<Name>) => FlinkSpecChange | Promise<FlinkSpecChange>,
): ActionHandler<Name> {
  const type = flinkResourceTypes[polledResource.kind];
  const { namespace, name, uid, generation } = polledResource.metadata;
  const read = (signal: AbortSignal) => kube.get(kubeResourcePath(type, namespace, name), flinkResourceSchema, signal);
  const unchanged = async (signal: AbortSignal) => {
    const resource = await read(signal);
    if (resource?.metadata.uid === uid && resource.metadata.generation === generation) return resource;
    throw new Error(t`${polledResource.kind} ${namespace}/${name} has changed since it was last read`);
  };
  return {
    async prepare(order) {
      const change = await changeOf(await unchanged(order.signal), order);
      // The Kubernetes operator updates the status constantly, so read the resource version just before patching.
      const { metadata } = await unchanged(order.signal);
      const operations = [
        {
          op: 'add',
          path: '/metadata/annotations',
          value: { ...metadata.annotations, ...change.annotations, [changedBy]: flinkIdempotencyIdOf(order) },
        },
        // `remove` alone fails on a field that is already absent.
        ...Object.entries(change.fields).flatMap(([path, value]) => [
          { op: 'add', path: `/spec/${path}`, value: value ?? null },
          ...(value === undefined ? [{ op: 'remove', path: `/spec/${path}` }] : []),
        ]),
      ];
      return () => kube.patch(type, metadata, operations, order.signal);
    },
    isDone: async (order) =>
      (await read(order.signal))?.metadata.annotations[changedBy] === flinkIdempotencyIdOf(order),
  };
}
