import { t } from '../../model/messages/language.ts';
import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';
import { escapeKeepingNewlines } from '../../model/text.ts';
import type { CommandEntry } from './schema.ts';

/** Characters that look like a space or like nothing, and are neither to a program. */
const disguised = /(?! )\p{Zs}|\p{Default_Ignorable_Code_Point}/u;

const textsIn = (value: unknown): string[] =>
  typeof value === 'string'
    ? [value]
    : typeof value === 'object'
      ? Object.entries(value ?? {})
          .flat()
          .flatMap(textsIn)
      : [];

/** Why a terminal would not show these data as they are; null if it would. Such an entry cannot be accepted. */
export function whyNotFaithful(data: unknown): string | null {
  const found = textsIn(data)
    .flatMap((text) => [...text])
    .find((character) => escapeKeepingNewlines(character) !== character || disguised.test(character));
  if (found === undefined) return null;
  const code = `U+${found.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}`;
  return t`it cannot be shown faithfully, because it holds the invisible character ${code}`;
}

/** An approval card and the journal show a command only after redaction, so that must leave it as it is. */
export function whyCommandNotFaithful(entry: CommandEntry): string | null {
  const isMasked = textsIn(entry.exec).some((word) => withoutSecrets(word) !== word);
  const masked = t`it cannot be shown faithfully, because it holds what may be a secret; pass that under \`credentials\``;
  return whyNotFaithful(entry) ?? (isMasked ? masked : null);
}
