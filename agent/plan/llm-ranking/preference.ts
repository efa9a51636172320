import { entityKey } from '../../../model/entity.ts';
import type { Plan } from '../../../model/plan.ts';
import type { Decision, Knowledge } from '../../knowledge/knowledge-types.ts';
import type { IncidentPlanning } from '../planner-state.ts';
import { chooseByRehearsal } from '../ranking/choose.ts';

/** If the LLM prefers another plan, that plan must start within this time after the planner made its own choice. */
export const llmPreferenceWindowMs = 150_000;
/**
 * The LLM may choose only plans that take at most this long. A bad choice then delays the planner's own plan by under
 * 10 min (docs/reference/interfaces/ask.md).
 */
const runMsMax = 7 * 60_000;

/**
 * The plans that the LLM may choose from: the rule-based choice first, then the alternatives that finish within
 * `runMsMax`.
 */
export function plansForLlm(chosen: Plan, possible: readonly Plan[]): readonly Plan[] {
  const isBounded = ({ steps, verification: { afterMs, withinMs, inconclusive } }: Plan) =>
    inconclusive !== 'hold' &&
    steps.reduce((sum, { timeoutMs }) => sum + timeoutMs, Math.max(afterMs, withinMs)) <= runMsMax;
  return [chosen, ...possible.filter((plan) => plan !== chosen && isBounded(plan))];
}

/** The LLM's preferred plan, if it is still a candidate and its rehearsal is not worse; otherwise null. */
export function llmPreferredPlan({ preferred, drafts: [chosen, ...others] }: IncidentPlanning): Plan | null {
  const plan = others.find(
    ({ playbook, cause }) =>
      playbook === preferred?.playbook && entityKey(cause.entity) === entityKey(preferred.target),
  );
  return plan !== undefined && chooseByRehearsal([plan, chosen!]) === plan ? { ...plan, origin: 'model' } : null;
}

/**
 * Whether there is still time to start the plan that the LLM preferred. The deadline is derived from the journal, so a
 * restart does not extend it.
 */
export function isInLlmPreferenceWindow(
  { incidents, decisions }: Knowledge,
  { plan }: Decision,
  nowMs: number,
): boolean {
  return (incidents.get(plan.incidentId)?.decisionIds ?? []).some((id) => {
    const asked = decisions.get(id);
    return asked?.advice?.result === 'used' && Math.abs(nowMs - asked.plan.atMs) < llmPreferenceWindowMs;
  });
}

export const isModelsChoice = (decision: Decision | null): boolean => decision?.plan.origin === 'model';
