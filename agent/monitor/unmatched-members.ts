import type { Inventory } from '../../model/inventory.ts';
import type { MemberClue, ServerSignature } from '../../model/membership.ts';
import type { IntegrationRole } from '../integration.ts';
import type { Aliases } from './aliases.ts';
import { indexInventory } from './inventory-index.ts';
import {
  isDeclaredNoMember,
  type MemberMatch,
  matchMembers,
  type Profiled,
  profiledInstances,
  runsServer,
  serverNames,
} from './match-members.ts';
import type { Sources } from './owners.ts';

/** Members of one engine that match no instance: its objections and replica groups protect none of `suspects`. */
export interface Unmatched {
  readonly by: string;
  /** Null where the engine has never answered. */
  readonly members: readonly MemberMatch[] | null;
  /** Instances that could be one of them, by id. */
  readonly suspects: ReadonlyMap<string, MemberClue>;
}

/** The part of the monitor that says which member is which instance. */
export interface Membership {
  readonly integrations: Sources['integrations'];
  readonly inventory: Inventory | null;
  readonly told: Sources['parts'];
  readonly matches: ReadonlyMap<string, Aliases>;
  readonly beganAtMs: number | null;
}

// The parts change with the inventory that is made of them.
const cache = new WeakMap<Inventory, readonly Unmatched[]>();

/** Of every engine that is not declared `external`. */
export function unmatchedMembers(monitor: Membership): readonly Unmatched[] {
  const { inventory } = monitor;
  if (inventory === null) return [];
  if (!cache.has(inventory)) cache.set(inventory, findUnmatched(monitor, inventory));
  return cache.get(inventory)!;
}

/** `kafka-node-1 (127.0.0.1:9092)` */
export const describeMember = ({ id, endpoint: { host, port } }: MemberMatch): string =>
  id.includes(host) ? id : `${id} (${port === null ? host : `${host}:${port}`})`;

function findUnmatched(monitor: Membership, inventory: Inventory): Unmatched[] {
  const sources = { integrations: monitor.integrations, parts: monitor.told };
  const engines = monitor.integrations
    .filter(({ server }) => server !== undefined)
    .map((engine) => ({ engine, matches: currentMatches(monitor, engine, inventory) }));
  const instancesOf = (matches: readonly MemberMatch[]) => new Set(matches.flatMap((one) => one.instanceId ?? []));
  return engines.flatMap(({ engine, matches }) => {
    const members = monitor.told.has(engine.name) ? matches.filter(({ instanceId }) => instanceId === null) : null;
    if (engine.isExternal || members?.length === 0) return [];
    const matched = instancesOf(matches);
    const explained = instancesOf(engines.flatMap((one) => one.matches));
    const clueOf = cluesTo(engine.server!, members ?? [], { inventory, matched, explained });
    const suspects = profiledInstances(sources).flatMap((one) => {
      const clue = isDeclaredNoMember(one.profile) ? null : clueOf(one);
      return clue === null ? [] : [[one.instance.id, clue] as const];
    });
    return [{ by: engine.name, members, suspects: new Map(suspects) }];
  });
}

/** An earlier match stands while the member or its instance is down, when there is no address to compare. */
function currentMatches({ integrations, told, matches }: Membership, engine: IntegrationRole, inventory: Inventory) {
  return matchMembers(engine, { integrations, parts: told }).map((match): MemberMatch => {
    const earlierId = matches.get(engine.name)?.get(`instance/${match.id}`) ?? '';
    const earlier = indexInventory(inventory).instances.get(earlierId);
    if (match.instanceId !== null || earlier === undefined || earlier.engineOwned) return match;
    return match.endpoint.isUp && earlier.state === 'running' && earlier.networkAttached
      ? { ...match, candidates: [...match.candidates, earlierId] }
      : { ...match, instanceId: earlierId };
  });
}

/** Instances that are probably servers of an engine, though they match none of its members. */
export function likelyServers(engine: IntegrationRole, sources: Sources, known: Matched): ReadonlySet<string> {
  const members = matchMembers(engine, sources).filter(({ instanceId }) => instanceId === null);
  const clueOf = cluesTo(engine.server!, members, known);
  const isLikely = (one: Profiled) => !isDeclaredNoMember(one.profile) && (clueOf(one) ?? 'volume') !== 'volume';
  return new Set(profiledInstances(sources).flatMap((one) => (isLikely(one) ? one.instance.id : [])));
}

interface Matched {
  readonly inventory: Inventory;
  /** Instances that are members of this engine, and of any. */
  readonly matched: ReadonlySet<string>;
  readonly explained: ReadonlySet<string>;
}

function cluesTo(server: ServerSignature, members: readonly MemberMatch[], { inventory, matched, explained }: Matched) {
  const { instances, workloads } = indexInventory(inventory);
  const candidates = new Set(members.flatMap((one) => one.candidates));
  const peers = new Set([...matched].map((id) => instances.get(id)?.workloadId));
  // Web servers of all kinds share the ports of 8000 and above that engines use for HTTP.
  const ports = new Set([...server.ports, ...members.flatMap(({ endpoint }) => endpoint.port ?? []).filter(isTelling)]);
  const clients = new Set(
    inventory.edges.flatMap(({ kind, from }) => (kind === 'consumes-from' || kind === 'produces-to' ? from.id : [])),
  );
  return ({ instance: { id, workloadId }, profile }: Profiled): MemberClue | null => {
    if (candidates.has(id)) return 'address';
    if (matched.has(id)) return null;
    if (peers.has(workloadId)) return 'workload';
    if (runsServer(profile, server)) return 'program';
    if ([...profile.ports, ...profile.published.map(({ port }) => port)].some((port) => ports.has(port))) return 'port';
    // The rest is circumstantial, and does not count against what is known to be something else.
    if (explained.has(id) || clients.has(workloadId)) return null;
    if (serverNames(server).test(/([a-z]+)[^a-z]*$/i.exec(workloadId)?.[1] ?? '')) return 'program';
    const role = workloads.get(workloadId)?.role;
    if (role === 'broker') return 'role';
    if (profile.ports.length > 0) return null;
    if (role === 'storage' || role === 'coordinator') return 'role';
    return profile.mayKeepData ? 'volume' : null;
  };
}

const isTelling = (port: number): boolean => ![80, 443, 8080, 8081, 8443].includes(port);
