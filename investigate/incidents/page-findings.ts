import { withEditedNotes } from '../../agent/paging/edited-notes.ts';
import type { NotificationMessage, Notifier } from '../../agent/ports.ts';
import { inLanguage, type Language } from '../../model/messages/language.ts';
import type { Investigator } from '../../views/answers/investigator.ts';
import { investigationPageLines, ownerReadAccess } from '../../views/investigation.ts';

/** Puts the model's findings about its incident before a message's text. */
export function addFindings(
  note: NotificationMessage,
  investigator: Investigator,
  language: Language = 'en',
): NotificationMessage {
  return inLanguage(language, () => {
    const view =
      note.incidentId && note.kind !== 'resolve' && investigator.investigationOf(note.incidentId, ownerReadAccess);
    return view ? { ...note, text: [...investigationPageLines(view), note.text].join('\n') } : note;
  });
}

/**
 * Adds the model's findings to what a receiver is sent about an incident, and to the alerts that it keeps open. A
 * receiver already gets the incident's log lines. The journal's copy of a page, which every reader sees, stays without.
 */
export const withFindings = (notifier: Notifier, investigator: () => Investigator, language?: Language): Notifier =>
  withEditedNotes(notifier, (note) => addFindings(note, investigator(), language));
