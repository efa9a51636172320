import { writtenLinesOf } from '../agent/knowledge/briefing/written-lines.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import type { Incident } from '../model/incident.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { isExactText, type ShownWrittenLine, writtenLineMarks } from '../model/plans/written-line.ts';
import { stringWidth } from './text-width.ts';

/** The `written` field of a view, in the reader's language; empty unless the model wrote the plan. */
export function optionalWrittenField(...of: Parameters<typeof writtenLinesOf>): {
  readonly written?: readonly ShownWrittenLine[];
} {
  const lines = writtenLinesOf(...of);
  return lines.length === 0 ? {} : { written: renderForDisplay(lines) };
}

/** The written plans of an incident that ran or are still open, for a report. */
export const writtenPlansOf = (
  { decisions }: Knowledge,
  { decisionIds }: Pick<Incident, 'decisionIds'>,
): ShownWrittenLine[] =>
  decisionIds.flatMap((id) => {
    const decision = decisions.get(id);
    const counts = decision && (decision.actions.size > 0 || id === decisionIds.at(-1));
    return counts ? (optionalWrittenField({}, decision).written ?? []) : [];
  });

/** An indented block, in which Markdown interprets nothing. */
export const writtenMarkdown = (lines: readonly ShownWrittenLine[]): string =>
  writtenTerminalLines(lines, '    ', Number.POSITIVE_INFINITY).join('\n');

/** Ends every row of an exact text but its last, so that a space before the break stays visible. */
const continues = '\\';

/**
 * Wraps a line into rows of at most `width` cells. Every row of the model's text has a mark, so no padding can make it pass
 * for the agent's words or for another line of a diff. Exact text keeps every character.
 */
export function writtenRows(line: ShownWrittenLine, width: number): string[] {
  const mark = writtenLineMarks[line.kind];
  if (stringWidth(mark + line.text) <= width) return [mark + line.text];
  if (isExactText(line))
    return piecesOf(line.text, width - mark.length - continues.length).map(
      (piece, index, all) => `${index === 0 ? mark : ': '}${piece}${index < all.length - 1 ? continues : ''}`,
    );
  return piecesOf(line.text, width - 2).map(
    (piece, index) => `${index === 0 || line.kind === 'claim' ? mark : '  '}${piece.trimEnd()}`,
  );
}

/** The rows for a terminal. A line to run by hand is not wrapped, so that it can be copied. */
export function writtenTerminalLines(lines: readonly ShownWrittenLine[], margin: string, width: number): string[] {
  return lines.flatMap((line, index) => [
    ...(line.kind === 'heading' && index > 0 && lines[index - 1]!.kind !== 'heading' ? [''] : []),
    ...writtenRows(line, line.kind === 'by-hand' ? Number.POSITIVE_INFINITY : width - margin.length).map(
      (row) => margin + row,
    ),
  ]);
}

const cellsMin = 8;

/** Splits after a space where it can, so that no keyword is cut in two. The pieces add up to the text. */
function piecesOf(text: string, width: number): string[] {
  const cells = Math.max(cellsMin, width);
  const pieces = [''];
  const parts = text.split(/(?<= )/).flatMap((word) => (stringWidth(word) <= cells ? word : [...word]));
  for (const part of parts) {
    if (stringWidth(pieces.at(-1) + part) > cells) pieces.push('');
    pieces[pieces.length - 1] += part;
  }
  return pieces;
}
