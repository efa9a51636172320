import { isGenericMitigation, isPageOnlyPlan } from '../../../model/plan.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';

export const rolledBackBy = ({ steps }: PlanDraft): string[] =>
  steps.flatMap(({ action }) => (action.name === 'workload.rollback' ? action.target.id : []));

/** One bad version can cause several incidents, and is rolled back once. */
export function withoutDuplicateRollback({ decisions }: Knowledge, drafts: readonly PlanDraft[]): readonly PlanDraft[] {
  const isUnderWay = (id: string) =>
    decisions
      .values()
      .some(({ plan, actions, outcome }) => outcome === null && actions.size > 0 && rolledBackBy(plan).includes(id));
  return awaitingRollbacks(drafts, isUnderWay);
}

/** Drops the rollbacks of these workloads, and with them the guesses and pages, which must not overtake them. */
export function awaitingRollbacks(
  drafts: readonly PlanDraft[],
  mustWait: (workloadId: string) => boolean,
): readonly PlanDraft[] {
  const others = drafts.filter((draft) => !rolledBackBy(draft).some(mustWait));
  if (others.length === drafts.length) return drafts;
  return others.filter((draft) => !isGenericMitigation(draft) && !draft.move && !isPageOnlyPlan(draft));
}
