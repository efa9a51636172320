import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { type ConfiguredModel, loadedModelVersions, type OwnModelRecord } from '../../model/prediction/own-model.ts';

export type ModelEntryChange = Pick<OwnModelRecord, 'event' | 'why'> &
  Partial<Pick<OwnModelRecord, 'loaded' | 'unloaded' | 'invalid' | 'retraining'>>;

/** Reads and updates the journalled state of one user-supplied ML model, during one check for new versions. */
export interface ModelEntryState {
  readonly knowledge: Knowledge;
  readonly nowMs: () => number;
  now(): Omit<OwnModelRecord, 'type' | 'atMs' | 'event' | 'why'>;
  /** Whether this process still holds the lease with which the poll began. */
  holdsLease(): boolean;
  /**
   * Whether this process may write to external systems: it is the active agent, is not a read-only `--shadow` run, and
   * no emergency stop is set.
   */
  mayWrite(): boolean;
  /**
   * Resolves once the change is durable in the journal.
   * @throws if the lease is lost first
   */
  commit(change: ModelEntryChange): Promise<void>;
  /** Logs a problem once for as long as it persists. */
  warn(problem: string): void;
}

export function journalledModelEntry(
  { ownModels }: Knowledge,
  configured: ConfiguredModel,
): ReturnType<ModelEntryState['now']> {
  const { name, task, inputs } = configured;
  const record = ownModels.get(name);
  const { unloaded = [], invalid = null, retraining = null } = record ?? {};
  return { name, task, inputs, loaded: loadedModelVersions(configured, record), unloaded, invalid, retraining };
}
