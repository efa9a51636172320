import { inLanguage, t } from '../model/messages/language.ts';
import type { JournalRow } from '../model/record.ts';
import { type AgentApi, activeMuteOf, silencedUntilMs } from '../views/agent-api.ts';
import { approvalCardOf } from '../views/approval-card/approval-card.ts';
import type { ChatBotOptions } from './bot-options.ts';
import type { ThreadNote } from './store.ts';
import { incidentIdOfRecord, outstandingChangeNoteOf, threadNoteOf } from './thread-notes.ts';

export function queueChatUpdatesForRow({ api, store, language }: ChatBotOptions, row: JournalRow): void {
  const incidentId = incidentIdOfRecord(row.record);
  const stormId = incidentId === null ? undefined : api.knowledge().incidents.get(incidentId)?.stormId;
  if (stormId !== undefined) {
    // A storm has one card and one thread. Only a fault that had a card before the storm was seen keeps it up to date.
    for (const id of store.card(incidentId!) ? [incidentId!, stormId] : [stormId])
      store.markChanged(id, api.knowledge().incidents.get(id)?.severity ?? 4);
    return;
  }
  const note = inLanguage(
    language,
    () =>
      outstandingChangeNoteOf(row, api.knowledge()) ??
      withPlanDetails(
        api,
        row,
        threadNoteOf(row, incidentId === null ? null : (store.card(incidentId)?.severity ?? null)),
      ),
  );
  const untilMs = incidentId === null ? 0 : silencedUntilMs(api.knowledge(), incidentId);
  const isMuted = incidentId !== null && activeMuteOf(api.knowledge(), incidentId, row.atMs) !== null;
  // Updates of a silenced or muted incident go only to its thread, not to the channel.
  if (note !== null) store.addNote(row.atMs < untilMs || isMuted ? { ...note, alsoInChannel: false } : note);
  const incident = incidentId === null ? undefined : api.knowledge().incidents.get(incidentId);
  if (incident !== undefined) store.markChanged(incident.id, incident.severity);
}

/** A new plan's note carries what the card leaves out: the evidence, the change, the undo and the expected effect. */
function withPlanDetails(api: AgentApi, { record }: JournalRow, note: ThreadNote | null): ThreadNote | null {
  const card = note && record.type === 'plan' ? approvalCardOf(api, record.decisionId) : null;
  if (note === null || card === null) return note;
  // A note is never edited, so its rehearsal ages.
  const pointer = t`current figures: ${`why ${card.id}`}`;
  const rows = card.rows.map(
    ({ key, label, lines }) => `${label}: ${(key === 'expect' ? [...lines, pointer] : lines).join('; ')}`,
  );
  return { ...note, text: [`${card.id} ${card.title}`, ...rows, ...card.unverified].join('\n') };
}
