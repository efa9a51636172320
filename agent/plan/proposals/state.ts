import type { Person } from '../../../model/approval.ts';
import type { CommandResult } from '../../../model/command.ts';
import type { DecisionId, IncidentId } from '../../../model/entity.ts';
import type { Plan } from '../../../model/plan.ts';
import type { Statement } from '../../../model/statement.ts';
import type { Decision, Knowledge } from '../../knowledge/knowledge.ts';
import type { ModelRequest } from '../../ports.ts';
import type { AskedDraft } from './draft-question.ts';

/** Who waits for the result of a command. */
export interface Caller {
  readonly personId: string;
  readonly idempotencyKey: string;
}

/** A compiled proposal that waits for the twin. */
export interface Submission {
  readonly plan: Plan;
  readonly dryRun: boolean;
  /** Null for an automatic draft. */
  readonly caller: Caller | null;
  readonly submittedAtMs: number;
  /** Null until it is its turn. */
  rehearsing: { readonly requestId: string; readonly sinceMs: number } | null;
}

/** A draft whose reply is awaited. */
export interface OpenDraft {
  /** Who asked for it; null for an automatic draft. */
  readonly person: Person | null;
  readonly caller: Caller | null;
  readonly asked: AskedDraft;
  readonly request: ModelRequest;
  readonly requestId: string;
  /** Counts the drafts of the incident, and the requests of this draft, from 1. */
  readonly number: number;
  readonly attempt: number;
  readonly dueAtMs: number;
}

export interface ProposalState {
  readonly queue: Submission[];
  /** Proposals that wait for an approval, or are approved and have not ended. */
  readonly open: Set<DecisionId>;
  readonly drafting: Map<IncidentId, OpenDraft>;
  /** Since when the rules have had nothing that could act on an incident. */
  readonly idleSinceMs: Map<IncidentId, number>;
  /** Results of commands that were not answered at once, until the step ends. */
  readonly answers: { readonly caller: Caller; readonly result: CommandResult<Statement>; readonly keep: boolean }[];
  /** The commands of the last minute, oldest first. */
  recent: { readonly personId: string; readonly atMs: number; readonly isQuery: boolean }[];
}

/** Recorded proposals go on after a restart. One that had not been answered yet is lost, and its caller sees an error. */
export function createProposalState({ decisions }: Knowledge): ProposalState {
  const open = new Set([...decisions.values()].filter(isOpenProposal).map(({ id }) => id));
  return { queue: [], open, drafting: new Map(), idleSinceMs: new Map(), answers: [], recent: [] };
}

export function isOpenProposal({ plan, approval, outcome }: Decision): boolean {
  const isAsked = approval?.state === 'requested' || approval?.state === 'approved';
  return plan.proposal !== undefined && outcome === null && isAsked;
}

/** The open proposals of one incident, oldest first. */
export function proposalsOf({ open }: ProposalState, { decisions }: Knowledge, incidentId: IncidentId): Decision[] {
  return [...open]
    .flatMap((id) => decisions.get(id) ?? [])
    .filter((decision) => decision.plan.incidentId === incidentId && isOpenProposal(decision));
}

/** Everybody whose command has been accepted and not answered. */
export function waitingCallers({ queue, drafting }: ProposalState): Caller[] {
  return [...queue, ...drafting.values()].flatMap(({ caller }) => caller ?? []);
}
