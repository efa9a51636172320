import { entityKey } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { RolloutHost } from '../../../model/patching/rollout.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import { lastRollout } from '../../knowledge/rollouts.ts';
import { replicaGroupsOnHost } from '../../monitor/hosts.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';

/**
 * A signal caused by a host's downtime may begin up to `lateMs` after its return, and take `clearsWithinMs` to clear.
 */
const [lateMs, clearsWithinMs] = [10_000, 3 * 60_000];

/**
 * Drops the signals caused by the planned downtime of a host in a patch rollout. The rollout monitors such a host
 * itself, so no playbook or page is needed. SLO signals are never dropped.
 */
export function withoutMaintenanceSignals(
  signals: Signal[],
  knowledge: Knowledge,
  inventory: Inventory | null,
  nowMs: number,
): Signal[] {
  const hosts = lastRollout(knowledge)?.hosts.filter((host) => isInMaintenance(host, knowledge, nowMs)) ?? [];
  if (hosts.length === 0 || inventory === null) return signals;
  const reached = hosts.map((host) => ({ host, keys: entitiesAffectedByHost(host.nodeId, inventory) }));
  return signals.filter(
    (signal) =>
      signal.kind.startsWith('slo-') ||
      !reached.some(({ host, keys }) => keys.has(entityKey(signal.entity)) && isCausedByDowntime(signal, host)),
  );
}

function isInMaintenance({ state, sinceMs, decisionIds }: RolloutHost, { decisions }: Knowledge, nowMs: number) {
  if (state === 'patching' || state === 'soaking') return true;
  const last = decisions.get(decisionIds.at(-1) ?? 'D-0');
  // A rollback counts as maintenance only while its actions are running. A blocked rollback must not hide the fault.
  if (state === 'rolling-back' && last?.outcome === null && last.actions.size > 0) return true;
  return ['rolling-back', 'rolled-back', 'patched'].includes(state) && Math.abs(nowMs - sinceMs) < clearsWithinMs;
}

function isCausedByDowntime({ kind, entity, sinceMs }: Signal, host: RolloutHost): boolean {
  if (host.state === 'patching' || host.state === 'rolling-back') return sinceMs >= host.beganAtMs! - lateMs;
  if (host.state === 'soaking' && entity.kind === 'instance' && signalTraits[kind].from === 'engine') return true;
  const returnedAtMs = host.state === 'rolled-back' ? host.sinceMs : (host.patchedAtMs ?? host.sinceMs);
  return sinceMs >= host.beganAtMs! - lateMs && sinceMs <= returnedAtMs + lateMs;
}

/** Keys of the host, its instances, and the workloads and replica groups that lack a member while it is down. */
function entitiesAffectedByHost(nodeId: string, inventory: Inventory): ReadonlySet<string> {
  const instances = indexInventory(inventory).instancesOfNode.get(nodeId) ?? [];
  return new Set([
    `node/${nodeId}`,
    ...instances.flatMap(({ id, workloadId }) => [`instance/${id}`, `workload/${workloadId}`]),
    ...replicaGroupsOnHost(inventory, nodeId).map(({ id }) => `replica-group/${id}`),
  ]);
}
