import type { Incident } from '../../../model/incident.ts';
import { isPage } from '../../../model/plan.ts';
import { type Decision, openIncidents } from '../../knowledge/knowledge.ts';
import type { StepLog } from '../../step-log.ts';
import { currentDecision, deliberationOf } from '../deliberation.ts';
import { closedToProposals } from './admit.ts';
import { moveContext, showsFault } from './context.ts';
import { beginDraft } from './draft.ts';
import { isRefusal } from './refusal.ts';
import type { ProposalScope } from './scope.ts';
import { proposalsOf } from './state.ts';

/** Most incidents are over by then, ms. */
const lastedMsMin = 2 * 60_000;
/** Longer than the rules pause between two plans, ms. */
const idleMsMin = 60_000;
const draftsMax = 2;

/** With `llm.draft: auto`, asks for a draft where an incident lasts and the rules have no plan left that could act. */
export function draftWhereIdle(agent: ProposalScope, log: StepLog, nowMs: number): void {
  if (agent.options.advice?.draft !== 'auto') return;
  const { idleSinceMs } = agent.proposals;
  const idle = openIncidents(agent.knowledge).filter((incident) => wantsDraft(agent, incident, nowMs));
  for (const id of idleSinceMs.keys()) if (!idle.some((incident) => incident.id === id)) idleSinceMs.delete(id);
  for (const { id, openedAtMs } of idle) {
    const sinceMs = idleSinceMs.get(id) ?? nowMs;
    const isDue = nowMs - sinceMs >= idleMsMin && nowMs - openedAtMs >= lastedMsMin;
    // Where no move is allowed now, it looks again after the same pause.
    idleSinceMs.set(id, isDue ? nowMs : sinceMs);
    if (!isDue) continue;
    const context = moveContext(agent, id, nowMs);
    if (!isRefusal(context) && context.signals.some(showsFault)) beginDraft(agent, log, context, null);
  }
}

function wantsDraft(agent: ProposalScope, { id, waitsFor, trust }: Incident, nowMs: number): boolean {
  const { knowledge, planner, proposals, executions } = agent;
  if (trust === 'pushed' || waitsFor != null || closedToProposals(agent, id, nowMs) !== null) return false;
  if (mayAct(currentDecision(knowledge, deliberationOf(planner, id)))) return false;
  if (executions.plans().some((plan) => plan.incidentId === id && !isPage(plan))) return false;
  if (proposals.drafting.has(id) || proposalsOf(proposals, knowledge, id).length > 0) return false;
  const last = knowledge.drafts.get(id)?.at(-1);
  if (last === undefined) return true;
  if (last.draft!.number >= draftsMax || last.result !== 'used') return false;
  // A second draft needs news for the model: the guard denied the first, or it ran. An approver's no or silence ends it.
  const first = [...knowledge.decisions.values()].findLast(
    ({ plan }) => plan.incidentId === id && plan.proposal?.source === 'model',
  );
  return first !== undefined && (first.outcome !== null || first.approval === null);
}

/** Whether the rules' decision runs, waits for an approver, or only waits for time. */
function mayAct(decision: Decision | null): boolean {
  if (decision === null || decision.outcome !== null || isPage(decision.plan)) return false;
  return decision.verdict?.effect !== 'deny' || decision.verdict.retryAfterMs !== null;
}
