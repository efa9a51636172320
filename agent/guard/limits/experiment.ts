import { phrase } from '../../../model/messages/language.ts';
import { canaryWorkloadOf, isExperiment } from '../../../model/plans/experiment.ts';
import { templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { returnBefore } from '../../knowledge/attempts.ts';
import { failedCheck, passedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';

const texts = {
  canary: phrase(
    'one replica of {0} goes first, if its work or readiness can be compared; if it does worse than the others, the agent restores the present state',
  ),
  whole: phrase('if more work fails afterwards than in the minute before, the agent restores the present state'),
  tried: phrase('{0} has tried going back, and did not find it better'),
};

/** Tells the approver how an undo is tried. Once one has returned, the next asks until the target is changed again. */
export function checkExperiment({ plan, facts }: GuardContext): GuardCheck[] {
  if (!isExperiment(plan, facts.inventory)) return [];
  const canaryId = canaryWorkloadOf(plan, facts.inventory);
  const how = passedCheck(
    'stateAfter.experiment',
    canaryId ? templated(texts.canary, canaryId) : templated(texts.whole),
  );
  const returnedId = returnBefore(plan, facts)?.decisionId;
  return returnedId
    ? [how, failedCheck('experiment', 'ask', 'GUARD_EXPERIMENT', templated(texts.tried, returnedId))]
    : [how];
}
