import { hash } from 'node:crypto';
import { upgradeStoredPlan } from '../../model/plan.ts';
import type { ControlRecord, JournalRow } from '../../model/record.ts';
import { statement } from '../../model/statement.ts';
import { type JournalHead, journalRowHash } from './hash-chain.ts';
import { type JournalIndex, journalIndexes } from './journal-index.ts';
import { applyRecordToKnowledge, createKnowledge, type Decision, type Knowledge } from './knowledge.ts';
import { withNamedRisk } from './model-advice.ts';
import { rebuildLedger } from './outstanding.ts';
import { recallAll } from './recall.ts';
import { isManualErasure } from './retained.ts';

/*
 * A snapshot of `Knowledge` at one journal row, so that a restart need not replay every row. It is only a cache: a
 * hash-chained journal row records its digest, and on any mismatch the whole journal is replayed instead.
 */

/** Increment on every format change. Format 3 lacks only the summaries and is still read; others are ignored. */
export const knowledgeSnapshotFormat = 4;

/** The serialized knowledge after row `seq`: a header line and a body line. */
export interface KnowledgeSnapshot {
  readonly text: string;
  /**
   * The journal record that holds the snapshot's digest. It must be appended directly after the last row that the
   * snapshot covers.
   */
  readonly record: ControlRecord;
}

export function takeKnowledgeSnapshot(knowledge: Knowledge, seq: number, atMs: number): KnowledgeSnapshot {
  const body = serializeKnowledge(knowledge);
  const digest = hash('sha256', body, 'hex');
  const nothing = { person: null, entity: null, decisionId: null, incidentId: null, mode: null, untilMs: null };
  return {
    text: `${JSON.stringify({ format: knowledgeSnapshotFormat, seq, digest })}\n${body}\n`,
    record: {
      type: 'control',
      atMs,
      event: 'snapshot-taken',
      ...nothing,
      snapshot: { seq, digest },
      why: statement('snapshot-taken', { seq }),
    },
  };
}

/** A source of journal rows, such as the journal itself. */
export interface JournalRowSource {
  read(fromSeq: number): Iterable<JournalRow>;
  head(): JournalHead;
  /** With an index, old history is summarized, because it can be read back. */
  readonly index?: JournalIndex;
}

export interface RestoredKnowledge {
  readonly knowledge: Knowledge;
  /** Number of rows replayed: those after the snapshot, or all of them. */
  readonly rowsFolded: number;
  /** Why the whole journal was replayed; null if the snapshot was used. */
  readonly fullBecause: string | null;
}

/**
 * Restores knowledge from the journal, starting at the snapshot if it is valid.
 * @param text the snapshot, or null if there is none
 */
export function restoreKnowledgeFromSnapshot(text: string | null, rows: JournalRowSource): RestoredKnowledge {
  if (text === null) return foldAll(rows, 'there is no snapshot');
  const opened = openSnapshot(text);
  if (typeof opened === 'string') return foldAll(rows, opened);
  const { seq, digest, knowledge } = opened;
  if (rows.index) journalIndexes.set(knowledge, rows.index);
  restoreNamedRisks(knowledge);
  let rowsFolded = 0;
  for (const row of rows.read(seq + 1)) {
    if (rowsFolded === 0 && !confirmsSnapshot(row, seq, digest))
      return foldAll(rows, `row ${seq + 1} does not record its digest`);
    // The snapshot may contain data that was erased later, which must not be restored.
    if (isManualErasure(row.record)) return foldAll(rows, 'rows were erased since');
    applyRecordToKnowledge(knowledge, row.record);
    rowsFolded += 1;
  }
  return rowsFolded === 0 ? foldAll(rows, `there is no row ${seq + 1}`) : { knowledge, rowsFolded, fullBecause: null };
}

/** The snapshots of release 0.7 hold the model's repairs without their risks, which are in the journal. */
function restoreNamedRisks(knowledge: Knowledge): void {
  const { repairs } = knowledge;
  const ids = repairs.flatMap(({ isModelsChoice, incidentId }) => (isModelsChoice ? incidentId : []));
  const history = recallAll(knowledge, ids);
  for (const [index, repair] of repairs.entries())
    if (repair.isModelsChoice) repairs[index] = withNamedRisk(history, repair);
}

function foldAll(rows: JournalRowSource, fullBecause: string): RestoredKnowledge {
  const knowledge = createKnowledge();
  if (rows.index) journalIndexes.set(knowledge, rows.index);
  for (const { record } of rows.read(1)) applyRecordToKnowledge(knowledge, record);
  return { knowledge, rowsFolded: rows.head().seq, fullBecause };
}

function openSnapshot(text: string): { seq: number; digest: string; knowledge: Knowledge } | string {
  const end = text.indexOf('\n');
  try {
    const head = JSON.parse(text.slice(0, end));
    if (![3, knowledgeSnapshotFormat].includes(head.format) || !Number.isSafeInteger(head.seq))
      return `it has format ${head.format}`;
    const body = text.slice(end + 1, -1);
    if (hash('sha256', body, 'hex') !== head.digest) return 'it is incomplete or was edited';
    return { seq: head.seq, digest: head.digest, knowledge: parseKnowledge(body) };
  } catch (error) {
    if (error instanceof SyntaxError) return 'it is not a snapshot';
    throw error;
  }
}

function confirmsSnapshot(
  { seq, atMs, record, prevHash, hash: own }: JournalRow,
  after: number,
  digest: string,
): boolean {
  if (seq !== after + 1 || record.type !== 'control' || record.event !== 'snapshot-taken') return false;
  const { snapshot } = record;
  const isChained = journalRowHash(prevHash, seq, atMs, JSON.stringify(record)) === own;
  return isChained && snapshot?.seq === after && snapshot.digest === digest;
}

const mapKey = '$map';

/** Serializes knowledge to JSON deterministically. */
export function serializeKnowledge(knowledge: Knowledge): string {
  return JSON.stringify(knowledge, (_key, value) => (value instanceof Map ? { [mapKey]: [...value] } : value));
}

/** Revives in place, which is several times faster than a reviver of `JSON.parse`. */
function reviveMaps(value: object): object {
  const fields = value as Record<string, unknown>;
  for (const key of Array.isArray(value) ? value.keys() : Object.keys(value)) {
    const field = fields[key];
    if (typeof field === 'object' && field !== null) fields[key] = reviveMaps(field);
  }
  const entries = fields[mapKey];
  return Array.isArray(entries) ? new Map(entries) : value;
}

export function parseKnowledge(body: string): Knowledge {
  const stored: Partial<Knowledge> = reviveMaps(JSON.parse(body));
  const knowledge: Knowledge = { ...createKnowledge(), ...stored };
  for (const [id, decision] of knowledge.decisions)
    knowledge.decisions.set(id, { ...decision, plan: upgradeStoredPlan(decision.plan) });
  if (stored.ledger === undefined) rebuildLedger(knowledge, knowledge.decisions.values(), knowledge.controls);
  return knowledge;
}

/** Copies knowledge so that further records can be applied independently. The immutable records are shared. */
export function copyKnowledge(knowledge: Knowledge): Knowledge {
  const copyOf = (value: unknown) =>
    value instanceof Map ? new Map(value) : Array.isArray(value) ? [...value] : value;
  const fields = Object.entries(knowledge).map(([name, value]) => [name, copyOf(value)]);
  const copy: Knowledge = Object.fromEntries(fields);
  for (const [id, decision] of copy.decisions) copy.decisions.set(id, copyDecision(decision));
  const index = journalIndexes.get(knowledge);
  if (index) journalIndexes.set(copy, index);
  return copy;
}

function copyDecision(decision: Decision): Decision {
  return { ...decision, actions: new Map(decision.actions), intendedAtMs: new Map(decision.intendedAtMs) };
}
