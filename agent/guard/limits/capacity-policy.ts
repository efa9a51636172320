import { type ActionSpec, settingsOf } from '../../../model/actions.ts';
import { entityKey } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { isCapacityPlan } from '../../../model/plan.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { hourMs } from '../../../model/time.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { actionsBefore } from '../../knowledge/attempts.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { type CapacityPolicy, capacitySettingsFor } from '../../policy/capacity-schema.ts';
import { nodeGroupSettings } from '../../policy/node-settings.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { capacityEffectOf } from '../disruption.ts';
import type { GuardContext } from '../guard-input.ts';
import { leastSize } from '../workload-loss.ts';
import { nodeGroupOfAction } from './nodes.ts';
import { warmUpViolation } from './serverless.ts';

/**
 * Checks a planned change against the current `capacity:` policy, which may have changed since approval was requested.
 */
export function checkPlannedCapacity(context: GuardContext): GuardCheck[] {
  const { capacity } = context.policy;
  const [why] =
    capacity === undefined
      ? [statement('capacity-not-planned')]
      : context.actions.flatMap((action) => capacityViolation(action, capacity, context) ?? []);
  return [
    why === undefined
      ? passedCheck('capacity', statement('within-capacity'))
      : failedCheck('capacity', 'deny', 'GUARD_CAPACITY_PLAN', why),
  ];
}

function capacityViolation(
  action: ActionSpec,
  capacity: CapacityPolicy,
  { facts, plan, nowMs }: GuardContext,
): Statement | null {
  const { warmReplicas } = settingsOf(action);
  if (warmReplicas !== undefined) return warmUpViolation(action, capacity, { facts, plan, nowMs });
  const { target } = action;
  const { acts, floor = 0, ceiling = Number.POSITIVE_INFINITY } = capacitySettingsFor(target.id, capacity);
  const group = plan.kind !== 'capacity' ? nodeGroupOfAction(action, facts.inventory) : undefined;
  if (!(group === undefined ? acts : nodeGroupSettings(group, capacity).acts)) return statement('only-recommends');
  const [counts, before] = [replicaCountsSetBy(action), countsBefore(action, facts.inventory)];
  // A replica count that is already out of bounds may stay so, as long as it gets no worse.
  for (const [i, to] of counts.entries()) {
    if (to < Math.min(floor, before[i]!)) return statement('below-floor', { to, floor });
    if (to > Math.max(ceiling, before[i]!)) return statement('above-ceiling', { to, ceiling });
  }
  if (group !== undefined && plan.kind !== 'node-scale-in') return null;
  if (counts.length === 0 ? capacityEffectOf(action, facts.inventory) === 'gives' : counts[0]! >= before[0]!)
    return null;
  const match = { target: entityKey(target), cause: plan.cause.kind, afterMs: nowMs - hourMs };
  const recent = actionsBefore(plan, facts.history, match);
  return recent.length < capacity.changesPerHour ? null : statement('planned-too-often', { changes: recent.length });
}

export function replicaCountsSetBy(action: ActionSpec): number[] {
  const { autoscaler, parallelism, replicas = parallelism } = settingsOf(action);
  if (autoscaler !== undefined) return [autoscaler.floor, autoscaler.ceiling];
  return replicas === undefined ? [] : [replicas];
}

function countsBefore(action: ActionSpec, inventory: Inventory): number[] {
  const { kind, id } = action.target;
  const { workloads, jobs } = indexInventory(inventory);
  const { desired = 0, autoscaler } = workloads.get(id) ?? {};
  if (settingsOf(action).autoscaler) return [autoscaler?.floor ?? 0, autoscaler?.ceiling ?? 0];
  return [kind === 'job' ? (jobs.get(id)?.parallelism ?? 0) : desired];
}

/** Whether a planned change removes the last replica of workloads that the policy lets scale to zero. */
export function isPlannedScaleToZero({ plan, policy, targets, facts }: GuardContext): boolean {
  const { capacity } = policy;
  if (!isCapacityPlan(plan) || capacity === undefined) return false;
  return targets.every(({ entity, sets }) => {
    const workload = indexInventory(facts.inventory).workloads.get(entity.id);
    if (sets.replicas === undefined || workload?.desired !== 1) return false;
    return capacitySettingsFor(entity.id, capacity).floor === 0 && leastSize(workload, policy, facts.inventory) === 0;
  });
}
