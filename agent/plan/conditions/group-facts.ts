import type { EntityRef } from '../../../model/entity.ts';
import type { ReplicaGroup } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import { inSyncCountOf } from '../../monitor/dependencies.ts';
import { isInstanceManagingEngine } from '../../monitor/match-members.ts';
import { isSourceSilent } from '../../monitor/monitor.ts';
import { snapshotListsEntity } from '../../monitor/owners.ts';
import { replicaGroupsOfQueue } from '../../monitor/topology.ts';
import { unmatchedMembers } from '../../monitor/unmatched-members.ts';
import { NoDataError, type PlaybookConditionFacts, requireInstance, requireTopology } from './condition-facts.ts';

/**
 * The replica groups of an entity; empty only if it is known to be in none.
 * @throws NoDataError if its group membership is uncertain, or the engine's report is stale
 */
export function replicaGroupsOfEntity(facts: PlaybookConditionFacts, entity: EntityRef): readonly ReplicaGroup[] {
  for (const id of instancesUnder(facts, entity)) {
    const doubt = unmatchedMembers(facts.monitor).find(({ suspects }) => suspects.has(id));
    if (doubt !== undefined && (doubt.members === null || groupsOfUnmatched(facts, id).length > 0))
      throw new NoDataError(statement('membership-unknown', { entity: id, source: doubt.by }));
  }
  return reportedGroups(facts, entity);
}

/**
 * Whether a predicate is true for every replica group of an entity.
 * @throws NoDataError if it is false only for a group whose membership is uncertain
 */
export function isTrueForEveryReplicaGroup(
  facts: PlaybookConditionFacts,
  entity: EntityRef,
  holds: (group: ReplicaGroup) => boolean,
) {
  if (!reportedGroups(facts, entity).every(holds)) return false;
  for (const id of instancesUnder(facts, entity)) {
    for (const { by, members, suspects } of unmatchedMembers(facts.monitor)) {
      if (!suspects.has(id)) continue;
      if (members === null || !requireFresh(facts, groupsOfUnmatched(facts, id)).every(holds))
        throw new NoDataError(statement('membership-unknown', { entity: id, source: by }));
    }
  }
  return true;
}

export const isFullyInSync = (facts: PlaybookConditionFacts, entity: EntityRef): boolean =>
  isTrueForEveryReplicaGroup(
    facts,
    entity,
    (group) =>
      group.hiddenBy === undefined &&
      !group.isRecovering &&
      inSyncCountOf(group, requireTopology(facts)) === group.members.length &&
      !group.partitions?.underReplicated,
  );

/**
 * Throws if the entity's engine is unreachable or has not reported since the entity started. Without a report, the
 * absence of faults does not mean that the entity is healthy.
 */
export function requireEngineReporting({ monitor, topology, nowMs }: PlaybookConditionFacts, entity: EntityRef): void {
  const startedAtMs = (entity.kind === 'instance' ? topology?.instances.get(entity.id)?.startedAtMs : null) ?? 0;
  const isIt = ({ kind, id }: EntityRef) => kind === entity.kind && id === entity.id;
  for (const engine of monitor.integrations) {
    const last = monitor.parts.get(engine.name);
    if (last === undefined || engine.trust !== 'engine' || isInstanceManagingEngine(engine)) continue;
    const knows = snapshotListsEntity(last.part, entity) || last.part.identities?.some((one) => isIt(one.entity));
    if (knows && (isSourceSilent(monitor, engine.name, nowMs) || last.observedAtMs <= startedAtMs))
      throw new NoDataError(
        statement('engine-not-reporting', { source: engine.name, silentMs: nowMs - last.observedAtMs }),
      );
  }
}

function instancesUnder(facts: PlaybookConditionFacts, { kind, id }: EntityRef): string[] {
  const { instancesOfWorkload, instancesOfNode } = requireTopology(facts);
  if (kind === 'instance') return [requireInstance(facts, id).id];
  const under = kind === 'workload' ? instancesOfWorkload.get(id) : kind === 'node' ? instancesOfNode.get(id) : [];
  return (under ?? []).map((one) => one.id);
}

function reportedGroups(facts: PlaybookConditionFacts, entity: EntityRef): readonly ReplicaGroup[] {
  const topology = requireTopology(facts);
  const instances = instancesUnder(facts, entity);
  for (const id of instances) requireEngineReporting(facts, { kind: 'instance', id });
  const groups = [
    ...instances.flatMap((id) => topology.groupsOfInstance.get(id) ?? []),
    ...(entity.kind === 'replica-group' ? [topology.groups.get(entity.id) ?? []].flat() : []),
    ...(entity.kind === 'queue' ? replicaGroupsOfQueue(topology, entity.id) : []),
  ];
  if (groups.length + instances.length === 0)
    throw new NoDataError(statement('in-no-replica-group', { entity: entity.id }));
  return requireFresh(facts, [...new Set(groups)]);
}

function groupsOfUnmatched(facts: PlaybookConditionFacts, instanceId: string): ReplicaGroup[] {
  const { groupsOfInstance } = requireTopology(facts);
  const { aliases } = facts.monitor;
  return unmatchedMembers(facts.monitor)
    .filter(({ suspects }) => suspects.has(instanceId))
    .flatMap(({ by, members }) => (members ?? []).map(({ id }) => aliases.get(by)?.get(`instance/${id}`) ?? id))
    .flatMap((id) => groupsOfInstance.get(id) ?? []);
}

function requireFresh(facts: PlaybookConditionFacts, groups: readonly ReplicaGroup[]): readonly ReplicaGroup[] {
  for (const { id } of groups) requireEngineReporting(facts, { kind: 'replica-group', id });
  return groups;
}
