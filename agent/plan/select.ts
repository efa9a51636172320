import type { EntityKey, EntityKind, EntityRef } from '../../model/entity.ts';
import type { RankedCause } from '../../model/incident.ts';
import { type Instance, isReady, type WorkloadRole } from '../../model/inventory.ts';
import { lostFailureDomain } from '../monitor/lost-domain.ts';
import { inSyncOf, lackOf } from '../monitor/needs.ts';
import { restartGroupMax } from '../monitor/shared-cause.ts';
import type { Topology } from '../monitor/topology.ts';
import { consumersOf, producersOf, queuesReadBy, queuesWrittenBy } from '../monitor/topology.ts';
import { EntityValue } from './condition-facts.ts';
import { entitiesNamed } from './named.ts';
import type { Playbook } from './playbook.ts';
import type { Selector } from './playbook-schema.ts';
import { changedObject } from './reverts.ts';

export interface Selection {
  readonly cause: RankedCause;
  readonly causes: readonly RankedCause[];
  readonly playbook: Playbook;
  readonly topology: Topology;
  /** How many instances may be started at once now. */
  readonly atOnce: number;
  readonly maxItems: number;
  /** For the selector `suspect`. */
  readonly suspect?: EntityRef | undefined;
  /** For the selector `named`. */
  readonly name?: string | undefined;
  /** Instances that are blocked, and take no place in a group. */
  readonly without?: ReadonlySet<EntityKey> | undefined;
}

/** The entities of a kind that a selector finds, in the order of their ids unless it ranks them. */
export function selectEntities(selector: Selector, kind: EntityKind, from: Selection): EntityRef[] {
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

function idsOf(selector: Exclude<Selector, 'named' | 'suspect'>, from: Selection): EntityRef[] {
  const { cause, causes, playbook, topology } = from;
  const here = new EntityValue(cause.entity, topology);
  switch (selector) {
    case 'cause':
      return [cause.entity];
    case 'causes':
      return causes
        .filter((one) => playbook.trigger.causes.includes(one.kind) && one.confidence >= playbook.trigger.minConfidence)
        .filter((one) => fitsRoles(playbook.trigger.roles, one.entity, topology))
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
        .filter((entity) => fitsRoles(playbook.trigger.roles, entity, topology));
    case 'ill-together':
      return smallGroup(illWith(cause, causes, playbook, topology), from);
    case 'stopped-there':
      return startable(stoppedIn(cause.entity, topology), from);
    case 'down-together':
      return startable(missedOf(here.workload, topology), from);
    case 'workloads-there':
      return workloadsAffected(cause.entity, topology)
        .map((id): EntityRef => ({ kind: 'workload', id }))
        .filter((entity) => fitsRoles(playbook.trigger.roles, entity, topology));
    case 'alone-there': {
      const there = instancesIn(placeOf(cause.entity, here), topology);
      const ids = new Set(there.map(({ id }) => id));
      return [...new Set(there.map(({ workloadId }) => workloadId))]
        .filter((id) => (topology.instancesOfWorkload.get(id) ?? []).every((one) => ids.has(one.id)))
        .map((id): EntityRef => ({ kind: 'workload', id }));
    }
    case 'mostly-there':
      return mostlyOn(here.node, topology).slice(0, from.maxItems);
    case 'nodes-down':
      return nodesDown(placeOf(cause.entity, here), topology).slice(0, from.maxItems);
    case 'failing':
      return failingIn(cause.entity, here, topology).slice(0, from.maxItems);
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
      return changedObject(cause, topology.inventory);
    case 'cluster':
      return [{ kind: 'cluster', id: topology.inventory.clusterId }];
  }
}

/** The workloads in a place. A site buffers what it produces while it is unreachable, and then floods the consumers elsewhere. */
function workloadsAffected(place: EntityRef, topology: Topology): string[] {
  const there = instancesIn(place, topology).map(({ workloadId }) => workloadId);
  if (place.kind !== 'site') return there;
  const fed = there.flatMap((id) => queuesWrittenBy(topology, id)).flatMap(({ id }) => consumersOf(topology, id));
  return [...there, ...fed.map(({ id }) => id)];
}

/** The zone or site of a cause, or its node. */
function placeOf(entity: EntityRef, { node }: EntityValue): EntityRef {
  return entity.kind === 'zone' || entity.kind === 'site' ? entity : { kind: 'node', id: node };
}

/** Instances on a node, or on the nodes of a zone or site. */
function instancesIn(place: EntityRef, { inventory, nodes, instancesOfWorkload }: Topology): readonly Instance[] {
  if (place.kind === 'workload') return instancesOfWorkload.get(place.id) ?? [];
  if (place.kind === 'node') return inventory.instances.filter(({ nodeId }) => nodeId === place.id);
  const zones = inventory.zones.filter(({ id, siteId }) => (place.kind === 'site' ? siteId : id) === place.id);
  const ids = new Set(zones.map(({ id }) => id));
  return inventory.instances.filter(({ nodeId }) => ids.has(nodes.get(nodeId ?? '')?.zoneId ?? ''));
}

/** The lost node or zone that a place is part of. Nodes with a workload's last replica, or with members of replica groups, come first. */
function nodesDown(place: EntityRef, topology: Topology): EntityRef[] {
  const lost = lostFailureDomain(topology.inventory);
  const isLost = ({ nodeId }: Instance) => lost.has(nodeId ?? '');
  if (!instancesIn(place, topology).some(isLost)) return [];
  const urgency = ({ id, workloadId }: Instance) =>
    2 * Number(topology.instancesOfWorkload.get(workloadId)?.every(isLost)) + Number(topology.groupsOfInstance.has(id));
  const stranded = topology.inventory.instances
    .filter((instance) => isLost(instance) && !instance.pinned)
    .toSorted((a, b) => urgency(b) - urgency(a));
  return [...new Set(stranded.map(({ nodeId }) => nodeId ?? ''))].map((id) => ({ kind: 'node', id }));
}

function failingIn(entity: EntityRef, { workload }: EntityValue, topology: Topology): EntityRef[] {
  if (entity.kind === 'instance') return [entity];
  return instancesIn(workload === '' ? entity : { kind: 'workload', id: workload }, topology)
    .filter((instance) => !isReady(instance))
    .map(({ id }) => ({ kind: 'instance', id }));
}

function stoppedIn(place: EntityRef, topology: Topology): Instance[] {
  return instancesIn(place, topology).filter(
    ({ nodeId, state, stoppedBy }) =>
      state === 'stopped' && stoppedBy !== 'operator' && topology.nodes.get(nodeId ?? '')?.state === 'ready',
  );
}

/** The instance of a cause, and its peers that have the same; one of a replica group is alone, for the others hold the group up. */
function illWith(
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

/** Replicas that run and do not serve may share a cause that no restart reaches: a small group goes first (docs/adr/0049). */
function smallGroup(ill: readonly Instance[], from: Selection): EntityRef[] {
  const { cause, topology, atOnce, without } = from;
  const running = ill.find(({ state, networkAttached }) => state === 'running' && networkAttached);
  if (running === undefined) return startable(ill, from);
  const most = restartGroupMax(topology.instancesOfWorkload.get(running.workloadId) ?? []);
  // Each cause then has a plan of its own, so a replica that is refused holds up no other.
  if (most === 1) return [cause.entity];
  // The diagnosis still names those that have just recovered.
  const unreadyFirst = ill
    .filter(({ id }) => !without?.has(`instance/${id}`))
    .toSorted((a, b) => Number(isReady(a)) - Number(isReady(b)) || (a.id < b.id ? -1 : 1));
  return startable(unreadyFirst.slice(0, Math.min(most, atOnce)), from);
}

/** Stopped instances of a workload, where fewer run than should. */
function missedOf(workloadId: string, { instancesOfWorkload, workloads }: Topology): Instance[] {
  const members = instancesOfWorkload.get(workloadId) ?? [];
  const stopped = members.filter(({ state }) => state === 'stopped');
  const missed = (workloads.get(workloadId)?.desired ?? 0) - (members.length - stopped.length);
  return missed > 0 ? stopped.filter(({ stoppedBy }) => stoppedBy !== 'operator') : [];
}

/** Those to start now: what lacks nothing that it needs, and of replica groups without a quorum all, for only together they help. */
function startable(stopped: readonly Instance[], { topology, atOnce, without }: Selection): EntityRef[] {
  const able = stopped.filter(({ workloadId }) => lackOf(topology, workloadId) === null);
  const inOrder = (able.length > 0 ? able : stopped)
    .filter(({ id }) => !without?.has(`instance/${id}`))
    .toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const needed = inOrder.filter(({ id }) =>
    (topology.groupsOfInstance.get(id) ?? []).some((group) => inSyncOf(group, topology) < group.quorum),
  );
  const chosen = needed.length > 0 ? needed : inOrder.slice(0, atOnce);
  return chosen.map(({ id }): EntityRef => ({ kind: 'instance', id }));
}

/** Workloads that a drain of a ready node would leave with less than half of their replicas, and that can be scaled. */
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

function groupsLed(here: EntityValue, topology: Topology): EntityRef[] {
  if (here.kind === 'replica-group') return [{ kind: 'replica-group', id: here.id }];
  const ids = new Set(
    here.kind === 'node' ? (topology.instancesOfNode.get(here.id) ?? []).map((instance) => instance.id) : [here.id],
  );
  return topology.inventory.replicaGroups
    .filter((group) => group.leaderId !== null && ids.has(group.leaderId))
    .map(({ id }) => ({ kind: 'replica-group', id }));
}

/** Whether an entity does one of the roles: by its own workload, or by an instance that a node, zone or site carries. */
export function fitsRoles(roles: readonly WorkloadRole[] | null, entity: EntityRef, topology: Topology): boolean {
  if (roles === null) return true;
  if (entity.kind === 'node' || entity.kind === 'zone' || entity.kind === 'site') {
    const carried = instancesIn(entity, topology);
    return carried.some(({ id }) => fitsRoles(roles, { kind: 'instance', id }, topology));
  }
  const role = topology.workloads.get(new EntityValue(entity, topology).workload)?.role;
  return role !== undefined && roles.includes(role);
}
