import { type EntityRef, entityKey } from '../../model/entity.ts';
import { type Instance, type Inventory, type InventoryPart, isReady, type Workload } from '../../model/inventory.ts';
import { memberDownCondition } from '../../model/member-down.ts';
import type { MemberEndpoint } from '../../model/membership.ts';
import type { IntegrationRole } from '../integration.ts';
import type { Aliases } from './aliases.ts';
import { indexInventory } from './inventory-index.ts';
import { isRuntime, profiledInstances } from './match-members.ts';
import { likelyServers, type Membership } from './unmatched-members.ts';

/* An engine owns the members that no runtime runs: they become instances, and a dead one a condition (docs/adr/0060). */

export interface OwnedMember {
  /** The engine's id for it; `entity` has the agent's. */
  readonly id: string;
  readonly entity: EntityRef;
  readonly endpoint: MemberEndpoint;
}

/** How long after the start a runtime that has not reported may still turn out to run the members, ms. */
const runtimeWaitMs = 60_000;
/** How long a server that its runtime has just started may take to join its cluster, ms. */
const joinMs = 300_000;
/** So many dead members of one kind are one incident. */
const togetherMin = 3;

/** @param aliases the engine's members that other integrations know */
export function ownedMembers(
  known: Membership,
  engine: IntegrationRole,
  aliases: Aliases,
  nowMs: number,
): OwnedMember[] {
  const { integrations, told, inventory, beganAtMs } = known;
  const runtimes = integrations.filter(isRuntime);
  const isWaiting = runtimes.some(({ name }) => !told.has(name)) && nowMs - (beganAtMs ?? nowMs) < runtimeWaitMs;
  if (engine.server === undefined || (isWaiting && !engine.isExternal)) return [];
  const idsOf = (roles: readonly IntegrationRole[]) =>
    new Set(roles.flatMap(({ name }) => told.get(name)?.part.instances ?? []).map(({ id }) => id));
  const [run, queried] = [idsOf(runtimes), idsOf(integrations.filter(({ trust }) => trust === 'queried'))];
  const members = (told.get(engine.name)?.part.identities ?? []).flatMap(({ entity, endpoint }) => {
    if (endpoint === undefined) return [];
    const alias = aliases.get(entityKey(entity));
    // A match outlives a container or pod that was removed: the runtime reports that.
    const isRun = run.has(alias ?? entity.id) || (alias !== undefined && runtimes.length > 0 && !queried.has(alias));
    const id = alias ?? uniqueId(entity.id, engine, integrations);
    return [{ id: entity.id, entity: { ...entity, id }, endpoint, isRun }];
  });
  const free = members.filter(({ isRun, endpoint }) => !isRun && !endpoint.isElastic && !endpoint.isRetired);
  if (runtimes.length === 0 || engine.isExternal || free.every(({ endpoint }) => endpoint.isUp)) return free;
  const up = free.filter(({ endpoint }) => endpoint.isUp);
  const matched = new Set(members.flatMap(({ isRun, entity }) => (isRun ? entity.id : [])));
  if (inventory === null || isRuntimeRecovering(known, engine, { inventory, matched, nowMs })) return up;
  // Among matched members, a dead one that matches nothing is the old address of a pod, unless its kind runs elsewhere.
  const runsElsewhere = ({ entity, endpoint }: OwnedMember) =>
    matched.size === 0 ||
    indexInventory(inventory).instances.get(entity.id)?.engineOwned ||
    up.some((peer) => peer.endpoint.kind === endpoint.kind);
  return free.filter((one) => one.endpoint.isUp || runsElsewhere(one));
}

/** Engines name their members by host or by number, so two engines may use the same id. */
function uniqueId(id: string, engine: IntegrationRole, integrations: readonly IntegrationRole[]): string {
  const isOnlyEngine = integrations.every((one) => one === engine || one.server === undefined);
  return isOnlyEngine || id.startsWith(`${engine.name}-`) ? id : `${engine.name}/${id}`;
}

/** Whether an instance that could be the dead member is down or starting: the runtime's incident then covers the fault. */
function isRuntimeRecovering(
  { integrations, told }: Membership,
  engine: IntegrationRole,
  { inventory, matched, nowMs }: { inventory: Inventory; matched: ReadonlySet<string>; nowMs: number },
): boolean {
  const sources = { integrations, parts: told };
  const likely = likelyServers(engine, sources, { inventory, matched, explained: matched });
  return profiledInstances(sources).some(
    ({ instance }) => likely.has(instance.id) && (!isReady(instance) || nowMs - (instance.startedAtMs ?? 0) < joinMs),
  );
}

/** @param part under the agent's ids */
export function withOwnedMembers(part: InventoryPart, engine: string, owned: readonly OwnedMember[]): InventoryPart {
  if (owned.length === 0) return part;
  const kinds = [...Map.groupBy(owned, ({ endpoint }) => `${engine}/${(endpoint.kind ?? 'member').toLowerCase()}`)];
  const workloads = kinds.map(([id, all]): Workload => {
    const role = all[0]!.endpoint.role ?? 'storage';
    return { id, role, desired: all.length, version: null, previousVersion: null, labels: {}, engineOwned: true };
  });
  const instances = kinds.flatMap(([id, all]) => all.map((one) => instanceOf(one, id)));
  const conditions = kinds.flatMap(([, all]) => conditionsOf(all, engine, part));
  return {
    ...part,
    workloads: [...(part.workloads ?? []), ...workloads],
    instances: [...(part.instances ?? []), ...instances],
    conditions: [...(part.conditions ?? []), ...conditions],
  };
}

/** A dead member explains the state of its replica groups, but no job: jobs that failed with it must still be restarted. */
function conditionsOf(peers: readonly OwnedMember[], engine: string, { replicaGroups = [] }: InventoryPart) {
  const down = peers.filter(({ endpoint }) => !endpoint.isUp);
  return down.map((one, index) => {
    const groups = replicaGroups
      .filter(({ members }) => members.some(({ instanceId }) => instanceId === one.entity.id))
      .map(({ id }): EntityRef => ({ kind: 'replica-group', id }));
    const others = index === 0 && down.length >= togetherMin ? down.slice(1).map(({ entity }) => entity) : [];
    return memberDownCondition(engine, one, { down: down.length, all: peers.length }, [...groups, ...others]);
  });
}

function instanceOf({ id, entity, endpoint }: OwnedMember, workloadId: string): Instance {
  return {
    id: entity.id,
    name: id,
    workloadId,
    nodeId: null,
    state: endpoint.isUp ? 'running' : 'stopped',
    engineOwned: true,
    ready: null,
    generation: id,
    startedAtMs: null,
    restarts: 0,
    exits: [],
    networkAttached: true,
    cpuLimitCores: null,
    memoryLimitBytes: null,
    version: null,
    labels: {},
  };
}
