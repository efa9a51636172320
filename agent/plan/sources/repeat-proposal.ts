import type { Incident } from '../../../model/incident.ts';
import { patchRequestOf } from '../../../model/patches/patch-review.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { minuteMs } from '../../../model/time.ts';
import type { Decision } from '../../knowledge/knowledge-types.ts';
import type { StepLog } from '../../step-log.ts';
import { submitProposal, whyClosedToProposals } from '../proposals/admit.ts';
import { compileProposal } from '../proposals/compile.ts';
import { proposalContext } from '../proposals/context.ts';
import { submitPatchProposal } from '../proposals/patch-proposal.ts';
import { isProposalRefusal } from '../proposals/refusal.ts';
import type { AgentStateForProposals } from '../proposals/scope.ts';
import { openProposalsOf } from '../proposals/state.ts';
import { ownAttemptsOf, type Situation, situationOf } from '../situation.ts';
import { evidenceKindOf } from './evidence.ts';
import { isByHand, precedentsOf } from './precedents.ts';

/** The rules plan first, and the LLM is asked only later. */
const recallEveryMs = 20_000;

const offersMax = 3;

/** Steps after which the fault came back this soon did not help. */
const reliefMsMin = 30 * minuteMs;

/**
 * Submits the proposals among the precedents again, if nothing else is being done. They return to the proposal queue,
 * which makes their dry run and applies the limits of their first proposer.
 */
export function repeatProposals(
  agent: AgentStateForProposals,
  log: StepLog,
  open: readonly Incident[],
  nowMs: number,
): void {
  const {
    knowledge,
    proposals: { recalledAtMs },
  } = agent;
  for (const id of recalledAtMs.keys()) if (knowledge.incidents.get(id)?.resolvedAtMs !== null) recalledAtMs.delete(id);
  for (const incident of open) {
    const { id, openedAtMs } = incident;
    // An old incident is looked at less often, because each look may cost a dry run.
    if (nowMs - (recalledAtMs.get(id) ?? openedAtMs) < Math.max(recallEveryMs, (nowMs - openedAtMs) / 20)) continue;
    recalledAtMs.set(id, nowMs);
    const situation = situationOf(agent, incident, nowMs);
    if (situation === null || !wantsProposal(situation)) continue;
    const proposed = precedentsOf(situation).flatMap(({ original }) => (isByHand(original) ? [] : original));
    for (const attempt of proposed.slice(0, offersMax)) submitAgain(situation, log, attempt);
  }
}

function wantsProposal(situation: Situation): boolean {
  const {
    agent,
    incident: { id, trust, waitsFor },
    last,
    nowMs,
  } = situation;
  if (trust === 'pushed' || waitsFor != null || whyClosedToProposals(agent, id, nowMs) !== null) return false;
  if (mayAct(last) || openProposalsOf(agent.proposals, agent.knowledge, id).length > 0) return false;
  const offered = ownAttemptsOf(situation).filter(({ plan }) => plan.proposal?.remembered);
  // Only an offer that the cluster overtook is repeated, not one that was denied or ignored.
  return offered.length < offersMax && offered.every(({ approval }) => approval?.state === 'withdrawn');
}

/** Whether the rules' decision is running, awaiting approval, or only temporarily denied. */
function mayAct(decision: Decision | null): boolean {
  if (decision === null || decision.outcome !== null || isPageOnlyPlan(decision.plan)) return false;
  // A guess gives way to any proposal.
  if (evidenceKindOf(decision.plan) === 'guess' && decision.actions.size === 0) return false;
  return decision.verdict?.effect !== 'deny' || decision.verdict.retryAfterMs !== null;
}

function submitAgain(situation: Situation, log: StepLog, { id, plan, outcome }: Decision): void {
  const { agent, incident, nowMs } = situation;
  const context = proposalContext(agent, incident.id, nowMs);
  if (plan.proposal === undefined || outcome === null || isProposalRefusal(context)) return;
  const { source, steps } = plan.proposal;
  const proposer = { source, by: null, remembered: id };
  const unasked = { dryRun: false, caller: null };
  const patch = patchRequestOf(plan);
  if (patch !== null) {
    submitPatchProposal(agent, log, { incidentId: incident.id, patch, proposer, reason: null, ...unasked }, nowMs);
  } else if (incident.openedAtMs - outcome.atMs >= reliefMsMin) {
    const again = compileProposal(context, { steps, clears: null, reason: null }, proposer);
    if (!isProposalRefusal(again)) submitProposal(agent, { plan: again, ...unasked }, nowMs);
  }
}
