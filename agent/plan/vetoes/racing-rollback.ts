import { isInstanceReady } from '../../../model/inventory.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { awaitingRollbacks } from './shared-rollback.ts';

/** Versions that are still mixed after this long may stay so, as with a canary. */
const waitMsMax = 30_000;

type Observed = Pick<Monitor, 'inventory' | 'events'>;

/**
 * Defers a rollback while an outside tool is still deploying, if one replica down for each of them would leave less than
 * half. The guard cannot count the replica that the tool stops next.
 */
export function withoutRacingRollback(
  monitor: Observed,
  drafts: readonly PlanDraft[],
  nowMs: number,
): readonly PlanDraft[] {
  return awaitingRollbacks(drafts, (id) => racesDeploy(monitor, id, nowMs));
}

function racesDeploy({ inventory, events }: Observed, id: string, nowMs: number): boolean {
  const { workloads, instancesOfWorkload } = indexInventory(inventory!);
  const workload = workloads.get(id);
  // An engine that reports a rollout paces it and the rollback as one.
  if (workload === undefined || workload.rollout !== undefined) return false;
  const ready = (instancesOfWorkload.get(id) ?? []).filter(isInstanceReady);
  const replaced = ready.filter(({ version }) => version === workload.version).length;
  // If no new replica is ready, the rollback takes none that serves.
  if (replaced === 0 || replaced === ready.length || 2 * (ready.length - 2) >= workload.desired) return false;
  return events.some(
    ({ name, entity, observedAtMs }) =>
      name === 'workload.deployed' && entity.id === id && Math.abs(nowMs - observedAtMs) < waitMsMax,
  );
}
