import { incidentHeadline } from '../../agent/knowledge/incident-title.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../agent/knowledge/knowledge.ts';
import type { IncidentId } from '../../model/entity.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { type AgentRecord, createControlRecord } from '../../model/record.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { growth } from './account.ts';
import { countMessages } from './journal.ts';
import type { Recording } from './recording.ts';

/** How much a case asks of the person on call. */
export interface Noise {
  /** Every incident that was opened, also those that were merged into another. */
  readonly opened: number;
  readonly pages: number;
  /** From when the load first saw harm to the first page. Null if there was no page, or no harm. */
  readonly pagedAfterHarmMs: number | null;
  /** How often a title changed after its cause had been confirmed. */
  readonly retitled: number;
}

export const noiseOf = (journal: readonly AgentRecord[], recording: Recording): Noise => ({
  opened: new Set(journal.flatMap((record) => (record.type === 'incident' ? record.id : []))).size,
  pages: countMessages(journal, 'page'),
  pagedAfterHarmMs: pageDelayMsOf(journal, recording),
  retitled: countTitleChanges(journal),
});

function pageDelayMsOf(journal: readonly AgentRecord[], { account, faultsAtMs }: Recording): number | null {
  const [faultAtMs = Number.POSITIVE_INFINITY] = faultsAtMs;
  const [harmAtMs] = account.find(([atMs]) => atMs > faultAtMs && growth(account, 'badMs', faultAtMs, atMs) > 0) ?? [];
  const page = journal.find((one) => one.type === 'notification' && one.kind === 'page' && one.atMs >= faultAtMs);
  return page && harmAtMs !== undefined ? page.atMs - harmAtMs : null;
}

/** Nothing is repaired in a replay, so an operator is taken to confirm the first cause that each incident names. */
function countTitleChanges(journal: readonly AgentRecord[]): number {
  const knowledge = createKnowledge();
  const titles = new Map<IncidentId, Set<string>>();
  for (const record of journal) {
    applyRecordToKnowledge(knowledge, record);
    if (record.type === 'diagnosis' && record.causes.length > 0 && !titles.has(record.incidentId)) {
      applyRecordToKnowledge(knowledge, confirmationOf(record.incidentId, record.atMs));
      titles.set(record.incidentId, new Set());
    }
    for (const [id, seen] of titles) {
      const incident = knowledge.incidents.get(id)!;
      if (incident.resolution !== 'merged') seen.add(renderStatement(incidentHeadline(knowledge, incident)));
    }
  }
  return titles.values().reduce((changes, seen) => changes + Math.max(0, seen.size - 1), 0);
}

function confirmationOf(incidentId: IncidentId, atMs: number): AgentRecord {
  const about = {
    incidentId,
    personId: 'bench',
    untilMs: Number.MAX_SAFE_INTEGER,
    shapes: [],
    denied: [],
    cause: null,
  };
  const record = createControlRecord('feedback', atMs, verbatimStatement('right'));
  return { ...record, incidentId, feedback: { ...about, says: 'right' } };
}
