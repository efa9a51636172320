import { type NodeScheduling, nodeNameKey, type PeerRule, type Placement } from '../../../model/cluster/placement.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { internByValue } from '../interned.ts';
import { labelRulesOf } from '../label-selector.ts';
import type { KubeNode, KubeQuantities, Pod } from '../objects.ts';
import { parseQuantity } from '../quantity.ts';
import {
  allContainersOf,
  cachedTemplateOf,
  type PlacedPodSpec,
  type PodAffinityTerm,
  required,
  toNodeChoice,
} from './specs.ts';

const cordon = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };

/** A controller adds the taint for a cordon, but the scheduler does not wait for it. */
export const taintsOf = ({ taints = [], unschedulable }: KubeNode['spec']): NonNullable<KubeNode['spec']['taints']> =>
  (unschedulable ? [...taints.filter(({ key }) => key !== cordon.key), cordon] : taints).filter(
    ({ effect }) => effect !== 'PreferNoSchedule',
  );

export const selectableLabelsOf = memoizeWeak(
  ({ metadata }: KubeNode): Record<string, string> => ({ ...metadata.labels, [nodeNameKey]: metadata.name }),
);

export const nodeSchedulingOf = memoizeWeak(
  ({ metadata: { name }, spec, status }: KubeNode): NodeScheduling => ({
    name,
    allocatable: Object.fromEntries(
      Object.entries(status.allocatable ?? status.capacity ?? {}).map(([key, amount]) => [
        key,
        parseQuantity(amount) ?? 0,
      ]),
    ),
    taints: taintsOf(spec).map(({ key, value = '', effect }) => ({ key, value, effect })),
  }),
);

/** What a pod or a template needs of a node, whatever else runs there. */
export const nodeNeedsOf = memoizeWeak(
  (spec: PlacedPodSpec): Required<Pick<Placement, 'requests' | 'nodes' | 'tolerations'>> => {
    const { nodeSelector = {}, affinity, tolerations = [] } = spec;
    const terms = affinity?.nodeAffinity?.[required];
    return {
      requests: requestsOf(spec),
      nodes: (terms ? toNodeChoice(terms) : [[]]).map((rules) => [
        ...labelRulesOf({ matchLabels: nodeSelector }),
        ...rules,
      ]),
      tolerations: tolerations.map(({ key, operator, value = '', effect }) => ({
        ...(key && { key }),
        ...(operator !== 'Exists' && { value }),
        ...(effect && { effect }),
      })),
    };
  },
);

/** The scheduling constraints in a pod's own spec. Those of its volumes are in other objects. */
export const podPlacementOf = memoizeWeak((pod: Pod): Placement => {
  const { spec } = cachedTemplateOf(pod);
  const { affinity = {}, topologySpreadConstraints = [] } = spec;
  const unchecked = uncheckedFieldOf(spec);
  return internByValue({
    namespace: pod.metadata.namespace!,
    ...nodeNeedsOf(spec),
    hostPorts: allContainersOf(spec).flatMap(({ ports = [] }) =>
      ports.flatMap(({ hostPort, protocol = 'TCP' }) => (hostPort ? `${hostPort}/${protocol}` : [])),
    ),
    affinity: (affinity.podAffinity?.[required] ?? []).map((term) => peerRuleOf(term, pod)),
    antiAffinity: (affinity.podAntiAffinity?.[required] ?? []).map((term) => peerRuleOf(term, pod)),
    spread: topologySpreadConstraints
      .filter(({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule')
      .map((one) => ({
        ...peerRuleOf(one, pod),
        maxSkew: one.maxSkew,
        minDomains: one.minDomains ?? 1,
        honorsSelector: one.nodeAffinityPolicy !== 'Ignore',
        honorsTaints: one.nodeTaintsPolicy === 'Honor',
      })),
    ...((spec.priority ?? 0) < 0 && { isExpendable: true as const }),
    ...(unchecked && { unchecked }),
  });
});

/** A `namespaceSelector` is taken to select every namespace, which is the stricter reading of an anti-affinity. */
function peerRuleOf(term: PodAffinityTerm, { metadata }: Pod): PeerRule {
  const { topologyKey, labelSelector, matchLabelKeys = [], namespaces = [metadata.namespace!] } = term;
  // Without a selector, a term matches no pod.
  if (labelSelector === undefined) return { topologyKey, namespaces: [], labels: [] };
  const own = Object.entries(metadata.labels ?? {}).filter(([key]) => matchLabelKeys.includes(key));
  const labels = [...labelRulesOf(labelSelector), ...labelRulesOf({ matchLabels: Object.fromEntries(own) })];
  return { topologyKey, namespaces: term.namespaceSelector ? null : namespaces, labels };
}

function uncheckedFieldOf(spec: PlacedPodSpec): string | null {
  const { schedulerName = 'default-scheduler', resourceClaims = [], affinity, topologySpreadConstraints } = spec;
  // GKE's profile differs from the default scheduler only in how it scores the nodes that fit.
  if (!['default-scheduler', 'gke.io/optimize-utilization-scheduler'].includes(schedulerName))
    return `schedulerName ${schedulerName}`;
  if (resourceClaims.length > 0) return 'resourceClaims';
  if (
    affinity?.podAffinity?.[required]?.some(({ namespaceSelector = {} }) => labelRulesOf(namespaceSelector).length > 0)
  )
    return 'namespaceSelector';
  // The cache redacts the value of a label whose name suggests a secret.
  return JSON.stringify([affinity, topologySpreadConstraints]).includes('[secret]') ? 'labelSelector' : null;
}

/** Sidecars run beside the containers and beside later init containers. The other init containers run one at a time. */
function requestsOf(spec: PlacedPodSpec): Record<string, number> {
  // In a template, a limit without a request is also the request.
  const askedBy = ({ resources }: Pick<PlacedPodSpec, 'resources'>) => ({
    ...resources?.limits,
    ...resources?.requests,
  });
  const lists = [spec.overhead, spec.resources?.requests, ...allContainersOf(spec).map(askedBy)];
  const totals = [...new Set(lists.flatMap((list) => Object.keys(list ?? {})))].map((resource) => {
    const amountIn = (list: KubeQuantities | undefined) => parseQuantity(list?.[resource]) ?? 0;
    let [running, peak] = [0, amountIn(spec.resources?.requests)];
    for (const container of allContainersOf(spec)) {
      const amount = amountIn(askedBy(container));
      peak = Math.max(peak, running + amount);
      if (container.restartPolicy === 'Always' || spec.containers.includes(container)) running += amount;
    }
    return [resource, peak + amountIn(spec.overhead)] as const;
  });
  return { ...Object.fromEntries(totals.filter(([, amount]) => amount > 0)), pods: 1 };
}
