import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { disruptionOf, rolloutPaceOf } from '../disruption.ts';
import type { Effect } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';
import { mustRunOnce } from '../run-once.ts';
import { changesRevertedBy } from './reverts.ts';

const overlaps = phrase('{0}; with its {1}, a rollout does not end the old replica first');
const consequence = 'stateAfter.runOnce';

/** Checks every way in which a plan could give a second replica to a workload that must run once. */
export function checkRunOnce(context: GuardContext): GuardCheck[] {
  return context.targets.flatMap((target) => [...checkCount(target, context), ...checkOverlap(target, context)]);
}

function checkCount(target: Effect, { facts }: GuardContext): GuardCheck[] {
  const { id, count } = mostReplicasAfter(target, facts.inventory);
  const workload = count > 1 ? indexInventory(facts.inventory).workloads.get(id) : undefined;
  const once = workload && mustRunOnce(workload, facts);
  if (!once) return [];
  // A revert restores the owner's own count, and a workload at zero does not show how many it had.
  const mayAsk = !once.isDeclared && (workload.desired === 0 || target.sets.revert !== undefined);
  return [failedCheck(mayAsk ? consequence : 'runOnce', mayAsk ? 'ask' : 'deny', 'GUARD_SECOND_REPLICA', once.why)];
}

function mostReplicasAfter({ action, entity, sets }: Effect, inventory: Inventory): { id: string; count: number } {
  const scales = sets.revert && changesRevertedBy(action, inventory)[0]?.scales;
  if (sets.revert && scales) return { id: scales.workloadId, count: scales[sets.revert.restore] };
  return { id: entity.id, count: sets.replicas ?? sets.autoscaler?.ceiling ?? sets.warmReplicas ?? 0 };
}

/** The owner's own strategy overlaps replicas in each of their deploys, so it is not denied. */
function checkOverlap({ action }: Effect, { actions, facts }: GuardContext): GuardCheck[] {
  const { inventory } = facts;
  const { instances, workloads } = indexInventory(inventory);
  const { oneByOne, instanceIds } = disruptionOf(action, inventory);
  const rolledIds = new Set(oneByOne ? instanceIds.flatMap((id) => instances.get(id)?.workloadId ?? []) : []);
  return [...rolledIds].flatMap((id) => {
    const workload = workloads.get(id);
    const once = workload?.desired === 1 && mustRunOnce(workload, facts);
    const { atOnce, setting } = rolloutPaceOf(id, actions, inventory);
    // A change in place has no setting, and starts no replica.
    if (!once || atOnce > 0 || setting === '') return [];
    const why = templated(overlaps, once.why, setting);
    return once.isDeclared
      ? failedCheck(consequence, 'ask', 'GUARD_SECOND_REPLICA', why)
      : passedCheck(consequence, why);
  });
}
