import type { PlanDraft } from './bind-playbook.ts';
import { withoutNeedlessNodeScaleOuts } from './node-fault-scale-outs.ts';
import type { AgentStateForPlanner } from './planner-scope.ts';
import { withoutRacingRollback } from './racing-rollback.ts';
import { withoutRecentFailures } from './recent-failures.ts';
import { withoutRepeatedlyFailedPlans } from './retry-limits.ts';
import { withRollbackReserve } from './rollback-reserve.ts';
import { withoutDuplicateRollback } from './shared-rollback.ts';
import { withoutStopgapConflicts } from './stopgap.ts';
import { withoutUselessScaleOuts } from './useless-scale-outs.ts';

/** Drops the drafts that repeat a failure, or get in the way of another plan. */
export function viableDrafts(
  agent: AgentStateForPlanner,
  drafts: readonly PlanDraft[],
  nowMs: number,
): readonly PlanDraft[] {
  if (drafts.length === 0) return drafts;
  const { knowledge, monitor } = agent;
  const promising = withoutRepeatedlyFailedPlans(
    knowledge,
    withoutUselessScaleOuts(agent, withoutNeedlessNodeScaleOuts(agent, drafts, nowMs), nowMs),
    monitor.events,
  );
  const due = withoutRecentFailures(knowledge.decisions.values(), monitor.events, promising, nowMs);
  const unhindered = withoutRacingRollback(monitor, withoutDuplicateRollback(knowledge, due), nowMs);
  return withRollbackReserve(agent, withoutStopgapConflicts(agent, unhindered), nowMs);
}
