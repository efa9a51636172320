import type { EntityRef } from '../../../model/entity.ts';
import type { DraftDiff } from '../../../model/investigation/investigated-draft.ts';
import type { MenuChoice, ModelAdvice } from '../../../model/plans/brief.ts';
import type { Proposal } from '../../../model/plans/proposal.ts';
import type { LanguageModelRequest, LanguageModelResponse } from '../../ports.ts';
import type { ModelRepair } from '../model/resolve-steps.ts';
import type { ProposalContext } from './context.ts';
import type { ProposalRefusal } from './refusal.ts';

export interface DraftRefusal extends ProposalRefusal {
  /** No correction could pass, so the model is not asked for one. */
  readonly isFinal?: true;
  /** The reply itself is at fault, rather than the plan in it. */
  readonly isOfReply?: true;
  readonly diff?: DraftDiff;
}

/** A valid reply to a brief. The planner reads its choices from the journal, and its steps become a proposal. */
export interface AdviceReading {
  readonly advice: ModelAdvice;
  readonly culprit: EntityRef | undefined;
  readonly fallback: readonly MenuChoice[];
  /** Null if it has no steps. */
  readonly repair: ModelRepair | DraftRefusal | null;
  /** The request with tools that follows, if the model has asked to read more. */
  readonly next: DraftForm | null;
}

/** How the model is asked, and how its reply is read. `draft.ts` does the rest for every form. */
export interface DraftForm {
  readonly request: LanguageModelRequest;
  /** Gives the model's choice from the menu, or a proposal that first needs a dry run. */
  read(
    answer: LanguageModelResponse & { readonly ok: true },
    context: ProposalContext,
  ): AdviceReading | Proposal | DraftRefusal;
  /** The form of the request that asks for a correction. */
  corrected(refusal: DraftRefusal, reply: string): DraftForm;
}
