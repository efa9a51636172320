import { renderStatement } from '../model/messages/render-statement.ts';
import { reasonCodes } from '../model/plans/reason-codes.ts';
import type { Statement } from '../model/statement.ts';

/** Why a plan ended as it did, without the reason codes that JSON keeps for scripts. */
export function outcomeReason({ why }: { readonly why: Statement | string }): string {
  return renderStatement(why).replace(/\b([A-Z_]+): /g, (text, code) => (Object.hasOwn(reasonCodes, code) ? '' : text));
}
