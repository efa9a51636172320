import type { CommandRequest, CommandResult, ProposalCommand } from '../../../model/command.ts';
import { type Statement, stated } from '../../../model/statement.ts';
import type { StepLog } from '../../step-log.ts';
import { closedToProposals, submit } from './admit.ts';
import { compileProposal } from './compile.ts';
import { moveContext } from './context.ts';
import { beginDraft } from './draft.ts';
import { listMoves } from './moves.ts';
import { isRefusal, type Refusal, refusal } from './refusal.ts';
import type { ProposalScope } from './scope.ts';

/** Commands per minute: each runs the guard inside the control loop. Queries have a total too, because any viewer may send them. */
const perMinuteMax = { ofCaller: 60, queries: 240 };
const minuteMs = 60_000;

/** The one entry point for proposals. Null: accepted, and answered after the verdict. */
export function proposalCommand(
  agent: ProposalScope,
  log: StepLog,
  { command, person, idempotencyKey }: CommandRequest & { readonly command: ProposalCommand },
  nowMs: number,
): CommandResult<Statement> | null {
  const isQuery = command.type === 'list-moves' || (command.type === 'propose' && command.dryRun);
  const refused =
    overRate(agent, person.id, isQuery, nowMs) ??
    (isQuery ? null : closedToProposals(agent, command.incidentId, nowMs));
  const context = refused ?? moveContext(agent, command.incidentId, nowMs);
  if (isRefusal(context)) return context;
  const caller = { personId: person.id, idempotencyKey };
  switch (command.type) {
    case 'list-moves': {
      const moves = listMoves(context);
      return {
        ok: true,
        message: stated('moves-listed', { count: moves.length, incident: command.incidentId }),
        moves,
      };
    }
    case 'propose': {
      const plan = compileProposal(context, command.proposal, { source: command.origin, by: person });
      return isRefusal(plan) ? plan : submit(agent, { plan, dryRun: command.dryRun, caller }, nowMs);
    }
    case 'draft-plan':
      return beginDraft(agent, log, context, { caller, person });
    default:
      return command satisfies never;
  }
}

function overRate({ proposals }: ProposalScope, personId: string, isQuery: boolean, nowMs: number): Refusal | null {
  proposals.recent = proposals.recent.filter(({ atMs }) => Math.abs(nowMs - atMs) < minuteMs);
  const alike = proposals.recent.filter((one) => one.isQuery === isQuery);
  const own = alike.filter((one) => one.personId === personId);
  const spent =
    own.length >= perMinuteMax.ofCaller ? own : isQuery && alike.length >= perMinuteMax.queries ? alike : null;
  if (spent === null) {
    proposals.recent.push({ personId, atMs: nowMs, isQuery });
    return null;
  }
  const hint = stated('try-again-in', { waitMs: spent[0]!.atMs + minuteMs - nowMs });
  return refusal('PROPOSAL_RATE_LIMITED', stated('proposal-rate', { max: spent.length }), hint);
}
