import { phrase } from '../../../model/messages/language.ts';
import type { MenuChoice } from '../../../model/plans/brief.ts';
import type { MoveBasis } from '../../../model/plans/moves.ts';
import { templated } from '../../../model/statement.ts';
import { isSameChoice, isSamePlace } from '../../guard/menu-choices.ts';
import type { Offer } from '../candidate.ts';
import { choiceOf } from '../menu/choices.ts';
import { actionsChosenIn } from '../model/advice.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import type { Situation } from '../situation.ts';
import { draftChoice } from './draft-choice.ts';
import { asPrevention } from './timed-moves.ts';

const basis: MoveBasis = { source: 'model', why: templated(phrase('the language model chose it')) };

/** The plans for the entries that the model has chosen, in its order. */
export function modelChoices(situation: Situation, ofRules: readonly Offer[]): Offer[] {
  return actionsChosenIn(situation.advice).flatMap((choice) => offersForChoice(situation, choice, ofRules));
}

/**
 * The plans that carry out one entry if the model chooses it. A plan of the rules comes first, because it has the checks
 * and the timing of its playbook.
 */
export function offersForChoice(situation: Situation, choice: MenuChoice, ofRules: readonly Offer[]): Offer[] {
  const { moveScope, topology } = situation;
  // A plan of the rules has values of its own.
  const known = choice.values
    ? undefined
    : ofRules.find(({ draft }) => isSameChoice(choiceOf(draft, topology), choice))?.draft;
  const general = moveScope && draftChoice(moveScope, choice, basis);
  // A move of the rules is the same plan as the general one, with a reason that the model did not give.
  const drafts = [
    known && !(known.move && general) ? known : null,
    general && asPrevention(withModelsCause(general, situation), situation),
  ];
  return drafts.flatMap((draft) => (draft ? { draft: { ...draft, origin: 'model' }, isModelsChoice: true } : []));
}

/** The rules' cause stays on the plan only if the model blames the same workload. No confidence is ever the model's. */
function withModelsCause(draft: PlanDraft, { advice, topology }: Situation): PlanDraft {
  const culprit = advice?.culprit ?? draft.steps[0]?.action.target ?? draft.cause.entity;
  const cause = isSamePlace(culprit, draft.cause.entity, topology)
    ? draft.cause
    : ({ kind: 'undiagnosed', entity: culprit, signals: 0 } as const);
  return { ...draft, cause: { ...cause, confidence: 0 } };
}
