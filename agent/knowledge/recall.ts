import { type DecisionId, type IncidentId, noIncident } from '../../model/entity.ts';
import type { JournalRow } from '../../model/record.ts';
import { minuteMs } from '../../model/time.ts';
import { incidentFields } from './forget.ts';
import { type HistoryId, type JournalIndex, journalIndexes } from './journal-index.ts';
import { applyRecordToKnowledge, createKnowledge, type Knowledge } from './knowledge.ts';
import { numberOfId } from './summaries.ts';

/*
 * Reads old incidents and decisions back from the journal. Each function returns the knowledge itself if that has
 * everything, and otherwise a copy for one view, so that reading changes neither the agent's memory nor its verdicts.
 */

/** Signals, changes and relapses do not name their incident, so they are taken from the rows around it. */
const around = { ms: 60 * minuteMs, rowsMax: 3_000 };

const lastRecalled = new WeakMap<Knowledge, { id: string; changes: number; old: Knowledge }>();

/** Adds one incident with its decisions, or one decision with its incident. Any other text adds nothing. */
export function recall(knowledge: Knowledge, id: string): Knowledge {
  const index = journalIndexes.get(knowledge);
  if (index === undefined || !isMissing(knowledge, id)) return knowledge;
  const { changes } = knowledge;
  // A page asks several times for the same id. An erasure counts as a change.
  const last = lastRecalled.get(knowledge);
  const old = last?.id === id && last.changes === changes ? last.old : readWithSurroundings(index, id);
  lastRecalled.set(knowledge, { id, changes, old });
  return merge(knowledge, old);
}

/** Adds many at once, from their own rows alone. */
export function recallAll(knowledge: Knowledge, ids: readonly string[]): Knowledge {
  const index = journalIndexes.get(knowledge);
  const missing = ids.filter((id) => isMissing(knowledge, id));
  return index === undefined || missing.length === 0 ? knowledge : merge(knowledge, fold(index.rowsAbout(missing)));
}

/** Adds every incident and decision of the time since `fromMs`. */
export function recallSince(knowledge: Knowledge, fromMs: number): Knowledge {
  if (fromMs >= knowledge.summarizedBeforeMs) return knowledge;
  return recallAll(knowledge, journalIndexes.get(knowledge)?.idsSince(fromMs) ?? []);
}

function isMissing(knowledge: Knowledge, id: string): id is HistoryId {
  if (!/^(INC|D)-0*[1-9]\d*$/.test(id)) return false;
  return id.startsWith('D')
    ? numberOfId(id) <= knowledge.lastDecisionNumber && !knowledge.decisions.has(id as DecisionId)
    : numberOfId(id) <= knowledge.lastIncidentNumber && !knowledge.incidents.has(id as IncidentId);
}

function readWithSurroundings(index: JournalIndex, id: HistoryId): Knowledge {
  const own = [...index.rowsAbout([id])];
  const { incidents, decisions } = fold(own);
  const decision = decisions.get(id as DecisionId);
  if (decision !== undefined && decision.plan.incidentId !== noIncident)
    return readWithSurroundings(index, decision.plan.incidentId);
  if (own.length === 0) return fold([]);
  const fromMs = own[0]!.atMs;
  const toMs = incidents.get(id as IncidentId)?.resolvedAtMs ?? own.at(-1)!.atMs;
  const near = [
    ...index.rowsBetween(fromMs - around.ms, fromMs, around.rowsMax),
    ...index.rowsBetween(fromMs, toMs + around.ms, around.rowsMax),
  ];
  const old = fold([...new Map([...near, ...own].map((row) => [row.seq, row])).values()].sort((a, b) => a.seq - b.seq));
  // Its neighbours were read only in part, and would seem to be open.
  for (const field of [...incidentFields, 'claims'] as const)
    for (const other of old[field].keys()) if (other !== id) old[field].delete(other);
  for (const other of old.decisions.keys()) if (!decisions.has(other)) old.decisions.delete(other);
  return old;
}

function fold(rows: Iterable<JournalRow>): Knowledge {
  const old: Knowledge = { ...createKnowledge(), keepsAll: true };
  for (const { record } of rows) applyRecordToKnowledge(old, record);
  return old;
}

function merge(knowledge: Knowledge, old: Knowledge): Knowledge {
  const both = (field: (typeof incidentFields)[number] | 'decisions') => {
    const entries: [string, unknown][] = [...old[field], ...knowledge[field]];
    return [field, new Map(entries.sort(([a], [b]) => numberOfId(a) - numberOfId(b)))];
  };
  const keyOf = ({ atMs, event }: Knowledge['controls'][number]) => `${atMs} ${event}`;
  const known = new Set(knowledge.controls.map(keyOf));
  const merged: Knowledge = {
    ...knowledge,
    ...Object.fromEntries([...incidentFields, 'decisions' as const].map(both)),
    claims: new Map([...knowledge.claims, ...old.claims]),
    alerts: new Map([...old.alerts, ...knowledge.alerts]),
    changesMade: new Map([...old.changesMade, ...knowledge.changesMade]),
    controls: [...old.controls.filter((one) => !known.has(keyOf(one))), ...knowledge.controls],
  };
  // The plan that showed a relapse may not be among the rows that were read.
  for (const decision of old.decisions.values()) {
    const summary = knowledge.oldDecisions.get(decision.id);
    if (summary === undefined) continue;
    const relapsedOn = summary.actions.filter(({ ineffective }) => ineffective).map(({ target }) => target.id);
    Object.assign(decision, { relapsed: relapsedOn.length > 0 }, relapsedOn.length > 0 && { relapsedOn });
  }
  journalIndexes.set(merged, journalIndexes.get(knowledge)!);
  return merged;
}
