import type { DecisionId, IncidentId } from './entity.ts';
import type { ReasonCode } from './reason-codes.ts';
import type { Statement } from './statement.ts';

export const modes = ['observe', 'propose', 'guarded', 'autonomous'] as const;
export type Mode = (typeof modes)[number];

/** Strictest first: `deny > ask > auto`. */
export const effects = ['deny', 'ask', 'auto'] as const;
export type Effect = (typeof effects)[number];

/** One limit, rule or brake that was looked at, with its numbers. */
export interface Check {
  /** Such as `limits.targetsAtOnce`, `rule.restart-worker`, `mode`, `stop`. */
  readonly name: string;
  readonly ok: boolean;
  /** What this check alone would answer. */
  readonly effect: Effect;
  /** With numbers: "2 targets of at most 2". */
  readonly why: Statement;
  /** A stable code of `model/reason-codes.ts` where the check did not pass. */
  readonly code: ReasonCode | null;
  /** Where waiting alone would help: how long, in ms. */
  readonly retryAfterMs: number | null;
}

export interface ApprovalNeed {
  readonly from: readonly string[];
  readonly need: number;
  readonly oneFromEach: boolean;
  readonly expiresMs: number;
}

/** An approved plan is judged `auto`, so that it runs. Screens must not show that as if nobody had been asked. */
export function isApproved(verdict: { effect: Effect; checks: readonly Pick<Check, 'name' | 'ok'>[] }): boolean {
  return verdict.effect === 'auto' && verdict.checks.some(({ name, ok }) => name === 'approval' && ok);
}

/** The guard's answer for one plan. */
export interface Verdict {
  readonly type: 'verdict';
  readonly decisionId: DecisionId;
  readonly incidentId: IncidentId;
  readonly atMs: number;
  readonly effect: Effect;
  /** In mode `observe`, what the effect would have been otherwise. */
  readonly wouldEffect: Effect | null;
  /** The rule or limit that decided, such as `restart-worker`, `limits.keepQuorum` or `default`. */
  readonly rule: string;
  readonly why: Statement;
  readonly checks: readonly Check[];
  /** Checks that would have refused, and were set aside because the plan only starts what is down; absent where none was. */
  readonly setAside?: readonly string[];
  readonly wouldBeAutoIf: readonly Statement[];
  readonly approval: ApprovalNeed | null;
  readonly retryAfterMs: number | null;
  readonly mode: Mode;
  readonly policyHash: string;
}
