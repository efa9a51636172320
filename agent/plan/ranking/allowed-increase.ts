import { type AgentStateForGuard, failedChecksOfPlan } from '../../guard/guard.ts';
import { topologyOf } from '../../monitor/topology.ts';
import { finalizePlan, type PlanDraft } from '../playbooks/bind-playbook.ts';
import type { RedraftWithFewerTargets } from './allowed-part.ts';

/** Upper bound on the smaller scale-out steps to try, because each attempt costs a guard evaluation. */
const searchedMax = 16;

const strictness = { auto: 0, ask: 1, deny: 2 } as const;

/**
 * Reduces a scale-out until the policy's rules allow it, preferably without approval. Only rules are consulted, not the
 * guard's other limits.
 */
export function largestAllowedScaleOut(
  agent: AgentStateForGuard,
  whole: PlanDraft,
  redraft: RedraftWithFewerTargets,
  nowMs: number,
): PlanDraft {
  let best = { draft: whole, answer: ruleStrictness(agent, whole, nowMs) };
  const from = Math.min(searchedMax, increaseOf(agent, whole) - 1);
  for (let increaseMax = from; increaseMax > 0 && best.answer !== strictness.auto; increaseMax -= 1) {
    const draft = redraft({ increaseMax });
    if (draft === undefined) break;
    const answer = ruleStrictness(agent, draft, nowMs);
    if (answer < best.answer) best = { draft, answer };
  }
  return best.draft;
}

function increaseOf({ monitor }: AgentStateForGuard, { steps }: PlanDraft): number {
  const { workloads } = topologyOf(monitor.inventory!);
  const increases = steps.map(({ action }) =>
    action.name === 'workload.scale' ? action.params.to - (workloads.get(action.target.id)?.desired ?? 0) : 0,
  );
  return Math.max(...increases);
}

function ruleStrictness(agent: AgentStateForGuard, draft: PlanDraft, nowMs: number): number {
  const ofRules = failedChecksOfPlan(agent, finalizePlan(draft, 'D-0', 0), nowMs).filter(
    ({ name }) => name === 'default' || /(^|\.)rule\./.test(name),
  );
  return Math.max(strictness.auto, ...ofRules.map(({ effect }) => strictness[effect]));
}
