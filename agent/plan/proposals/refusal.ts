import type { DraftDiff } from '../../../model/investigation/findings.ts';
import type { Statement } from '../../../model/statement.ts';

/** Why a proposal command was refused, in the form of a command result. */
export interface ProposalRefusal {
  readonly ok: false;
  readonly code: string;
  readonly message: Statement;
  readonly hint: Statement | null;
}

export function proposalRefusal(code: string, message: Statement, hint: Statement | null = null): ProposalRefusal {
  return { ok: false, code, message, hint };
}

export function isProposalRefusal(value: object): value is ProposalRefusal {
  return 'ok' in value && value.ok === false;
}

/** Input that is echoed in a message or searched for near matches is truncated to this many characters. */
export const echoedInputLengthMax = 80;

/** Why the steps that a model has written were refused. */
export interface DraftRefusal extends ProposalRefusal {
  /** No correction could pass, so the model is not asked for one. */
  readonly isFinal?: true;
  readonly diff?: DraftDiff;
}
