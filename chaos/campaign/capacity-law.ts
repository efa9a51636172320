import type { ActionSpec } from '../../model/actions.ts';
import { instancesOf, isHealthy } from '../../sim/cluster/instances.ts';
import type { ClusterState } from '../../sim/cluster/state.ts';
import type { World } from '../../sim/world.ts';

/** Facts may be this old by right: what broke within it could not have been known, ms. */
const unknowableMs = 30_000;
/** What is read for a decision shows an end that is as old as this, ms. */
const seenWithinMs = 5_000;

/**
 * What an action would break on the true cluster, or null. Null also while the view is false or something has just
 * broken: then nobody could have known.
 */
export function takesTooMuch(world: World, spec: ActionSpec): string | null {
  if (viewIsFalse(world, unknowableMs)) return null;
  const { state } = world;
  const taken = healthyTaken(state, spec);
  if (taken.size === 0) return null;
  for (const group of state.groups.values()) {
    const left = [...group.inSync].filter((id) => !taken.has(id)).length;
    const touches = group.members.some((member) => taken.has(member.instanceId));
    if (touches && left < group.quorum)
      return `would leave ${left} in-sync members in ${group.id}; its quorum is ${group.quorum}`;
  }
  return null;
}

/** What a start would lack on the true cluster, or null: a leaf whose root is down only fails again. */
export function lacksItsRoot(world: World, { name, target }: ActionSpec): string | null {
  if (name !== 'instance.restart' && name !== 'instance.start') return null;
  const { queues, instances, workloads } = world.state;
  const instance = instances.get(target.id);
  if (instance?.state !== 'stopped' || viewIsFalse(world, seenWithinMs)) return null;
  const { consumes, produces } = workloads.get(instance.workloadId)!.spec;
  const broken = [...queues.values()].find(
    ({ id, group }) => (id === consumes || id === produces) && group !== null && group.inSync.size < group.quorum,
  );
  return broken === undefined ? null : `starts an instance that depends on ${broken.group!.id}, which has no quorum`;
}

function viewIsFalse({ truth, clock }: World, unknowableMs: number): boolean {
  const nowMs = clock.nowMs();
  return truth.faults.some(({ fault, state }) => {
    if (state === 'live' && fault.kind.startsWith('telemetry')) return true;
    return fault.atMs <= nowMs && fault.atMs > nowMs - unknowableMs;
  });
}

/** Healthy instances that the action takes down. A rollback counts whole: a member that is ready may not be in sync. */
function healthyTaken(state: ClusterState, spec: ActionSpec): Set<string> {
  const { id } = spec.target;
  const hit = (() => {
    switch (spec.name) {
      case 'instance.restart':
      case 'instance.stop':
        return [...state.instances.values()].filter((instance) => instance.id === id);
      case 'node.drain':
      case 'node.reboot':
      case 'node.park':
        return [...state.instances.values()].filter((instance) => instance.nodeId === id);
      case 'workload.scale':
        return instancesOf(state, id).slice(spec.params.to);
      case 'workload.rollback':
        return instancesOf(state, id);
      default:
        return [];
    }
  })();
  return new Set(hit.filter((instance) => isHealthy(state, instance)).map((instance) => instance.id));
}
