import type { Objection } from '../../model/inventory.ts';
import type { Objects } from './cluster.ts';
import type { Member } from './members.ts';
import { type DisruptionBudget, isTrue, type KubernetesObject, type Pod, type Selector } from './objects.ts';
import { isStrimziPod, zeroBudgetHolds } from './strimzi/pod-sets.ts';

/** Pods that must not go now. The plan waits, and runs once nothing speaks against it. */
export function objectionsOf(cluster: Objects, members: readonly Member[]): Objection[] {
  const spent = cluster.all('poddisruptionbudgets').filter(({ status }) => !status?.disruptionsAllowed);
  const budgets = Map.groupBy(spent, ({ metadata }) => metadata.namespace);
  const down = registriesDown(members);
  if (budgets.size + down.size === 0) return [];
  return members.flatMap(({ id: instanceId, workloadId, pod }): Objection[] => {
    const about = { instanceId, of: { kind: 'workload', id: workloadId } } as const;
    const images = pod.spec.containers.map(({ image = '' }) => down.get(registryOf(image))).find(Boolean);
    if (images !== undefined) return [{ ...about, code: 'NO_IMAGES', values: { images } }];
    const budget = budgets.get(pod.metadata.namespace)?.find((one) => holds(cluster, one, pod));
    if (budget === undefined) return [];
    const { currentHealthy: healthy = 0, desiredHealthy: wanted = 0 } = budget.status ?? {};
    return [{ ...about, code: 'DISRUPTION_BUDGET', values: { healthy, wanted }, exceptRollouts: true }];
  });
}

/** https://kubernetes.io/docs/tasks/run-application/configure-pdb/#unhealthy-pod-eviction-policy */
function holds(cluster: Objects, budget: DisruptionBudget, pod: Pod): boolean {
  const { spec, status = {} } = budget;
  const isSelected = ({ metadata }: KubernetesObject) =>
    spec.selector !== undefined && selects(spec.selector, metadata.labels ?? {});
  if (pod.status.phase !== 'Running' || pod.metadata.deletionTimestamp !== undefined || !isSelected(pod)) return false;
  const holdsRoll = isStrimziPod(pod) ? zeroBudgetHolds(cluster, budget, pod, isSelected) : null;
  if (holdsRoll !== null) return holdsRoll;
  if (isTrue(pod.status.conditions, 'Ready')) return true;
  return (
    spec.unhealthyPodEvictionPolicy !== 'AlwaysAllow' && (status.currentHealthy ?? 0) < (status.desiredHealthy ?? 0)
  );
}

export function selects(
  { matchLabels = {}, matchExpressions = [] }: Selector,
  labels: Readonly<Record<string, string>>,
): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key, operator, values }) => {
      const isThere = Object.hasOwn(labels, key) && (values?.includes(labels[key]!) ?? true);
      return isThere === (operator === 'In' || operator === 'Exists');
    })
  );
}

/** Two may be mistyped. */
const failingImagesMin = 3;
/** A registry that says so has answered. */
const answered = /not found|manifest unknown|denied|unauthorized|forbidden/i;

/** Registries from which many different images cannot be had, with how many: who ends now may not come back. */
function registriesDown(members: readonly Member[]): ReadonlyMap<string, number> {
  const failing = members.flatMap(({ pod: { spec, status } }) =>
    (status.containerStatuses ?? []).flatMap(({ name, state }) => {
      const { reason = '', message = '' } = state?.waiting ?? {};
      const fails = (reason === 'ErrImagePull' || reason === 'ImagePullBackOff') && !answered.test(message);
      return fails ? (spec.containers.find((one) => one.name === name)?.image ?? []) : [];
    }),
  );
  const counts = [...Map.groupBy(new Set(failing), registryOf)].map(([name, { length }]) => [name, length] as const);
  return new Map(counts.filter(([, count]) => count >= failingImagesMin));
}

const registryOf = (image: string): string => /^([^/]*[.:][^/]*)\//.exec(image)?.[1] ?? '';
