import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { Instance } from '../../../model/inventory.ts';
import { sum } from '../../../model/statistics.ts';
import { parseQuantity } from '../../shared/kube-quantity.ts';
import type { SyncedKubeObjects } from '../cluster-cache.ts';
import { firstValueAtFieldPath, locateFields } from '../conditions/field-paths.ts';
import type { KubernetesObject, Pod, WorkloadController } from '../objects.ts';
import { allContainersOf, cachedTemplateOf, type PlacedPodSpec } from './specs.ts';
import { claimIdsOf } from './volumes.ts';
import { unservedWebhookFinder } from './webhooks.ts';

/**
 * Adds what has changed around a running pod that only shows once the pod is gone. Returns the same instance if nothing
 * has, so that caches keyed by identity keep working.
 */
export function replacementFactsOf(cluster: SyncedKubeObjects) {
  const quotas = Map.groupBy(cluster.all('resourcequotas'), ({ metadata }) => metadata.namespace);
  const unservedWebhookOf = unservedWebhookFinder(cluster);
  return (instance: Instance, pod: Pod, controller: WorkloadController | undefined): Instance => {
    // A deleted claim stays only for as long as a scheduled pod uses it.
    const deletedOnExit = (pod.spec.nodeName ? claimIdsOf(pod) : []).find(
      (id) => cluster.get('persistentvolumeclaims', id)?.metadata.deletionTimestamp,
    );
    const { spec } = cachedTemplateOf(pod);
    const quota = quotas.get(pod.metadata.namespace)?.find((one) => isRefusedByQuota(spec, one));
    const level = cluster.get('namespaces', pod.metadata.namespace!)?.metadata.labels?.[enforceLabel];
    const webhook = unservedWebhookOf(pod);
    const replacementRisk =
      (webhook && `Endpoints (webhook ${webhook})`) ??
      (quota && `ResourceQuota ${quota.metadata.name}`) ??
      (level !== undefined && violatedLevelsOf(spec).includes(level) ? `${enforceLabel}=${level}` : undefined) ??
      (awaitsNewTemplate(pod, controller) ? 'spec.template (OnDelete)' : undefined);
    if (deletedOnExit === undefined && replacementRisk === undefined) return instance;
    return { ...instance, ...(deletedOnExit && { deletedOnExit }), ...(replacementRisk && { replacementRisk }) };
  };
}

type Amounts = Readonly<Record<string, string>>;

/** A quota refuses a pod that does not state a resource that it limits, and every pod while it is exceeded. */
function isRefusedByQuota(spec: PlacedPodSpec, quota: KubernetesObject): boolean {
  const { needed, left } = demandsOf(quota);
  return (
    left.some(([, amount]) => amount < 0) ||
    needed.some((path) => allContainersOf(spec).some((one) => !firstValueAtFieldPath(one, path)))
  );
}

/** Whether a quota has too little left for one more pod of a workload. */
export function isQuotaFullFor(controller: WorkloadController, quota: KubernetesObject): boolean {
  const { containers } = cachedTemplateOf(controller).spec;
  const amountOf = (key: string) =>
    sum(
      containers.map(({ resources }) => {
        const stated = { ...resources?.limits, ...(!key.startsWith('limits.') && resources?.requests) };
        return parseQuantity(stated[key.replace(/^\w+\./, '')]) ?? 0;
      }),
    );
  // Sums of fractions of a core are not exact.
  return demandsOf(quota).left.some(([key, left]) => left + 1e-9 < (key.endsWith('pods') ? 1 : amountOf(key)));
}

const demandsOf = memoizeWeak((quota: KubernetesObject) => {
  const [hard = {}, used = {}] = ['spec.hard', 'status.used'].map((path) =>
    firstValueAtFieldPath<Amounts>(quota, path),
  );
  // A quota with scopes binds only some pods, such as those of one priority class.
  const keys = locateFields(quota, 'spec.scopes|scopeSelector').length > 0 ? [] : Object.keys(hard);
  const ofCompute = keys.filter((key) => /^((requests|limits)\.)?(cpu|memory)$/.test(key));
  return {
    needed: ofCompute.map((key) => `resources.${key.includes('.') ? key : `requests.${key}`}`),
    left: keys
      .filter((key) => ofCompute.includes(key) || /^(count\/)?pods$/.test(key))
      .map((key) => [key, (parseQuantity(hard[key]) ?? 0) - (parseQuantity(used[key]) ?? 0)] as const),
  };
});

const enforceLabel = 'pod-security.kubernetes.io/enforce';
const beyondBaseline = [
  'hostNetwork|hostPID|hostIPC',
  'volumes.hostPath',
  'containers|initContainers.ports.hostPort',
  'containers|initContainers.securityContext.privileged',
];

/** The Pod Security levels that a spec violates, by their most commonly missed rules. Running pods are never checked. */
const violatedLevelsOf = memoizeWeak((spec: PlacedPodSpec): readonly string[] => {
  if (beyondBaseline.some((path) => locateFields(spec, path).some(({ value }) => value)))
    return ['baseline', 'restricted'];
  const isRestricted = allContainersOf(spec).every((container) => {
    const setting = <Value>(path: string) =>
      firstValueAtFieldPath<Value>(container, `securityContext.${path}`) ??
      firstValueAtFieldPath<Value>(spec, `securityContext.${path}`);
    return (
      setting('runAsNonRoot') === true &&
      setting('allowPrivilegeEscalation') === false &&
      setting<{ drop?: string[] }>('capabilities')?.drop?.includes('ALL') &&
      ['RuntimeDefault', 'Localhost'].includes(setting<string>('seccompProfile.type') ?? '')
    );
  });
  return isRestricted ? [] : ['restricted'];
});

/** Under `OnDelete` a changed template takes effect with the next eviction, whether or not it has ever run. */
function awaitsNewTemplate({ metadata }: Pod, controller: WorkloadController | undefined): boolean {
  const revision = metadata.labels?.['controller-revision-hash'];
  if (revision === undefined || firstValueAtFieldPath(controller, 'spec.updateStrategy.type') !== 'OnDelete')
    return false;
  return revision !== (firstValueAtFieldPath(controller, 'status.updateRevision') ?? revision);
}
