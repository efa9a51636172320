import type { ActionSpec } from '../../model/actions.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import { phrase } from '../../model/messages/language.ts';
import { type GrantKind, provenKindOf, unmetConditionOf } from '../../model/plans/plan-evidence.ts';
import { isContainmentPlan, isEvidenceAction } from '../../model/security/containment-kinds.ts';
import { statement, templated, verbatimStatement } from '../../model/statement.ts';
import type { GuardCheck } from '../../model/verdict.ts';
import { computeTrackRecord, emptyTrackRecord, type TrackRecord, trackRecordKey } from '../knowledge/track-record.ts';
import type { Policy, PolicyRule } from '../policy/policy.ts';
import type { PolicyRuleVariableValues } from '../policy/rule-variables.ts';
import { formatSelector } from '../policy/selector.ts';
import { failedCheck, passedCheck } from './check.ts';
import type { ClusterFacts } from './facts.ts';
import type { GuardAssumptions, RuleInput } from './guard-input.ts';
import { readRuleFacts } from './rule-facts.ts';
import { selectorReach } from './rule-reach.ts';
import { targetClassOf } from './target-roles.ts';

/** Result of evaluating the rules on a plan: the checks, and the rules that matched any of its actions. */
export interface RuleEvaluation {
  readonly checks: readonly GuardCheck[];
  readonly matched: readonly PolicyRule[];
}

/** Evaluates each action against every rule that lists it. An action that no rule matches is denied. */
export function evaluatePolicyRules(context: RuleInput): RuleEvaluation {
  const checks: GuardCheck[] = [];
  const matched: PolicyRule[] = [];
  for (const action of context.actions) {
    const rules = matchRules(action, context).filter((rule) =>
      selects(rule, rule.restricts ? 'restricts' : 'grants', action, context),
    );
    const decides = (rule: PolicyRule) =>
      rule.effect === 'deny' || (rule.grants.has(action.name) && selects(rule, 'grants', action, context));
    // Saving evidence before containing an intrusion needs no policy rule of its own, because it is read-only.
    const isImplied = isEvidenceAction(action.name) && isContainmentPlan(context.plan);
    if (!isImplied && !rules.some(decides)) checks.push(noRule(action));
    for (const rule of [...rules, ...restrictingByAlias(action, context)]) {
      if (!matched.includes(rule)) {
        matched.push(rule);
        checks.push(withUnmetCondition(ruleCheck(rule), rule, context));
      }
      const earned = checkEarned(rule, action, context);
      if (earned !== null && !checks.some((check) => isSame(check, earned))) checks.push(earned);
    }
    for (const { rule, why } of context.policy.suspendedBy.get(action.name) ?? []) {
      const check = failedCheck(`lint.${rule.id}`, 'ask', 'GUARD_RULE_DEFECT', why);
      const applies = rule.effect !== 'auto' || rules.includes(rule);
      if (applies && !checks.some((other) => isSame(other, check))) checks.push(check);
    }
  }
  return { checks, matched };
}

/** The restricting rules whose conditions hold if the target may be named by an alias. They grant nothing. */
function restrictingByAlias(action: ActionSpec, context: RuleInput): PolicyRule[] {
  if (context.facts.inventory.aliases === undefined) return [];
  const candidates = context.policy.rulesByAction.get(action.name)?.filter(({ restricts }) => restricts) ?? [];
  const facts = readRuleFacts(action, context.plan, context.facts, () => recordFor(anyRule, action, context), true);
  return matchingRules(candidates, facts).filter((rule) => selects(rule, 'restricts', action, context));
}

/** Whether an `auto` rule with this value of `evidence` grants the action. */
export function acceptsEvidence(evidence: PolicyRule['evidence'], action: ActionSpec, context: RuleInput): boolean {
  return matchRules(action, context).some(
    (rule) =>
      rule.evidence === evidence &&
      rule.effect === 'auto' &&
      rule.grants.has(action.name) &&
      selects(rule, 'grants', action, context),
  );
}

export const readsEvidence = memoizeWeak(({ rules }: Policy): boolean => rules.some(namesEvidence));

/** The kind of evidence that stands in for an approver: the guard has proven it, and rules accept it for every action. */
export function grantedEvidenceOf(context: RuleInput): GrantKind | undefined {
  const kind = readsEvidence(context.policy) ? provenKindOf(context.facts.evidence?.()) : 'none';
  return kind !== 'none' && context.plan.steps.every(({ action }) => acceptsEvidence('proven', action, context))
    ? kind
    : undefined;
}

/** Whether a rule's `match:` covers enough of what the action reaches, to restrict it or to grant it. */
function selects(rule: PolicyRule, purpose: 'restricts' | 'grants', action: ActionSpec, context: RuleInput): boolean {
  if (rule.match === null) return true;
  const { facts, suppose } = context;
  if (suppose !== null && isAssumed(suppose, rule, formatSelector(rule.match))) return true;
  return selectorReach(rule, action, facts.inventory, facts.severity)[purpose];
}

function isAssumed({ clauses }: GuardAssumptions, rule: PolicyRule, text: string): boolean {
  return clauses.some((one) => one.rule === rule.id && one.text === text);
}

function isSame(one: GuardCheck, other: GuardCheck): boolean {
  return one.name === other.name && JSON.stringify(one.why) === JSON.stringify(other.why);
}

/** Cache of the check result for each matched rule, which depends on the rule alone. */
const checkOfRule = new WeakMap<PolicyRule, GuardCheck>();

function noRule(action: ActionSpec): GuardCheck {
  const why = statement('no-rule', { action: action.name, target: action.target.id });
  return failedCheck('default', 'deny', 'GUARD_NO_RULE', why);
}

function ruleCheck(rule: PolicyRule): GuardCheck {
  const known = checkOfRule.get(rule);
  if (known !== undefined) return known;
  const check = freshCheck(rule);
  checkOfRule.set(rule, check);
  return check;
}

/** A rule that asks for lack of evidence says what is lacking. */
function withUnmetCondition(check: GuardCheck, rule: PolicyRule, { facts }: RuleInput): GuardCheck {
  const lacking = !check.ok && namesEvidence(rule) && unmetConditionOf(facts.evidence?.());
  return lacking ? { ...check, why: templated(phrase('{0} Not proven: {1}'), check.why, lacking.why) } : check;
}

export const namesEvidence = ({ clauses }: PolicyRule): boolean =>
  clauses.some(({ text }) => text.includes('plan.evidence'));

function freshCheck(rule: PolicyRule): GuardCheck {
  const name = `rule.${rule.id}`;
  const why = verbatimStatement(rule.why);
  if (rule.effect === 'auto') return passedCheck(name, why);
  return failedCheck(name, rule.effect, rule.effect === 'deny' ? 'GUARD_RULE_DENY' : 'GUARD_RULE_ASK', why);
}

/** Rules that list the action and whose clauses are all true. */
function matchRules(action: ActionSpec, context: RuleInput): PolicyRule[] {
  const candidates = context.policy.rulesByAction.get(action.name) ?? [];
  if (candidates.length === 0) return [];
  const facts = ruleFactsFor(action, context);
  const { suppose } = context;
  if (suppose === null) return matchingRules(candidates, facts);
  return candidates.filter((rule) =>
    rule.clauses.every((one) => isAssumed(suppose, rule, one.text) || one.holds(facts)),
  );
}

/** Returns the rules whose clauses all hold. Written with plain loops, because this is the guard's hot path. */
function matchingRules(rules: readonly PolicyRule[], facts: PolicyRuleVariableValues): PolicyRule[] {
  const matched: PolicyRule[] = [];
  for (const rule of rules) {
    let holds = true;
    for (const clause of rule.clauses) {
      if (clause.holds(facts)) continue;
      holds = false;
      break;
    }
    if (holds) matched.push(rule);
  }
  return matched;
}

/** The variables that rule conditions can read about one action of the plan. */
export function ruleFactsFor(action: ActionSpec, context: RuleInput): PolicyRuleVariableValues {
  return readRuleFacts(action, context.plan, context.facts, () => recordFor(anyRule, action, context));
}

/** Pseudo rule id for counting a playbook's past successes and failures across all rules. */
const anyRule = '*';

function recordFor(ruleId: string, action: ActionSpec, context: RuleInput): TrackRecord {
  const { plan, facts, effectiveRecord } = context;
  const targetClass = targetClassOf(action.target, facts.inventory);
  if (effectiveRecord !== undefined) {
    return effectiveRecord.get(trackRecordKey(ruleId, plan.playbook, targetClass)) ?? emptyTrackRecord;
  }
  const history = facts.history.filter(
    (one) =>
      (ruleId === anyRule || one.rule === ruleId) &&
      one.playbook === plan.playbook &&
      one.atMs >= resetAtMs(one.rule, facts) &&
      targetClassOf(one.target, facts.inventory) === targetClass,
  );
  return computeTrackRecord(history, Number.NEGATIVE_INFINITY);
}

function resetAtMs(ruleId: string | null, { recordResetsAtMs }: ClusterFacts): number {
  return recordResetsAtMs?.get(ruleId ?? '') ?? Number.NEGATIVE_INFINITY;
}

/**
 * Checks a rule that allows automatic action only after enough past successes (`earned` in the policy). Approval is
 * required until then, and again after a failure.
 */
function checkEarned(rule: PolicyRule, action: ActionSpec, context: RuleInput): GuardCheck | null {
  if (rule.earned === null) return null;
  const { succeededMin, lowerBound: lowerBoundMin } = rule.earned;
  const { succeeded, lowerBound, demoted } = recordFor(rule.id, action, context);
  const name = `earned.${rule.id}`;
  const numbers = statement('record-of-rule', { succeeded, succeededMin, lowerBound, lowerBoundMin });
  if (demoted) return failedCheck(name, 'ask', 'GUARD_EARNED', statement('record-demoted', { why: numbers }));
  const isEarned = succeeded >= succeededMin && lowerBound >= lowerBoundMin;
  return isEarned ? passedCheck(name, numbers) : failedCheck(name, 'ask', 'GUARD_EARNED', numbers);
}

/** The false clauses of each rule that lists the action, for explanations. */
export function failingRuleClauses(action: ActionSpec, context: RuleInput): { rule: PolicyRule; texts: string[] }[] {
  const facts = ruleFactsFor(action, context);
  return (context.policy.rulesByAction.get(action.name) ?? []).flatMap((rule) => {
    const texts = rule.clauses.filter((clause) => !clause.holds(facts)).map((clause) => clause.text);
    if (!selects(rule, 'grants', action, context)) texts.unshift(formatSelector(rule.match!));
    return texts.length === 0 ? [] : [{ rule, texts }];
  });
}
