import type { DecisionId, IncidentId } from '../../model/entity.ts';
import type { JournalRow } from '../../model/record.ts';

export type HistoryId = IncidentId | DecisionId;

/** Finds journal rows without reading the rest. */
export interface JournalIndex {
  /** The rows of these incidents with all their decisions, and of these decisions, in order. */
  rowsAbout(ids: readonly HistoryId[]): Iterable<JournalRow>;
  /** The first `limit` rows of a period. */
  rowsBetween(fromMs: number, toMs: number, limit: number): Iterable<JournalRow>;
  /** The incidents and decisions that have a row at or after `fromMs`. */
  idsSince(fromMs: number): HistoryId[];
}

/**
 * The journal behind each `Knowledge`, kept beside it because knowledge is plain data. Knowledge without one, as in a
 * simulation, could not read anything back, and is never summarized.
 */
export const journalIndexes = new WeakMap<object, JournalIndex>();
