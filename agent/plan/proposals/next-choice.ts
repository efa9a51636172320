import { isHighSeverity } from '../../../model/incident.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import { hasOffer, isPending } from '../planner-state.ts';
import type { AgentStateForProposals } from './scope.ts';
import type { KeptReply } from './state.ts';

/** The planner needs this long to rehearse an entry of the menu, and to have the engine check it. */
const offerMsMax = 20 * secondMs;
/** As for the planner's own requests. */
const repeatAfterMs = { highSeverity: 30 * secondMs, other: 30 * minuteMs };

/**
 * What becomes of a reply that holds steps as well as entries of the menu, or whose steps are on offer. Its `steps` are
 * proposed once the entries before them are gone, and again if nobody has answered. The `fallback` is the entries after
 * them. A reply is `spent` once something has run, since the model is then asked again with the result.
 */
export function nextChoiceOf(
  agent: AgentStateForProposals,
  kept: KeptReply,
  nowMs: number,
): 'steps' | 'fallback' | 'spent' | null {
  const { incidents, decisions } = agent.knowledge;
  const incident = incidents.get(kept.draft.incidentId);
  if (incident?.resolvedAtMs !== null) return 'spent';
  if (kept.decisionId === null) {
    const hasRunSince = ({ plan, intendedAtMs }: Decision) =>
      !isPageOnlyPlan(plan) && intendedAtMs.values().some((atMs) => atMs >= kept.atMs);
    if (incident.decisionIds.flatMap((id) => decisions.get(id) ?? []).some(hasRunSince)) return 'spent';
    if (hasOffer(agent, incident)) kept.offeredAtMs = nowMs;
    return Math.abs(nowMs - kept.offeredAtMs) >= offerMsMax ? 'steps' : null;
  }
  const decision = decisions.get(kept.decisionId);
  if (decision === undefined || decision.outcome !== null || decision.actions.size > 0) return 'spent';
  const { approval } = decision;
  if (approval === null || approval.state === 'rejected') return 'fallback';
  if (approval.state === 'requested' || approval.state === 'approved') return null;
  if (isPending(decision)) return 'spent';
  return Math.abs(nowMs - approval.atMs) >= repeatAfterMs[isHighSeverity(incident) ? 'highSeverity' : 'other']
    ? 'steps'
    : null;
}
