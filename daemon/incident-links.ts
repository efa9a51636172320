import { withEditedNotes } from '../agent/paging/edited-notes.ts';
import type { NotificationMessage, Notifier } from '../agent/ports.ts';
import type { Config } from '../config/config.ts';
import { inLanguage } from '../model/messages/language.ts';
import { incidentLinkLines, incidentUrl } from '../views/web-link.ts';

/** Ends every message about an incident with its address in the web UI, if that has one. */
export function withIncidentLinks(notifier: Notifier, config: Pick<Config, 'chatPageUrl' | 'language'>): Notifier {
  return withEditedNotes(notifier, (note: NotificationMessage) => {
    const link = incidentUrl(config.chatPageUrl, note.incidentId);
    const lines = inLanguage(config.language ?? 'en', () => incidentLinkLines(config.chatPageUrl, note.incidentId));
    return { ...note, text: [note.text, ...lines].join('\n'), ...(link !== null && { link }) };
  });
}
