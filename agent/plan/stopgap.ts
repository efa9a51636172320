import type { Incident } from '../../model/incident.ts';
import { isGeneric, type Plan } from '../../model/plan.ts';
import type { GuardScope } from '../guard/guard.ts';
import { conditionFacts } from './condition-facts.ts';
import { currentDecision, type Deliberation } from './deliberation.ts';
import { slosAtRisk } from './generic/drafts.ts';
import type { PlanDraft } from './propose.ts';

/* A stopgap, such as shedding load, stays in place for a long time and is then undone. It must not block its incident meanwhile. */

const isStopgap = ({ verification }: Plan): boolean => verification.afterwards === 'undo';

/**
 * Whether the incident's plan is a stopgap that has had time to work while an SLO is still at risk, or a generic mitigation since
 * which an instance has stopped. It runs on beside the next plan.
 */
export function isStopgapInsufficient(
  { knowledge, executions, monitor, analysis }: GuardScope,
  incident: Incident,
  deliberation: Deliberation,
  nowMs: number,
): boolean {
  const decision = currentDecision(knowledge, deliberation);
  if (decision === null || !executions.isVerifying(decision.id)) return false;
  const actedAtMs = Math.max(...[...decision.actions.values()].map(({ atMs }) => atMs));
  const hasStopped = (id: string) => {
    const signal = knowledge.signals.get(id);
    return signal?.kind === 'missing' && signal.clearedAtMs === null && signal.atMs > actedAtMs;
  };
  if (!isStopgap(decision.plan)) return isGeneric(decision.plan) && incident.signalIds.some(hasStopped);
  if (nowMs < actedAtMs + decision.plan.verification.afterMs) return false;
  const facts = conditionFacts({ monitor, analysis, holds: [], nowMs });
  return slosAtRisk(facts, incident).some(({ trend }) => trend.fromMs > actedAtMs);
}

/** Leaves out drafts that would only wait for a stopgap of their own incident to release its targets. */
export function withoutRunning({ executions }: GuardScope, drafts: readonly PlanDraft[]): readonly PlanDraft[] {
  const stopgaps = executions.plans().filter(isStopgap);
  const waitsFor = (draft: PlanDraft, { incidentId, footprint }: Plan) =>
    incidentId === draft.incidentId && Object.keys(draft.footprint.targets).some((key) => key in footprint.targets);
  return drafts.filter((draft) => !stopgaps.some((plan) => waitsFor(draft, plan)));
}
