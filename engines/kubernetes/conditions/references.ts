import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { apiGroupOfVersion, kubeCollectionNames, kubeCollections } from '../collections.ts';
import { correctSpellingOf } from './advice/misspelling.ts';
import {
  causeConfidenceByEvidence,
  formatNameList,
  formatObjectRef,
  type KubeCause,
  kubectlPatchFix,
  relevantFieldFix,
} from './cause.ts';
import { type LocatedField, locateFields } from './field-paths.ts';
import type { DiagnosisGraph } from './graph.ts';
import type { CachedConfigMap, DiagnosedService } from './shapes.ts';

type Row = readonly [from: string, path: string, to: string];

const containers = 'containers|initContainers';

/**
 * The fields in which one Kubernetes object names another. Each row is the source kind, the field path and the target
 * kind. `PodSpec` stands for any pod template.
 */
const table: readonly Row[] = [
  ['PodSpec', `${containers}.envFrom.configMapRef.name`, 'ConfigMap'],
  ['PodSpec', `${containers}.env.valueFrom.configMapKeyRef.name`, 'ConfigMap'],
  ['PodSpec', 'volumes.configMap.name', 'ConfigMap'],
  ['PodSpec', 'volumes.projected.sources.configMap.name', 'ConfigMap'],
  ['PodSpec', `${containers}.envFrom.secretRef.name`, 'Secret'],
  ['PodSpec', `${containers}.env.valueFrom.secretKeyRef.name`, 'Secret'],
  ['PodSpec', 'volumes.secret.secretName', 'Secret'],
  ['PodSpec', 'volumes.projected.sources.secret.name', 'Secret'],
  ['PodSpec', 'imagePullSecrets.name', 'Secret'],
  ['PodSpec', 'volumes.persistentVolumeClaim.claimName', 'PersistentVolumeClaim'],
  ['PodSpec', 'serviceAccountName', 'ServiceAccount'],
  ['PodSpec', 'priorityClassName', 'PriorityClass'],
  ['PodSpec', 'runtimeClassName', 'RuntimeClass'],
  ['PodSpec', 'nodeName', 'Node'],
  ['StatefulSet', 'spec.serviceName', 'Service'],
  ['PersistentVolumeClaim', 'spec.volumeName', 'PersistentVolume'],
  ['PersistentVolumeClaim', 'spec.storageClassName', 'StorageClass'],
  ['HorizontalPodAutoscaler', 'spec.scaleTargetRef.name', 'Deployment'],
  ['Ingress', 'spec.rules.http.paths.backend.service.name', 'Service'],
  ['Ingress', 'spec.defaultBackend.service.name', 'Service'],
  ['Ingress', 'spec.ingressClassName', 'IngressClass'],
  ['HTTPRoute', 'spec.rules.backendRefs.name', 'Service'],
  ['HTTPRoute', 'spec.parentRefs.name', 'Gateway'],
  ['GRPCRoute', 'spec.rules.backendRefs.name', 'Service'],
  ['GRPCRoute', 'spec.parentRefs.name', 'Gateway'],
  ['Gateway', 'spec.gatewayClassName', 'GatewayClass'],
  ['ValidatingWebhookConfiguration', 'webhooks.clientConfig.service.name', 'Service'],
  ['MutatingWebhookConfiguration', 'webhooks.clientConfig.service.name', 'Service'],
  ['APIService', 'spec.service.name', 'Service'],
  ['RoleBinding', 'roleRef.name', 'Role'],
  ['ClusterRoleBinding', 'roleRef.name', 'ClusterRole'],
];

const rowsByKind = Map.groupBy(table, ([from]) => from);
const groupOfKind = new Map(
  Object.values(kubeCollections).map(({ kind, apiVersion }) => [kind, apiGroupOfVersion(apiVersion)]),
);
const clusterKinds = new Set(
  kubeCollectionNames.flatMap((name) => (kubeCollections[name].ofCluster ? kubeCollections[name].kind : [])),
);

export interface ObjectReference extends Pick<LocatedField, 'path' | 'pointer'> {
  readonly from: ObjectRef;
  readonly to: ObjectRef;
  readonly keys: readonly string[];
  readonly port: number | string | null;
  readonly isOptional: boolean;
}

interface SiblingFields {
  readonly group?: string;
  readonly kind?: string;
  readonly namespace?: string;
  readonly key?: string;
  readonly items?: readonly { readonly key: string }[];
  readonly optional?: boolean;
  readonly weight?: number;
  readonly port?: number | { readonly number?: number; readonly name?: string };
}

/** @param specPath the path of `root` within the object, if `root` is a pod spec */
export function objectReferencesOf(from: ObjectRef, root: unknown, specPath: string | null = null): ObjectReference[] {
  return (rowsByKind.get(specPath === null ? from.kind : 'PodSpec') ?? []).flatMap(([, pattern, defaultKind]) =>
    locateFields(root, pattern).flatMap(({ path, pointer, value, parent }) => {
      // Skip the service account token volume, which the API server adds to every pod.
      if (value === '' || path.includes('[name=kube-api-access]')) return [];
      const {
        kind = defaultKind,
        group,
        namespace = from.namespace,
        key,
        items = [],
        optional,
        weight,
        port,
      } = parent as SiblingFields;
      // Skip kinds with the same name in another API group, such as Knative's Service or Istio's Gateway.
      if (group !== undefined && group !== groupOfKind.get(kind)) return [];
      return {
        from,
        to: { kind, namespace: clusterKinds.has(kind) ? null : namespace, name: String(value) },
        path: specPath === null ? path : `${specPath}.${path}`,
        pointer: specPath === null ? pointer : `/${specPath.replaceAll('.', '/')}${pointer}`,
        keys: key === undefined ? items.map((item) => item.key) : [key],
        port: (typeof port === 'object' ? (port.number ?? port.name) : port) ?? null,
        isOptional: optional === true || weight === 0,
      };
    }),
  );
}

/** The cause for a reference whose object, key or port is missing. Null if it resolves or cannot be checked. */
export function danglingReferenceCause(graph: DiagnosisGraph, reference: ObjectReference): KubeCause | null {
  const { to, keys, port, isOptional } = reference;
  if (isOptional) return null;
  if (graph.isMissing(to)) return missingObjectCause(graph, reference);
  const had = to.kind === 'ConfigMap' ? graph.find<CachedConfigMap>(to)?.keys : undefined;
  const key = had && keys.find((one) => !had.includes(one));
  if (had && key !== undefined) {
    const cause = missingKeyOrPortCause(reference, templated(phrase('key {0}'), key), had);
    const meant = reference.path.endsWith('KeyRef.name') ? correctSpellingOf(key, had) : undefined;
    return withSiblingFix(cause, reference, 'key', key, meant);
  }
  const service = to.kind === 'Service' && port !== null ? graph.find<DiagnosedService>(to) : undefined;
  const ports = service?.spec.ports ?? [];
  if (!service || service.spec.type === 'ExternalName' || ports.some((one) => one.port === port || one.name === port))
    return null;
  const offered = ports.map((one) => (one.name ? `${one.port} (${one.name})` : `${one.port}`));
  const cause = missingKeyOrPortCause(reference, templated(phrase('port {0}'), port!), offered);
  // Naming the pods' port instead of the Service's is a common slip. Any other port may be one that must stay private.
  const meant = /^(Ingress|\w+Route)$/.test(reference.from.kind)
    ? ports.filter((one) => one.targetPort === port && (one.protocol ?? 'TCP') === 'TCP')
    : [];
  if (meant.length !== 1 || typeof port !== 'number') return cause;
  return withSiblingFix(
    cause,
    reference,
    reference.from.kind === 'Ingress' ? 'port.number' : 'port',
    port,
    meant[0]!.port,
  );
}

/** Suggests another value for a field beside the name of a reference. */
function withSiblingFix(
  cause: KubeCause,
  { from, path, pointer }: ObjectReference,
  sibling: string,
  was: string | number,
  value: string | number | undefined,
): KubeCause {
  if (value === undefined || /^(Pod|Job)$/.test(from.kind)) return cause;
  const replace = { pointer: pointer.replace(/name$/, sibling.replace('.', '/')), value, was };
  return { ...cause, fix: kubectlPatchFix(from, path.replace(/name$/, sibling), replace, true, cause.fix?.text) };
}

export function missingObjectCause(graph: DiagnosisGraph, { from, to, path, pointer }: ObjectReference): KubeCause {
  const names = graph.namesLike(to);
  const edit = graph.snapshot
    .changesOf(from)
    .flatMap(({ fields }) => fields)
    .find((one) => one.path === path && one.after === JSON.stringify(to.name));
  const meant = names.find((name) => JSON.stringify(name) === edit?.before) ?? correctSpellingOf(to.name, names);
  const isMutable =
    !/^(Pod|Job|PersistentVolumeClaim|(Cluster)?RoleBinding)$/.test(from.kind) && !path.endsWith('serviceName');
  const wasDeleted = graph.snapshot.changesOf(to).length > 0;
  const create = templated(phrase('Create {0}, or refer to the object that was meant'), formatObjectRef(to));
  const repoint =
    meant !== undefined && isMutable
      ? kubectlPatchFix(from, path, { pointer, value: meant, was: to.name }, true, create)
      : relevantFieldFix(from, path, create);
  return {
    type: 'reference-missing',
    object: from,
    related: [to],
    reason: 'NotFound',
    summary: templated(phrase('{0} refers to {1}, which does not exist'), formatObjectRef(from), formatObjectRef(to)),
    field: { path, value: to.name },
    evidence:
      names.length === 0 ? [] : [templated(phrase('Nearest existing {0}: {1}'), to.kind, formatNameList(names, 3))],
    fix: wasDeleted || names.length === 0 ? { text: create } : repoint,
    confidence: causeConfidenceByEvidence.proven,
  };
}

export function missingKeyOrPortCause(
  { from, to, path }: ObjectReference,
  part: Statement,
  had: readonly string[],
): KubeCause {
  return {
    type: 'reference-missing',
    object: from,
    related: [to],
    reason: 'NotFound',
    summary: templated(
      phrase('{0} refers to {1} of {2}, which does not exist'),
      formatObjectRef(from),
      part,
      formatObjectRef(to),
    ),
    field: { path, value: to.name },
    evidence:
      had.length === 0 ? [] : [templated(phrase('{0} has only: {1}'), formatObjectRef(to), formatNameList(had, 12))],
    fix: {
      text: templated(
        phrase('Add {0} to {1}, or correct the reference in {2}'),
        part,
        formatObjectRef(to),
        formatObjectRef(from),
      ),
    },
    confidence: causeConfidenceByEvidence.proven,
  };
}
