import { isDataStore, mayLoseDataOnRestart } from '../../../model/cluster/stored-data.ts';
import { type Instance, isInstanceReady } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { chooserOf } from '../../../model/plans/chooser.ts';
import { isWrittenPlan } from '../../../model/plans/written-steps.ts';
import { templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck } from '../check.ts';
import { disruptionOf } from '../disruption.ts';
import type { GuardContext } from '../guard-input.ts';
import { isAcceptedAction } from '../limits/model-moves.ts';
import { storesWithDowntime } from '../limits/rollouts.ts';

const texts = {
  interrupts: phrase('{0} holds data, and a restart ends the connections and transactions of its clients'),
  losesData: phrase('a restart of {0} may lose its data'),
};

/**
 * Asks before a restart takes away the only replica of a data store, or a model interrupts any replica that still serves. No
 * evidence answers this check, so neither ever runs alone.
 */
export function checkStoreRestarts(context: GuardContext): GuardCheck[] {
  const { instancesOfWorkload } = indexInventory(context.facts.inventory);
  const ids = new Set([...storesWithDowntime(context), ...interruptedByModel(context).map((one) => one.workloadId)]);
  return [...ids].map((id) => {
    const losesData = instancesOfWorkload.get(id)?.some((instance) => mayLoseData(instance, context));
    const text = losesData ? texts.losesData : texts.interrupts;
    return failedCheck(`stateAfter.dataStore.${id}`, 'ask', 'GUARD_DATA_LOSS', templated(text, id));
  });
}

/** A role alone says nothing of where the data is kept. */
function mayLoseData(instance: Instance, { facts }: GuardContext): boolean {
  const workload = indexInventory(facts.inventory).workloads.get(instance.workloadId);
  return workload?.isDataStore === true && mayLoseDataOnRestart(workload, instance);
}

function interruptedByModel(context: GuardContext): Instance[] {
  const { plan, actions, facts } = context;
  if (!['model-move', 'model-proposal'].includes(chooserOf(plan))) return [];
  const { workloads, instances } = indexInventory(facts.inventory);
  const isDown = ({ id }: Instance) => facts.unhealthyInstances.has(id) && !facts.stalledInstances?.has(id);
  // An earlier step of a written repair may bring the store back, and the approval must cover that.
  const mayServe = (instance: Instance) => isWrittenPlan(plan) || (isInstanceReady(instance) && !isDown(instance));
  return actions
    .filter((action) => !isAcceptedAction(action))
    .map((action) => disruptionOf(action, facts.inventory))
    .filter(({ pace }) => pace?.atOnce !== 0 || pace.setting !== '')
    .flatMap(({ instanceIds }) => instanceIds.flatMap((id) => instances.get(id) ?? []))
    .filter((one) => isDataStore(workloads.get(one.workloadId)) && (mayServe(one) || mayLoseData(one, context)));
}
