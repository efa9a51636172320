import type { TeamDomain } from '../../model/cluster/domain.ts';
import { isPatchRollback } from '../../model/plan.ts';
import type { Approval } from '../../model/plans/approval.ts';
import { type Statement, statement } from '../../model/statement.ts';
import type { ApprovalNeed, GuardCheck, Verdict, VerdictEffect } from '../../model/verdict.ts';
import { owningTeamOf } from '../monitor/domains.ts';
import { canApprove } from '../policy/authorization.ts';
import { grantsTrials } from '../policy/grants-trials.ts';
import { isApprovalValid, strictestApprovalRequirement } from './approval-need.ts';
import { denialForGuardError, strictestEffect, verdictFromChecks } from './build-verdict.ts';
import { failedCheck, passCheckIfPageOnly, passedCheck } from './check.ts';
import { checkLimits } from './check-limits.ts';
import { conditionsForAutoVerdict } from './counterfactuals.ts';
import { withDangers } from './evidence/dangers.ts';
import {
  buildGuardContext,
  type GuardContext,
  type GuardInput,
  type HypotheticalGuardInput,
  ruleInputOf,
} from './guard-input.ts';
import { limitTable } from './limit-table.ts';
import { rolloutApproval } from './limits/patching.ts';
import { withoutWaitForApprovers } from './limits/prevention.ts';
import { checkEmergencyStop } from './limits/safety-checks.ts';
import { checkApprovalCovers } from './limits/state-after.ts';
import { checkActionParameters } from './limits/targets.ts';
import { checkAgentMode } from './limits/trust.ts';
import { withoutWaitForWave } from './limits/waves.ts';
import { evaluatePolicyRules, grantedEvidenceOf, type RuleEvaluation } from './rules.ts';

export type { GuardInput } from './guard-input.ts';

const restrictableLimits = limitTable.filter(({ ownPolicyOnly }) => !ownPolicyOnly);

/**
 * Decides whether a plan may run now. Pure: no I/O, no clock, no LLM. The strictest effect wins (deny > ask > auto),
 * whatever the order of rules and limits; no matching rule means deny. An approval satisfies an ask, never a deny. An
 * internal error is a deny.
 * @returns the verdict, naming the deciding rule or limit, with every check and its numbers
 */
export function decideVerdict(input: GuardInput): Verdict {
  const factual: HypotheticalGuardInput = { ...input, suppose: null };
  return failClosed(input, () => {
    const decided = decide(factual);
    return {
      ...withDangers(input, decided),
      wouldBeAutoIf: decided.effect === 'auto' ? [] : conditionsForAutoVerdict(factual, decided, decide),
    };
  });
}

/**
 * A faster `decideVerdict` for comparing plans. It omits the hints on what would have to change for the plan to run
 * without approval.
 */
export function decideVerdictWithoutHints(input: GuardInput): Verdict {
  return failClosed(input, () => decide({ ...input, suppose: null }));
}

/** The same with its dangers, for noticing that the verdict on a waiting plan has changed. */
export function decideVerdictWithDangers(input: GuardInput): Verdict {
  return failClosed(input, () => withDangers(input, decide({ ...input, suppose: null })));
}

/** Turns any exception into a denial, because a failing guard must not allow anything. */
function failClosed(input: GuardInput, decideIt: () => Verdict): Verdict {
  try {
    return decideIt();
  } catch (error) {
    return denialForGuardError(input, error);
  }
}

/** Runs all checks and builds the verdict, leaving `wouldBeAutoIf` empty. */
function decide(input: HypotheticalGuardInput): Verdict {
  const shape = checkActionParameters(ruleInputOf(input));
  // The effects of a malformed action cannot be computed, so its verdict is built without its steps.
  const context = buildGuardContext(
    shape.ok ? { ...input, granted: grantedEvidenceOf(ruleInputOf(input)) } : { ...input, stepIds: [] },
  );
  if (!shape.ok) return verdictFromChecks(context, [checkEmergencyStop(context), shape], null);
  const limits = checkLimits(limitTable, context);
  const ofPlatform = platformPolicyChecks(context, limits);
  if (isRollback(context))
    return verdictFromChecks(
      context,
      [...limits, ...denialByMode(context), ...denialsByRules(context), ...ofPlatform],
      null,
    );
  const results = evaluatePolicyRules(context);
  const ofTeams = domainsOf(context).flatMap((domain) => teamPolicyChecks(domain, context, limits));
  const settled = applyModeAndApproval(context, [...limits, ...results.checks, ...ofTeams, ...ofPlatform], results);
  const due = withoutWaitForWave(withoutWaitForApprovers(context, settled));
  return verdictFromChecks(context, due, approvalNeedOf(context, results));
}

/**
 * Whether the plan is checked as an undo. That includes the rollback of a package patch, although it is a decision of
 * its own.
 */
function isRollback({ purpose, plan }: GuardContext): boolean {
  return purpose === 'undo' || isPatchRollback(plan);
}

/** A patch rollback may run long after the patch, so observe mode denies it. An undo ends a plan that has begun. */
function denialByMode(context: GuardContext): GuardCheck[] {
  return context.purpose === 'undo' ? [] : [checkAgentMode(context)].filter(({ effect }) => effect === 'deny');
}

/** The teams whose part of the cluster the plan targets or disrupts. */
function domainsOf({ actions, blast, facts: { inventory } }: GuardContext): TeamDomain[] {
  if (inventory.domains === undefined) return [];
  const touched = [
    ...actions.map(({ target }) => target),
    ...blast.workloads.map((id) => ({ kind: 'workload', id }) as const),
  ];
  return [...new Set(touched.flatMap((entity) => owningTeamOf(entity, inventory) ?? []))];
}

/**
 * Returns the extra checks that fail under a team's policy. A team policy can only restrict, never allow more. If it is
 * unreadable, the plan needs approval.
 */
function teamPolicyChecks(domain: TeamDomain, context: GuardContext, platform: readonly GuardCheck[]): GuardCheck[] {
  const policy = context.narrowed?.(domain);
  const name = `domain.${domain.id}`;
  if (policy === undefined) return [];
  if ('code' in policy) return [failedCheck(name, 'ask', 'GUARD_DOMAIN', policy)];
  return additionalFailures({ ...context, policy, mode: policy.mode }, platform, name, 'GUARD_DOMAIN');
}

/**
 * Returns the extra checks that fail under the fleet-wide platform policy. An operator's override cannot lift a limit
 * that the platform sets.
 */
function platformPolicyChecks(context: GuardContext, results: readonly GuardCheck[]): GuardCheck[] {
  const { platform: policy, facts } = context;
  if (policy === undefined) return [];
  if ('code' in policy)
    return isRollback(context)
      ? []
      : [passCheckIfPageOnly(context, failedCheck('platform', 'ask', 'GUARD_PLATFORM', policy))];
  const lifted = new Map(
    [...(facts.lifted ?? [])].filter(([limit]) => limit !== 'windows' && !policy.named.includes(limit)),
  );
  return additionalFailures(
    { ...context, policy, mode: policy.mode, facts: { ...facts, lifted } },
    results,
    'platform',
    'GUARD_PLATFORM',
  );
}

/**
 * Runs the checks under a team's or the platform's policy, and returns the failures that `results` does not already
 * contain.
 */
function additionalFailures(
  given: GuardContext,
  results: readonly GuardCheck[],
  name: string,
  code: GuardCheck['code'],
): GuardCheck[] {
  // A rule that restricts unproven plans must also restrict a trial, unless its own policy grants trials.
  const evidence = grantsTrials(given.policy) ? undefined : given.facts.evidenceWithoutTrials;
  const own = evidence ? { ...given, facts: { ...given.facts, evidence } } : given;
  const isReported = (check: GuardCheck) =>
    results.some((one) => one.name === check.name && one.effect === check.effect);
  const ofChanges = () => [
    ...evaluatePolicyRules(own).checks.filter((check) => check.code !== 'GUARD_NO_RULE'),
    checkAgentMode(own),
  ];
  return [...checkLimits(restrictableLimits, own), ...(isRollback(own) ? denialsByRules(own) : ofChanges())]
    .filter((check) => !check.ok && !isReported(check))
    .map((check) => ({ ...check, name: `${name}.${check.name}`, code }));
}

/** The effect of the rules alone, ignoring limits and approvals. Used by policy benchmarks. */
export function effectOfRulesAlone(input: GuardInput): VerdictEffect {
  return strictestEffect(evaluatePolicyRules(ruleInputOf({ ...input, suppose: null })).checks);
}

/** An undo needs no rule that allows it, but a rule that denies the action still applies. */
function denialsByRules(context: GuardContext): GuardCheck[] {
  return evaluatePolicyRules(context).checks.filter((check) => check.code === 'GUARD_RULE_DENY');
}

/**
 * Adds a check of the agent's autonomy mode. If any check requires approval, also adds one for the state of that
 * approval.
 */
function applyModeAndApproval(
  context: GuardContext,
  checks: readonly GuardCheck[],
  results: RuleEvaluation,
): GuardCheck[] {
  const all = [...checks, ...checkApprovalCovers(checks, context), checkAgentMode(context)].map((check) =>
    exceptForPages(context, check),
  );
  const { approval, facts, suppose } = context;
  // A rejected or revoked approval still blocks the plan, even if the rules would allow it now.
  const isRefused = approval?.state === 'rejected' || approval?.state === 'revoked';
  if (!isRefused && !all.some((check) => check.effect === 'ask')) return all;
  if (suppose?.approved) return [...all, passedCheck('approval', statement('approval-supposed'))];
  const need = approvalNeedOf(context, results);
  const ofRollout = rolloutApproval(context, all, need);
  if (ofRollout !== null) return [...all, passedCheck('approval', approvedBy(ofRollout))];
  const answer = approval === null ? null : checkApproval(approval, need, context);
  if (answer !== null) return [...all, answer];
  if (facts.someoneCanAnswer && need.from.length > 0) return all;
  const why = statement(need.from.length === 0 ? 'nobody-may-answer' : 'no-face-to-answer-on');
  return [...all, failedCheck('approval', 'deny', 'GUARD_NOBODY_TO_ASK', why)];
}

/** A denial still holds, and so does the approval that pushed evidence or another policy needs. */
function exceptForPages(context: GuardContext, check: GuardCheck): GuardCheck {
  const isWaived = check.effect === 'ask' && (check.code === 'GUARD_RULE_ASK' || check.code === 'GUARD_MODE');
  return isWaived ? passCheckIfPageOnly(context, check) : check;
}

function approvalNeedOf(context: GuardContext, { matched }: RuleEvaluation): ApprovalNeed {
  const { approval, people: groups } = context.policy;
  const need = strictestApprovalRequirement(
    approval,
    matched.map((rule) => rule.approval).filter((one) => one !== null),
  );
  const ofTeams = domainsOf(context)
    .map(({ approvers }) => approvers.filter((id) => Object.hasOwn(groups, id) && canApprove(groups[id]!.role)))
    .filter((from) => from.length > 0);
  if (ofTeams.length === 0 || need.from.length === 0) return need;
  return strictestApprovalRequirement(need, [need, ...ofTeams.map((from) => ({ ...need, from, oneFromEach: false }))]);
}

/** The check result for an approval request; null if the request is still open or belongs to another plan. */
function checkApproval(
  approval: Approval,
  need: ApprovalNeed,
  { plan, facts, policy, nowMs }: GuardContext,
): GuardCheck | null {
  if (approval.id !== plan.decisionId || approval.planHash !== plan.planHash) return null;
  switch (approval.state) {
    case 'requested':
    case 'superseded':
      return null;
    case 'rejected':
    case 'revoked':
    case 'withdrawn':
      return failedCheck(
        'approval',
        'deny',
        'APPROVAL_CLOSED',
        statement('approval-closed', { state: approval.state, why: approval.why }),
      );
    case 'expired':
      return failedCheck('approval', 'deny', 'APPROVAL_EXPIRED', statement('nobody-answered'));
    case 'approved': {
      const own = facts.history.filter((entry) => entry.decisionId === plan.decisionId && entry.purpose === 'apply');
      if (own.some((entry) => entry.outcome !== null)) return null;
      return isApprovalValid(approval, need, policy, own.length > 0 ? null : nowMs)
        ? passedCheck('approval', approvedBy(approval))
        : null;
    }
    default:
      return approval.state satisfies never;
  }
}

function approvedBy({ answers }: Approval): Statement {
  return statement('approved-by', { people: answers.map(({ person: approver }) => approver.id) });
}
