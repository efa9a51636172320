import { lastingBlocksFirst } from '../../model/plans/lasting-blocks.ts';
import { statement } from '../../model/statement.ts';
import {
  type ApprovalNeed,
  type GuardCheck,
  type Verdict,
  type VerdictEffect,
  verdictEffects,
} from '../../model/verdict.ts';
import { failedCheck } from './check.ts';
import type { GuardContext, GuardInput } from './guard-input.ts';
import { isShortLivedDenial } from './limits/proposals.ts';
import { requiredPaceOf } from './limits/rollouts.ts';
import { lessAutonomousMode } from './limits/trust.ts';
import { groupsAllowedToOverride, overridableLimitOf } from './overrides.ts';
import { withRulesToAdd } from './rule-to-add.ts';
import { readsEvidence } from './rules.ts';
import { listWaivedChecks } from './waivers.ts';

export function verdictFromChecks(
  context: GuardContext,
  checks: readonly GuardCheck[],
  need: ApprovalNeed | null,
): Verdict {
  const { plan, policy, nowMs } = context;
  const mode = lessAutonomousMode(context.mode, policy.mode);
  const isApproved = checks.some((check) => check.name === 'approval' && check.ok);
  // If a proposed plan still needs approval, ignore denials that expire soon, such as a cooldown. They will be over by
  // the time an approver answers.
  const needsApprovalFirst =
    (plan.proposal ?? plan.offeredAgain) !== undefined && checks.some(({ code }) => code === 'GUARD_PROPOSAL');
  const counted = checks.filter((check) =>
    isApproved ? check.effect !== 'ask' : !(needsApprovalFirst && isShortLivedDenial(check)),
  );
  const effect = strictestEffect(counted);
  const { name, why } = isApproved && effect === 'auto' ? approvalBasis(checks) : decidingCheck(counted, effect);
  const evidence = context.actions.length > 0 && readsEvidence(policy) ? context.facts.evidence?.() : undefined;
  const observed = mode === 'observe' && context.purpose === 'apply';
  return {
    type: 'verdict',
    decisionId: plan.decisionId,
    incidentId: plan.incidentId,
    atMs: nowMs,
    effect,
    wouldEffect: observed ? strictestEffect(counted.filter((check) => check.name !== 'mode')) : null,
    rule: ruleNameOf(name),
    why,
    checks: effect === 'deny' ? withRulesToAdd(checks, context) : checks,
    ...(wouldOverrideHelp(counted, effect, context) && { canBeOverridden: true }),
    ...requiredPaceOf(context),
    ...listWaivedChecks(checks),
    ...(evidence && { evidence }),
    wouldBeAutoIf: [],
    approval: effect === 'ask' ? need : null,
    retryAfterMs: retryAfter(counted, effect),
    mode,
    policyHash: policy.hash,
  };
}

function wouldOverrideHelp(checks: readonly GuardCheck[], effect: VerdictEffect, { policy }: GuardContext): boolean {
  const isOverridable = (check: GuardCheck) => {
    const limit = overridableLimitOf(check);
    return limit !== null && groupsAllowedToOverride(limit, policy).length > 0;
  };
  return effect !== 'auto' && checks.filter((check) => check.effect === effect).every(isOverridable);
}

/** The strictest effect among the checks; deny if there are none. */
export function strictestEffect(checks: readonly GuardCheck[]): VerdictEffect {
  for (const effect of verdictEffects) {
    for (const check of checks) if (check.effect === effect) return effect;
  }
  return 'deny';
}

/**
 * Picks the check that the verdict cites as its reason: of denials, the most lasting one. Otherwise
 * a policy rule is preferred to a built-in limit.
 */
function decidingCheck(checks: readonly GuardCheck[], effect: VerdictEffect): GuardCheck {
  const answering = checks.filter((check) => check.effect === effect);
  const rule = answering.find((check) => check.name.startsWith('rule.'));
  // If no check has this effect, the caller throws on the undefined result, and the guard turns that exception into a
  // denial.
  return (effect === 'deny' ? lastingBlocksFirst(answering)[0] : rule) ?? answering[0]!;
}

/**
 * Builds the rule name and reason for an approved plan's verdict. The reason says why approval was required and who
 * gave it.
 */
function approvalBasis(checks: readonly GuardCheck[]): Pick<GuardCheck, 'name' | 'why'> {
  const asked = decidingCheck(checks, 'ask');
  const by = asked.name.startsWith('rule.') ? asked : checks.find(({ name, ok }) => ok && name.startsWith('rule.'));
  const approval = checks.find(({ name }) => name === 'approval')!;
  const why = statement('asked-and-approved', { approval: approval.why, rule: ruleNameOf(asked.name), why: asked.why });
  return { name: (by ?? asked).name, why };
}

function ruleNameOf(checkName: string): string {
  return checkName.replace(/^rule\./, '');
}

/** Time in ms until every denial has expired; null if waiting alone is not enough. */
function retryAfter(checks: readonly GuardCheck[], effect: VerdictEffect): number | null {
  if (effect !== 'deny') return null;
  const waits = checks.filter((check) => check.effect === 'deny').map((check) => check.retryAfterMs);
  return waits.every((wait) => wait !== null) ? Math.max(...waits) : null;
}

export function denialForGuardError(input: GuardInput, error: unknown): Verdict {
  const why = statement('guard-failed', { detail: error instanceof Error ? error.message : String(error) });
  const check = failedCheck('guard', 'deny', 'GUARD_ERROR', why);
  return {
    type: 'verdict',
    decisionId: input.plan.decisionId,
    incidentId: input.plan.incidentId,
    atMs: input.nowMs,
    effect: 'deny',
    wouldEffect: null,
    rule: 'guard',
    why,
    checks: [check],
    wouldBeAutoIf: [],
    approval: null,
    retryAfterMs: null,
    mode: 'observe',
    policyHash: input.policy.hash,
  };
}
