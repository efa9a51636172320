import { t } from '../../../model/messages/language.ts';
import type { GrantKind } from '../../../model/plans/plan-evidence.ts';
import type { Formula } from '../../policy/lint/formula.ts';
import type { PolicyRule } from '../../policy/policy.ts';
import { formatSelector, type TargetSelector } from '../../policy/selector.ts';
import { selectorReach } from '../rule-reach.ts';
import { namesEvidence } from '../rules.ts';
import { type ActionCase, provableKindsOf, withEvidence } from './action-cases.ts';
import type { PolicyProvision } from './effect-bound.ts';
import { conjunction, formulaText, negated, oneOfAtom, opaqueAtom } from './formula.ts';
import { remainingCondition } from './partial-condition.ts';

/** When a rule that lists the action grants it, and when it restricts it. */
export function ruleProvisions(rule: PolicyRule, subject: ActionCase): PolicyProvision[] {
  const when = conditionOf(rule, subject);
  if (when === false) return [];
  const reach = reachOf(rule, subject);
  const { id, effect, earned } = rule;
  const restricts = conjunction([reach.restricts, when]);
  const grants = effect !== 'deny' && rule.grants.has(subject.action.name) && conjunction([reach.grants, when]);
  const own = { rule: id, effect, grants, restricts: effect !== 'auto' && restricts };
  if (earned === null) return [own];
  const record = opaqueAtom(t`${id} has ${earned.succeededMin} successes and a lower bound of ${earned.lowerBound}`);
  return [
    own,
    { rule: `earned.${id}`, effect: 'ask', grants: false, restricts: conjunction([restricts, negated(record)]) },
  ];
}

/** What remains of a rule's `when:`. Evidence that cannot be proven on this target is left out. */
function conditionOf(rule: PolicyRule, subject: ActionCase): Formula {
  const remainingFor = (given: ActionCase) =>
    conjunction(rule.clauses.map(({ ast }) => remainingCondition(ast, given)));
  if (!namesEvidence(rule) || subject.isKnown('plan.evidence')) return remainingFor(subject);
  const unproven = remainingFor(withEvidence(subject, 'none'));
  const isSame = (kind: GrantKind) => formulaText(remainingFor(withEvidence(subject, kind))) === formulaText(unproven);
  return provableKindsOf(subject).every(isSame) ? unproven : remainingFor(subject);
}

export function whenRuleMatches(rule: PolicyRule, subject: ActionCase): Formula {
  const selects = reachOf(rule, subject)[rule.restricts ? 'restricts' : 'grants'];
  return conjunction([selects, ...rule.clauses.map(({ ast }) => remainingCondition(ast, subject))]);
}

function reachOf({ match }: PolicyRule, subject: ActionCase): Pick<PolicyProvision, 'grants' | 'restricts'> {
  if (match === null) return { grants: true, restricts: true };
  const { severity, ...ofTarget } = match;
  const isSevere = severity === undefined || oneOfAtom('incident.severity', severity);
  const reach = subject.inventory && selectorReach({ match: ofTarget }, subject.action, subject.inventory, undefined);
  const selects = (purpose: 'grants' | 'restricts') =>
    conjunction([reach?.[purpose] ?? openSelector(ofTarget, subject), isSevere]);
  return { grants: selects('grants'), restricts: selects('restricts') };
}

/** A selector on a target of which at most the role is known. */
function openSelector({ role, holdsData, ...names }: TargetSelector, { values: { target } }: ActionCase): Formula {
  const hasData = target.holdsData || opaqueAtom('holdsData');
  const open = (part: TargetSelector) => opaqueAtom(formatSelector(part));
  return conjunction([
    role === undefined || (target.role === '' ? open({ role }) : role.some((one) => one === target.role)),
    holdsData === undefined || (holdsData ? hasData : negated(hasData)),
    ...Object.entries(names).map(([key, value]) => open({ [key]: value })),
  ]);
}
