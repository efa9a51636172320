import type { CommandResult } from '../../../model/command.ts';
import type { DecisionId, IncidentId } from '../../../model/entity.ts';
import type { Plan, Rehearsal } from '../../../model/plan.ts';
import { type Statement, stated } from '../../../model/statement.ts';
import type { Verdict } from '../../../model/verdict.ts';
import type { CoreInput } from '../../core.ts';
import { requestApproval } from '../../guard/approvals.ts';
import { judge } from '../../guard/guard.ts';
import { canonicalJson } from '../../knowledge/chain.ts';
import { silencedUntilMs } from '../../knowledge/knowledge.ts';
import { pictureOf } from '../../monitor/picture.ts';
import type { StepLog } from '../../step-log.ts';
import { deliberationOf } from '../deliberation.ts';
import { credible } from '../stale-rehearsal.ts';
import { type Refusal, refusal } from './refusal.ts';
import type { ProposalScope } from './scope.ts';
import { type Caller, proposalsOf, type Submission } from './state.ts';

type Result = CommandResult<Statement>;

const queueMax = 8;
/** How long the twin may take, and how long a submission may wait for its turn, ms. */
const patienceMs = 10_000;
/** Open proposals of one proposer for one incident: more would bury the approvers. */
const openMax = 3;

/** Queues a compiled proposal for its rehearsal. Its caller is answered after the verdict. */
export function submit(
  { proposals: { queue } }: ProposalScope,
  submission: Pick<Submission, 'plan' | 'dryRun' | 'caller'>,
  nowMs: number,
): Refusal | null {
  // Half the queue is always left to other callers.
  const own = queue.filter(({ caller }) => caller?.personId === submission.caller?.personId);
  if (queue.length >= queueMax || own.length >= queueMax / 2) return busy();
  queue.push({ ...submission, submittedAtMs: nowMs, rehearsing: null });
  return null;
}

const busy = () => refusal('PROPOSAL_BUSY', stated('twin-busy'), stated('try-again-shortly'));

/** Rehearses, judges and records submissions. The twin gets one at a time, and none while the rules wait for it. */
export function admitProposals(agent: ProposalScope, log: StepLog, nowMs: number, inputs: readonly CoreInput[]): void {
  const { queue } = agent.proposals;
  while (queue[0] !== undefined) {
    const { plan, dryRun, caller } = queue[0];
    const rehearsal = rehearsalOf(agent, log, queue[0], nowMs, inputs);
    if (rehearsal === null) return;
    queue.shift();
    const result =
      rehearsal === 'busy' ? busy() : decide(agent, log, withRehearsal(agent, plan, rehearsal, nowMs), dryRun, nowMs);
    answerLater(agent, caller, result, !dryRun && result.ok);
  }
}

/** @param keep whether the same idempotency key must get this result again */
export function answerLater({ proposals }: ProposalScope, caller: Caller | null, result: Result, keep: boolean): void {
  if (caller !== null) proposals.answers.push({ caller, result, keep });
}

/** Null while it may still come. */
function rehearsalOf(
  { options, planner, monitor, analysis }: ProposalScope,
  log: StepLog,
  submission: Submission,
  nowMs: number,
  inputs: readonly CoreInput[],
): Rehearsal | 'busy' | null {
  const { plan, rehearsing, submittedAtMs } = submission;
  if (!options.rehearses) return plan.rehearsal;
  const isOverdue = (sinceMs: number) => Math.abs(nowMs - sinceMs) >= patienceMs;
  if (rehearsing !== null) {
    for (const input of inputs)
      if (input.type === 'rehearsed' && input.requestId === rehearsing.requestId)
        return input.rehearsals[0] ?? plan.rehearsal;
    const late = { status: 'cannot-rehearse', why: stated('twin-late', { withinMs: patienceMs }) } as const;
    return isOverdue(rehearsing.sinceMs) ? late : null;
  }
  // A crowded queue must not be a way around the rehearsal.
  if (isOverdue(submittedAtMs)) return 'busy';
  if (
    planner.deliberations.values().some(({ pending }) => pending?.rehearsals === null && !isOverdue(pending.askedAtMs))
  )
    return null;
  const picture = pictureOf(monitor, analysis.scene?.slos ?? [], nowMs);
  if (picture === null) return null;
  const requestId = `proposal/${plan.planHash}/${nowMs}`;
  submission.rehearsing = { requestId, sinceMs: nowMs };
  log.requests.push({ type: 'rehearse', requestId, plans: [plan], picture });
  return null;
}

function withRehearsal(agent: ProposalScope, plan: Plan, found: Rehearsal, nowMs: number): Plan {
  const rehearsal = credible(agent, deliberationOf(agent.planner, plan.incidentId), plan, found, nowMs);
  const summary =
    rehearsal.status === 'rehearsed' ? plan.summary : stated('each', { all: [plan.summary, stated('unrehearsed')] });
  return { ...plan, atMs: nowMs, rehearsal, summary };
}

/** Why an incident takes no proposal now, or null. */
export function closedToProposals(
  { knowledge, options }: ProposalScope,
  id: IncidentId,
  nowMs: number,
): Refusal | null {
  if (options.shadows) return refusal('AGENT_STANDBY', stated('shadow-takes-no-proposal'));
  if (knowledge.incidents.get(id)?.resolvedAtMs !== null)
    return refusal('INCIDENT_NOT_OPEN', stated('not-open', { incident: id }), stated('see-incidents'));
  const untilMs = silencedUntilMs(knowledge, id);
  return untilMs > nowMs
    ? refusal('INCIDENT_SILENCED', stated('silenced-takes-no-proposal', { incident: id, untilMs }))
    : null;
}

function decide(agent: ProposalScope, log: StepLog, unnumbered: Plan, dryRun: boolean, nowMs: number): Result {
  if (dryRun) return resultOf(unnumbered, judge(agent, unnumbered, 'apply', nowMs)!, null);
  const { knowledge, proposals } = agent;
  const open = proposalsOf(proposals, knowledge, unnumbered.incidentId);
  const same = open.find(({ plan }) => actionsOf(plan) === actionsOf(unnumbered) && isSameProposer(plan, unnumbered));
  const closed = closedToProposals(agent, unnumbered.incidentId, nowMs);
  // Also what makes a retry after a restart harmless, when idempotency keys are forgotten.
  if (closed === null && same?.verdict) return resultOf(same.plan, same.verdict, same.id);
  const refused = closed ?? tooInsistent(agent, unnumbered);
  if (refused !== null) return refused;
  const plan: Plan = { ...unnumbered, decisionId: `D-${knowledge.lastDecisionNumber + 1}` };
  const verdict = judge(agent, plan, 'apply', nowMs)!;
  log.note(plan, verdict);
  if (verdict.effect === 'ask') {
    const { source, by } = plan.proposal!;
    const approval = requestApproval(plan, verdict, nowMs, source === 'model' ? null : by);
    log.note(source === 'mcp' ? { ...approval, excludesRequester: true } : approval);
    proposals.open.add(plan.decisionId);
    agent.planner.sloLostAtPlanMs.set(plan.decisionId, agent.analysis.slo.lostMs);
  }
  return resultOf(plan, verdict, plan.decisionId);
}

const actionsOf = ({ steps }: Plan) => canonicalJson(steps.map(({ action }) => action));

function isSameProposer({ proposal: a }: Plan, { proposal: b }: Plan): boolean {
  return a?.source === b?.source && (a?.source === 'model' || a?.by?.id === b?.by?.id);
}

/** A proposer may not flood the approvers, and a program may not ask again for what one of them has rejected. */
function tooInsistent({ knowledge, proposals }: ProposalScope, plan: Plan): Refusal | null {
  const own = proposalsOf(proposals, knowledge, plan.incidentId).filter((other) => isSameProposer(other.plan, plan));
  if (own.length >= openMax) {
    const message = stated('too-many-proposals', { decisions: own.map(({ id }) => id), max: openMax });
    return refusal('PROPOSAL_TOO_MANY', message, stated('await-approver'));
  }
  if (plan.proposal?.source === 'person') return null;
  const rejected = knowledge.decisions
    .values()
    .find(
      ({ plan: other, approval }) =>
        approval?.state === 'rejected' && other.incidentId === plan.incidentId && actionsOf(other) === actionsOf(plan),
    );
  return rejected === undefined
    ? null
    : refusal('PROPOSAL_REJECTED', stated('rejected-before', { decision: rejected.id }));
}

function resultOf({ proposal, rehearsal }: Plan, verdict: Verdict, decisionId: DecisionId | null): Result {
  const { effect, checks, rule, why } = verdict;
  const reasons = checks
    .filter(({ ok }) => !ok)
    .toSorted((a, b) => Number(b.effect === effect) - Number(a.effect === effect))
    .map((check) => stated('about', { what: check.name, why: check.why }));
  const steps = proposal!.steps.map(({ action, target, value }) => ({ action, target, value }));
  const message = stated('proposal-verdict', { decision: decisionId, effect, rule, why });
  return { ok: true, message, proposed: { decisionId, effect, steps, rehearsal, reasons } };
}
