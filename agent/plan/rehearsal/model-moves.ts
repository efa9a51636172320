import type { Plan } from '../../../model/plan.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { failedChecksOfPlan } from '../../guard/guard.ts';
import { effectKeyOf } from '../plan-effects.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import { evidenceKindOf } from '../sources/evidence.ts';

const lacksRehearsal = ({ code }: GuardCheck): boolean => code === 'GUARD_UNREHEARSED';

/** Whether the twin rehearses a move that the model has chosen. It does if the guard demands that, as for a node's drain. */
export function isRehearsedMove(agent: AgentStateForPlanner, plan: Plan, nowMs: number): boolean {
  return evidenceKindOf(plan) === 'model' && failedChecksOfPlan(agent, plan, nowMs).some(lacksRehearsal);
}

/**
 * The checks that the model's move fails. It is rehearsed only once it becomes the decision, so the lack of a rehearsal
 * does not count before that. Afterwards that rehearsal's result counts, so that a refused move does not come back.
 */
export function failedChecksOfModelsMove(agent: AgentStateForPlanner, plan: Plan, nowMs: number): GuardCheck[] {
  const { incidents, decisions } = agent.knowledge;
  const earlier = (incidents.get(plan.incidentId)?.decisionIds ?? [])
    .flatMap((id) => decisions.get(id)?.plan ?? [])
    .findLast((other) => evidenceKindOf(other) === 'model' && effectKeyOf(other) === effectKeyOf(plan));
  if (earlier !== undefined) return failedChecksOfPlan(agent, { ...plan, rehearsal: earlier.rehearsal }, nowMs);
  return failedChecksOfPlan(agent, plan, nowMs).filter((check) => !(agent.options.rehearses && lacksRehearsal(check)));
}
