import { type GuardScope, obstaclesTo } from '../guard/guard.ts';
import { topologyOf } from '../monitor/topology.ts';
import type { Redraft } from './allowed-part.ts';
import { finishPlan, type PlanDraft } from './propose.ts';

/** Smaller increases are tried from this down: each costs a verdict. */
const searchedMax = 16;

const answers = { auto: 0, ask: 1, deny: 2 } as const;

/** A scale-out in full, or else the largest part of it that gets the policy's mildest answer. Limits are left to the guard. */
export function allowedIncrease(agent: GuardScope, whole: PlanDraft, redraft: Redraft, nowMs: number): PlanDraft {
  let best = { draft: whole, answer: answerOfRules(agent, whole, nowMs) };
  const from = Math.min(searchedMax, increaseOf(agent, whole) - 1);
  for (let increaseMax = from; increaseMax > 0 && best.answer !== answers.auto; increaseMax -= 1) {
    const draft = redraft({ increaseMax });
    if (draft === undefined) break;
    const answer = answerOfRules(agent, draft, nowMs);
    if (answer < best.answer) best = { draft, answer };
  }
  return best.draft;
}

function increaseOf({ monitor }: GuardScope, { steps }: PlanDraft): number {
  const { workloads } = topologyOf(monitor.inventory!);
  const increases = steps.map(({ action }) =>
    action.name === 'workload.scale' ? action.params.to - (workloads.get(action.target.id)?.desired ?? 0) : 0,
  );
  return Math.max(...increases);
}

function answerOfRules(agent: GuardScope, draft: PlanDraft, nowMs: number): number {
  const ofRules = obstaclesTo(agent, finishPlan(draft, 'D-0', 0), nowMs).filter(
    ({ name }) => name === 'default' || /(^|\.)rule\./.test(name),
  );
  return Math.max(answers.auto, ...ofRules.map(({ effect }) => answers[effect]));
}
