import { type ActionSpec, isCustomAction } from '../../../model/actions.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck } from '../check.ts';
import { maxReplicasSetBy } from '../disruption.ts';
import type { GuardContext } from '../guard-input.ts';
import { hasFixedReplicas } from '../run-once.ts';

const fixedCount = phrase('{0} is a data store or must run once, so a model may not change its number of replicas');

/** The owner has read this command and accepted it for its workload, so the model chooses no target. */
export const isAcceptedAction = (action: ActionSpec): boolean =>
  isCustomAction(action) && action.definition.repair !== undefined;

/** A model that chooses its own targets never copies a data store or a singleton, even with an approval. */
export function checkModelMoves({ actions, facts }: GuardContext): GuardCheck[] {
  const { workloads } = indexInventory(facts.inventory);
  return actions.flatMap((action) => {
    const [count, scaled] = [maxReplicasSetBy(action), workloads.get(action.target.id)];
    if (count === null || scaled === undefined) return [];
    return hasFixedReplicas(scaled, facts) && count !== Math.max(1, scaled.desired)
      ? failedCheck('proposal.risk', 'deny', 'GUARD_PROPOSAL_RISK', templated(fixedCount, scaled.id))
      : [];
  });
}
