import { type Batch, clipped, type Query } from './run.ts';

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
