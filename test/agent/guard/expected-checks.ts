import { buildGuardContext } from '../../../agent/guard/guard-input.ts';
import type { ReasonCode } from '../../../model/plans/reason-codes.ts';
import type { Statement } from '../../../model/statement.ts';
import type { VerdictEffect } from '../../../model/verdict.ts';
import { type GuardCase, guardInputFor } from './fixture.ts';

export const guardContextFor = (given: GuardCase) => buildGuardContext({ ...guardInputFor(given), suppose: null });

export const passing = (name: string, why: Statement) => ({
  name,
  ok: true,
  effect: 'auto',
  code: null,
  why,
  retryAfterMs: null,
});

const failing =
  (effect: VerdictEffect) =>
  (name: string, code: ReasonCode, why: Statement, retryAfterMs: number | null = null) => ({
    name,
    ok: false,
    effect,
    code,
    why,
    retryAfterMs,
  });

export const denying = failing('deny');
export const asking = failing('ask');
