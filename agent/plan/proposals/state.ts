import type { CommandResult } from '../../../model/command.ts';
import type { DecisionId, IncidentId } from '../../../model/entity.ts';
import type { PatchRequest } from '../../../model/patches/resource-patch.ts';
import type { Plan, Proposer } from '../../../model/plan.ts';
import type { Operator } from '../../../model/plans/approval.ts';
import { chooserOf } from '../../../model/plans/chooser.ts';
import type { CandidateAction, Proposal } from '../../../model/plans/proposal.ts';
import type { Statement } from '../../../model/statement.ts';
import type { Decision, Knowledge } from '../../knowledge/knowledge-types.ts';
import type { LanguageModelResponse } from '../../ports.ts';
import type { ModelRepair } from '../model/resolve-steps.ts';
import type { TwinRequest } from '../rehearsal/twin-requests.ts';
import type { CandidateActionOffer } from './candidate-actions.ts';
import type { AdviceReading, DraftForm } from './draft-form.ts';

/** The client that awaits the result of a proposal command. */
export interface ProposalCaller {
  readonly personId: string;
  readonly idempotencyKey: string;
}

/** A compiled proposal that awaits its rehearsal. */
export interface ProposalSubmission {
  readonly plan: Plan;
  readonly dryRun: boolean;
  /** The client to answer; null if the agent itself asked the LLM for this plan. */
  readonly caller: ProposalCaller | null;
  readonly submittedAtMs: number;
  /** Null until the rehearsal has been requested. */
  rehearsing: TwinRequest | null;
}

export type PlanToRehearse = Pick<ProposalSubmission, 'plan' | 'submittedAtMs' | 'rehearsing'>;

/** A listing whose moves are being rehearsed. `moves` holds those that have their verdict. */
export interface MoveListing {
  readonly caller: ProposalCaller;
  readonly message: Statement;
  readonly pending: readonly (PlanToRehearse & Pick<CandidateActionOffer, 'variants'>)[];
  readonly moves: CandidateAction<Statement>[];
}

export interface PatchSubmission
  extends Pick<Proposal, 'reason' | 'evidence'>,
    Pick<ProposalSubmission, 'dryRun' | 'caller'> {
  /** `noIncident` if the proposer names none. */
  readonly incidentId: IncidentId;
  readonly patch: PatchRequest;
  readonly proposer: Omit<Proposer, 'reason'>;
  readonly clears?: Proposal['clears'];
  /** How often its dry run was repeated. */
  readonly retries?: number;
}

/** The model's steps, of which at least one is a command or a setting. */
export interface WrittenSubmission extends Pick<PatchSubmission, 'incidentId' | 'proposer' | 'caller'> {
  readonly repair: ModelRepair;
}

/** A reply, and how it was read if it was valid. */
export interface ReceivedReply {
  readonly answer: LanguageModelResponse;
  readonly reading?: AdviceReading;
}

/** A reply whose steps are on offer, or come after an entry that is. A restart forgets it, and the model is then asked again. */
export interface KeptReply extends Required<ReceivedReply> {
  readonly draft: PendingLlmDraft;
  readonly atMs: number;
  /** The proposal of its steps; null until they have had their turn. */
  readonly decisionId: DecisionId | null;
  /** When an entry that comes before them was last on offer. */
  offeredAtMs: number;
}

/** A draft request that awaits the LLM's reply. */
export interface PendingLlmDraft {
  /** The operator who requested the draft; null for an automatic draft. */
  readonly person: Operator | null;
  readonly caller: ProposalCaller | null;
  readonly incidentId: IncidentId;
  readonly form: DraftForm;
  readonly requestId: string;
  /**
   * `number` counts the LLM's drafts for this incident, and `attempt` the requests made for this draft. Both start at
   * 1.
   */
  readonly number: number;
  readonly attempt: number;
  /** When the reply is overdue, or when a draft that has to wait is checked again. */
  dueAtMs: number;
  /** The proposal whose dry run is under way or will be repeated; null while the model works. */
  checking:
    | (ReceivedReply & {
        readonly repair: ModelRepair | Proposal;
        /** It has passed its dry run or needs none, so its verdict is journalled. */
        readonly isSubmitted?: boolean;
        readonly waitsSinceMs?: number;
      })
    | null;
}

export interface ProposalState {
  readonly queue: ProposalSubmission[];
  readonly listings: MoveListing[];
  /** Patches that await their preview, by request id. */
  readonly previewing: Map<string, PatchSubmission & { readonly sinceMs: number }>;
  readonly previewingWritten: Map<string, WrittenSubmission & { readonly sinceMs: number }>;
  previewCount: number;
  /** When a remembered repair was last looked for, for each open incident. */
  readonly recalledAtMs: Map<IncidentId, number>;
  /** Proposals that await approval, or are approved and not finished. */
  readonly open: Set<DecisionId>;
  /** For an open proposal, since when none of the entities that it is to repair has had a signal. */
  readonly quietSinceMs: WeakMap<Decision, number>;
  readonly drafting: Map<IncidentId, PendingLlmDraft>;
  readonly keptReplies: Map<IncidentId, KeptReply>;
  /** Who has asked for a draft, and is answered once the planner has made an offer of the model's choice. */
  readonly awaitingOffer: Map<IncidentId, { readonly caller: ProposalCaller; readonly sinceMs: number }>;
  /** Responses to proposal commands, sent at the end of the current pass of the control loop. */
  readonly answers: {
    readonly caller: ProposalCaller;
    readonly result: CommandResult<Statement>;
    readonly keep: boolean;
  }[];
  /** The proposal commands of the last minute, oldest first, for rate limiting. */
  recent: { readonly personId: string; readonly atMs: number; readonly isQuery: boolean }[];
}

/**
 * Restores the open proposals from the journal. A proposal that was not yet journaled is lost in a restart, and its
 * caller gets an error.
 */
export function createProposalState({ decisions }: Knowledge): ProposalState {
  const open = new Set([...decisions.values()].filter(isOpenProposal).map(({ id }) => id));
  return {
    queue: [],
    listings: [],
    previewCount: 0,
    previewing: new Map(),
    previewingWritten: new Map(),
    recalledAtMs: new Map(),
    open,
    quietSinceMs: new WeakMap(),
    drafting: new Map(),
    keptReplies: new Map(),
    awaitingOffer: new Map(),
    answers: [],
    recent: [],
  };
}

export function isOpenProposal({ plan, approval, outcome }: Decision): boolean {
  const isAsked = approval?.state === 'requested' || approval?.state === 'approved';
  return plan.proposal !== undefined && outcome === null && isAsked;
}

/** The open proposals of one incident, oldest first. */
export function openProposalsOf({ open }: ProposalState, { decisions }: Knowledge, incidentId: IncidentId): Decision[] {
  return [...open]
    .flatMap((id) => decisions.get(id) ?? [])
    .filter((decision) => decision.plan.incidentId === incidentId && isOpenProposal(decision));
}

/** All callers whose command was accepted but not yet answered. */
export function waitingProposalCallers({
  queue,
  listings,
  previewing,
  drafting,
  awaitingOffer,
}: ProposalState): ProposalCaller[] {
  return [...queue, ...listings, ...previewing.values(), ...drafting.values(), ...awaitingOffer.values()].flatMap(
    ({ caller }) => caller ?? [],
  );
}

/** The repair that the model has proposed for an incident, while it awaits approval or runs. */
export const openModelProposalOf = (
  { proposals, knowledge }: { readonly proposals: ProposalState; readonly knowledge: Knowledge },
  incidentId: IncidentId,
) => openProposalsOf(proposals, knowledge, incidentId).find(({ plan }) => chooserOf(plan) === 'model-proposal');
