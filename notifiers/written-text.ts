import type { NotificationMessage } from '../agent/ports.ts';
import { t } from '../model/messages/language.ts';
import { writtenLineMarks } from '../model/plans/written-line.ts';

/* A command or a diff that the model wrote reaches a person whole or not at all. */

const isExactLine = (line: string): boolean =>
  line.startsWith(writtenLineMarks.command) || line.startsWith(writtenLineMarks['by-hand']);

/** The lines of a message that a receiver must neither cut nor interpret. */
export const exactLinesOf = (text: string): string[] => text.split('\n').filter(isExactLine);

/** A message in two parts. The second begins with the headings of what the model wrote, and is empty if there is none. */
export function splitAtWrittenText(text: string): [before: string, written: string] {
  const lines = text.split('\n');
  const first = lines.findIndex(isExactLine);
  if (first < 0) return [text, ''];
  const from = Math.max(0, first - 2);
  return [lines.slice(0, from).join('\n'), lines.slice(from).join('\n')];
}

/** Replaces the model's text by a pointer. The command that approves it then names the incident, so it shows the text first. */
export function withoutWrittenText({
  text,
  incidentId,
  decisionId,
}: Pick<NotificationMessage, 'text' | 'incidentId' | 'decisionId'>): string {
  const pointer = t`This message cannot hold the whole text. Read it with: ${`homeostat why ${incidentId ?? decisionId}`}`;
  const lines = text.split('\n');
  if (!lines.some(isExactLine)) return text;
  return lines
    .flatMap((line, index) => (isExactLine(line) ? (isExactLine(lines[index - 1] ?? '') ? [] : pointer) : line))
    .map((line) => line.replace(/^homeostat approve --plan \w+$/, `homeostat approve ${incidentId ?? decisionId}`))
    .join('\n');
}
