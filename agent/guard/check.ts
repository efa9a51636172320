import { type ActionSpec, areAllPagingActions } from '../../model/actions.ts';
import type { ReasonCode } from '../../model/plans/reason-codes.ts';
import { type Statement, statement } from '../../model/statement.ts';
import type { GuardCheck, VerdictEffect } from '../../model/verdict.ts';

export function passedCheck(name: string, why: Statement): GuardCheck {
  return { name, ok: true, effect: 'auto', why, code: null, retryAfterMs: null };
}

/** Builds a failed check. `retryAfterMs` is the time after which it would pass, if waiting alone is enough. */
export function failedCheck(
  name: string,
  effect: Exclude<VerdictEffect, 'auto'>,
  code: ReasonCode,
  why: Statement,
  retryAfterMs: number | null = null,
): GuardCheck {
  return { name, ok: false, effect, why, code, retryAfterMs };
}

/**
 * Lets a plan that only pages pass a failed check. Unreliable data or a widespread outage blocks changes, but operators
 * must still be paged.
 */
export function passCheckIfPageOnly(
  { actions }: { readonly actions: readonly ActionSpec[] },
  check: GuardCheck,
): GuardCheck {
  return check.ok || !areAllPagingActions(actions)
    ? check
    : passedCheck(check.name, statement('only-calls', { why: check.why }));
}
