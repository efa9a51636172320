import type { EntityRef } from '../../model/entity.ts';
import type { ReplicaGroup } from '../../model/inventory.ts';
import { stated } from '../../model/statement.ts';
import { isRuntime } from '../monitor/match-members.ts';
import { isSilent } from '../monitor/monitor.ts';
import { inSyncOf } from '../monitor/needs.ts';
import { tellsOf } from '../monitor/owners.ts';
import { groupsOfQueue } from '../monitor/topology.ts';
import { unmatchedMembers } from '../monitor/unmatched-members.ts';
import { type ConditionFacts, instanceIn, NoData, topologyIn } from './condition-facts.ts';

/**
 * The replica groups of an entity; an empty list only where it is known to be in none.
 * @throws NoData where it could be in a group that it is not matched to, or the engine's report is out of date
 */
export function groupsOf(facts: ConditionFacts, entity: EntityRef): readonly ReplicaGroup[] {
  for (const id of instancesUnder(facts, entity)) {
    const doubt = unmatchedMembers(facts.monitor).find(({ suspects }) => suspects.has(id));
    if (doubt !== undefined && (doubt.members === null || groupsOfUnmatched(facts, id).length > 0))
      throw new NoData(stated('membership-unknown', { entity: id, source: doubt.by }));
  }
  return reportedGroups(facts, entity);
}

/**
 * Whether something holds for every group that an entity is in, or could be in. Where it fails only for one that it could
 * be in, the answer is unknown.
 */
export function inEveryGroup(facts: ConditionFacts, entity: EntityRef, holds: (group: ReplicaGroup) => boolean) {
  if (!reportedGroups(facts, entity).every(holds)) return false;
  for (const id of instancesUnder(facts, entity)) {
    for (const { by, members, suspects } of unmatchedMembers(facts.monitor)) {
      if (!suspects.has(id)) continue;
      if (members === null || !current(facts, groupsOfUnmatched(facts, id)).every(holds))
        throw new NoData(stated('membership-unknown', { entity: id, source: by }));
    }
  }
  return true;
}

export const isWhole = (facts: ConditionFacts, entity: EntityRef): boolean =>
  inEveryGroup(
    facts,
    entity,
    (group) =>
      group.hiddenBy === undefined &&
      !group.isRecovering &&
      inSyncOf(group, topologyIn(facts)) === group.members.length &&
      !group.partitions?.underReplicated,
  );

/** That an engine reports nothing wrong with an entity means nothing while it does not answer, or has not since a start. */
export function expectReporting({ monitor, topology, nowMs }: ConditionFacts, entity: EntityRef): void {
  const startedAtMs = (entity.kind === 'instance' ? topology?.instances.get(entity.id)?.startedAtMs : null) ?? 0;
  const isIt = ({ kind, id }: EntityRef) => kind === entity.kind && id === entity.id;
  for (const engine of monitor.integrations) {
    const last = monitor.parts.get(engine.name);
    if (last === undefined || engine.trust !== 'engine' || isRuntime(engine)) continue;
    const knows = tellsOf(last.part, entity) || last.part.identities?.some((one) => isIt(one.entity));
    if (knows && (isSilent(monitor, engine.name, nowMs) || last.observedAtMs <= startedAtMs))
      throw new NoData(stated('engine-not-reporting', { source: engine.name, silentMs: nowMs - last.observedAtMs }));
  }
}

function instancesUnder(facts: ConditionFacts, { kind, id }: EntityRef): string[] {
  const { instancesOfWorkload, instancesOfNode } = topologyIn(facts);
  if (kind === 'instance') return [instanceIn(facts, id).id];
  const under = kind === 'workload' ? instancesOfWorkload.get(id) : kind === 'node' ? instancesOfNode.get(id) : [];
  return (under ?? []).map((one) => one.id);
}

function reportedGroups(facts: ConditionFacts, entity: EntityRef): readonly ReplicaGroup[] {
  const topology = topologyIn(facts);
  const instances = instancesUnder(facts, entity);
  for (const id of instances) expectReporting(facts, { kind: 'instance', id });
  const groups = [
    ...instances.flatMap((id) => topology.groupsOfInstance.get(id) ?? []),
    ...(entity.kind === 'replica-group' ? [topology.groups.get(entity.id) ?? []].flat() : []),
    ...(entity.kind === 'queue' ? groupsOfQueue(topology, entity.id) : []),
  ];
  if (groups.length + instances.length === 0) throw new NoData(stated('in-no-replica-group', { entity: entity.id }));
  return current(facts, [...new Set(groups)]);
}

function groupsOfUnmatched(facts: ConditionFacts, instanceId: string): ReplicaGroup[] {
  const { groupsOfInstance } = topologyIn(facts);
  const { aliases } = facts.monitor;
  return unmatchedMembers(facts.monitor)
    .filter(({ suspects }) => suspects.has(instanceId))
    .flatMap(({ by, members }) => (members ?? []).map(({ id }) => aliases.get(by)?.get(`instance/${id}`) ?? id))
    .flatMap((id) => groupsOfInstance.get(id) ?? []);
}

function current(facts: ConditionFacts, groups: readonly ReplicaGroup[]): readonly ReplicaGroup[] {
  for (const { id } of groups) expectReporting(facts, { kind: 'replica-group', id });
  return groups;
}
