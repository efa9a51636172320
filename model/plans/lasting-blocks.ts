import type { GuardCheck } from '../verdict.ts';
import type { ReasonCode } from './reason-codes.ts';

/** Denials that no change of the policy would lift. */
const fundamental: ReadonlySet<ReasonCode | null> = new Set([
  'GUARD_STOP',
  'GUARD_EMPTY_TARGETS',
  'GUARD_INVALID_PARAMETERS',
  'GUARD_INVENTORY_COLLAPSED',
  'GUARD_UNKNOWN_TARGET',
  'GUARD_UNSUPPORTED_ACTION',
  'GUARD_PREFLIGHT',
] as const);

type FailedCheck = Pick<GuardCheck, 'name' | 'code' | 'effect' | 'retryAfterMs'>;

function rankOf({ name, code, effect, retryAfterMs }: FailedCheck): number {
  if (effect !== 'deny') return 5;
  if (fundamental.has(code)) return 0;
  if (/(^|\.)rule\./.test(name)) return 1;
  if (code === 'GUARD_NO_RULE') return 2;
  return retryAfterMs === null ? 3 : 4;
}

/** Orders failed checks so that an operator does not wait out a budget, only to learn that no rule allows the action. */
export function lastingBlocksFirst<Check extends FailedCheck>(checks: readonly Check[]): Check[] {
  return checks.toSorted((a, b) => rankOf(a) - rankOf(b));
}
