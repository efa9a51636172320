import type { MemberClue, ServerSignature } from '../../model/cluster/membership.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { IntegrationCapabilities } from '../integration.ts';
import type { EntityAliases } from './aliases.ts';
import { indexInventory } from './inventory-index.ts';
import {
  type InstanceWithNetworkProfile,
  instancesWithProfiles,
  isMarkedAsNotEngineServer,
  type MemberMatch,
  matchMembersToInstances,
  runsServerProgram,
  serverNamePattern,
} from './match-members.ts';
import type { InventorySources } from './owners.ts';

/**
 * An engine's servers for which no container, pod or unit was found. The engine therefore cannot block unsafe actions
 * on the instances that run them.
 */
export interface UnmatchedMembers {
  readonly by: string;
  /** Null if the engine has never responded. */
  readonly members: readonly MemberMatch[] | null;
  /** Instances that may run one of the unmatched members, by id, with the reason for suspecting each. */
  readonly suspects: ReadonlyMap<string, MemberClue>;
}

/** The part of the monitor needed to match engine members to instances. */
export interface MembershipState {
  readonly integrations: InventorySources['integrations'];
  readonly inventory: Inventory | null;
  readonly rawParts: InventorySources['parts'];
  readonly matches: ReadonlyMap<string, EntityAliases>;
  readonly beganAtMs: number | null;
}

// Cached per inventory, which is replaced whenever a source's snapshot changes.
const cache = new WeakMap<Inventory, readonly UnmatchedMembers[]>();

/**
 * Lists, per engine, the servers for which no container, pod or unit was found. Skips engines configured as running
 * outside the cluster (`external`).
 */
export function unmatchedMembers(monitor: MembershipState): readonly UnmatchedMembers[] {
  const { inventory } = monitor;
  if (inventory === null) return [];
  if (!cache.has(inventory)) cache.set(inventory, findUnmatched(monitor, inventory));
  return cache.get(inventory)!;
}

/** Formats a member with its address, such as `kafka-node-1 (127.0.0.1:9092)`. */
export const describeMember = ({ id, endpoint: { host, port } }: MemberMatch): string =>
  id.includes(host) ? id : `${id} (${port === null ? host : `${host}:${port}`})`;

function findUnmatched(monitor: MembershipState, inventory: Inventory): UnmatchedMembers[] {
  const sources = { integrations: monitor.integrations, parts: monitor.rawParts };
  const engines = monitor.integrations
    .filter(({ server }) => server !== undefined)
    .map((engine) => ({ engine, matches: currentMatches(monitor, engine, inventory) }));
  const instancesOf = (matches: readonly MemberMatch[]) => new Set(matches.flatMap((one) => one.instanceId ?? []));
  return engines.flatMap(({ engine, matches }) => {
    const members = monitor.rawParts.has(engine.name) ? matches.filter(({ instanceId }) => instanceId === null) : null;
    if (engine.isExternal || members?.length === 0) return [];
    const matched = instancesOf(matches);
    const explained = instancesOf(engines.flatMap((one) => one.matches));
    const clueOf = cluesTo(engine.server!, members ?? [], { inventory, matched, explained });
    const suspects = instancesWithProfiles(sources).flatMap((one) => {
      const clue = isMarkedAsNotEngineServer(one.profile) ? null : clueOf(one);
      return clue === null ? [] : [[one.instance.id, clue] as const];
    });
    return [{ by: engine.name, members, suspects: new Map(suspects) }];
  });
}

/**
 * Matches an engine's members to instances. An earlier match is kept while the member or its instance is down, because
 * there is no address to compare.
 */
function currentMatches(
  { integrations, rawParts, matches }: MembershipState,
  engine: IntegrationCapabilities,
  inventory: Inventory,
) {
  return matchMembersToInstances(engine, { integrations, parts: rawParts }).map((match): MemberMatch => {
    const earlierId = matches.get(engine.name)?.get(`instance/${match.id}`) ?? '';
    const earlier = indexInventory(inventory).instances.get(earlierId);
    if (match.instanceId !== null || earlier === undefined || earlier.engineOwned) return match;
    return match.endpoint.isUp && earlier.state === 'running' && earlier.networkAttached
      ? { ...match, candidates: [...match.candidates, earlierId] }
      : { ...match, instanceId: earlierId };
  });
}

/** Instances that are probably servers of an engine, though they match none of its members. */
export function likelyUnmatchedServerIds(
  engine: IntegrationCapabilities,
  sources: InventorySources,
  known: Matched,
): ReadonlySet<string> {
  const members = matchMembersToInstances(engine, sources).filter(({ instanceId }) => instanceId === null);
  const clueOf = cluesTo(engine.server!, members, known);
  const isLikely = (one: InstanceWithNetworkProfile) =>
    !isMarkedAsNotEngineServer(one.profile) && (clueOf(one) ?? 'volume') !== 'volume';
  return new Set(instancesWithProfiles(sources).flatMap((one) => (isLikely(one) ? one.instance.id : [])));
}

interface Matched {
  readonly inventory: Inventory;
  /** Ids of the instances known to run one of this engine's servers. `explained` is the same for all engines. */
  readonly matched: ReadonlySet<string>;
  readonly explained: ReadonlySet<string>;
}

function cluesTo(server: ServerSignature, members: readonly MemberMatch[], { inventory, matched, explained }: Matched) {
  const { instances, workloads } = indexInventory(inventory);
  const candidates = new Set(members.flatMap((one) => one.candidates));
  const peers = new Set([...matched].map((id) => instances.get(id)?.workloadId));
  // Common HTTP ports are ignored, because any web server may use them.
  const ports = new Set([
    ...server.ports,
    ...members.flatMap(({ endpoint }) => endpoint.port ?? []).filter(isDistinctivePort),
  ]);
  const clients = new Set(
    inventory.edges.flatMap(({ kind, from }) => (kind === 'consumes-from' || kind === 'produces-to' ? from.id : [])),
  );
  return ({ instance: { id, workloadId }, profile }: InstanceWithNetworkProfile): MemberClue | null => {
    if (candidates.has(id)) return 'address';
    if (matched.has(id)) return null;
    if (peers.has(workloadId)) return 'workload';
    if (runsServerProgram(profile, server)) return 'program';
    if ([...profile.ports, ...profile.published.map(({ port }) => port)].some((port) => ports.has(port))) return 'port';
    // The checks below are weak, so skip instances that are known to be clients or members of another engine.
    if (explained.has(id) || clients.has(workloadId)) return null;
    if (serverNamePattern(server).test(/([a-z]+)[^a-z]*$/i.exec(workloadId)?.[1] ?? '')) return 'program';
    const role = workloads.get(workloadId)?.role;
    if (role === 'broker') return 'role';
    if (profile.ports.length > 0) return null;
    if (role === 'storage' || role === 'coordinator') return 'role';
    return profile.mayKeepData ? 'volume' : null;
  };
}

const isDistinctivePort = (port: number): boolean => ![80, 443, 8080, 8081, 8443].includes(port);
