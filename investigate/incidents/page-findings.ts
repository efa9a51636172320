import { modelLineTemplates, quotedWords } from '../../agent/knowledge/briefing/model-lines.ts';
import { withEditedNotes } from '../../agent/paging/edited-notes.ts';
import type { NotificationMessage, Notifier } from '../../agent/ports.ts';
import { inLanguage, type Language, t } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { templated } from '../../model/statement.ts';
import { escapeForDisplay } from '../../model/text.ts';
import type { Investigator } from '../../views/answers/investigator.ts';
import { modelWordsIn, ownerReadAccess } from '../../views/investigation.ts';

/** A phone shows about this many characters at once. */
const phoneScreenChars = 1_000;
/** With less, the model's cause or advice would say too little, so a crowded page rather grows longer. */
const wordsCharsMin = 160;

/** Cuts after a sentence if that keeps half of the room, and otherwise after a word. `incident show` has the whole text. */
function shortened(text: string, charsMax: number): string {
  if (text.length <= charsMax) return text;
  const head = text.slice(0, charsMax - 2);
  const end = [head.lastIndexOf('. ') + 1, head.lastIndexOf(' ')].find((at) => at >= charsMax / 2);
  return `${head.slice(0, end).toWellFormed()} …`;
}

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
    // The warning comes first and stays whole. The cause and the advice share the room that is left.
    for (const part of ['risk', 'fix', 'cause'] as const) {
      const mark = renderStatement(templated(modelLineTemplates[part], ''));
      // The advice has no label if another line of its row comes first.
      const starts = [`${labels[part]}: ${mark}`, ...(part === 'fix' ? [mark] : [])];
      const index = lines.findIndex((line) => starts.some((start) => line.startsWith(start)));
      const [start, text] = [starts.find((one) => lines[index]?.startsWith(one)), words[part]];
      if (start === undefined || !text) continue;
      const room = phoneScreenChars - lines.with(index, start + quotedWords('')).join('\n').length;
      const charsMax = { risk: Infinity, fix: Math.max(room / 2, room - words.cause.length), cause: room }[part];
      lines[index] = escapeForDisplay(start + quotedWords(shortened(text, Math.max(wordsCharsMin, charsMax))));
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
