import type { Statement } from '../../../model/statement.ts';

/** Why a proposal command is not carried out, in the shape of a command's result. */
export interface Refusal {
  readonly ok: false;
  readonly code: string;
  readonly message: Statement;
  readonly hint: Statement | null;
}

export function refusal(code: string, message: Statement, hint: Statement | null = null): Refusal {
  return { ok: false, code, message, hint };
}

export function isRefusal(value: object): value is Refusal {
  return 'ok' in value && value.ok === false;
}

/** Input that is repeated in a message or searched for near matches is cut to this many characters. */
export const echoedMax = 80;
