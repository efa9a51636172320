import { isSameEntity } from '../../../model/entity.ts';
import type { Plan, PlanStep } from '../../../model/plan.ts';
import { minuteMs } from '../../../model/time.ts';
import { actionHistory } from '../../knowledge/action-history.ts';
import { findSeries } from '../../monitor/series-store.ts';
import { readSeriesWindow } from '../../monitor/series-window.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import { finalizePlan } from '../playbooks/bind-playbook.ts';
import { replicasAddedBy } from '../ranking/plan-cost.ts';

/** The shares of a scale-out that are rehearsed beside the whole. */
const shares = [1 / 6, 1 / 3, 2 / 3];
/** A scale-out this soon after another shows that the twin underestimated the need. */
const correctionWithinMs = 5 * minuteMs;

export function isReducibleScaleOut({ options }: AgentStateForPlanner, { playbook }: Pick<Plan, 'playbook'>): boolean {
  return options.playbooks.some(({ name, steps }) => name === playbook && steps.every(({ reducible }) => reducible));
}

/** The same scale-out with fewer added replicas, smallest first; empty for any other plan. */
export function smallerSizesOf(agent: AgentStateForPlanner, plan: Plan): Plan[] {
  if (!isReducibleScaleOut(agent, plan)) return [];
  const resized = (step: PlanStep, share: number): PlanStep => {
    const { action } = step;
    if (action.name !== 'workload.scale') return step;
    const added = replicasAddedBy(action, agent.monitor.inventory!);
    return { ...step, action: { ...action, params: { to: action.params.to - added + Math.ceil(added * share) } } };
  };
  const nextId = `D-${agent.knowledge.lastDecisionNumber + 1}` as const;
  // The whole may already be a decision, which a smaller size would replace.
  const revision = plan.revision + Number(plan.decisionId !== nextId);
  const sizes = shares.map((share) =>
    finalizePlan({ ...plan, steps: plan.steps.map((step) => resized(step, share)) }, nextId, revision),
  );
  return sizes.filter(({ planHash }, index) => planHash !== (sizes[index + 1] ?? plan).planHash);
}

/** Whether a plan follows a scale-out that proved too small. It keeps its size, because each try uses change budget. */
export function correctsScaleOut({ knowledge }: AgentStateForPlanner, { steps }: Plan, nowMs: number): boolean {
  return actionHistory(knowledge, nowMs).some(
    ({ name, target, atMs, planKind }) =>
      name === 'workload.scale' &&
      planKind === 'remediation' &&
      nowMs - atMs < correctionWithinMs &&
      steps.some(({ action }) => isSameEntity(action.target, target)),
  );
}

const jumpRatio = 1.3;

/** Whether arrivals jumped within the last scrape interval. Its rate then mixes both levels, and the twin sees too little load. */
export function hasLoadJustJumped(
  { monitor: { series } }: AgentStateForPlanner,
  { cause }: Plan,
  nowMs: number,
): boolean {
  const id = findSeries(series, cause.entity, 'queue.enqueued');
  if (id === null) return false;
  const { atMs, values } = readSeriesWindow(series, id, nowMs - 4 * minuteMs);
  const rate = (end: number) => (values.at(end)! - values.at(end - 1)!) / (atMs.at(end)! - atMs.at(end - 1)!);
  return values.length >= 3 && rate(-2) > 0 && rate(-1) > jumpRatio * rate(-2);
}
