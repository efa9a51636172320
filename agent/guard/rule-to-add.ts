import { serialize } from '@marcbachmann/cel-js';
import type { ActionSpec } from '../../model/actions.ts';
import type { GuardCheck } from '../../model/verdict.ts';
import type { Policy } from '../policy/policy.ts';
import type { PolicyRuleVariableValues } from '../policy/rule-variables.ts';
import type { RuleInput } from './guard-input.ts';
import { caseOnCluster } from './policy-analysis/action-cases.ts';
import { remainingCondition } from './policy-analysis/partial-condition.ts';
import { selectorReach } from './rule-reach.ts';
import { ruleFactsFor } from './rules.ts';

/** Adds the narrowest rule that would allow the action to each check that denies it for want of one. */
export function withRulesToAdd(checks: readonly GuardCheck[], context: RuleInput): readonly GuardCheck[] {
  const printed = new Set<string>();
  return checks.map((check) => {
    if (check.why.code !== 'no-rule') return check;
    const { values } = check.why;
    const action = context.actions.find(({ name, target }) => name === values.action && target.id === values.target)!;
    const ruleToAdd = narrowestRuleFor(action, context);
    // Instances of one workload share a rule, and a policy that has it twice does not load.
    if (printed.has(ruleToAdd)) return check;
    printed.add(ruleToAdd);
    return { ...check, ruleToAdd };
  });
}

/** One action on one target, with an approval if the policy has approvers. Instances come and go, so their workload is named. */
function narrowestRuleFor(action: ActionSpec, context: RuleInput): string {
  const { policy, facts } = context;
  const values = ruleFactsFor(action, context);
  const { target } = values;
  const field = target.kind === 'instance' && target.workload !== '' && !facts.isWorkloadMadeUp ? 'workload' : 'id';
  const effect = policy.approval.from.length > 0 ? 'ask' : 'auto';
  const when = [
    `target.${field} == ${JSON.stringify(target[field])}`,
    ...boundsOf(values),
    ...new Set(outsideAutoRules(action, context)),
  ].join(' && ');
  const id = unusedRuleId(`${action.name}-${target[field]}`, policy);
  return `- { id: ${id}, effect: ${effect}, actions: [${action.name}], when: '${when.replaceAll("'", "''")}', why: No other rule covers it }`;
}

/** A count may go from the current one to the planned one, and a size up to the planned one. */
function boundsOf({ action, plan: { to, change, bytes } }: PolicyRuleVariableValues): string[] {
  if (!Number.isNaN(bytes)) return [`plan.bytes <= ${bytes}`];
  if (Number.isNaN(to)) return [];
  const by = change || 0;
  const [least, most] = action.capacity === 'takes' ? [to, to + by] : [Math.max(0, to - by), to];
  return [`plan.to >= ${least}`, `plan.to <= ${most}`];
}

/** The strictest rule wins, so a new `ask` rule must leave out the situations in which the action runs unattended. */
function outsideAutoRules(action: ActionSpec, context: RuleInput): string[] {
  const { inventory } = context.facts;
  const [now, lasting] = [ruleFactsFor(action, context), caseOnCluster(action, inventory)];
  return context.policy.rulesByAction.get(action.name)!.flatMap((rule) => {
    const canMatch =
      selectorReach(rule, action, inventory, rule.match?.severity?.[0]).grants &&
      rule.clauses.every(
        ({ ast }) =>
          remainingCondition(ast, { values: now, isKnown: (name) => name !== 'target.id' && lasting.isKnown(name) }) !==
          false,
      );
    if (rule.effect !== 'auto' || !rule.grants.has(action.name) || !canMatch) return [];
    const ast = rule.clauses.find(({ holds }) => !holds(now))?.ast;
    return ast === undefined ? `incident.severity == ${now.incident.severity}` : `!(${serialize(ast)})`;
  });
}

function unusedRuleId(words: string, { rules }: Policy): string {
  const stem = words
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, 58);
  let id = stem;
  for (let number = 2; rules.some((rule) => rule.id === id); number += 1) id = `${stem}-${number}`;
  return id;
}
