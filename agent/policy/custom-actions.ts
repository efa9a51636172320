import {
  assumedCustomAction,
  type CustomActionDefinition,
  isCustomActionName,
} from '../../model/actions/custom-action.ts';
import { type ActionType, builtInActionNames } from '../../model/actions.ts';
import { actionsMatching } from './action-patterns.ts';
import { suspensionsOf } from './lint/rule-defects.ts';
import type { Policy } from './policy.ts';

/** Indexes a policy's rules by action. Restricting patterns then also bind the owner's actions. */
export function withCustomActions(
  policy: Omit<Policy, 'rulesByAction' | 'suspendedBy' | 'customActions'>,
  customActions: Policy['customActions'],
): Policy {
  const named = [...policy.rules.flatMap(({ patterns }) => patterns), ...policy.tests.map(({ action }) => action)];
  const custom = [...named.filter(isCustomActionName), ...(customActions ?? []).map(({ name }) => name)];
  const rules = policy.rules.map((rule) =>
    rule.restricts && custom.length > 0 ? { ...rule, actions: new Set(actionsMatching(rule.patterns, custom)) } : rule,
  );
  const rulesByAction = new Map(
    [...builtInActionNames, ...custom].map((name) => [name, rules.filter(({ actions }) => actions.has(name))]),
  );
  return { ...policy, customActions, rules, rulesByAction, suspendedBy: suspensionsOf(rules, policy.names) };
}

/** For what-if questions. Without a configuration, the actions that the policy names are assumed to be declared. */
export function supposedCustomActions({ customActions, rulesByAction }: Policy): readonly CustomActionDefinition[] {
  return customActions ?? [...rulesByAction.keys()].filter(isCustomActionName).map(assumedCustomAction);
}

/** Every action that exists under a policy. */
export function actionTypesOf(policy: Policy): ActionType[] {
  return [
    ...builtInActionNames.map((name) => ({ name })),
    ...supposedCustomActions(policy).map((definition) => ({ name: definition.name, definition })),
  ];
}
