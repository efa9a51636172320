import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { type ConfiguredModel, loadedVersions, type OwnModelRecord } from '../../model/own-model.ts';

export type EntryChange = Pick<OwnModelRecord, 'event' | 'why'> &
  Partial<Pick<OwnModelRecord, 'loaded' | 'unloaded' | 'invalid' | 'retraining'>>;

/** One entry of `models:` as the journal has it, during one poll. */
export interface EntryState {
  readonly knowledge: Knowledge;
  readonly nowMs: () => number;
  now(): Omit<OwnModelRecord, 'type' | 'atMs' | 'event' | 'why'>;
  /** Whether this process still holds the lease with which the poll began. */
  holdsLease(): boolean;
  /** Whether it may also change anything outside: not as a shadow, and not while STOP is engaged. */
  mayWrite(): boolean;
  /** Resolves once the change is durable in the journal. @throws where the lease is lost first */
  commit(change: EntryChange): Promise<void>;
  /** Logs a problem, once for as long as it lasts. */
  warn(problem: string): void;
}

export function entryIn({ ownModels }: Knowledge, configured: ConfiguredModel): ReturnType<EntryState['now']> {
  const { name, task, inputs } = configured;
  const record = ownModels.get(name);
  const { unloaded = [], invalid = null, retraining = null } = record ?? {};
  return { name, task, inputs, loaded: loadedVersions(configured, record), unloaded, invalid, retraining };
}
