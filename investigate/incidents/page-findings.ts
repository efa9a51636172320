import { modelLineTemplates, quotedWords } from '../../agent/knowledge/briefing/model-lines.ts';
import { withEditedNotes } from '../../agent/paging/edited-notes.ts';
import type { NotificationMessage, Notifier } from '../../agent/ports.ts';
import { inLanguage, type Language, t } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { templated } from '../../model/statement.ts';
import { escapeForDisplay } from '../../model/text.ts';
import type { Investigator } from '../../views/answers/investigator.ts';
import { modelWordsIn, ownerReadAccess } from '../../views/investigation.ts';

/** Puts the model's own words into the lines of a message that state its cause, its advice and its warning. */
export function addFindings(
  note: NotificationMessage,
  investigator: Pick<Investigator, 'investigationOf'>,
  language: Language = 'en',
): NotificationMessage {
  return inLanguage(language, () => {
    const words = note.incidentId && modelWordsIn(investigator.investigationOf(note.incidentId, ownerReadAccess));
    if (!words) return note;
    const lines = note.text.split('\n');
    const labels = { cause: t`Cause`, fix: t`To do`, risk: t`Danger` };
    for (const part of ['cause', 'fix', 'risk'] as const) {
      const mark = renderStatement(templated(modelLineTemplates[part], ''));
      // The advice has no label if another line of its row comes first.
      const starts = [`${labels[part]}: ${mark}`, ...(part === 'fix' ? [mark] : [])];
      const index = lines.findIndex((line) => starts.some((start) => line.startsWith(start)));
      const [start, text] = [starts.find((one) => lines[index]?.startsWith(one)), words[part]];
      if (start !== undefined && text) lines[index] = escapeForDisplay(start + quotedWords(text));
    }
    return { ...note, text: lines.join('\n') };
  });
}

/**
 * Adds the model's findings to what a receiver is sent about an incident, and to the alerts that it keeps open. A
 * receiver already gets the incident's log lines. The journal's copy of a page, which every reader sees, stays without.
 */
export const withFindings = (notifier: Notifier, investigator: () => Investigator, language?: Language): Notifier =>
  withEditedNotes(notifier, (note) => addFindings(note, investigator(), language));
