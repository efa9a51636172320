import { isDeepStrictEqual } from 'node:util';
import type { Clock, IntegrationStateStore } from '../../../agent/ports.ts';
import type { ResourceScope } from '../../../model/changes/revertible-change.ts';
import type { PreparedPatch } from '../../../model/patches/prepared-patch.ts';
import { dayMs, hourMs } from '../../../model/time.ts';
import type { KubeChangeHistory } from '../history/change-history.ts';
import { hasPatchedValues } from './patch-diff.ts';

export type AppliedPatch = Pick<PreparedPatch, 'object' | 'diff'>;

type Stored = readonly {
  readonly atMs: number;
  readonly scope: ResourceScope;
  readonly applied?: AppliedPatch | undefined;
}[];

/** Longer than an approval and its pull request may wait. */
const keptMs = 3 * dayMs;
const keptMax = 200;

/** The previewed and patched objects. The guard knows those that are no workloads only from this list. */
export class KubePatchTargets {
  readonly #store: IntegrationStateStore;
  readonly #clock: Clock;
  #stored: Stored | undefined;

  constructor(store: IntegrationStateStore, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  all(history: KubeChangeHistory): ResourceScope[] {
    return this.#read()
      .filter(({ atMs }) => this.#clock.nowMs() - atMs < keptMs)
      .map(({ scope, applied }) =>
        applied && !hasPatchedValues(history.copyOf(applied.object), applied, 'after')
          ? { ...scope, isOverwritten: true }
          : scope,
      );
  }

  note(scope: ResourceScope, applied?: AppliedPatch): void {
    const atMs = this.#clock.nowMs();
    const known = this.#read().find((one) => one.scope.entity.id === scope.entity.id);
    if (known && !applied && atMs - known.atMs < hourMs && isDeepStrictEqual(known.scope, scope)) return;
    this.#stored = [
      ...this.#read().filter((one) => one !== known),
      { atMs, scope, applied: applied ?? known?.applied },
    ].slice(-keptMax);
    this.#store.write(this.#stored);
  }

  #read(): Stored {
    this.#stored ??= (this.#store.read() as Stored | null) ?? [];
    return this.#stored;
  }
}
