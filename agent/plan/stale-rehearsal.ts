import type { Incident } from '../../model/incident.ts';
import { isPage } from '../../model/plan.ts';
import type { GuardScope } from '../guard/guard.ts';
import type { Decision } from '../knowledge/knowledge.ts';
import { conditionFacts } from './condition-facts.ts';
import { slosAtRisk } from './generic/drafts.ts';

/** The least age of a rehearsal that is repeated; it doubles with each decision on the same plan. */
const firstRepeatMs = 30_000;

/**
 * Whether the twin predicted no loss for a plan that still waits, while an SLO is now measured to be at risk. Rules that
 * ask for a rehearsed gain would deny such a plan for good. A plan that approvers have seen stays as it is.
 */
export function hasStaleRehearsal(agent: GuardScope, incident: Incident, decision: Decision, nowMs: number): boolean {
  const { plan, approval, outcome } = decision;
  if (outcome !== null || approval !== null || isPage(plan)) return false;
  const { rehearsal } = plan;
  if (rehearsal.status !== 'rehearsed' || rehearsal.service !== undefined || rehearsal.doNothing[1] > 0) return false;
  const { decisions } = agent.knowledge;
  const repeats = incident.decisionIds.filter((id) => decisions.get(id)?.plan.planHash === plan.planHash).length;
  if (nowMs - plan.atMs < firstRepeatMs * 2 ** Math.max(0, repeats - 1)) return false;
  const facts = conditionFacts({ monitor: agent.monitor, analysis: agent.analysis, holds: [], nowMs });
  return slosAtRisk(facts, incident).length > 0;
}
