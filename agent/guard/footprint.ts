import type { ActionSpec } from '../../model/actions.ts';
import { resourceScopesOf } from '../../model/changes/revertible-change.ts';
import { flatMap } from '../../model/collections/flat-map.ts';
import type { EntityRef } from '../../model/entity.ts';
import { entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Footprint } from '../../model/plan.ts';
import { isWrittenAction } from '../../model/plans/written-steps.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { entityRevisionOf } from '../monitor/generation.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { consumerWorkloadsOf } from './disruption.ts';
import { effectsOf, isSubject } from './effects.ts';

/**
 * Stands for an instance's revision in a written repair, whose target may restart while the approver reads. A command is bound
 * to its container by a revision of its own, which the engine checks.
 */
const anyRun = 'any run';

/**
 * Records the cluster state that a plan depends on, so that a later change can invalidate the plan. It covers each
 * target's spec, role and leader, the members of affected replica groups, and the instances on target nodes. Metrics
 * and the workload's other replicas may change freely.
 */
export function planFootprintOf(actions: readonly ActionSpec[], inventory: Inventory): Footprint {
  const effects = effectsOf(actions, inventory);
  const subjects = effects.filter(isSubject).map(({ entity }) => entity);
  const isWritten = actions.some(({ name }) => isWrittenAction(name));
  const revisionOf = (entity: EntityRef) =>
    isWritten && entity.kind === 'instance' ? anyRun : entityRevisionOf(entity, inventory);
  const targets = new Map(subjects.map((entity) => [entityKey(entity), revisionOf(entity)]));
  const touched = effects.map(({ entity }) => entity);
  return {
    clusterId: inventory.clusterId,
    targets: Object.fromEntries([...targets].sort(([a], [b]) => (a < b ? -1 : 1))),
    members: sorted([...peersOf(touched, inventory), ...replicasOf(touched, inventory)]),
    bound: boundOf(subjects, inventory),
  };
}

function boundOf(targets: readonly EntityRef[], inventory: Inventory): string[] {
  const nodes = targets.filter(({ kind }) => kind === 'node');
  return sorted([...replicasOf(targets, inventory), ...nodes.flatMap((node) => instancesBehind(node, inventory))]);
}

/** Members of the replica groups that the targets belong to. */
function replicasOf(targets: readonly EntityRef[], inventory: Inventory): string[] {
  const touched = new Set(flatMap(targets, (target) => instancesBehind(target, inventory)));
  const groups = inventory.replicaGroups.filter((group) => group.members.some((one) => touched.has(one.instanceId)));
  return flatMap(groups, (group) => group.members.map((member) => member.instanceId));
}

/** Instances of the workloads that the targets belong to. */
function peersOf(targets: readonly EntityRef[], inventory: Inventory): string[] {
  const index = indexInventory(inventory);
  const touched = flatMap(targets, (target) => instancesBehind(target, inventory));
  const workloadIds = new Set(touched.map((id) => index.instances.get(id)?.workloadId ?? ''));
  return flatMap(workloadIds, (id) => index.instancesOfWorkload.get(id) ?? []).map((peer) => peer.id);
}

function sorted(ids: readonly string[]): string[] {
  return [...new Set(ids)].sort();
}

function instancesBehind(target: EntityRef, inventory: Inventory): string[] {
  const index = indexInventory(inventory);
  const ids = (instances: readonly { readonly id: string }[] | undefined) => (instances ?? []).map((one) => one.id);
  switch (target.kind) {
    case 'instance':
      return [target.id];
    case 'node':
      return ids(index.instancesOfNode.get(target.id));
    case 'workload':
      return ids(index.instancesOfWorkload.get(target.id));
    case 'replica-group':
      return (index.groups.get(target.id)?.members ?? []).map((member) => member.instanceId);
    case 'queue':
      return consumerWorkloadsOf(target.id, inventory).flatMap((id) => ids(index.instancesOfWorkload.get(id)));
    case 'job':
      return ids(index.instancesOfWorkload.get(index.jobs.get(target.id)?.workloadId ?? ''));
    case 'cluster':
    case 'site':
    case 'zone':
    case 'node-group':
      return [];
    case 'resource':
      return resourceScopesOf(inventory, target)
        .flatMap(({ affectedIds }) => affectedIds)
        .flatMap((id) => ids(index.instancesOfWorkload.get(id)));
    default:
      target.kind satisfies never;
      return [];
  }
}

/**
 * Describes how the state that a plan depends on has changed since planning; null if it has not.
 * @param actedOn targets that the plan itself has acted on, so that changes to them are expected
 */
export function describeFootprintChange(
  footprint: Footprint,
  inventory: Inventory,
  actedOn: ReadonlySet<string> = new Set(),
): Statement | null {
  if (footprint.clusterId !== inventory.clusterId) {
    return statement('other-cluster', { cluster: inventory.clusterId, planned: footprint.clusterId });
  }
  const targets = Object.keys(footprint.targets).map(parseKey);
  for (const target of targets) {
    const key = entityKey(target);
    const before = footprint.targets[key]!;
    const now = entityRevisionOf(target, inventory);
    const isSame = before === anyRun ? now !== 'gone' : before === now;
    if (!isSame && !actedOn.has(key)) return statement('target-changed', { target: key, before, now });
  }
  if (actedOn.size > 0) return null;
  const now = boundOf(targets, inventory);
  const { bound: before = now } = footprint;
  const gone = before.filter((id) => !now.includes(id));
  const added = now.filter((id) => !before.includes(id));
  return gone.length + added.length === 0 ? null : statement('members-changed', { gone, come: added });
}

/** The inverse of `entityKey`. An id may contain a slash, but a kind never does. */
function parseKey(key: string): EntityRef {
  const slash = key.indexOf('/');
  return { kind: key.slice(0, slash) as EntityRef['kind'], id: key.slice(slash + 1) };
}
