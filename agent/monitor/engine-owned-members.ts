import type { MemberEndpoint } from '../../model/cluster/membership.ts';
import { memberDownCondition } from '../../model/conditions/member-down.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import {
  type Instance,
  type Inventory,
  type InventoryPart,
  isInstanceReady,
  type Workload,
} from '../../model/inventory.ts';
import type { IntegrationCapabilities } from '../integration.ts';
import type { EntityAliases } from './aliases.ts';
import { indexInventory } from './inventory-index.ts';
import { instancesWithProfiles, isInstanceManagingEngine } from './match-members.ts';
import { likelyUnmatchedServerIds, type MembershipState } from './unmatched-members.ts';

/*
 * A server, such as a broker, that is known only from its engine's member list and has no matching container, pod or
 * unit. It is added to the inventory as an instance, so that its failure is detected (docs/adr/0047).
 */

export interface MemberManagedOnlyByEngine {
  /** The engine's id for the member; `entity` has the agent's id. */
  readonly id: string;
  readonly entity: EntityRef;
  readonly endpoint: MemberEndpoint;
}

/**
 * How long after an agent start to wait for the first list of containers or pods, before assuming that an engine's
 * servers run elsewhere.
 */
const runtimeWaitMs = 60_000;
/** How long a newly started container or pod may take to join its engine's cluster. */
const joinMs = 300_000;
/** This many dead members of one kind are grouped into one incident. */
const togetherMin = 3;

/**
 * Returns the engine's servers that have no matching container, pod or unit.
 * @param aliases the servers that were matched to another integration's entities
 */
export function membersManagedOnlyByEngine(
  known: MembershipState,
  engine: IntegrationCapabilities,
  aliases: EntityAliases,
  nowMs: number,
): MemberManagedOnlyByEngine[] {
  const { integrations, rawParts, inventory, beganAtMs } = known;
  const runtimes = integrations.filter(isInstanceManagingEngine);
  const isWaiting = runtimes.some(({ name }) => !rawParts.has(name)) && nowMs - (beganAtMs ?? nowMs) < runtimeWaitMs;
  if (engine.server === undefined || (isWaiting && !engine.isExternal)) return [];
  const idsOf = (roles: readonly IntegrationCapabilities[]) =>
    new Set(roles.flatMap(({ name }) => rawParts.get(name)?.part.instances ?? []).map(({ id }) => id));
  const [run, queried] = [idsOf(runtimes), idsOf(integrations.filter(({ trust }) => trust === 'queried'))];
  const members = (rawParts.get(engine.name)?.part.identities ?? []).flatMap(({ entity, endpoint }) => {
    if (endpoint === undefined) return [];
    const alias = aliases.get(entityKey(entity));
    // A server that once matched a container or pod still counts as matched after that is removed. The removal is
    // already reported, so it needs no second incident.
    const isRun = run.has(alias ?? entity.id) || (alias !== undefined && runtimes.length > 0 && !queried.has(alias));
    const id = alias ?? uniqueId(entity.id, engine, integrations);
    return [{ id: entity.id, entity: { ...entity, id }, endpoint, isRun }];
  });
  const free = members.filter(({ isRun, endpoint }) => !isRun && !endpoint.isElastic && !endpoint.isRetired);
  if (runtimes.length === 0 || engine.isExternal || free.every(({ endpoint }) => endpoint.isUp)) return free;
  const up = free.filter(({ endpoint }) => endpoint.isUp);
  const matched = new Set(members.flatMap(({ isRun, entity }) => (isRun ? entity.id : [])));
  if (inventory === null || isRuntimeRecovering(known, engine, { inventory, matched, nowMs })) return up;
  // If the other servers run in pods, a dead unmatched server is probably just a pod's old address. Keep it only if
  // servers of its kind are known to run outside pods too.
  const runsElsewhere = ({ entity, endpoint }: MemberManagedOnlyByEngine) =>
    matched.size === 0 ||
    indexInventory(inventory).instances.get(entity.id)?.engineOwned ||
    up.some((peer) => peer.endpoint.kind === endpoint.kind);
  return free.filter((one) => one.endpoint.isUp || runsElsewhere(one));
}

/** Engines name their members by host or by number, so two engines may use the same id. */
function uniqueId(
  id: string,
  engine: IntegrationCapabilities,
  integrations: readonly IntegrationCapabilities[],
): string {
  const isOnlyEngine = integrations.every((one) => one === engine || one.server === undefined);
  return isOnlyEngine || id.startsWith(`${engine.name}-`) ? id : `${engine.name}/${id}`;
}

/**
 * True if a container or pod that may be the dead server is down or starting. Its own incident then covers the fault.
 */
function isRuntimeRecovering(
  { integrations, rawParts }: MembershipState,
  engine: IntegrationCapabilities,
  { inventory, matched, nowMs }: { inventory: Inventory; matched: ReadonlySet<string>; nowMs: number },
): boolean {
  const sources = { integrations, parts: rawParts };
  const likely = likelyUnmatchedServerIds(engine, sources, { inventory, matched, explained: matched });
  return instancesWithProfiles(sources).some(
    ({ instance }) =>
      likely.has(instance.id) && (!isInstanceReady(instance) || nowMs - (instance.startedAtMs ?? 0) < joinMs),
  );
}

/**
 * Adds the servers that only an engine knows to its inventory snapshot, and reports a fault for each dead one.
 * @param part a snapshot with the agent's ids
 */
export function withMembersManagedOnlyByEngine(
  part: InventoryPart,
  engine: string,
  owned: readonly MemberManagedOnlyByEngine[],
): InventoryPart {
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

/**
 * Reports a fault for each dead server. Problems in its replica groups count as symptoms of that fault. Failed jobs do
 * not, because they must be restarted separately.
 */
function conditionsOf(
  peers: readonly MemberManagedOnlyByEngine[],
  engine: string,
  { replicaGroups = [] }: InventoryPart,
) {
  const down = peers.filter(({ endpoint }) => !endpoint.isUp);
  return down.map((one, index) => {
    const groups = replicaGroups
      .filter(({ members }) => members.some(({ instanceId }) => instanceId === one.entity.id))
      .map(({ id }): EntityRef => ({ kind: 'replica-group', id }));
    const others = index === 0 && down.length >= togetherMin ? down.slice(1).map(({ entity }) => entity) : [];
    return memberDownCondition(engine, one, { down: down.length, all: peers.length }, [...groups, ...others]);
  });
}

function instanceOf({ id, entity, endpoint }: MemberManagedOnlyByEngine, workloadId: string): Instance {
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
