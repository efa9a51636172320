import { clipped } from './run.ts';

export interface Batch {
  readonly id: number;
  readonly atMs: number;
  /** Rows per second. */
  readonly inputRate: number;
  readonly processingRate: number;
  /** Offsets that a Kafka source has yet to read; only event logs have it. */
  readonly lag?: number;
}

/** One run of a Structured Streaming query. */
export interface Query {
  readonly id: string;
  readonly runId: string;
  /** Empty if it has none. */
  readonly name: string;
  readonly state: 'running' | 'failed' | 'finished';
  readonly error?: string;
  readonly batch?: Batch | undefined;
  /** The unbroken series of batches, up to the last, that lost ground. */
  readonly behind?: { readonly sinceMs: number; readonly batches: number } | undefined;
  /** When the Spark job of the batch in progress was submitted. */
  readonly busySinceMs?: number | undefined;
}

/** Batches that run back to back have equal rates, give or take. */
const rateTolerance = 1.05;

/** A source with a limit per trigger hides its backlog from the input rate, so its lag counts too. */
export function withBatch(query: Query, batch: Batch): Query {
  const { batch: last, behind } = query;
  const isLosing = batch.inputRate > batch.processingRate * rateTolerance || (batch.lag ?? 0) > (last?.lag ?? Infinity);
  if (!isLosing) return { ...query, batch, behind: undefined };
  if (batch.id === last?.id) return query;
  return { ...query, batch, behind: { sinceMs: behind?.sinceMs ?? batch.atMs, batches: (behind?.batches ?? 0) + 1 } };
}

/** A run that was followed by another of the same checkpoint or name is history. */
export function currentQueries(queries: readonly Query[]): Query[] {
  const seen = new Set<string>();
  return queries.filter(({ id, name }) => {
    const isFollowed = seen.has(id) || seen.has(name);
    seen.add(id).add(name || id);
    return !isFollowed;
  });
}

const states: Readonly<Record<string, Query['state']>> = { RUNNING: 'running', FAILED: 'failed', FINISHED: 'finished' };
const entities: Readonly<Record<string, string>> = { lt: '<', gt: '>', quot: '"', amp: '&' };

const textOf = (cell: string): string =>
  clipped(cell.split(/<span|<\/td>/, 1)[0]!)
    .replace(/<[^<>]*>/g, '')
    .replace(/&(lt|gt|quot|amp);/g, (_, name: string) => entities[name]!)
    .trim();

/**
 * The tables of the UI's Structured Streaming tab. Spark has no JSON for the state of a query, and one that fails
 * before it submits a job leaves no trace in the REST API. The rates are averages over the last 100 batches.
 */
export function queriesOnPage(html: string, nowMs: number): Query[] {
  return html.split('<tr>').flatMap((row): Query | [] => {
    const cells = row.split('<td>', 11).slice(1).map(textOf);
    const [name = '', status = '', id = '', runId = '', , , input, processing, batchId, error = ''] = cells;
    if (!Object.hasOwn(states, status) || !/^[\da-f-]{36}$/.test(runId)) return [];
    const batch = { id: Number(batchId), atMs: nowMs, inputRate: Number(input), processingRate: Number(processing) };
    return {
      id,
      runId,
      name: name === '<no name>' ? '' : name,
      state: states[status]!,
      error,
      batch: Number.isNaN(batch.id) ? undefined : batch,
    };
  });
}
