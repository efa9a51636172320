import type { EntityRef } from '../../model/entity.ts';
import { lookSource } from '../../model/investigation/look.ts';
import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import { secondMs } from '../../model/time.ts';
import { isSamePlace } from '../guard/menu-choices.ts';
import type { Decision } from '../knowledge/knowledge-types.ts';
import { adviceOf } from '../knowledge/model-advice.ts';
import { topologyOf } from '../monitor/topology.ts';
import { actionsChosenIn } from '../plan/model/advice.ts';
import type { AgentStateForPlanner } from '../plan/planner-scope.ts';
import type { Executions } from './execution.ts';
import { abandonExecution } from './executor.ts';

/** An action that helps has shown that in the counts by this time. */
const helpsWithinMs = 30 * secondMs;

/**
 * Ends each attempt that is not helping once a new cause with another target is known, so that the repair of that cause
 * need not wait. Only the measured work says that it is not helping: the new cause alone ends nothing.
 */
export function endOvertakenAttempts(
  agent: AgentStateForPlanner & { readonly executions: Executions },
  nowMs: number,
): void {
  const { knowledge, executions, monitor, analysis } = agent;
  for (const { decisionId, incidentId, move, steps } of executions.plans()) {
    const decision = knowledge.decisions.get(decisionId);
    if (move === undefined || !decision || !monitor.inventory || !executions.isVerifying(decisionId)) continue;
    const actedAtMs = Math.max(...decision.actions.values().map(({ atMs }) => atMs));
    const harmSinceMs = analysis.incidents.cases.get(incidentId)?.harmSinceMs ?? Number.POSITIVE_INFINITY;
    if (harmSinceMs > actedAtMs || nowMs - actedAtMs < helpsWithinMs) continue;
    const target = newTargetOf(agent, decision);
    const topology = topologyOf(monitor.inventory);
    if (target === null || steps.some(({ action }) => isSamePlace(action.target, target, topology))) continue;
    const why = templated(phrase('work is still harmed, and a newer cause points to {0}'), target.id);
    abandonExecution(executions, decisionId, { result: 'failed', why });
  }
}

/** What the model has chosen to act on since the plan was made, or else what an inspection has found at fault since then. */
function newTargetOf({ knowledge }: AgentStateForPlanner, { plan }: Decision): EntityRef | null {
  const advice = adviceOf(knowledge, plan.incidentId);
  if (advice !== null) return advice.atMs > plan.atMs ? (actionsChosenIn(advice)[0]?.target ?? null) : null;
  const [cause] = knowledge.diagnoses.get(plan.incidentId)?.causes ?? [];
  return cause?.condition?.source === lookSource && cause.kind !== plan.cause.kind ? cause.entity : null;
}
