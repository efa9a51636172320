import type { Incident } from '../../model/incident.ts';
import { phrase } from '../../model/messages/language.ts';
import type { Plan } from '../../model/plan.ts';
import { templated } from '../../model/statement.ts';
import type { AgentStateForGuard } from '../guard/guard.ts';
import type { Veto } from './candidate.ts';
import { conditionFacts } from './conditions/condition-facts.ts';
import { slosAtRisk } from './generic/slos-at-risk.ts';
import { currentDecision, type IncidentPlanning } from './planner-state.ts';
import { evidenceKindOf } from './sources/evidence.ts';

/* Whether a plan is a temporary measure, such as load shedding, that is undone once the fault is over. */

const isStopgap = ({ verification }: Plan): boolean => verification.afterwards === 'undo';

/**
 * Whether another plan is needed while the current one is still being verified. True if an SLO is still at risk after a
 * temporary measure, or an instance has stopped since a mitigation without a diagnosis.
 */
export function isStopgapInsufficient(
  { knowledge, executions, monitor, analysis }: AgentStateForGuard,
  incident: Incident,
  planning: IncidentPlanning,
  nowMs: number,
): boolean {
  const decision = currentDecision(knowledge, planning);
  if (decision === null || !executions.isVerifying(decision.id)) return false;
  const actedAtMs = Math.max(...[...decision.actions.values()].map(({ atMs }) => atMs));
  const hasStopped = (id: string) => {
    const signal = knowledge.signals.get(id);
    return signal?.kind === 'missing' && signal.clearedAtMs === null && signal.atMs > actedAtMs;
  };
  if (!isStopgap(decision.plan)) return evidenceKindOf(decision.plan) === 'slo' && incident.signalIds.some(hasStopped);
  if (nowMs < actedAtMs + decision.plan.verification.afterMs) return false;
  const facts = conditionFacts({ monitor, analysis, holds: [], nowMs });
  return slosAtRisk(facts, incident).some(({ trend }) => trend.fromMs > actedAtMs);
}

/**
 * Drops drafts that the guard would block because a temporary measure of the same incident, such as load shedding,
 * still occupies their targets.
 */
export const occupiedByStopgap: Veto = ({ draft }, { agent }) => {
  const occupies = ({ incidentId, footprint }: Plan) =>
    incidentId === draft.incidentId && Object.keys(draft.footprint.targets).some((key) => key in footprint.targets);
  return agent.executions.plans().filter(isStopgap).some(occupies)
    ? templated(phrase('a temporary measure still occupies its target'))
    : null;
};
