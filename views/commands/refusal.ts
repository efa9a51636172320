import { t } from '../../model/messages/language.ts';
import { escapeForDisplay } from '../../model/text.ts';

export interface RefusedLine {
  readonly kind: 'refused';
  readonly code:
    | 'unknown-command'
    | 'not-here'
    | 'usage'
    | 'doubtful'
    | 'unknown-name'
    | 'ambiguous-name'
    | 'no-effect';
  /** The whole reply. */
  readonly message: string;
  /** The commands that were probably meant. */
  readonly meant: readonly string[];
}

export function refuseLine(code: RefusedLine['code'], why: string, meant: readonly string[] = []): RefusedLine {
  const offer = meant.length === 0 ? [] : [t`Did you mean ${meant.map((line) => `\`${line}\``).join(t` or `)}?`];
  const message = escapeForDisplay([why, t`Nothing has changed.`, ...offer].join(' '), 900);
  return { kind: 'refused', code, message, meant };
}
