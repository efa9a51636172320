import type { DecisionId, IncidentId } from './entity.ts';
import type { PlanEvidence } from './plans/plan-evidence.ts';
import type { ReasonCode } from './plans/reason-codes.ts';
import type { Statement } from './statement.ts';

export const agentModes = ['observe', 'propose', 'guarded', 'autonomous'] as const;
export type AgentMode = (typeof agentModes)[number];

/** Strictest first: `deny > ask > auto`. */
export const verdictEffects = ['deny', 'ask', 'auto'] as const;
export type VerdictEffect = (typeof verdictEffects)[number];

/** The result of evaluating one limit, rule or stop condition. */
export interface GuardCheck {
  /** Such as `limits.targetsAtOnce`, `rule.restart-worker`, `mode`, `stop`. */
  readonly name: string;
  readonly ok: boolean;
  /** The verdict effect that this check alone would give. */
  readonly effect: VerdictEffect;
  /** An explanation with the measured value and the limit. */
  readonly why: Statement;
  /** A stable code from `model/plans/reason-codes.ts`, if the check did not pass. */
  readonly code: ReasonCode | null;
  /** How long to wait, in ms, if waiting alone would make the check pass. */
  readonly retryAfterMs: number | null;
  /** If no rule allows the action: the narrowest one that would, as one line of YAML for `rules:`. */
  readonly ruleToAdd?: string;
}

export interface ApprovalNeed {
  readonly from: readonly string[];
  readonly need: number;
  readonly oneFromEach: boolean;
  readonly expiresMs: number;
}

/**
 * True if a verdict is `auto` only because the plan was approved. The UI must show such a plan as approved, not as
 * automatic.
 */
export function isVerdictDueToApproval(verdict: {
  effect: VerdictEffect;
  checks: readonly Pick<GuardCheck, 'name' | 'ok'>[];
}): boolean {
  return verdict.effect === 'auto' && verdict.checks.some(({ name, ok }) => name === 'approval' && ok);
}

/** The guard's answer for one plan. */
export interface Verdict {
  readonly type: 'verdict';
  readonly decisionId: DecisionId;
  readonly incidentId: IncidentId;
  readonly atMs: number;
  readonly effect: VerdictEffect;
  /**
   * Set if the agent is in mode `observe`, in which it never acts: the effect that the verdict would have had
   * otherwise.
   */
  readonly wouldEffect: VerdictEffect | null;
  /** The rule or limit that decided, such as `restart-worker`, `limits.keepQuorum` or `default`. */
  readonly rule: string;
  readonly why: Statement;
  readonly checks: readonly GuardCheck[];
  /** Checks that failed but were waived, because the plan only starts stopped instances. Absent if there are none. */
  readonly setAside?: readonly string[];
  /** Set if the policy lets someone override every check that gave this effect. */
  readonly canBeOverridden?: true;
  /** The guard's bound on the instances that a rollout may have unavailable; absent if its own strategy will do. */
  readonly unavailableMax?: number;
  /** What the guard measured itself. Set if a rule reads `plan.evidence`, or with `wouldRunAlone`. */
  readonly evidence?: PlanEvidence;
  /** What the guard has measured that could make the plan harmful, such as a migration. Absent if there is nothing. */
  readonly dangers?: readonly Statement[];
  /** In the modes `observe` and `propose`: the autonomous preset would have run the plan unattended, at this time. */
  readonly wouldRunAlone?: { readonly preset: string; readonly atMs: number };
  readonly wouldBeAutoIf: readonly Statement[];
  readonly approval: ApprovalNeed | null;
  readonly retryAfterMs: number | null;
  readonly mode: AgentMode;
  readonly policyHash: string;
}
