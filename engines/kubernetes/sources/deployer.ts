import type { FieldSource } from '../../../model/changes/field-source.ts';
import { agentKubeFieldManagerName } from '../field-authors.ts';
import { fieldSetHas } from '../history/declared.ts';
import type { KubeFieldDifference } from '../history/diff.ts';
import type { KubernetesObject, ManagedFields } from '../objects.ts';
import { kubeOperatorOf, ownerKindLabels, reconcilingOwnerOf } from '../owners.ts';
import { formatKubeFieldPath, type KubeFieldPathStep, valueAtPath } from '../paths.ts';

/** The tool that applies an object from a chart or manifest when its owner deploys. */
export interface Deployer {
  readonly owner: string;
  readonly manager: string;
  readonly isServerSide: boolean;
  /** The commands of an ordinary deploy, and of one that overwrites whatever is in its way. */
  readonly deploy: string;
  readonly force: string;
}

/** What a deployer declares: its field set or, for a client-side `kubectl apply`, the manifest. */
export interface Declaration {
  readonly deployer: Deployer;
  readonly entry?: ManagedFields;
  readonly manifest?: unknown;
}

const clientSideApply: Deployer = {
  owner: 'kubectl apply',
  manager: 'kubectl-client-side-apply',
  isServerSide: false,
  deploy: 'kubectl apply -f FILE',
  force: 'kubectl replace --save-config -f FILE',
};

const sizeOf = ({ fieldsV1 }: ManagedFields): number =>
  JSON.stringify(fieldsV1?.['f:spec'] ?? fieldsV1?.['f:data'])?.length ?? 0;

/**
 * Reads a whole object, as the server sent it. Null if it has no source, as after `kubectl create`.
 * @param paths of several appliers, one that declares any of these is preferred to the one that declares most
 */
export function declarationOf(
  object: KubernetesObject,
  paths: readonly (readonly KubeFieldPathStep[])[] = [],
): Declaration | null {
  if (kubeOperatorOf(object) !== null) return null;
  const { managedFields = [], annotations = {} } = object.metadata;
  const appliers = managedFields
    .filter(({ manager, subresource }) => manager !== agentKubeFieldManagerName && !subresource)
    .filter((entry) => entry.manager === 'helm' || (entry.operation === 'Apply' && sizeOf(entry) > 0))
    .sort((a, b) => sizeOf(b) - sizeOf(a));
  const entry = appliers.find(({ fieldsV1 }) => paths.some((at) => fieldSetHas(fieldsV1, at))) ?? appliers[0];
  if (entry !== undefined) return { deployer: deployerOf(entry, object), entry };
  const applied = annotations['kubectl.kubernetes.io/last-applied-configuration'];
  try {
    return applied === undefined ? null : { deployer: clientSideApply, manifest: JSON.parse(applied) };
  } catch {
    // kubectl cannot apply over a damaged annotation either.
    return null;
  }
}

/** Names go into a command that an operator may paste into a shell. */
const shellWord = (name: string | undefined, placeholder: string): string =>
  name !== undefined && /^\w[\w.-]{0,62}$/.test(name) ? name : placeholder;

function deployerOf({ manager = '', operation }: ManagedFields, { metadata }: KubernetesObject): Deployer {
  const isServerSide = operation === 'Apply';
  const described = (owner: string, deploy: string) => ({
    owner,
    manager,
    isServerSide,
    deploy,
    force: `${deploy} ${isServerSide ? '--force-conflicts' : '--force'}`,
  });
  if (manager === 'kubectl') return described('kubectl apply --server-side', 'kubectl apply --server-side -f FILE');
  if (manager === 'helm') {
    const release = shellWord(metadata.annotations?.['meta.helm.sh/release-name'], 'RELEASE');
    const namespace = shellWord(metadata.annotations?.['meta.helm.sh/release-namespace'], 'NAMESPACE');
    return described(`Helm release ${namespace}/${release}`, `helm upgrade ${release} CHART -n ${namespace}`);
  }
  const name = shellWord(manager, 'MANAGER');
  return described(`field manager ${name}`, `kubectl apply --server-side --field-manager=${name} -f FILE`);
}

export const declares = ({ entry, manifest }: Declaration, at: readonly KubeFieldPathStep[]): boolean =>
  entry === undefined ? valueAtPath(manifest, at) !== undefined : fieldSetHas(entry.fieldsV1, at);

/** Of each group, a valid object has only one in the same place. */
const alternatives: readonly (readonly unknown[])[] = [
  ['value', 'valueFrom'],
  ['configMapKeyRef', 'secretKeyRef', 'fieldRef', 'resourceFieldRef'],
  ['exec', 'httpGet', 'tcpSocket', 'grpc', 'sleep'],
];

/**
 * A client-side apply adds what it declares, and keeps what it never knew. So it builds an invalid object if a change
 * swapped a field for its alternative, or renumbered a named port, which it identifies by number.
 */
export function breaksClientSideMerge(differences: readonly KubeFieldDifference[]): boolean {
  const parentOf = ({ at }: KubeFieldDifference) => formatKubeFieldPath(at.slice(0, -1));
  const replaces = (added: KubeFieldDifference, removed: KubeFieldDifference) =>
    added.before === undefined &&
    removed.after === undefined &&
    parentOf(added) === parentOf(removed) &&
    (parentOf(added) === 'spec.ports' ||
      alternatives.some((group) => group.includes(added.at.at(-1)) && group.includes(removed.at.at(-1))));
  return differences.some(
    (difference) =>
      difference.at.at(-1) === 'containerPort' ||
      (difference.at[1] === 'ports' && difference.at[3] === 'port') ||
      differences.some((other) => replaces(difference, other)),
  );
}

export function reconcilerSourceOf(object: KubernetesObject, field: string): FieldSource | undefined {
  const owner = reconcilingOwnerOf(object);
  return owner ? { owner: `${ownerKindLabels[owner.kind]} ${owner.name}`, field, reverts: 'at-once' } : undefined;
}

const fieldsNamedMax = 3;

/**
 * Who would revert a change of these fields of a whole object.
 * @param author for a revert, who made the change. Unless that was the deployer, the revert returns to the source.
 */
export function sourceOfChange(
  object: KubernetesObject,
  differences: readonly KubeFieldDifference[],
  author?: string | null,
): FieldSource | undefined {
  const paths = differences.map(({ at }) => at);
  const named = paths.slice(0, fieldsNamedMax).map(formatKubeFieldPath);
  const field = [...named, ...(paths.length > fieldsNamedMax ? ['…'] : [])].join(', ');
  const reconciler = reconcilerSourceOf(object, field);
  const declaration = declarationOf(object, paths);
  if (reconciler !== undefined || declaration === null) return reconciler;
  const { owner, manager, isServerSide, force } = declaration.deployer;
  if ((author ?? manager) !== manager) return undefined;
  // Only a manifest proves that a field is not declared: a field set also lacks what another writer took from it.
  const isKept = declaration.manifest !== undefined && !paths.some((at) => declares(declaration, at));
  const fails = !isKept && !isServerSide && breaksClientSideMerge(differences);
  return { owner, field, reverts: isKept ? 'never' : 'at-deploy', ...(fails && { resolve: force }) };
}
