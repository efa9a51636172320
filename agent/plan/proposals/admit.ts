import type { CommandResult } from '../../../model/command.ts';
import { type DecisionId, type IncidentId, noIncident } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { patchReviewOf } from '../../../model/patches/patch-review.ts';
import type { Plan, Rehearsal } from '../../../model/plan.ts';
import type { Approval } from '../../../model/plans/approval.ts';
import { chooserOf } from '../../../model/plans/chooser.ts';
import { isLeftOutCheck } from '../../../model/plans/state-after.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { GuardCheck, Verdict } from '../../../model/verdict.ts';
import { withMissingApprover, withOwnUnblock } from '../../guard/approval-need.ts';
import { requestApproval } from '../../guard/approvals.ts';
import { awaitPreflight } from '../../guard/asking.ts';
import { evaluatePlan } from '../../guard/guard.ts';
import { onlyHasToWait } from '../../guard/waiting.ts';
import { silencedUntilMs } from '../../knowledge/incident-queries.ts';
import type { Decision, Knowledge } from '../../knowledge/knowledge-types.ts';
import type { StepLog } from '../../step-log.ts';
import { candidateOf } from '../candidate.ts';
import { dropCurrent } from '../decide.ts';
import { effectKeyOf } from '../plan-effects.ts';
import { incidentPlanningOf } from '../planner-state.ts';
import { discardUnreliableRehearsal } from '../rehearsal/stale-rehearsal.ts';
import { askTwin, twinAnswerTo, twinTimeoutMs } from '../rehearsal/twin-requests.ts';
import { situationOf } from '../situation.ts';
import { applyVetoes } from '../vetoes/veto-table.ts';
import { requesterOfRepeat, whyNotOfferedAgain } from './offered-again.ts';
import { replaceOffers } from './one-offer.ts';
import { type ProposalRefusal, proposalRefusal } from './refusal.ts';
import { openRequestIncident, requestIncidentOf } from './request-incident.ts';
import { actionsTextOf, writtenTextOf } from './same-actions.ts';
import type { AgentStateForProposals } from './scope.ts';
import { isOpenProposal, type PlanToRehearse, type ProposalCaller, type ProposalSubmission } from './state.ts';
import { typedStepsOf } from './typed-steps.ts';

type Result = CommandResult<Statement>;

const queueMax = 8;
/** Maximum open proposals per proposer and incident, so that approvers are not flooded. */
const openMax = 3;

/** Queues a compiled proposal for rehearsal. The caller gets its response after the verdict. */
export function submitProposal(
  { proposals: { queue } }: AgentStateForProposals,
  submission: Pick<ProposalSubmission, 'plan' | 'dryRun' | 'caller'>,
  nowMs: number,
): ProposalRefusal | null {
  // One caller may fill at most half of the queue.
  const own = queue.filter(({ caller }) => caller?.personId === submission.caller?.personId);
  if (queue.length >= queueMax || own.length >= queueMax / 2) return busy();
  queue.push({ ...submission, submittedAtMs: nowMs, rehearsing: null });
  return null;
}

const busy = () => proposalRefusal('PROPOSAL_BUSY', statement('twin-busy'), statement('try-again-shortly'));

/**
 * Rehearses each queued proposal and records the guard's verdict on it. Proposals use the twin one at a time, and the
 * planner's own plans go first.
 */
export function processProposalQueue(agent: AgentStateForProposals, log: StepLog, nowMs: number): void {
  const { queue } = agent.proposals;
  for (const submission of [...queue]) {
    const { plan, dryRun, caller, submittedAtMs } = submission;
    const rehearsal = rehearsalOf(agent, log, submission, nowMs);
    if (rehearsal === null) return;
    const rehearsed = rehearsal === 'busy' ? null : withRehearsal(agent, plan, rehearsal, nowMs);
    if (rehearsed !== null && awaitPreflight(agent, log, rehearsed, nowMs, submittedAtMs)) continue;
    queue.splice(queue.indexOf(submission), 1);
    if (rehearsed !== null && isUntimelyOffer(agent, rehearsed, nowMs)) continue;
    const result = rehearsed === null ? busy() : decide(agent, log, rehearsed, dryRun, nowMs);
    queueProposalAnswer(agent, caller, result, !dryRun && result.ok);
  }
}

/**
 * Whether a remembered repair must not be offered now. From other values it is another change: the limit that once was a
 * raise may now be a cut. It passes the planner's vetoes, and a denial that will end by itself must not use up the offer.
 */
function isUntimelyOffer(agent: AgentStateForProposals, plan: Plan, nowMs: number): boolean {
  const id = plan.proposal?.remembered;
  if (id === undefined || plan.offeredAgain) return false;
  const earlier = agent.knowledge.decisions.get(id)?.plan;
  if (earlier === undefined || effectKeyOf(earlier) !== effectKeyOf(plan)) return true;
  const incident = agent.knowledge.incidents.get(plan.incidentId);
  const situation = incident && situationOf(agent, incident, nowMs);
  if (situation && applyVetoes([candidateOf({ draft: plan }, situation)], situation).kept.length === 0) return true;
  return onlyHasToWait(agent, plan, evaluatePlan(agent, plan, 'apply', nowMs)!);
}

/**
 * Queues the response to a proposal command.
 * @param keep whether to cache the result under the caller's idempotency key
 */
export function queueProposalAnswer(
  { proposals }: AgentStateForProposals,
  caller: ProposalCaller | null,
  result: Result,
  keep: boolean,
): void {
  if (caller !== null) proposals.answers.push({ caller, result, keep });
}

/**
 * Requests or collects a proposal's rehearsal. Returns null while it is pending, and `busy` if the proposal waited too
 * long in the queue.
 */
export function rehearsalOf(
  agent: AgentStateForProposals,
  log: StepLog,
  submission: PlanToRehearse,
  nowMs: number,
): Rehearsal | 'busy' | null {
  const { plan, rehearsing, submittedAtMs } = submission;
  // The twin cannot simulate a patch, which was rehearsed on the reference graph with its dry run, nor a command.
  if (!agent.options.rehearses || patchReviewOf(plan) !== null || plan.proposal?.written) return plan.rehearsal;
  const isOverdue = (sinceMs: number) => Math.abs(nowMs - sinceMs) >= twinTimeoutMs;
  if (rehearsing !== null) {
    const answer = twinAnswerTo(rehearsing, nowMs);
    return answer && (answer[0] ?? plan.rehearsal);
  }
  // Reject a proposal that waited too long instead of skipping its rehearsal. Otherwise, flooding the queue would
  // bypass the twin.
  if (isOverdue(submittedAtMs)) return 'busy';
  const isTwinBusy = agent.planner.byIncident
    .values()
    .some(({ pending }) => pending?.request.rehearsals === null && !isOverdue(pending.askedAtMs));
  if (!isTwinBusy) submission.rehearsing = askTwin(agent, log, `proposal/${plan.planHash}`, [plan], nowMs);
  return null;
}

export function withRehearsal(agent: AgentStateForProposals, plan: Plan, found: Rehearsal, nowMs: number): Plan {
  const rehearsal =
    plan.incidentId === noIncident
      ? found
      : discardUnreliableRehearsal(agent, incidentPlanningOf(agent.planner, plan.incidentId), plan, found, nowMs);
  const summary =
    rehearsal.status === 'rehearsed' || patchReviewOf(plan) !== null || plan.proposal?.written || plan.offeredAgain
      ? plan.summary
      : statement('each', { all: [plan.summary, statement('unrehearsed')] });
  return { ...plan, atMs: nowMs, rehearsal, summary };
}

/** Why an incident accepts no proposals now, or null. */
export function whyClosedToProposals(
  { knowledge, options }: AgentStateForProposals,
  id: IncidentId,
  nowMs: number,
): ProposalRefusal | null {
  if (options.shadows) return proposalRefusal('AGENT_STANDBY', statement('shadow-takes-no-proposal'));
  if (id === noIncident) return null;
  if (knowledge.incidents.get(id)?.resolvedAtMs !== null)
    return proposalRefusal('INCIDENT_NOT_OPEN', statement('not-open', { incident: id }), statement('see-incidents'));
  const untilMs = silencedUntilMs(knowledge, id);
  return untilMs > nowMs
    ? proposalRefusal('INCIDENT_SILENCED', statement('silenced-takes-no-proposal', { incident: id, untilMs }))
    : null;
}

function decide(agent: AgentStateForProposals, log: StepLog, unnumbered: Plan, dryRun: boolean, nowMs: number): Result {
  if (dryRun) return resultOf(agent, unnumbered, evaluatePlan(agent, unnumbered, 'apply', nowMs)!, null);
  if (unnumbered.offeredAgain) return decideAgain(agent, log, unnumbered, nowMs);
  const { knowledge, proposals } = agent;
  const open = openBeside(agent, unnumbered);
  const same = open.find(
    ({ plan }) => actionsTextOf(plan) === actionsTextOf(unnumbered) && isSameProposer(plan, unnumbered),
  );
  const closed = whyClosedToProposals(agent, unnumbered.incidentId, nowMs);
  // If the same proposal is already open, return it. This makes retries safe after a restart, which loses idempotency
  // keys.
  if (closed === null && same?.verdict) return resultOf(agent, same.plan, same.verdict, same.id);
  const refused = closed ?? whyTooManyOrRejected(agent, unnumbered);
  if (refused !== null) return refused;
  const numbered: Plan = { ...unnumbered, decisionId: `D-${knowledge.lastDecisionNumber + 1}` };
  const needsIncident =
    numbered.incidentId === noIncident && evaluatePlan(agent, numbered, 'apply', nowMs)!.effect === 'ask';
  const plan = needsIncident ? { ...numbered, incidentId: openRequestIncident(knowledge, log, numbered) } : numbered;
  const verdict = evaluatePlan(agent, plan, 'apply', nowMs)!;
  if (verdict.effect === 'ask' && chooserOf(plan) === 'model-proposal' && agent.options.advice?.plans)
    replaceOffers(agent, log, plan.incidentId, statement('plan-replaced', { decision: plan.decisionId }), nowMs);
  log.note(plan, verdict);
  if (verdict.effect === 'ask') {
    log.note(approvalOfProposal(agent, plan, verdict, nowMs));
    proposals.open.add(plan.decisionId);
    agent.planner.sloLostAtPlanMs.set(plan.decisionId, agent.analysis.slo.lostMs);
  }
  return resultOf(agent, plan, verdict, plan.decisionId);
}

function approvalOfProposal({ guard }: AgentStateForProposals, plan: Plan, verdict: Verdict, nowMs: number): Approval {
  const chooser = chooserOf(plan);
  const approval = requestApproval(plan, verdict, nowMs, chooser === 'model-proposal' ? null : plan.proposal!.by);
  return chooser === 'mcp'
    ? { ...approval, excludesRequester: true }
    : withMissingApprover(withOwnUnblock(approval, plan, guard.policy), guard.policy);
}

/** Requests the approval of a plan that is offered again. A denial records nothing, so the operator can ask once it has ended. */
export function decideAgain(agent: AgentStateForProposals, log: StepLog, unnumbered: Plan, nowMs: number): Result {
  const { knowledge, proposals, planner, guard } = agent;
  const { incidentId } = unnumbered;
  const { decisionId, by } = unnumbered.offeredAgain!;
  const earlier = knowledge.decisions.get(decisionId)!;
  // Someone else may have asked for it during the rehearsal.
  const refused =
    whyClosedToProposals(agent, incidentId, nowMs) ?? whyNotOfferedAgain(knowledge, agent.monitor.inventory, earlier);
  if (refused !== null) return refused;
  const plan: Plan = { ...unnumbered, decisionId: `D-${knowledge.lastDecisionNumber + 1}` };
  const verdict = evaluatePlan(agent, plan, 'apply', nowMs)!;
  if (verdict.effect !== 'ask') {
    const why = statement('about', { what: verdict.rule, why: verdict.why });
    return proposalRefusal('OFFER_DENIED', why, statement('see-moves', { incident: incidentId }));
  }
  const replaced = statement('plan-replaced', { decision: plan.decisionId });
  if (chooserOf(plan) !== 'person' && chooserOf(plan) !== 'mcp') replaceOffers(agent, log, incidentId, replaced, nowMs);
  if (plan.proposal === undefined) {
    const planning = incidentPlanningOf(planner, incidentId);
    dropCurrent(agent, log, planning, nowMs, replaced);
    planning.current = plan.decisionId;
  } else proposals.open.add(plan.decisionId);
  const reply = proposals.keptReplies.get(incidentId);
  if (reply?.decisionId === decisionId)
    proposals.keptReplies.set(incidentId, { ...reply, decisionId: plan.decisionId });
  const approval = { ...requestApproval(plan, verdict, nowMs), ...requesterOfRepeat(earlier.approval!, by) };
  log.note(plan, verdict, withMissingApprover(withOwnUnblock(approval, plan, guard.policy), guard.policy));
  planner.sloLostAtPlanMs.set(plan.decisionId, agent.analysis.slo.lostMs);
  const message = templated(phrase('the repair of {0} has been offered again as {1}'), decisionId, plan.decisionId);
  return { ...resultOf(agent, plan, verdict, plan.decisionId), message };
}

/** Whether an earlier plan is for the same incident. All that were proposed without one count together. */
function sharesIncident(knowledge: Knowledge, earlier: Plan, { incidentId }: Plan): boolean {
  return incidentId === noIncident ? requestIncidentOf(knowledge, earlier) !== null : earlier.incidentId === incidentId;
}

function openBeside({ knowledge, proposals }: AgentStateForProposals, plan: Plan): Decision[] {
  return [...proposals.open]
    .flatMap((id) => knowledge.decisions.get(id) ?? [])
    .filter((other) => isOpenProposal(other) && sharesIncident(knowledge, other.plan, plan));
}

function isSameProposer(a: Plan, b: Plan): boolean {
  const chooser = chooserOf(a);
  return chooser === chooserOf(b) && (chooser === 'model-proposal' || a.proposal?.by?.id === b.proposal?.by?.id);
}

/** Refuses a proposer with too many open proposals, and an automated proposal that an approver has already rejected. */
function whyTooManyOrRejected(agent: AgentStateForProposals, plan: Plan): ProposalRefusal | null {
  const { knowledge } = agent;
  const own = openBeside(agent, plan).filter((other) => isSameProposer(other.plan, plan));
  if (own.length >= openMax) {
    const message = statement('too-many-proposals', { decisions: own.map(({ id }) => id), max: openMax });
    return proposalRefusal('PROPOSAL_TOO_MANY', message, statement('await-approver'));
  }
  if (chooserOf(plan) === 'person') return null;
  const rejected = knowledge.decisions
    .values()
    .find(
      ({ plan: other, approval }) =>
        approval?.state === 'rejected' &&
        sharesIncident(knowledge, other, plan) &&
        writtenTextOf(other) === writtenTextOf(plan),
    );
  return rejected === undefined
    ? null
    : proposalRefusal('PROPOSAL_REJECTED', statement('rejected-before', { decision: rejected.id }));
}

/** A plan and its verdict, as the answer to a command. */
export function resultOf(
  agent: AgentStateForProposals,
  plan: Plan,
  verdict: Verdict,
  decisionId: DecisionId | null,
): Result {
  const { effect, checks, rule, why } = verdict;
  const { proposal, rehearsal, summary } = plan;
  const failed = checks
    .filter(({ ok }) => !ok)
    .toSorted((a, b) => Number(b.effect === effect) - Number(a.effect === effect));
  const describe = (check: GuardCheck) => statement('about', { what: check.name, why: check.why });
  const denies = (check: GuardCheck) => effect === 'deny' && check.effect === 'deny';
  const isDryRun = decisionId === null && effect === 'ask' && proposal !== undefined;
  const lacksApprover = isDryRun && approvalOfProposal(agent, plan, verdict, verdict.atMs).lacksApprover;
  const proposed = {
    decisionId,
    incidentId: plan.incidentId === noIncident ? null : plan.incidentId,
    effect,
    steps: proposal?.steps.map(({ action, target, value }) => ({ action, target, value })) ?? typedStepsOf(agent, plan),
    summary,
    rehearsal,
    ...(checks.some(isLeftOutCheck) && { leftOut: checks.filter(isLeftOutCheck).map((check) => check.why) }),
    reasons: failed.map(describe),
    deniedBecause: failed.filter(denies).map(describe),
    ...(onlyHasToWait(agent, plan, verdict) && { mustWait: true as const }),
    ...(lacksApprover && { lacksApprover: true as const }),
    asksBecause: failed.filter((check) => !denies(check)).map(describe),
  };
  const message = statement('proposal-verdict', { decision: decisionId, effect, rule, why });
  const review = patchReviewOf(plan);
  if (review === null) return { ok: true, message, proposed };
  const { diff, ...patch } = review;
  return { ok: true, message, proposed: { ...proposed, diff, patch } };
}
