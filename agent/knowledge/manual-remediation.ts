import type { ActionName } from '../../model/actions.ts';
import { entityKey } from '../../model/entity.ts';
import type { ControlRecord } from '../../model/record.ts';
import type { Statement } from '../../model/statement.ts';
import type { Decision, Knowledge } from './knowledge-types.ts';

type ManualChange = Extract<Statement, { code: 'changed-by-person' }>['values']['did'];

/** For each action, the changes that an engine reports when an operator does the same thing manually. */
const manualEquivalents: Readonly<Partial<Record<ActionName, readonly ManualChange[]>>> = {
  'instance.restart': ['restart', 'start'],
  'instance.start': ['start', 'restart'],
  'instance.stop': ['stop'],
  'workload.scale': ['scale'],
  'workload.set-resources': ['settings'],
  'workload.rollback': ['version'],
};

/**
 * Finds the decision whose plan an operator carried out by hand, while the agent was waiting for approval or was
 * refused. Null if the operator's change matches no plan.
 */
export function decisionAppliedManually(
  { entity, atMs, why }: ControlRecord,
  { decisions, incidents }: Knowledge,
): Decision | null {
  if (entity === null || typeof why === 'string' || why.code !== 'changed-by-person') return null;
  const { did } = why.values;
  const matches = ({ plan, actions }: Decision) =>
    plan.proposal === undefined &&
    actions.size === 0 &&
    plan.atMs <= atMs &&
    (incidents.get(plan.incidentId)?.resolvedAtMs ?? Number.POSITIVE_INFINITY) >= atMs &&
    plan.steps.some(
      ({ action }) => entityKey(action.target) === entityKey(entity) && manualEquivalents[action.name]?.includes(did),
    );
  return [...decisions.values()].findLast(matches) ?? null;
}

/** The policy rule that governs a decision. A rule that did not pass takes precedence over one that did. */
export function decidingPolicyRuleOf({ verdict }: Decision): string | null {
  const rules = verdict?.checks.filter(({ name }) => name.startsWith('rule.')) ?? [];
  return (rules.find(({ ok }) => !ok) ?? rules[0])?.name.slice('rule.'.length) ?? null;
}
