import { isSameEntity } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { patchRequestOf } from '../../../model/patches/patch-review.ts';
import { minuteMs } from '../../../model/time.ts';
import type { Decision } from '../../knowledge/knowledge.ts';
import type { StepLog } from '../../step-log.ts';
import { currentDecision, incidentPlanningOf } from '../planner-state.ts';
import { submitProposal, whyClosedToProposals } from './admit.ts';
import { mayAct } from './auto-draft.ts';
import { compileProposal } from './compile.ts';
import { causeOf } from './compose.ts';
import { isFaultSignal, type ProposalContext, proposalContext } from './context.ts';
import { submitPatchProposal } from './patch-proposal.ts';
import { isProposalRefusal } from './refusal.ts';
import { rememberedRepairs } from './repair-memory.ts';
import type { AgentStateForProposals } from './scope.ts';
import { openProposalsOf } from './state.ts';

/** The rules plan first, and the LLM is asked only later. */
const recallEveryMs = 20_000;
const offersMax = 3;
/** Steps after which the fault came back this soon did not help. */
const reliefMsMin = 30 * minuteMs;

/** Proposes again what ended the same fault before, if nothing else is being done about it. */
export function offerRememberedRepairs(
  agent: AgentStateForProposals,
  log: StepLog,
  open: readonly Incident[],
  nowMs: number,
): void {
  const { knowledge, proposals } = agent;
  const { recalledAtMs } = proposals;
  for (const id of recalledAtMs.keys()) if (knowledge.incidents.get(id)?.resolvedAtMs !== null) recalledAtMs.delete(id);
  let repairs: readonly Decision[] | undefined;
  for (const incident of open) {
    const { id, openedAtMs } = incident;
    // An old incident is looked at less often, because each look may cost a dry run.
    const waitMs = Math.max(recallEveryMs, (nowMs - openedAtMs) / 20);
    if (nowMs - (recalledAtMs.get(id) ?? openedAtMs) < waitMs) continue;
    recalledAtMs.set(id, nowMs);
    repairs ??= rememberedRepairs(knowledge, nowMs);
    if (repairs.length === 0 || !wantsOffer(agent, incident, nowMs)) continue;
    const context = proposalContext(agent, id, nowMs);
    if (isProposalRefusal(context) || !context.signals.some(isFaultSignal)) continue;
    for (const repair of repairs.filter((one) => isSameFault(context, one)).slice(0, offersMax))
      offer(agent, log, context, repair);
  }
}

function wantsOffer(agent: AgentStateForProposals, { id, trust, waitsFor }: Incident, nowMs: number): boolean {
  const { knowledge, planner, proposals } = agent;
  if (trust === 'pushed' || waitsFor != null || whyClosedToProposals(agent, id, nowMs) !== null) return false;
  if (mayAct(currentDecision(knowledge, incidentPlanningOf(planner, id)))) return false;
  if (openProposalsOf(proposals, knowledge, id).length > 0) return false;
  const offered = [...knowledge.decisions.values()].filter(
    ({ plan }) => plan.incidentId === id && plan.proposal?.remembered,
  );
  // Only an offer that the cluster overtook is repeated, not one that was denied or ignored.
  return offered.length < offersMax && offered.every(({ approval }) => approval?.state === 'withdrawn');
}

function isSameFault(context: ProposalContext, { plan }: Decision): boolean {
  const { kind, entity } = causeOf(context, []);
  if (kind !== plan.cause.kind) return false;
  // Without a diagnosis, only the symptoms tell faults apart.
  if (
    kind === 'undiagnosed' &&
    !plan.proposal!.clears.some((old) =>
      context.signals.some((one) => one.kind === old.kind && one.metric === old.metric),
    )
  )
    return false;
  // Pods get new names, so an instance stands for its workload.
  const workloadId = entity.kind === 'instance' ? context.topology.instances.get(entity.id)?.workloadId : undefined;
  return isSameEntity(entity, plan.cause.entity) || plan.steps.some(({ action }) => action.target.id === workloadId);
}

function offer(
  agent: AgentStateForProposals,
  log: StepLog,
  context: ProposalContext,
  { id, plan, outcome }: Decision,
): void {
  const { incident, nowMs } = context;
  const { source, steps } = plan.proposal!;
  const proposer = { source, by: null, remembered: id };
  const unasked = { dryRun: false, caller: null };
  const patch = patchRequestOf(plan);
  if (patch !== null) {
    submitPatchProposal(agent, log, { incidentId: incident.id, patch, proposer, reason: null, ...unasked }, nowMs);
  } else if (incident.openedAtMs - outcome!.atMs >= reliefMsMin) {
    const again = compileProposal(context, { steps, clears: null, reason: null }, proposer);
    if (!isProposalRefusal(again)) submitProposal(agent, { plan: again, ...unasked }, nowMs);
  }
}
