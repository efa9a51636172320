import { hash } from 'node:crypto';
import { upgradeStoredPlan } from '../../model/plan.ts';
import type { AgentRecord, JournalRow } from '../../model/record.ts';

/*
 * The journal's hash chain. A row's hash covers the previous row's hash, its own sequence number and time, and the hash
 * of its content. Content can therefore be erased later, keeping only its hash, while every link still verifies. After
 * S. Haber and W. S. Stornetta, "How to time-stamp a digital document", J. Cryptology 3 (1991), and the two-level
 * leaves of RFC 9162.
 */

/** The hash that precedes the first row. */
export const journalGenesisHash = '0'.repeat(64);

/** The sequence number and hash of a journal's last row. An empty journal has `seq` 0 and `journalGenesisHash`. */
export interface JournalHead {
  readonly seq: number;
  readonly hash: string;
}

export const emptyJournalHead: JournalHead = { seq: 0, hash: journalGenesisHash };

/**
 * A journal row as stored. The previous row's hash is not included, so a verifier must read it from that row.
 * `contentHash` is set only if the row's content was erased.
 */
export interface StoredJournalRow {
  readonly seq: number;
  readonly atMs: number;
  readonly recordJson: string | null;
  readonly contentHash: string | null;
  readonly hash: string;
}

/** Hex SHA-256 of a record's text, as it is stored. */
export function contentHashOf(recordJson: string): string {
  return hash('sha256', recordJson, 'hex');
}

/** Hex SHA-256 that links one row to the one before it. */
export function journalLinkHash(prevHash: string, seq: number, atMs: number, contentHash: string): string {
  return hash('sha256', `${prevHash}\n${seq}\n${atMs}\n${contentHash}`, 'hex');
}

/** Computes a journal row's hash from the record's JSON text. */
export function journalRowHash(prevHash: string, seq: number, atMs: number, recordJson: string): string {
  return journalLinkHash(prevHash, seq, atMs, contentHashOf(recordJson));
}

/** A journal row in both its stored and its decoded form. */
export interface SealedJournalRow {
  readonly stored: StoredJournalRow;
  readonly row: JournalRow;
}

/** Builds hash-chained journal rows for `records`, continuing from `head`. The last row becomes the new head. */
export function sealJournalRows(
  head: JournalHead,
  atMs: number,
  records: readonly AgentRecord[],
): readonly SealedJournalRow[] {
  let { seq, hash: prevHash } = head;
  return records.map((record) => {
    seq += 1;
    // Plain `JSON.stringify` is enough, because the exact text that is hashed is also stored. Canonical JSON would take
    // eight times as long.
    const recordJson = JSON.stringify(record);
    const sealed = journalRowHash(prevHash, seq, atMs, recordJson);
    const row = { seq, atMs, record, prevHash, hash: sealed };
    prevHash = sealed;
    return { stored: { seq, atMs, recordJson, contentHash: null, hash: sealed }, row };
  });
}

/** The journal head after appending `rows` to `before`. */
export function journalHeadAfter(rows: readonly JournalRow[], before: JournalHead): JournalHead {
  const last = rows.at(-1);
  return last === undefined ? before : { seq: last.seq, hash: last.hash };
}

/** Decodes stored rows in order, skipping those whose content was erased. */
export function* decodeJournalRows(rows: Iterable<StoredJournalRow>, before: JournalHead): Generator<JournalRow> {
  let prevHash = before.hash;
  for (const { seq, atMs, recordJson, hash: own } of rows) {
    if (recordJson !== null) yield { seq, atMs, record: decodeRecord(recordJson), prevHash, hash: own };
    prevHash = own;
  }
}

function decodeRecord(recordJson: string): AgentRecord {
  const record = JSON.parse(recordJson) as AgentRecord;
  return record.type === 'plan' ? upgradeStoredPlan(record) : record;
}
