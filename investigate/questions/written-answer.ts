import { offeredRepairOf } from '../../agent/knowledge/briefing/offers.ts';
import { openListedIncidents } from '../../agent/knowledge/incident-queries.ts';
import type { InvestigationAnswer } from '../../model/investigation/investigation.ts';
import { inLanguage } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import type { ShownWrittenLine, WrittenLine } from '../../model/plans/written-line.ts';
import type { QuestionFocus } from '../../views/answers/investigator.ts';
import type { QueryContext } from '../../views/query/query-context.ts';
import { optionalWrittenField } from '../../views/written-text.ts';

/** The written plan that is on offer for an incident that an answer is about, or whose decision it names. */
export function offeredWrittenLines(
  context: QueryContext,
  { incidentId, wants }: QuestionFocus,
  { summary, nextSteps, language }: InvestigationAnswer,
): ShownWrittenLine[] {
  const named = nextSteps.flatMap(({ command }) => command.match(/\b(D|INC)-\d+/g) ?? []);
  const about = [summary?.incidentId, wants === null && incidentId, ...named];
  return openListedIncidents(context.knowledge).flatMap((incident) => {
    const offer = offeredRepairOf(context.knowledge, incident);
    const isWanted = offer !== null && (about.includes(incident.id) || about.includes(offer.id));
    return isWanted ? (inLanguage(language, () => optionalWrittenField(context, offer)).written ?? []) : [];
  });
}

export const shownIn = ({ language }: InvestigationAnswer, lines: readonly WrittenLine[]): ShownWrittenLine[] =>
  inLanguage(language, () => [...renderForDisplay(lines)]);

export const withWritten = (
  answer: InvestigationAnswer,
  written: readonly ShownWrittenLine[] = [],
): InvestigationAnswer => (written.length === 0 ? answer : { ...answer, written });
