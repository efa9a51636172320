import { statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { stateFiles } from '../../config/state-files.ts';
import { downloadIntegrationState, uploadIntegrationState } from '../../stores/postgres/integration-state.ts';
import type { SharedPostgresStore, SharedPostgresStoreOptions } from '../../stores/postgres/shared-store.ts';
import { downloadSnapshot, snapshotSeqOf, uploadSnapshot } from '../../stores/postgres/snapshot.ts';
import { readPseudonymKey } from '../safe-names.ts';

/** Delay before a failed transfer is tried again, in ms. */
const retryMs = 30_000;

/**
 * Shares the leader's snapshot and integration state through the database. Failures are only reported, because a
 * replica can take over without either.
 */
export class SharedFiles {
  readonly #store: SharedPostgresStore;
  readonly #options: SharedPostgresStoreOptions & { readonly secret: Buffer };
  readonly #files: ReturnType<typeof stateFiles>;
  /** The version of each file that was last uploaded. */
  readonly #uploaded = new Map<string, string>();
  readonly #retryAtMs = new Map<string, number>();
  #uploading: Promise<void> | null = null;

  constructor(store: SharedPostgresStore, options: SharedPostgresStoreOptions) {
    this.#store = store;
    this.#options = { ...options, secret: readPseudonymKey(options.stateDir) };
    this.#files = stateFiles(options.stateDir);
  }

  /** Uploads what has changed, if this replica is the leader. Joins an upload that is under way. */
  upload(): Promise<void> {
    this.#uploading ??= this.#uploadChanges().finally(() => {
      this.#uploading = null;
    });
    return this.#uploading;
  }

  /** @returns whether the snapshot file was replaced by a later one */
  async downloadSnapshot(): Promise<boolean> {
    const { auxiliary, committedSeq } = this.#store;
    const download = () => downloadSnapshot(auxiliary.query, this.#options.agent, this.#files.snapshot, committedSeq);
    return (await this.#attempt('read the shared snapshot', download)) ?? false;
  }

  async integrationState(): Promise<Readonly<Record<string, unknown>>> {
    const download = () => downloadIntegrationState(this.#store.auxiliary.query, this.#options);
    return (await this.#attempt("read the last leader's integration state", download)) ?? {};
  }

  async #uploadChanges(): Promise<void> {
    const { query } = this.#store.auxiliary;
    const { kept, snapshot } = this.#files;
    await this.#ifChanged(kept, async () => {
      await uploadIntegrationState(query, this.#options, await readFile(kept));
      return true;
    });
    await this.#ifChanged(snapshot, async () => {
      const seq = await snapshotSeqOf(snapshot);
      // Wait for the row with its digest, or it could replace a usable snapshot.
      if (seq >= this.#store.committedSeq) return false;
      await uploadSnapshot(query, this.#options.agent, snapshot, seq);
      return true;
    });
  }

  #ifChanged(path: string, upload: () => Promise<boolean>): Promise<unknown> {
    return this.#attempt(`share ${path}`, async () => {
      const { term } = this.#store;
      const stats = term && statSync(path, { throwIfNoEntry: false });
      const version = `${term?.epoch} ${stats?.ino} ${stats?.size} ${stats?.mtimeMs}`;
      if (stats && this.#uploaded.get(path) !== version && (await upload())) this.#uploaded.set(path, version);
    });
  }

  async #attempt<Result>(what: string, work: () => Promise<Result>): Promise<Result | null> {
    if (performance.now() < (this.#retryAtMs.get(what) ?? 0)) return null;
    return work().catch((error: Error) => {
      this.#retryAtMs.set(what, performance.now() + retryMs);
      this.#options.onProblem?.(`cannot ${what}: ${error.message}`);
      return null;
    });
  }
}
