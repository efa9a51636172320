import { isDeepStrictEqual } from 'node:util';
import type { IntegrationStateStore } from '../../agent/ports.ts';
import type { EngineCondition } from '../../model/conditions/engine-condition.ts';

type Entry = [id: string, since: { readonly progress: number; readonly atMs: number }];

/**
 * Finds jobs whose progress has not changed. Stalled jobs are persisted, so that an agent restart does not close their
 * incidents.
 */
export class JobStallDetector {
  readonly #store: IntegrationStateStore;
  readonly #stalledAfterMs: number;
  #stalled: Entry[];
  #since: Map<Entry[0], Entry[1]>;

  constructor(store: IntegrationStateStore, stalledAfterMs: number) {
    this.#store = store;
    this.#stalledAfterMs = stalledAfterMs;
    this.#stalled = (store.read() as Entry[] | null) ?? [];
    this.#since = new Map(this.#stalled);
  }

  /** @param all every job that should make progress now; the others are forgotten */
  observe(all: readonly (readonly [id: string, progress: number])[], nowMs: number): EngineCondition[] {
    const before = this.#since;
    this.#since = new Map(
      all.map(([id, progress]) => [
        id,
        before.get(id)?.progress === progress ? before.get(id)! : { progress, atMs: nowMs },
      ]),
    );
    const stalled = [...this.#since].filter(([, { atMs }]) => nowMs - atMs > this.#stalledAfterMs);
    if (!isDeepStrictEqual(stalled, this.#stalled)) this.#store.write(stalled);
    this.#stalled = stalled;
    return stalled.map(([id, { atMs }]) => ({ kind: 'job-stalled', entity: { kind: 'job', id }, forMs: nowMs - atMs }));
  }
}
