import { isDeepStrictEqual } from 'node:util';
import type { Clock, IntegrationStateStore } from '../../../agent/ports.ts';
import type { ResourceScope } from '../../../model/revertible-change.ts';
import { dayMs, hourMs } from '../../../model/time.ts';

type Stored = readonly { readonly atMs: number; readonly scope: ResourceScope }[];

/** Longer than an approval and its pull request may wait. */
const keptMs = 3 * dayMs;
const keptMax = 200;

/** The previewed objects that are no workloads. The guard knows them only from this list, also after a restart. */
export class KubePatchTargets {
  readonly #store: IntegrationStateStore;
  readonly #clock: Clock;
  #stored: Stored | undefined;

  constructor(store: IntegrationStateStore, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  all(): ResourceScope[] {
    return this.#read().flatMap(({ atMs, scope }) => (this.#clock.nowMs() - atMs < keptMs ? scope : []));
  }

  note(scope: ResourceScope): void {
    const atMs = this.#clock.nowMs();
    const known = this.#read().find((one) => one.scope.entity.id === scope.entity.id);
    if (known && atMs - known.atMs < hourMs && isDeepStrictEqual(known.scope, scope)) return;
    this.#stored = [...this.#read().filter((one) => one !== known), { atMs, scope }].slice(-keptMax);
    this.#store.write(this.#stored);
  }

  #read(): Stored {
    this.#stored ??= (this.#store.read() as Stored | null) ?? [];
    return this.#stored;
  }
}
