import { isGenericMitigation, isPageOnlyPlan } from '../../../model/plan.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';

export const rolledBackBy = ({ steps }: PlanDraft): string[] =>
  steps.flatMap(({ action }) => (action.name === 'workload.rollback' ? action.target.id : []));

/**
 * Drops drafts that repeat a rollback which is already running, since one bad version can cause several incidents. That
 * rollback also makes paging and mitigations without a diagnosis unnecessary.
 */
export function withoutDuplicateRollback({ decisions }: Knowledge, drafts: readonly PlanDraft[]): readonly PlanDraft[] {
  const isUnderWay = (id: string) =>
    decisions
      .values()
      .some(({ plan, actions, outcome }) => outcome === null && actions.size > 0 && rolledBackBy(plan).includes(id));
  const shared = drafts.filter((draft) => rolledBackBy(draft).some(isUnderWay));
  if (shared.length === 0) return drafts;
  return drafts.filter(
    (draft) => !shared.includes(draft) && !isGenericMitigation(draft) && !draft.move && !isPageOnlyPlan(draft),
  );
}
