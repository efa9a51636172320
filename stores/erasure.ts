import { activeJournalConstraints } from '../agent/knowledge/active-constraints.ts';
import { restoreKnowledge } from '../agent/knowledge/restore.ts';
import { stateFiles } from '../config/state-files.ts';
import type { StoreConfig } from '../config/store.ts';
import type { Operator } from '../model/plans/approval.ts';
import { type Statement, verbatimStatement } from '../model/statement.ts';
import { type ErasableJournal, openSqliteJournal } from './journal-sqlite.ts';
import { openSqliteLease } from './lease-sqlite.ts';

export interface ErasureRequest {
  readonly stateDir: string;
  readonly anchorPath: string;
  readonly nowMs: number;
  /** The rows to erase: a range of sequence numbers, or all rows written before a time (Unix ms). */
  readonly rows: { readonly fromSeq: number; readonly toSeq: number } | { readonly beforeMs: number };
  readonly person: Operator;
  readonly why: string;
}

export type ErasureResult =
  | { readonly status: 'erased'; readonly fromSeq: number; readonly toSeq: number }
  | { readonly status: 'nothing' }
  /** Another process writes the journal. */
  | { readonly status: 'busy' }
  /**
   * Nothing was erased, because some rows record restrictions that still apply to the agent, such as a pause or a spent
   * change budget.
   */
  | { readonly status: 'binds'; readonly what: readonly Statement[] };

/**
 * Lease TTL for an erasure, in ms. It must outlast the erasure. If the erasing process crashes, no agent acts until the
 * lease expires.
 */
const leaseTtlMs = 300_000;

/**
 * Permanently erases the content of journal rows. Their hashes are kept, and a new row records who erased them and why.
 * Takes the lease, so that no daemon writes meanwhile. Refuses if the rows hold active restrictions on the agent.
 * @throws JournalError if the journal cannot be opened or does not verify
 */
export function eraseJournalRows(request: ErasureRequest): ErasureResult {
  const { stateDir, anchorPath, nowMs } = request;
  const files = stateFiles(stateDir);
  const lease = openSqliteLease(files.lease);
  const holder = `erasure/${process.pid}`;
  try {
    if (lease.acquire(holder, leaseTtlMs, nowMs) === null) return { status: 'busy' };
    const journal = openSqliteJournal(files.journal, { anchor: anchorPath });
    try {
      return erase(journal, request);
    } finally {
      journal.close();
    }
  } finally {
    lease.release(holder);
    lease.close();
  }
}

/**
 * Like `eraseJournalRows`, for a shared database. Each replica erases its local copy when it reads the erasure record.
 */
export async function eraseSharedJournalRows(config: StoreConfig, request: ErasureRequest): Promise<ErasureResult> {
  const { SharedPostgresStore } = await import('./postgres/shared-store.ts');
  const store = new SharedPostgresStore({ ...config, ...request, holder: `erasure/${process.pid}`, ttlMs: leaseTtlMs });
  try {
    await store.round();
    const erasure: ErasureResult = store.term === null ? { status: 'busy' } : erase(store.term.journal, request);
    await store.handOver();
    return erasure;
  } finally {
    await store.close();
  }
}

function erase(journal: ErasableJournal, { rows, nowMs, person, why }: ErasureRequest): ErasureResult {
  const range = rangeOf(journal, rows);
  if (range === null) return { status: 'nothing' };
  const [fromSeq, toSeq] = range;
  // Simulate erasing the whole range of sequence numbers, to see which restrictions would be lost. If the clock was
  // ever set back, the range may include more rows than were requested.
  const remaining = Iterator.from(journal.read(1)).filter(({ seq }) => seq < fromSeq || seq > toSeq);
  const constraints = activeJournalConstraints(restoreKnowledge(journal.read(1)), nowMs);
  const remainingConstraints = activeJournalConstraints(restoreKnowledge(remaining), nowMs);
  const what = [...constraints].flatMap(([text, one]) => (remainingConstraints.has(text) ? [] : [one]));
  if (what.length > 0) return { status: 'binds', what };
  journal.erase(nowMs, range, person, verbatimStatement(why));
  return { status: 'erased', fromSeq, toSeq };
}

/** The first and last selected rows that still have content. Erasure records are never selected. */
function rangeOf(journal: ErasableJournal, rows: ErasureRequest['rows']): readonly [number, number] | null {
  let range: readonly [number, number] | null = null;
  for (const { seq, atMs, record } of journal.read(1)) {
    const isSelected = 'beforeMs' in rows ? atMs < rows.beforeMs : seq >= rows.fromSeq && seq <= rows.toSeq;
    if (!isSelected || (record.type === 'control' && record.event === 'erased')) continue;
    range = [range?.[0] ?? seq, seq];
  }
  return range;
}
