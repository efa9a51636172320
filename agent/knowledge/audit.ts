import { t } from '../../model/messages/language.ts';
import type { AgentRecord } from '../../model/record.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { escapeKeepingNewlines } from '../../model/text.ts';
import {
  contentHashOf,
  emptyJournalHead,
  type JournalHead,
  journalLinkHash,
  type StoredJournalRow,
} from './hash-chain.ts';

export interface JournalAuditFinding {
  readonly seq: number;
  readonly kind: 'missing' | 'out-of-order' | 'broken-link' | 'bad-erasure' | 'cut-off' | 'forked';
  readonly why: string;
}

export interface JournalAuditResult {
  readonly rows: number;
  readonly erased: number;
  readonly head: JournalHead;
  readonly findings: readonly JournalAuditFinding[];
}

/**
 * Verifies every hash link and every erasure in a journal. Also detects a truncated or rewritten journal, by comparing
 * it with `anchor`, a separately stored copy of its latest hash.
 */
export function verifyJournalIntegrity(
  rows: Iterable<StoredJournalRow>,
  anchor: JournalHead | null,
): JournalAuditResult {
  let anchoredHash: string | null = null;
  const result = findHashChainBreaks(watch(rows), emptyJournalHead);
  if (anchor === null || anchor.seq === 0 || anchoredHash === anchor.hash) return result;
  const { seq } = anchor;
  const finding: JournalAuditFinding =
    anchoredHash === null
      ? { seq, kind: 'cut-off', why: t`row ${seq} is recorded in the anchor file, but missing from the journal` }
      : { seq, kind: 'forked', why: t`the hash of row ${seq} differs from the anchor file` };
  return { ...result, findings: [...result.findings, finding] };

  function* watch(all: Iterable<StoredJournalRow>): Generator<StoredJournalRow> {
    for (const row of all) {
      if (row.seq === anchor?.seq) anchoredHash = row.hash;
      yield row;
    }
  }
}

/**
 * Walks the hash chain. After a broken row it continues from the stored hash, so one edit yields one finding.
 * @param before the head that the first row must follow
 */
export function findHashChainBreaks(rows: Iterable<StoredJournalRow>, before: JournalHead): JournalAuditResult {
  const findings: JournalAuditFinding[] = [];
  const erasures = createErasureCheck();
  let head = before;
  let count = 0;
  for (const row of rows) {
    const finding = checkJournalRowLink(row, head);
    if (finding !== null) findings.push(finding);
    erasures.see(row);
    count += 1;
    head = { seq: row.seq, hash: row.hash };
  }
  findings.push(...erasures.findings());
  return { rows: count, erased: erasures.count(), head, findings };
}

/** Checks a row's sequence number and hash against the preceding head. Null if the row is valid. */
export function checkJournalRowLink(row: StoredJournalRow, before: JournalHead): JournalAuditFinding | null {
  const { seq } = row;
  if (seq <= before.seq) return { seq, kind: 'out-of-order', why: t`row ${seq} follows row ${before.seq}` };
  if (seq !== before.seq + 1) return { seq, kind: 'missing', why: t`rows ${before.seq + 1} to ${seq - 1} are missing` };
  if (row.recordJson !== null && row.contentHash !== null) {
    return { seq, kind: 'bad-erasure', why: t`row ${seq} is marked erased and has content` };
  }
  const contentHash = row.recordJson === null ? row.contentHash : contentHashOf(row.recordJson);
  if (contentHash === null) return { seq, kind: 'bad-erasure', why: t`row ${seq} has neither content nor its hash` };
  if (journalLinkHash(before.hash, seq, row.atMs, contentHash) === row.hash) return null;
  return { seq, kind: 'broken-link', why: t`row ${seq} breaks the hash chain: it or an earlier row was edited` };
}

/** A row's content may be missing only if a later row in the same chain records its erasure. */
function createErasureCheck() {
  let unexplained: number[] = [];
  let count = 0;
  return {
    see({ seq, recordJson }: StoredJournalRow): void {
      if (recordJson === null) {
        unexplained.push(seq);
        count += 1;
        return;
      }
      const range = unexplained.length === 0 ? null : erasedJournalRowRange(recordJson);
      if (range !== null) unexplained = unexplained.filter((erased) => erased < range[0] || erased > range[1]);
    },
    count: () => count,
    findings: (): readonly JournalAuditFinding[] =>
      unexplained.map((seq) => ({ seq, kind: 'bad-erasure', why: t`row ${seq} was erased without an erasure record` })),
  };
}

/** A cheap substring test that avoids parsing most rows, since erasure records are rare. */
const erasureMark = '"event":"erased"';

/** The range of rows that an erasure record covers, or null for any other record. */
export function erasedJournalRowRange(recordJson: string): readonly [fromSeq: number, toSeq: number] | null {
  if (!recordJson.includes(erasureMark)) return null;
  // An audited journal may have been tampered with, so the text may not be JSON.
  const record = tryParseJson(recordJson) as AgentRecord | null | undefined;
  return record?.type === 'control' && record.event === 'erased' ? (record.erasedRows ?? null) : null;
}

/**
 * Formats a stored row as one export line, with everything needed to verify it offline. Control characters are written
 * as JSON escapes, so the line is safe in a terminal and round-trips exactly.
 */
export function exportJournalLine({ seq, atMs, recordJson, contentHash, hash }: StoredJournalRow): string {
  const record = recordJson === null ? `null,"contentHash":"${contentHash}"` : recordJson;
  return escapeKeepingNewlines(`{"seq":${seq},"atMs":${atMs},"hash":"${hash}","record":${record}}`);
}

/**
 * Parses one line of a journal export. Run `verifyJournalIntegrity` over all parsed lines to check that the export is
 * complete and unaltered.
 */
export function importJournalLine(line: string): StoredJournalRow {
  const { seq, atMs, hash, record, contentHash } = JSON.parse(line) ?? {};
  const recordJson = record === null ? null : JSON.stringify(record);
  return { seq, atMs, recordJson, contentHash: contentHash ?? null, hash };
}
