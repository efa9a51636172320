import type { ActionSpec } from '../../../model/actions.ts';
import type { Instance, ReplicaGroup } from '../../../model/inventory.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { Topology } from '../../monitor/topology.ts';

/**
 * Describes the replicas that a plan brings back; null if none. This shows the benefit of a plan that restores
 * redundancy but saves no SLO time.
 */
export function describeRestoredCapacity(
  actions: readonly ActionSpec[],
  topology: Topology,
  unhealthy: ReadonlySet<string>,
): Statement | null {
  const back = new Set(actions.flatMap((action) => revivedBy(action, topology)).filter(({ id }) => unhealthy.has(id)));
  const ids = new Set([...back].map(({ id }) => id));
  const groups = topology.inventory.replicaGroups.flatMap((group) => restoredReplicas(group, ids));
  if (groups.length > 0) return statement('each', { all: groups });
  const workloads = Map.groupBy(back, ({ workloadId }) => workloadId);
  const gains = [...workloads].map(([id, own]) => {
    const members = topology.instancesOfWorkload.get(id) ?? [];
    const now = members.filter((instance) => !unhealthy.has(instance.id)).length;
    const then = now + own.length;
    const desired = Math.max(topology.workloads.get(id)?.desired ?? 0, then);
    return statement('instances-back', { id, desired, now, then });
  });
  return gains.length === 0 ? null : statement('each', { all: gains });
}

/** Instances that are running after an action, whatever their previous state. */
function revivedBy({ name, target }: ActionSpec, topology: Topology): readonly Instance[] {
  switch (name) {
    case 'instance.restart':
    case 'instance.start':
    case 'instance.reconnect-network':
      return [topology.instances.get(target.id) ?? []].flat();
    case 'node.reboot':
      return topology.instancesOfNode.get(target.id) ?? [];
    default:
      return [];
  }
}

/** Describes the replicas of a group that would be back in sync; empty if none. */
function restoredReplicas({ id, members, quorum }: ReplicaGroup, back: ReadonlySet<string>): Statement[] {
  const inSync = members.filter((member) => member.online && member.inSync).length;
  const then = members.filter((member) => back.has(member.instanceId) || (member.online && member.inSync)).length;
  return then === inSync ? [] : [statement('copies-back', { id, members: members.length, quorum, inSync, then })];
}
