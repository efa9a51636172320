import {
  fullLoad,
  isTaintTolerated,
  matchesLabelRules,
  matchesNodeChoice,
  nodeLoadWith,
  nodeNameKey,
  type PeerRule,
  type Placement,
  type SpreadRule,
  type Taint,
} from '../../../model/cluster/placement.ts';
import type { ClusterNode, Instance } from '../../../model/inventory.ts';
import type { PlacementObstacle } from '../../../model/messages/en/state-after.ts';

export type ScheduledInstance = Instance & { readonly placement: Placement };

/** A node, with the instances that it would run. */
export interface Host {
  readonly isOpen: boolean;
  readonly labels: Readonly<Record<string, string>>;
  readonly allocatable: Readonly<Record<string, number>>;
  readonly taints: readonly Taint[];
  readonly instances: ScheduledInstance[];
}

type Filter = (host: Host) => boolean;

/** The taint of a node that the plan is about to cordon. */
const cordon: Taint = { key: 'cordoned', effect: 'NoSchedule' };

export function hostOf(node: ClusterNode, instances: ScheduledInstance[], isClosing: boolean): Host {
  const { name, allocatable, taints } = node.scheduling!;
  return {
    isOpen: node.state === 'ready' && !node.cordoned && !isClosing,
    labels: { ...node.labels, [nodeNameKey]: name },
    allocatable,
    taints: isClosing ? [...taints, cordon] : taints,
    instances,
  };
}

/**
 * Adds an instance to the emptiest host that meets its constraints, as schedulers do by default.
 * @returns the constraint that excluded the last hosts; null if it was placed
 */
export function placeOnHost(instance: ScheduledInstance, hosts: readonly Host[]): PlacementObstacle | null {
  let left = hosts;
  for (const [obstacle, filters] of filtersFor(instance, hosts)) {
    left = left.filter((host) => filters.every((admits) => admits(host)));
    if (left.length === 0) return obstacle;
  }
  const loads = left.map((host) => loadWith(instance, host));
  left[loads.indexOf(Math.min(...loads))]!.instances.push(instance);
  return null;
}

function filtersFor(instance: ScheduledInstance, hosts: readonly Host[]): [PlacementObstacle, Filter[]][] {
  const { placement } = instance;
  const { volumeNodes = [], hostPorts = [], affinity = [], spread = [] } = placement;
  return [
    ['no-node', [(host) => host.isOpen]],
    ['selector', [(host) => selects(placement, host)]],
    ['volume', volumeNodes.map((choice) => (host) => matchesNodeChoice(choice, host.labels))],
    ['taint', [(host) => tolerates(placement, host)]],
    [
      'host-port',
      hostPorts.map((port) => (host) => !host.instances.some((one) => one.placement.hostPorts?.includes(port))),
    ],
    ['affinity', affinity.map((rule) => affinityFilter(rule, instance, hosts))],
    ['anti-affinity', antiAffinityFilters(instance, hosts)],
    ['spread', spread.map((rule) => spreadFilter(rule, instance, hosts))],
    ['room', [(host) => loadWith(instance, host) < fullLoad]],
  ];
}

const loadWith = ({ placement }: ScheduledInstance, { instances, allocatable }: Host): number =>
  nodeLoadWith(placement, allocatable, instances);

const selects = ({ nodes }: Placement, { labels }: Host): boolean =>
  nodes === undefined || matchesNodeChoice(nodes, labels);

const tolerates = ({ tolerations = [] }: Placement, { taints }: Host): boolean =>
  taints.every((taint) => isTaintTolerated(taint, tolerations));

function isPeer({ namespaces, labels }: PeerRule, other: ScheduledInstance): boolean {
  return (namespaces?.includes(other.placement.namespace) ?? true) && matchesLabelRules(labels, other.labels);
}

/** The number of peers in each topology domain. A host without the label is in no domain. */
function peersByDomain(rule: PeerRule, hosts: readonly Host[]): Map<string | undefined, number> {
  const domains = Map.groupBy(hosts, ({ labels }) => labels[rule.topologyKey]);
  domains.delete(undefined);
  const peersOn = ({ instances }: Host) => instances.filter((one) => isPeer(rule, one));
  return new Map([...domains].map(([domain, own]) => [domain, own.flatMap(peersOn).length]));
}

function affinityFilter(rule: PeerRule, instance: ScheduledInstance, hosts: readonly Host[]): Filter {
  const peers = peersByDomain(rule, hosts);
  // The first instance of a group that wants to be together may start in any domain.
  const isFirst = isPeer(rule, instance) && !peers.values().some(Boolean);
  return ({ labels: { [rule.topologyKey]: domain } }) => (isFirst ? peers.has(domain) : Boolean(peers.get(domain)));
}

/** Anti-affinity binds both ways: the rules of the instances that are already there count too. */
function antiAffinityFilters(instance: ScheduledInstance, hosts: readonly Host[]): Filter[] {
  const against = (one: ScheduledInstance, other: ScheduledInstance) =>
    one.placement.antiAffinity?.filter((rule) => isPeer(rule, other)) ?? [];
  return hosts.flatMap(({ labels, instances }) =>
    instances
      .flatMap((other) => [...against(instance, other), ...against(other, instance)])
      .filter(({ topologyKey }) => topologyKey in labels)
      .map(
        ({ topologyKey }) =>
          (host: Host) =>
            host.labels[topologyKey] !== labels[topologyKey],
      ),
  );
}

/** A drained node still counts as an empty domain unless the rule honors taints, which is how a drain strands an instance. */
function spreadFilter(rule: SpreadRule, instance: ScheduledInstance, hosts: readonly Host[]): Filter {
  const { placement } = instance;
  const counted = hosts.filter(
    (host) => (!rule.honorsSelector || selects(placement, host)) && (!rule.honorsTaints || tolerates(placement, host)),
  );
  const peers = peersByDomain(rule, counted);
  const fewest = peers.size < rule.minDomains ? 0 : Math.min(...peers.values());
  const most = fewest + rule.maxSkew - Number(isPeer(rule, instance));
  return ({ labels }) => (peers.get(labels[rule.topologyKey]) ?? Number.POSITIVE_INFINITY) <= most;
}
