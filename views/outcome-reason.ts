import { translated } from '../model/messages/language.ts';
import { outcomeLabelOf } from '../model/messages/outcome-label.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import { describeOutcomeWork } from '../model/messages/work-counts.ts';
import type { Outcome } from '../model/outcome.ts';
import { reasonCodes } from '../model/plans/reason-codes.ts';
import type { Statement } from '../model/statement.ts';

/** Why a plan ended as it did, without the reason codes that JSON keeps for scripts. */
export function outcomeReason({ why }: { readonly why: Statement | string }): string {
  return renderStatement(why).replace(/\b([A-Z_]+): /g, (text, code) => (Object.hasOwn(reasonCodes, code) ? '' : text));
}

/** The counts before and after a plan; null if no work was counted. */
export function workText(outcome: Pick<Outcome, 'why' | 'work'>): string | null {
  const counts = describeOutcomeWork(outcome);
  return counts && renderStatement(counts);
}

export const outcomeLabel = (outcome: Pick<Outcome, 'result' | 'verifiedBy'> | null): string =>
  translated(outcomeLabelOf(outcome));
