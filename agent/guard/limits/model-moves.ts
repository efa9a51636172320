import { isCustomAction } from '../../../model/actions.ts';
import { isDataStore, mayLoseDataOnRestart } from '../../../model/cluster/stored-data.ts';
import { type Instance, isInstanceReady } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck } from '../check.ts';
import { disruptionOf, maxReplicasSetBy } from '../disruption.ts';
import type { GuardContext } from '../guard-input.ts';
import { hasFixedReplicas } from '../run-once.ts';

const texts = {
  count: phrase('{0} is a data store or must run once, so a model may not change its number of replicas'),
  serves: phrase('{0} is a data store that still serves, so a model may not interrupt it'),
  losesData: phrase('a restart of {0} may lose its data'),
};

const denial = (text: string, id: string) =>
  failedCheck('proposal.risk', 'deny', 'GUARD_PROPOSAL_RISK', templated(text, id));

/** What a model that chooses its own targets never does to a data store or a singleton, even with an approval. */
export function checkModelMoves({ actions, facts }: GuardContext): GuardCheck[] {
  const { workloads, instances } = indexInventory(facts.inventory);
  const checkInterruption = (instance: Instance): GuardCheck[] => {
    const { id, workloadId } = instance;
    const workload = workloads.get(workloadId);
    if (!isDataStore(workload)) return [];
    const isDown = facts.unhealthyInstances.has(id) && !facts.stalledInstances?.has(id);
    if (isInstanceReady(instance) && !isDown) return [denial(texts.serves, id)];
    // A role alone says nothing of where the data is kept, so an approver may still decide on such a restart.
    return workload?.isDataStore && mayLoseDataOnRestart(workload, instance) ? [denial(texts.losesData, id)] : [];
  };
  return actions.flatMap((action) => {
    // The owner has accepted this command for this workload, so the model chooses no target.
    if (isCustomAction(action) && action.definition.repair) return [];
    const [count, scaled] = [maxReplicasSetBy(action), workloads.get(action.target.id)];
    if (count !== null && scaled !== undefined) {
      return hasFixedReplicas(scaled, facts) && count !== Math.max(1, scaled.desired)
        ? denial(texts.count, scaled.id)
        : [];
    }
    const { instanceIds, pace } = disruptionOf(action, facts.inventory);
    const isInPlace = pace?.atOnce === 0 && pace.setting === '';
    return isInPlace
      ? []
      : instanceIds
          .flatMap((id) => instances.get(id) ?? [])
          .flatMap(checkInterruption)
          .slice(0, 1);
  });
}
