import type { NodeGroup, NodeGroupMember } from '../../model/capacity/node-group.ts';
import type { ClusterNode, EntityIdentity, Instance } from '../../model/inventory.ts';

interface Listed {
  readonly nodes: readonly ClusterNode[];
  readonly instances: readonly Instance[];
  readonly nodeGroups: readonly NodeGroup[];
}

/**
 * Grace period after a suspended (parked) machine is started again. During it, a node that is not ready does not count
 * as down.
 */
const wakeMs = 15 * 60_000;

/**
 * Links each machine of a node group to the node and the engine servers that run on it. A node whose machine is
 * suspended or terminating is marked `parked`, so that it opens no incident.
 * @param before the node groups of the previous inventory
 */
export function matchNodesToMachines(
  { nodes, instances, nodeGroups }: Listed,
  identities: readonly EntityIdentity[],
  before: readonly NodeGroup[],
  nowMs: number,
): Pick<Listed, 'nodes' | 'nodeGroups'> {
  const found = nodesOfMembers(nodes, identities, nodeGroups);
  const owned = engineMembersByAddress(instances, identities);
  const earlier = new Map(before.flatMap(({ id, members }) => members.map((one) => [`${id} ${one.id}`, one])));
  const off = new Set<string>();
  const matched = nodeGroups.map((group) => ({
    ...group,
    members: group.members.map((reported) => {
      const node = found.get(reported);
      const engineMembers = [...new Set(reported.names.flatMap((name) => owned.get(name.toLowerCase()) ?? []))];
      const member = {
        ...withHistory(reported, node, earlier.get(`${group.id} ${reported.id}`), nowMs),
        ...(engineMembers.length > 0 && { engineMembers }),
      };
      const isWaking = nowMs - (member.unparkedAtMs ?? Number.NEGATIVE_INFINITY) < wakeMs;
      const isOff =
        member.state === 'parked' || (node?.state !== 'ready' && (isWaking || member.state === 'terminating'));
      if (node !== undefined && isOff) off.add(node.id);
      return member;
    }),
  }));
  const parked = (node: ClusterNode): ClusterNode => (off.has(node.id) ? { ...node, state: 'parked' } : node);
  return {
    nodeGroups: matched.map((group) =>
      withVanished(
        group,
        before.find(({ id }) => id === group.id),
        nowMs,
      ),
    ),
    nodes: off.size === 0 ? nodes : nodes.map(parked),
  };
}

const vanishedKept = { count: 20, forMs: 2 * 3_600_000 };

function withVanished({ vanished: _, ...group }: NodeGroup, last: NodeGroup | undefined, nowMs: number): NodeGroup {
  const awaited = last?.members.filter(({ hasJoined, state }) => !hasJoined && state !== 'terminating') ?? [];
  if (awaited.length === 0 && last?.vanished === undefined) return group;
  const present = new Set(group.members.flatMap(({ id, state }) => (state === 'terminating' ? [] : id)));
  // A few of each round, so that a large one does not displace those before it.
  const gone = awaited.filter(({ id }) => !present.has(id)).slice(0, 3);
  const workedAtMs = Math.max(-1, ...group.members.map((one) => (one.hasJoined && one.createdAtMs) || -1));
  const vanished = [...(last?.vanished ?? []), ...gone.map((member) => ({ member, atMs: nowMs }))]
    .filter(({ member }) => (member.createdAtMs ?? -1) > workedAtMs && !present.has(member.id))
    .filter(({ atMs }) => nowMs - atMs < vanishedKept.forMs)
    .slice(-vanishedKept.count);
  return vanished.length === 0 ? group : { ...group, vanished };
}

function withHistory(
  reported: NodeGroupMember,
  node: ClusterNode | undefined,
  last: NodeGroupMember | undefined,
  nowMs: number,
) {
  const { nodeId: _node, hasJoined: _joined, joinMs: _ms, unparkedAtMs: _at, engineMembers: _on, ...own } = reported;
  const isReady = node?.state === 'ready';
  const joinsNow = isReady && last !== undefined && !last.hasJoined && own.createdAtMs !== null;
  const joinMs = joinsNow ? nowMs - own.createdAtMs! : last?.joinMs;
  const unparkedAtMs = last?.state === 'parked' && own.state !== 'parked' ? nowMs : last?.unparkedAtMs;
  const member: NodeGroupMember = {
    ...own,
    ...(node !== undefined && { nodeId: node.id }),
    ...((isReady || last?.hasJoined || own.state === 'parked') && { hasJoined: true }),
    ...(joinMs !== undefined && { joinMs }),
    ...(unparkedAtMs !== undefined && !isReady && { unparkedAtMs }),
  };
  return member;
}

const lastPart = (id: string): string => id.slice(id.lastIndexOf('/') + 1);

/** Matches node group machines to nodes by provider id, else by name or address. Ambiguous matches are dropped. */
function nodesOfMembers(
  nodes: readonly ClusterNode[],
  identities: readonly EntityIdentity[],
  groups: readonly NodeGroup[],
) {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const keyed = [
    ...nodes.flatMap((node) => {
      const ids = node.providerId === undefined ? [] : [`id ${node.providerId}`, `id ${lastPart(node.providerId)}`];
      return [...ids, `name ${lastPart(node.id).toLowerCase()}`].map((key) => ({ key, node }));
    }),
    ...identities.flatMap(({ entity, attributes }) => {
      const node = entity.kind === 'node' ? byId.get(entity.id) : undefined;
      return node ? Object.values(attributes).map((name) => ({ key: `name ${name.toLowerCase()}`, node })) : [];
    }),
  ];
  const byKey = Map.groupBy(keyed, ({ key }) => key);
  const only = (keys: readonly string[]): ClusterNode | undefined => {
    const [first, ...others] = new Set(keys.flatMap((key) => byKey.get(key) ?? []).map(({ node }) => node));
    return others.length === 0 ? first : undefined;
  };
  const members = groups.flatMap((group) => group.members);
  const byProviderId = new Map(
    members.map((one) => [one, only([`id ${one.providerId ?? one.id}`]) ?? only([`id ${one.id}`])]),
  );
  const taken = new Set(byProviderId.values());
  const pairs = members.flatMap((member) => {
    const named = only(member.names.map((name) => `name ${name.toLowerCase()}`));
    const node = byProviderId.get(member) ?? (taken.has(named) ? undefined : named);
    return node === undefined ? [] : [[member, node] as const];
  });
  const unique = [...Map.groupBy(pairs, ([, node]) => node).values()].filter((all) => all.length === 1);
  return new Map(unique.flat());
}

/**
 * Indexes by address the servers, such as brokers, that run outside any known container or pod. Only the address links
 * them to a machine.
 */
function engineMembersByAddress(instances: readonly Instance[], identities: readonly EntityIdentity[]) {
  const runtimeInstanceIds = new Set(instances.filter(({ engineOwned }) => !engineOwned).map(({ id }) => id));
  const byAddress = new Map<string, string[]>();
  for (const { entity, endpoint } of identities) {
    if (endpoint === undefined || endpoint.isRetired || runtimeInstanceIds.has(entity.id)) continue;
    for (const name of [endpoint.host, ...endpoint.addresses].map((one) => one.toLowerCase()))
      byAddress.set(name, [...(byAddress.get(name) ?? []), entity.id]);
  }
  return byAddress;
}
