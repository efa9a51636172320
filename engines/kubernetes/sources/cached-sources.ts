import type { ActionName } from '../../../model/actions.ts';
import type { ActionSource, FieldSource } from '../../../model/changes/field-source.ts';
import { diffKubeFields } from '../history/diff.ts';
import { internByValue } from '../interned.ts';
import type { KubernetesObject } from '../objects.ts';
import { cachedTemplateOf } from '../state/specs.ts';
import { breaksClientSideMerge, type Deployer, declarationOf, declares, reconcilerSourceOf } from './deployer.ts';

/** What the cache keeps in place of an object's field sets and last applied manifest. */
interface CachedDeployer extends Deployer {
  readonly declaresReplicas: boolean;
}

export type DeployedObject = KubernetesObject & { readonly deployer?: CachedDeployer };

const actedOn = ['deployments', 'statefulsets', 'horizontalpodautoscalers', 'persistentvolumeclaims'];

export function cachedDeployerOf(collection: string, whole: KubernetesObject): Pick<DeployedObject, 'deployer'> {
  const declaration = actedOn.includes(collection) ? declarationOf(whole) : null;
  if (declaration === null) return {};
  const declaresReplicas = declares(declaration, ['spec', 'replicas']);
  return { deployer: internByValue({ ...declaration.deployer, declaresReplicas }) };
}

function sourceOf(
  object: DeployedObject,
  field: string,
  resolveBy?: 'deploy' | 'force' | false,
): FieldSource | undefined {
  const { deployer } = object;
  return (
    reconcilerSourceOf(object, field) ??
    (deployer && {
      owner: deployer.owner,
      field,
      reverts: 'at-deploy',
      ...(resolveBy && { resolve: deployer[resolveBy] }),
    })
  );
}

/** A PVC cannot shrink, so every deploy fails until the source has the new size. */
export const claimSourceOf = (claim: DeployedObject): FieldSource | undefined =>
  claim.deployer && sourceOf(claim, 'spec.resources.requests.storage', 'deploy');

interface WorkloadObjects {
  readonly controller: DeployedObject;
  readonly autoscaler: DeployedObject | undefined;
  /** The ReplicaSet that a rollback would restore. */
  readonly previous: KubernetesObject | undefined;
  /** The agent may patch only `/scale`, through which a field cannot be handed back. */
  readonly isScaleOnly: boolean;
}

/** Who would revert each action on a workload. */
export function workloadSourcesOf({ controller, autoscaler, previous, isScaleOnly }: WorkloadObjects): ActionSource[] {
  const { deployer } = controller;
  const replicas = deployer?.declaresReplicas
    ? sourceOf(controller, 'spec.replicas', deployer.isServerSide && isScaleOnly && 'force')
    : reconcilerSourceOf(controller, 'spec.replicas');
  const sources: Partial<Record<ActionName, FieldSource | undefined>> = {
    'workload.scale': autoscaler ? sourceOf(autoscaler, 'spec.minReplicas') : replicas,
    'workload.set-autoscaler': autoscaler && sourceOf(autoscaler, 'spec.minReplicas, spec.maxReplicas'),
    'workload.set-resources': sourceOf(controller, 'resources.limits'),
    'workload.rollback': previous && rollbackSourceOf(controller, previous),
  };
  return Object.entries(sources).flatMap(([action, source]) => (source ? { action, ...source } : []));
}

function rollbackSourceOf(controller: DeployedObject, previous: KubernetesObject): FieldSource | undefined {
  const { deployer } = controller;
  if (deployer?.isServerSide !== false) return sourceOf(controller, 'spec.template');
  const fails = breaksClientSideMerge(
    diffKubeFields(cachedTemplateOf(controller).spec, cachedTemplateOf(previous).spec),
  );
  const source = sourceOf(controller, 'spec.template', fails && 'force');
  // The cache has only a part of each template, so it cannot show that a rollback adds nothing.
  return source?.reverts === 'at-deploy' && !fails ? { ...source, prune: deployer.force } : source;
}
