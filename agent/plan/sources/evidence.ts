import { isGenericMitigation } from '../../../model/plan.ts';
import { chooserOf } from '../../../model/plans/chooser.ts';
import type { Statement } from '../../../model/statement.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';

/** What speaks for a plan. */
export type EvidenceKind =
  /** It treats a diagnosed cause. */
  | 'diagnosis'
  /** It corrects a field that an engine has proven wrong. */
  | 'finding'
  /** It undoes a blamed change. */
  | 'change'
  /** An SLO is at risk, and its target stands out. */
  | 'slo'
  /** It has ended the same fault before: in a verified attempt, or more than once. */
  | 'precedent'
  /** The same fault once ended after an operator did this, which may have been chance. */
  | 'sighting'
  /** A measurement of its target calls for it, such as a kill at the memory limit. */
  | 'fact'
  /** The language model has chosen it from the menu. */
  | 'model'
  | 'guess';

/** These say why the fault is there. */
export const causalEvidence: readonly EvidenceKind[] = ['diagnosis', 'finding', 'change'];
/** These name a fault or an SLO, against which the plan's own checks and the twin can test it. */
export const testableEvidence: readonly EvidenceKind[] = [...causalEvidence, 'slo'];

/** Reads it from the plan, so that it is known for the plans in a journal too. */
export function evidenceKindOf(plan: PlanDraft): EvidenceKind {
  const { move, proposal, undoes, verification } = plan;
  const chooser = chooserOf(plan);
  if (chooser === 'precedent' || chooser === 'sighting') return chooser;
  // If the rules did not choose a remembered repair, the model did.
  if (move !== undefined) return move.source === 'operator' ? 'model' : move.source;
  if (proposal?.remembered) return 'precedent';
  if (undoes !== undefined) return 'change';
  if (verification.repairs !== undefined) return 'finding';
  return isGenericMitigation(plan) ? 'slo' : 'diagnosis';
}

export const isTestable = (plan: PlanDraft): boolean => testableEvidence.includes(evidenceKindOf(plan));

/** Why a plan is offered. */
export const reasonFor = ({ move, summary }: PlanDraft): Statement => move?.why ?? summary;
