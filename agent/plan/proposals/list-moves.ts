import type { CommandResult } from '../../../model/command.ts';
import { entityKey } from '../../../model/entity.ts';
import type { Operator } from '../../../model/plans/approval.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { evaluatePlan } from '../../guard/guard.ts';
import type { StepLog } from '../../step-log.ts';
import { queueProposalAnswer, rehearsalOf, withRehearsal } from './admit.ts';
import { describeCandidate } from './candidate-actions.ts';
import { composeProposalPlan } from './compose.ts';
import type { ProposalContext } from './context.ts';
import { movesOfMenu } from './menu-moves.ts';
import type { AgentStateForProposals } from './scope.ts';
import type { MoveListing, ProposalCaller } from './state.ts';

/** No further rehearsal starts after this time, so that a listing is answered before its client gives up. */
const listingMsMax = 6_000;

/**
 * Lists an incident's moves. What a program may propose depends on the rehearsal, so its listing is queued, and each move
 * takes the path of a dry run. Returns null in that case.
 */
export function listMoves(
  agent: AgentStateForProposals,
  context: ProposalContext,
  caller: ProposalCaller,
  program: Operator | null,
): CommandResult<Statement> | null {
  const { incident, nowMs } = context;
  const offers = movesOfMenu(agent, context, program === null ? 'person' : 'client');
  if (offers.length === 0)
    return { ok: true, message: statement('no-moves', { entity: entityKey(incident.entity) }), moves: [] };
  const message = statement('moves-listed', { count: offers.length, incident: incident.id });
  if (program === null)
    return {
      ok: true,
      message,
      moves: offers.map((one, index) => ({ ...describeCandidate(one, index), provisional: true })),
    };
  const pending = offers.map(({ variants }) => ({
    variants,
    plan: composeProposalPlan(context, [variants[0]], { source: 'mcp', by: program, reason: null }),
    submittedAtMs: nowMs,
    rehearsing: null,
  }));
  agent.proposals.listings.push({ caller, message, pending, moves: [] });
  return null;
}

/** Rehearses the moves of queued listings, one at a time, while no proposal needs the twin. */
export function processMoveListings(agent: AgentStateForProposals, log: StepLog, nowMs: number): void {
  const { listings } = agent.proposals;
  while (listings[0] !== undefined && judgeMoves(agent, log, listings[0], nowMs)) {
    const { caller, message, moves } = listings.shift()!;
    queueProposalAnswer(agent, caller, { ok: true, message, moves }, false);
  }
}

/** Returns whether all moves of the listing have their verdict. */
function judgeMoves(
  agent: AgentStateForProposals,
  log: StepLog,
  { pending, moves }: MoveListing,
  nowMs: number,
): boolean {
  for (const move of pending.slice(moves.length)) {
    const isLate = move.rehearsing === null && Math.abs(nowMs - move.submittedAtMs) >= listingMsMax;
    if (!isLate && move.rehearsing === null && agent.proposals.queue.length > 0) return false;
    const rehearsal = isLate ? 'busy' : rehearsalOf(agent, log, move, nowMs);
    if (rehearsal === null) return false;
    const plan = rehearsal === 'busy' ? move.plan : withRehearsal(agent, move.plan, rehearsal, nowMs);
    const offer = { variants: move.variants, plan, verdict: evaluatePlan(agent, plan, 'apply', nowMs)! };
    moves.push({ ...describeCandidate(offer, moves.length), ...(rehearsal === 'busy' && { provisional: true }) });
  }
  return true;
}
