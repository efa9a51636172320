import type { AgentCommand, CommandRequest, CommandResult, ProposalCommand } from '../../../model/command.ts';
import { type IncidentId, noIncident } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan } from '../../../model/plan.ts';
import type { Operator } from '../../../model/plans/approval.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import type { Decision, Knowledge } from '../../knowledge/knowledge-types.ts';
import { isStorm, openFaultsOfStorm, partsOf } from '../../knowledge/storms.ts';
import type { StepLog } from '../../step-log.ts';
import { askModelNow } from '../model/trigger.ts';
import { decideAgain, submitProposal, whyClosedToProposals } from './admit.ts';
import { compileProposal } from './compile.ts';
import { investigationContext, proposalContext } from './context.ts';
import { listMoves } from './list-moves.ts';
import { closedRequestOf, whyNotOfferedAgain } from './offered-again.ts';
import { submitPatchProposal } from './patch-proposal.ts';
import { isProposalRefusal, type ProposalRefusal, proposalRefusal } from './refusal.ts';
import type { AgentStateForProposals } from './scope.ts';
import { compileUndo } from './undo-proposal.ts';

/**
 * Rate limits per minute: for each caller, and for all read-only queries together. They are needed because each command
 * runs the guard inside the control loop.
 */
const perMinuteMax = { ofCaller: 60, queries: 240 };

type OfferAgain = Extract<AgentCommand, { type: 'offer-again' }>;

/** Entry point for all proposal commands. Returns null if the command was queued; the response follows the verdict. */
export function runProposalCommand(
  agent: AgentStateForProposals,
  log: StepLog,
  { command, person: operator, idempotencyKey }: CommandRequest & { readonly command: ProposalCommand | OfferAgain },
  nowMs: number,
): CommandResult<Statement> | null {
  if (command.type === 'offer-again')
    return offerAgain(agent, log, { command, person: operator, idempotencyKey }, nowMs);
  const isQuery = command.type === 'list-moves' || (command.type === 'propose' && command.dryRun);
  const refused =
    checkRateLimit(agent, operator.id, isQuery, nowMs) ??
    (isQuery ? null : whyClosedToProposals(agent, command.incidentId, nowMs));
  const contextOf = command.type === 'draft-plan' ? investigationContext : proposalContext;
  const incidentId = faultIdFor(agent.knowledge, command);
  const context = refused ?? contextOf(agent, incidentId, nowMs);
  if (isProposalRefusal(context)) return context;
  const caller = { personId: operator.id, idempotencyKey };
  switch (command.type) {
    case 'list-moves':
      return listMoves(agent, context, caller, command.origin === 'mcp' ? operator : null);
    case 'propose': {
      const { proposal, origin, model, dryRun } = command;
      const proposer = { source: origin, by: operator, ...(model !== undefined && { model }) };
      const { patch, undo } = proposal;
      if (patch !== undefined)
        return submitPatchProposal(agent, log, { ...proposal, patch, incidentId, proposer, dryRun, caller }, nowMs);
      const plan =
        undo === undefined
          ? compileProposal(context, proposal, proposer)
          : compileUndo(context, { ...proposal, undo }, proposer);
      return isProposalRefusal(plan) ? plan : submitProposal(agent, { plan, dryRun, caller }, nowMs);
    }
    case 'draft-plan':
      return askModelNow(agent, log, context, { caller, person: operator });
    default:
      return command satisfies never;
  }
}

/**
 * Queues a rejected or expired plan as a new decision, which is rehearsed, checked and judged by the guard like any
 * other. Returns null if it was queued.
 */
/** A storm has no plan of its own. A proposal joins the fault of its target, and any other command is about the lead fault. */
function faultIdFor(knowledge: Knowledge, { type, incidentId }: ProposalCommand): IncidentId {
  const storm = knowledge.incidents.get(incidentId);
  if (!isStorm(storm) || storm.resolvedAtMs !== null) return incidentId;
  if (type === 'propose') return noIncident;
  const open = openFaultsOfStorm(knowledge, storm);
  return (open.find(({ id }) => id === storm.storm.leadId) ?? open[0] ?? storm).id;
}

function offerAgain(
  agent: AgentStateForProposals,
  log: StepLog,
  { command, person, idempotencyKey }: CommandRequest & { readonly command: OfferAgain },
  nowMs: number,
): CommandResult<Statement> | null {
  const earlier = checkRateLimit(agent, person.id, false, nowMs) ?? closedRequestOf(agent.knowledge, command.id);
  if (isProposalRefusal(earlier)) return earlier;
  const refused =
    whyClosedToProposals(agent, earlier.plan.incidentId, nowMs) ??
    whyNotOfferedAgain(agent.knowledge, agent.monitor.inventory, earlier);
  if (refused !== null) return refused;
  if (earlier.plan.parts === undefined) {
    const plan = repeatOf(earlier, person, nowMs);
    return submitProposal(agent, { plan, dryRun: false, caller: { personId: person.id, idempotencyKey } }, nowMs);
  }
  // The parts of a storm's request keep their rehearsals, which would take minutes to repeat. A new request gathers them.
  const results = partsOf(agent.knowledge, earlier.plan).map((part) =>
    decideAgain(agent, log, repeatOf(part, person, nowMs), nowMs),
  );
  const count = results.filter(({ ok }) => ok).length;
  const text = phrase('{0} of the {1} plans of {2} are offered again, and one request will hold them in a moment');
  return count === 0 && results[0]
    ? results[0]
    : { ok: true, message: templated(text, count, results.length, earlier.id) };
}

function repeatOf(earlier: Decision, person: Operator, nowMs: number): Plan {
  // The operator asks for it now, and no later decision would tell when it is due.
  const { waits: _, prevents, ...kept } = earlier.plan;
  return {
    ...kept,
    ...(prevents && { prevents: { ...prevents, leftMs: Math.max(0, kept.atMs + prevents.leftMs - nowMs) } }),
    // The guard must not find the earlier answer. A proposal gets its number with its verdict.
    decisionId: 'D-0',
    atMs: nowMs,
    offeredAgain: { decisionId: earlier.id, by: person },
  };
}

function checkRateLimit(
  { proposals }: AgentStateForProposals,
  personId: string,
  isQuery: boolean,
  nowMs: number,
): ProposalRefusal | null {
  proposals.recent = proposals.recent.filter(({ atMs }) => Math.abs(nowMs - atMs) < minuteMs);
  const alike = proposals.recent.filter((one) => one.isQuery === isQuery);
  const own = alike.filter((one) => one.personId === personId);
  const spent =
    own.length >= perMinuteMax.ofCaller ? own : isQuery && alike.length >= perMinuteMax.queries ? alike : null;
  if (spent === null) {
    proposals.recent.push({ personId, atMs: nowMs, isQuery });
    return null;
  }
  const hint = statement('try-again-in', { waitMs: spent[0]!.atMs + minuteMs - nowMs });
  return proposalRefusal('PROPOSAL_RATE_LIMITED', statement('proposal-rate', { max: spent.length }), hint);
}
