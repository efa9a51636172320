import { t } from '../messages/language.ts';
import { withoutAddresses } from '../secrets/addresses.ts';
import { withoutSecrets } from '../secrets/secret-patterns.ts';
import { escapeKeepingNewlines } from '../text.ts';

/** Characters that look like a space or like nothing, and are neither to a program. */
const disguised = /(?! )\p{Zs}|\p{Default_Ignorable_Code_Point}/u;

export const textsIn = (value: unknown): string[] =>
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

/** Null if a person would see exactly this line. The reason quotes at most the word before a hidden part. */
export function whyNotShown(text: string): string | null {
  if (text.includes('\n') || whyNotFaithful(text)) return t`it contains a line break or another control character`;
  const redacted = withoutAddresses(withoutSecrets(text));
  if (redacted === text) return null;
  const at = redacted.split('').findIndex((unit, index) => unit !== text[index]);
  const lead = /\S{0,24}[ ='"]{0,4}$/.exec(redacted.slice(0, at))?.[0] ?? '';
  const place = lead + (/\[[\w -]+\]/.exec(redacted.slice(at))?.[0] ?? '');
  return t`a part of it looks like a secret or personal data, and would be hidden: ${place}`;
}
