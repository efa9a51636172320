import { phrase } from '../../../model/messages/language.ts';
import { isReadingPlan, isWrittenPlan } from '../../../model/plans/written-steps.ts';
import { templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { passedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';
import type { Limit } from '../limit-table.ts';
import { isLimitWrittenInPolicy } from '../waivers.ts';

const approved = phrase('{0}; that does not bind what a person approves word for word');

/**
 * What becomes of a failed check in a plan that the model wrote. The default limits are made for an agent that acts alone, and
 * a person reads every word of this plan. A limit that the policy itself sets binds as written, unless the plan only reads.
 */
export function judgeAsWritten({ ifWritten, override }: Limit, failed: GuardCheck, context: GuardContext): GuardCheck {
  const { plan, purpose } = context;
  if (failed.ok || ifWritten === undefined || !isWrittenPlan(plan)) return failed;
  const passed = passedCheck(failed.name, templated(approved, failed.why));
  if (isReadingPlan(plan)) return passed;
  if (ifWritten === 'binds' || (override && isLimitWrittenInPolicy(override, context))) return failed;
  // An undo cannot ask. It is part of the plan that was approved.
  return ifWritten === 'passes' || purpose === 'undo' ? passed : { ...failed, effect: 'ask', retryAfterMs: null };
}
