import type { DraftBlame } from '../../../model/investigation/findings.ts';
import type { MenuChoice, ModelAdvice } from '../../../model/plans/brief.ts';
import type { Proposal } from '../../../model/plans/proposal.ts';
import type { LanguageModelRequest, LanguageModelResponse } from '../../ports.ts';
import type { ModelRepair } from '../model/resolve-steps.ts';
import type { ProposalContext } from './context.ts';
import type { DraftRefusal, ProposalRefusal } from './refusal.ts';

/** A valid reply to a brief. The planner reads its choices from the journal, and its steps become a proposal. */
export interface AdviceReading {
  /** Null if the planner does not follow the model, or there is no menu. */
  readonly advice: ModelAdvice | null;
  readonly blame: DraftBlame;
  readonly finding: 'fault' | 'calm';
  readonly fallback: readonly MenuChoice[];
  /** Null if it has no steps. */
  readonly repair: ModelRepair | Proposal | DraftRefusal | null;
}

/** How the model is asked, and how its reply is read. `draft.ts` does the rest. */
export interface DraftForm {
  readonly request: LanguageModelRequest;
  /** A reply that is refused as a whole is not sent back. */
  read(
    answer: LanguageModelResponse & { readonly ok: true },
    context: ProposalContext,
  ): AdviceReading | ProposalRefusal;
  /** The form of the request that asks for a correction. */
  corrected(refusal: DraftRefusal, reply: string): DraftForm;
}
