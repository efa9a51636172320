import { workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import type { EntityKey, EntityKind, EntityRef } from '../../../model/entity.ts';
import type { RankedCause } from '../../../model/incident.ts';
import { type Instance, isInstanceReady, type WorkloadRole } from '../../../model/inventory.ts';
import { leavesCordonedNode } from '../../../model/plans/state-after.ts';
import { findMissingDependency, inSyncCountOf } from '../../monitor/dependencies.ts';
import { nodesWorthLeaving } from '../../monitor/lost-domain.ts';
import { concurrentRestartsMax } from '../../monitor/shared-cause.ts';
import type { Topology } from '../../monitor/topology.ts';
import { consumersOf, producersOf, queuesReadBy, queuesWrittenBy } from '../../monitor/topology.ts';
import { ConditionEntity } from '../conditions/condition-facts.ts';
import { revertibleObjectOf } from '../vetoes/reverts.ts';
import { entitiesNamed } from './entity-names.ts';
import type { Playbook } from './playbook.ts';
import type { PlaybookSelector } from './playbook-schema.ts';

export interface PlaybookSelectorInput {
  readonly cause: RankedCause;
  readonly causes: readonly RankedCause[];
  readonly playbook: Playbook;
  readonly topology: Topology;
  /** How many instances may be started at once now. */
  readonly atOnce: number;
  readonly maxItems: number;
  readonly passesChecks?: (target: EntityRef) => boolean;
  /** The host or pod suspected of an intrusion, which the `suspect` selector returns. */
  readonly suspect?: EntityRef | undefined;
  /** The entity name that the `named` selector looks for. */
  readonly name?: string | undefined;
  /** Instances that the guard blocks. They are skipped, so that others can be selected instead. */
  readonly without?: ReadonlySet<EntityKey> | undefined;
}

/** The entities of a kind that a selector finds, sorted by id unless the selector ranks them. */
export function selectEntities(selector: PlaybookSelector, kind: EntityKind, from: PlaybookSelectorInput): EntityRef[] {
  if (selector === 'changed' && kind === 'resource') return idsOf(selector, from);
  if (selector === 'suspect') return from.suspect === undefined ? [] : [from.suspect];
  if (selector === 'named') return entitiesNamed(from.name ?? '', kind, from.cause.entity, from.topology);
  const found = new Set(
    idsOf(selector, from)
      .filter((ref) => ref.kind === kind && ref.id !== '')
      .map((ref) => ref.id),
  );
  return (selector === 'nodes-down' ? [...found] : [...found].sort()).map((id) => ({ kind, id }));
}

function idsOf(selector: Exclude<PlaybookSelector, 'named' | 'suspect'>, from: PlaybookSelectorInput): EntityRef[] {
  const { cause, causes, playbook, topology } = from;
  const here = new ConditionEntity(cause.entity, topology);
  switch (selector) {
    case 'cause':
      return [cause.entity];
    case 'causes':
      return causes
        .filter((one) => playbook.trigger.causes.includes(one.kind) && one.confidence >= playbook.trigger.minConfidence)
        .filter((one) => entityMatchesRoles(playbook.trigger.roles, one.entity, topology))
        .map((one) => one.entity);
    case 'workload':
      return [{ kind: 'workload', id: here.workload }];
    case 'queue':
      return cause.entity.kind === 'queue'
        ? [cause.entity]
        : queuesReadBy(topology, here.workload).map(({ id }) => ({ kind: 'queue', id }));
    case 'producer':
      return producersOf(topology, cause.entity.id).map(({ id }) => ({ kind: 'workload', id }));
    case 'node':
      return [{ kind: 'node', id: here.node }];
    case 'nodes-there':
      return cause.entity.kind === 'zone'
        ? (topology.nodesOfZone.get(cause.entity.id) ?? []).map(({ id }): EntityRef => ({ kind: 'node', id }))
        : [{ kind: 'node', id: here.node }];
    case 'instances-of-node':
      return (topology.instancesOfNode.get(here.node) ?? [])
        .map(({ id }): EntityRef => ({ kind: 'instance', id }))
        .filter((entity) => entityMatchesRoles(playbook.trigger.roles, entity, topology));
    case 'ill-together':
      return smallGroup(instancesWithSameCause(cause, causes, playbook, topology), from);
    case 'stopped-there':
      return startable(stoppedIn(cause.entity, topology), from);
    case 'down-together':
      return startable(stoppedButDesired(here.workload, topology), from);
    case 'workloads-there':
      return workloadsAffected(cause.entity, topology)
        .map((id): EntityRef => ({ kind: 'workload', id }))
        .filter((entity) => entityMatchesRoles(playbook.trigger.roles, entity, topology));
    case 'alone-there':
      return aloneIn(locationOf(cause.entity, here), topology);
    case 'movable-there':
      return movableOn(here.node, from);
    case 'mostly-there':
      return mostlyOn(here.node, topology).slice(0, from.maxItems);
    case 'nodes-down':
      return nodesDown(locationOf(cause.entity, here), topology).slice(0, from.maxItems);
    case 'failing':
      return failingIn(cause.entity, here, topology).slice(0, from.maxItems);
    case 'running':
      return runningOf(from);
    case 'oldest':
      return oldestOf(here.workload, topology);
    case 'outdated':
      return outdatedOf(here.workload, topology);
    case 'groups-led':
      return groupsLed(here, topology);
    case 'members':
      return (topology.groups.get(cause.entity.id)?.members ?? []).map(({ instanceId: id }) => ({
        kind: 'instance',
        id,
      }));
    case 'changed':
      return revertibleObjectOf(cause, topology.inventory);
    case 'cluster':
      return [{ kind: 'cluster', id: topology.inventory.clusterId }];
  }
}

/**
 * The workloads in a node, zone or site. For a site, also the consumers of its messages, because they get a flood of
 * buffered messages when it reconnects.
 */
function workloadsAffected(location: EntityRef, topology: Topology): string[] {
  const there = instancesIn(location, topology).map(({ workloadId }) => workloadId);
  if (location.kind !== 'site') return there;
  const fed = there.flatMap((id) => queuesWrittenBy(topology, id)).flatMap(({ id }) => consumersOf(topology, id));
  return [...there, ...fed.map(({ id }) => id)];
}

/** The zone or site of a cause, or its node. */
function locationOf(entity: EntityRef, { node }: ConditionEntity): EntityRef {
  return entity.kind === 'zone' || entity.kind === 'site' ? entity : { kind: 'node', id: node };
}

/** Instances on a node, or on the nodes of a zone or site. */
function instancesIn(location: EntityRef, { inventory, nodes, instancesOfWorkload }: Topology): readonly Instance[] {
  if (location.kind === 'workload') return instancesOfWorkload.get(location.id) ?? [];
  if (location.kind === 'node') return inventory.instances.filter(({ nodeId }) => nodeId === location.id);
  const zones = inventory.zones.filter(({ id, siteId }) => (location.kind === 'site' ? siteId : id) === location.id);
  const ids = new Set(zones.map(({ id }) => id));
  return inventory.instances.filter(({ nodeId }) => ids.has(nodes.get(nodeId ?? '')?.zoneId ?? ''));
}

/**
 * If the location is among the lost nodes, returns all of them. Those that held all of a workload's
 * replicas, or a replica group member, come first.
 */
function nodesDown(location: EntityRef, topology: Topology): EntityRef[] {
  const lost = nodesWorthLeaving(topology.inventory);
  const isLost = ({ nodeId }: Instance) => lost.has(nodeId ?? '');
  if (!instancesIn(location, topology).some(isLost)) return [];
  const urgency = ({ id, workloadId }: Instance) =>
    2 * Number(topology.instancesOfWorkload.get(workloadId)?.every(isLost)) + Number(topology.groupsOfInstance.has(id));
  const stranded = topology.inventory.instances
    .filter((instance) => isLost(instance) && !instance.pinned)
    .toSorted((a, b) => urgency(b) - urgency(a));
  return [...new Set(stranded.map(({ nodeId }) => nodeId ?? ''))].map((id) => ({ kind: 'node', id }));
}

function failingIn(entity: EntityRef, { workload }: ConditionEntity, topology: Topology): EntityRef[] {
  if (entity.kind === 'instance') return [entity];
  return instancesIn(workload === '' ? entity : { kind: 'workload', id: workload }, topology)
    .filter((instance) => !isInstanceReady(instance))
    .map(({ id }) => ({ kind: 'instance', id }));
}

function runningOf({ cause, causes, playbook, topology, maxItems, without }: PlaybookSelectorInput): EntityRef[] {
  const isOne = cause.entity.kind === 'instance';
  return (isOne ? instancesWithSameCause(cause, causes, playbook, topology) : instancesIn(cause.entity, topology))
    .filter(({ id, state }) => state === 'running' && !without?.has(`instance/${id}`))
    .slice(0, maxItems)
    .map(({ id }) => ({ kind: 'instance', id }));
}

function stoppedIn(location: EntityRef, topology: Topology): Instance[] {
  return instancesIn(location, topology).filter(
    ({ nodeId, state, stoppedBy }) =>
      state === 'stopped' && stoppedBy !== 'operator' && topology.nodes.get(nodeId ?? '')?.state === 'ready',
  );
}

/**
 * The cause's instance and its peers with the same diagnosis. A replica group member is returned alone, because the
 * others must keep the quorum.
 */
function instancesWithSameCause(
  cause: RankedCause,
  causes: readonly RankedCause[],
  { trigger }: Playbook,
  { instances, groupsOfInstance }: Topology,
): Instance[] {
  const own = instances.get(cause.entity.id);
  if (own === undefined || groupsOfInstance.has(own.id)) return own === undefined ? [] : [own];
  return causes
    .filter(({ kind, confidence }) => kind === cause.kind && confidence >= trigger.minConfidence)
    .flatMap(({ entity }) => instances.get(entity.id) ?? [])
    .filter(({ workloadId }) => workloadId === own.workloadId);
}

/**
 * Selects which unhealthy instances to restart now. Running ones are restarted in a small batch first, because they may
 * share a cause that a restart cannot fix (docs/adr/0018).
 */
function smallGroup(unhealthy: readonly Instance[], from: PlaybookSelectorInput): EntityRef[] {
  const { cause, topology, atOnce, without } = from;
  const running = unhealthy.find(({ state, networkAttached }) => state === 'running' && networkAttached);
  if (running === undefined) return startable(unhealthy, from);
  const most = concurrentRestartsMax(topology.instancesOfWorkload.get(running.workloadId) ?? []);
  // If only one replica may restart at a time, select the diagnosed one. Each replica then gets its own plan, so that
  // one denial does not block the rest.
  if (most === 1) return [cause.entity];
  // The diagnosis may still list replicas that were just restarted, so the unready and the longest-running go first.
  const unreadyFirst = unhealthy
    .filter(({ id }) => !without?.has(`instance/${id}`))
    .toSorted(
      (a, b) =>
        Number(isInstanceReady(a)) - Number(isInstanceReady(b)) ||
        (a.startedAtMs ?? 0) - (b.startedAtMs ?? 0) ||
        (a.id < b.id ? -1 : 1),
    );
  return startable(unreadyFirst.slice(0, Math.min(most, atOnce)), from);
}

/** Stopped instances of a workload that has fewer running replicas than desired. */
function stoppedButDesired(workloadId: string, { instancesOfWorkload, workloads }: Topology): Instance[] {
  const members = instancesOfWorkload.get(workloadId) ?? [];
  const stopped = members.filter(({ state }) => state === 'stopped');
  const missed = (workloads.get(workloadId)?.desired ?? 0) - (members.length - stopped.length);
  return missed > 0 ? stopped.filter(({ stoppedBy }) => stoppedBy !== 'operator') : [];
}

/**
 * The instances to start now: those whose dependencies are up. Members of replica groups without quorum start all at
 * once, because they only help together.
 */
function startable(stopped: readonly Instance[], { topology, atOnce, without }: PlaybookSelectorInput): EntityRef[] {
  const able = stopped.filter(({ workloadId }) => findMissingDependency(topology, workloadId) === null);
  const inOrder = (able.length > 0 ? able : stopped)
    .filter(({ id }) => !without?.has(`instance/${id}`))
    .toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const needed = inOrder.filter(({ id }) =>
    (topology.groupsOfInstance.get(id) ?? []).some((group) => inSyncCountOf(group, topology) < group.quorum),
  );
  const chosen = needed.length > 0 ? needed : inOrder.slice(0, atOnce);
  return chosen.map(({ id }): EntityRef => ({ kind: 'instance', id }));
}

/** Scalable workloads that would lose more than half of their replicas if a ready node were drained. */
function mostlyOn(
  nodeId: string,
  { nodes, instancesOfNode, instancesOfWorkload, groupsOfInstance }: Topology,
): EntityRef[] {
  if (nodes.get(nodeId)?.state !== 'ready') return [];
  const movable = (instancesOfNode.get(nodeId) ?? []).filter(({ id, pinned }) => !pinned && !groupsOfInstance.has(id));
  return [...Map.groupBy(movable, ({ workloadId }) => workloadId)]
    .filter(([id, there]) => 2 * there.length > (instancesOfWorkload.get(id)?.length ?? 0))
    .map(([id]) => ({ kind: 'workload', id }));
}

function aloneIn(location: EntityRef, topology: Topology): EntityRef[] {
  const there = instancesIn(location, topology);
  const ids = new Set(there.map(({ id }) => id));
  return [...new Set(there.map(({ workloadId }) => workloadId))]
    .filter((id) => (topology.instancesOfWorkload.get(id) ?? []).every((one) => ids.has(one.id)))
    .map((id): EntityRef => ({ kind: 'workload', id }));
}

function movableOn(nodeId: string, { topology, playbook, maxItems, passesChecks }: PlaybookSelectorInput): EntityRef[] {
  const hasData = ({ id, workloadId, volumes }: Instance) =>
    topology.groupsOfInstance.has(id) ||
    Boolean(volumes?.length) ||
    workloadHoldsData(topology.workloads.get(workloadId));
  return (topology.instancesOfNode.get(nodeId) ?? [])
    .filter((one) => isInstanceReady(one) && leavesCordonedNode(one) && !hasData(one))
    .map(({ id }): EntityRef => ({ kind: 'instance', id }))
    .filter((one) => entityMatchesRoles(playbook.trigger.roles, one, topology) && (passesChecks?.(one) ?? true))
    .slice(0, maxItems);
}

function oldestOf(workloadId: string, { instancesOfWorkload }: Topology): EntityRef[] {
  const byAge = (instancesOfWorkload.get(workloadId) ?? []).toSorted(
    (a, b) => (a.startedAtMs ?? 0) - (b.startedAtMs ?? 0),
  );
  return byAge.slice(0, 1).map(({ id }) => ({ kind: 'instance', id }));
}

function outdatedOf(workloadId: string, { workloads, instancesOfWorkload }: Topology): EntityRef[] {
  const wanted = workloads.get(workloadId)?.version;
  const last = instancesOfWorkload
    .get(workloadId)
    ?.findLast(
      ({ version, state }) => version !== null && version !== wanted && ['pending', 'crash-looping'].includes(state),
    );
  return last === undefined ? [] : [{ kind: 'instance', id: last.id }];
}

function groupsLed(here: ConditionEntity, topology: Topology): EntityRef[] {
  if (here.kind === 'replica-group') return [{ kind: 'replica-group', id: here.id }];
  const ids = new Set(
    here.kind === 'node' ? (topology.instancesOfNode.get(here.id) ?? []).map((instance) => instance.id) : [here.id],
  );
  return topology.inventory.replicaGroups
    .filter((group) => group.leaderId !== null && ids.has(group.leaderId))
    .map(({ id }) => ({ kind: 'replica-group', id }));
}

/**
 * Whether an entity has one of the roles, through its own workload or, for a node, zone or site, through an instance on
 * it.
 */
export function entityMatchesRoles(
  roles: readonly WorkloadRole[] | null,
  entity: EntityRef,
  topology: Topology,
): boolean {
  if (roles === null) return true;
  if (entity.kind === 'node' || entity.kind === 'zone' || entity.kind === 'site') {
    const carried = instancesIn(entity, topology);
    return carried.some(({ id }) => entityMatchesRoles(roles, { kind: 'instance', id }, topology));
  }
  const role = topology.workloads.get(new ConditionEntity(entity, topology).workload)?.role;
  return role !== undefined && roles.includes(role);
}
