import type { DraftDiff } from '../../../model/investigation/investigated-draft.ts';
import type { Plan, Proposer } from '../../../model/plan.ts';
import type { Proposal } from '../../../model/plans/proposal.ts';
import type { Statement } from '../../../model/statement.ts';
import type { LanguageModelRequest, LanguageModelResponse } from '../../ports.ts';
import type { ProposalContext } from './context.ts';
import type { ProposalRefusal } from './refusal.ts';

export interface DraftRefusal extends ProposalRefusal {
  /** No correction could pass, so the model is not asked for one. */
  readonly isFinal?: true;
  /** The reply itself is at fault, rather than the plan in it. */
  readonly isOfReply?: true;
  readonly diff?: DraftDiff;
  /** The refused steps, as the model spelled them. */
  readonly steps?: readonly string[];
}

/** How a draft is asked for and read: anonymised, or after an investigation. `draft.ts` does the rest for both. */
export interface DraftForm {
  readonly request: LanguageModelRequest;
  /** Gives a plan that is ready to submit, or a proposal that first needs a dry run. */
  read(
    answer: LanguageModelResponse & { readonly ok: true },
    context: ProposalContext,
    proposer: Omit<Proposer, 'reason'>,
  ): { readonly plan: Plan; readonly why: Statement } | Proposal | DraftRefusal;
  /** The form of the request that asks for a correction. */
  corrected(refusal: DraftRefusal): DraftForm;
}
