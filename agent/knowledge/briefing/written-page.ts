import { phrase } from '../../../model/messages/language.ts';
import type { Plan } from '../../../model/plan.ts';
import { isExactText, type WrittenLine, writtenLineMarks } from '../../../model/plans/written-line.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { fitsOnDisplay } from '../../../model/text.ts';
import { redactText } from '../redact.ts';

/** A page's lines are redacted and cut one by one, as they are sent. */
function reachesPageWhole(line: WrittenLine): boolean {
  if (!isExactText(line) || line.text.code !== 'quoted') return true;
  const text = `${writtenLineMarks[line.kind]}${line.text.values.text}`;
  return fitsOnDisplay(text) && redactText(text) === text;
}

/** Whether a page has the whole text of a plan, so that it may hand out the plan's hash. */
export const isWholeOnPage = (lines: readonly WrittenLine[]): boolean =>
  lines.every((line) => line.kind === 'by-hand' || reachesPageWhole(line));

/** The lines of a written plan for a page or a notice: all of them, or a pointer to its card. */
export function writtenPageLines(lines: readonly WrittenLine[], { decisionId }: Pick<Plan, 'decisionId'>): Statement[] {
  const pointer = templated(
    phrase('This message cannot hold the whole text. Read it with: {0}'),
    `homeostat why ${decisionId}`,
  );
  if (!isWholeOnPage(lines)) return [pointer];
  return lines.map((line) =>
    reachesPageWhole(line) ? templated('{0}{1}', writtenLineMarks[line.kind], line.text) : pointer,
  );
}
