import { z } from 'zod';
import { splitLines } from '../../../model/collections/hunks.ts';
import { phrase } from '../../../model/messages/language.ts';
import { redactedFileLines } from '../../../model/secrets/file-lines.ts';

const editSchema = z.strictObject({ replace: z.string(), with: z.string(), line: z.int().positive().optional() });

const problems = {
  shape: phrase(
    '{0} must be an existing file, and its edit must have the texts "replace" and "with", and at most a "line"',
  ),
  absent: phrase(
    '{0} does not have that text or line, or has a secret there. Read the file, and copy the text exactly',
  ),
  repeated: phrase('{0} has that text more than once. Quote more of it, or add its "line"'),
};

/** Replaces the only occurrence of a text. An empty `replace` inserts whole lines before `line`, or at the end. */
export function editText(text: unknown, request: unknown): string | { readonly problem: string } {
  const edit = editSchema.safeParse(request).data;
  if (typeof text !== 'string' || edit === undefined) return { problem: problems.shape };
  const lines = splitLines(text);
  const offsetOf = (line: number) => lines.slice(0, line - 1).join('').length;
  const withEndings = (part: string) => (text.includes('\r\n') ? part.replace(/\r?\n/g, '\r\n') : part);
  if (edit.replace === '') {
    const { line = lines.length + 1 } = edit;
    if (line > lines.length + 1) return { problem: problems.absent };
    const ended = (part: string) => (/(^|\n)$/.test(part) ? part : part + withEndings('\n'));
    return ended(text.slice(0, offsetOf(line))) + ended(withEndings(edit.with)) + text.slice(offsetOf(line));
  }
  const old = withEndings(edit.replace);
  const [from, to] = edit.line === undefined ? [0, text.length] : [offsetOf(edit.line), offsetOf(edit.line + 1)];
  const found = [...searchable(text).matchAll(new RegExp(RegExp.escape(old), 'g'))].map(({ index }) => index);
  const [at, another] = found.filter((index) => index >= from && index < to);
  if (at === undefined || old.includes('\0')) return { problem: problems.absent };
  if (another !== undefined) return { problem: problems.repeated };
  return text.slice(0, at) + withEndings(edit.with) + text.slice(at + old.length);
}

/** Blanks the lines with a secret, which could otherwise be guessed letter by letter from the refusals. */
function searchable(text: string): string {
  const redacted = redactedFileLines(text);
  return text
    .split('\n')
    .map((line, index) => (line === redacted[index] ? line : '\0'.repeat(line.length)))
    .join('\n');
}
