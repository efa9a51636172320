import { clearThroughputGainRatio, type Throughput } from '../../../model/capacity/throughput.ts';
import { isSameEntity } from '../../../model/entity.ts';
import type { Plan } from '../../../model/plan.ts';
import { dayMs } from '../../../model/time.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import { uselessScaleOutOf } from '../../knowledge/useless-scale-out.ts';
import { capacitySetBy, measureThroughput, type ThroughputQuery } from '../../monitor/throughput.ts';
import { conditionFacts } from '../conditions/condition-facts.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';

export function withoutUselessScaleOuts(
  { knowledge, monitor, analysis }: AgentStateForPlanner,
  drafts: readonly PlanDraft[],
  nowMs: number,
): PlanDraft[] {
  const measure = (query: ThroughputQuery) =>
    measureThroughput(conditionFacts({ monitor, analysis, holds: [], nowMs }), query);
  return drafts.filter((draft) => !repeatsUselessScaleOut(knowledge, draft, measure, nowMs));
}

/**
 * Whether a plan would repeat a scale-out that did not help, in the same incident or within a day. It would not once
 * the target gets clearly more done than it did then, because the limit that it met has gone.
 */
export function repeatsUselessScaleOut(
  { decisions }: Pick<Knowledge, 'decisions'>,
  { steps, incidentId }: Pick<Plan, 'steps' | 'incidentId'>,
  measure: (query: ThroughputQuery) => Throughput | null,
  nowMs: number,
): boolean {
  const { action } = steps[0] ?? {};
  const to = steps.length === 1 ? capacitySetBy(action!) : null;
  if (to === null) return false;
  return decisions.values().some((decision) => {
    const tried = uselessScaleOutOf(decision);
    if (tried === undefined || !isSameEntity(tried.spec.target, action!.target)) return false;
    const before = tried.throughput!;
    if (to <= before.capacity || (tried.incidentId !== incidentId && nowMs - tried.atMs >= dayMs)) return false;
    const now = measure({ target: action!.target, stepId: before.step?.id });
    // Lost replicas may always be made up for.
    return (
      now === null || (now.capacity >= before.capacity && now.perS <= before.perS * (1 + clearThroughputGainRatio))
    );
  });
}
