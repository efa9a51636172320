import { memoizeWeak } from '../../model/collections/memoize.ts';
import { type Inventory, onlyRuntimeManaged } from '../../model/inventory.ts';
import { minuteMs } from '../../model/time.ts';
import type { SourceInventorySnapshot } from './merge-inventory.ts';

const windowMinutes = 60;

/**
 * Tracks the expected number of instances, to tell a broken inventory from a cluster that has shrunk. The number is the
 * highest count of the last hour or the desired count, whichever is larger. Instances that the engine reports as
 * removed are subtracted.
 */
export class InstanceCountBaseline {
  /** Highest number of instances per minute, as [minute, count]. */
  readonly #highs: [minute: number, count: number][] = [];
  /** When the engine reported each instance as removed, for those that have not returned. */
  readonly #removedAtMs = new Map<string, number>();

  remove(instanceId: string, atMs: number): void {
    if (!this.#removedAtMs.has(instanceId)) for (const high of this.#highs) high[1] = Math.max(0, high[1] - 1);
    this.#removedAtMs.set(instanceId, atMs);
  }

  /**
   * @param parts the snapshots that the inventory was merged from; one that predates a removal still lists the removed
   * instance
   */
  update({ instances: all, workloads }: Inventory, parts: Iterable<SourceInventorySnapshot>, nowMs: number): void {
    const instances = onlyRuntimeManaged(all);
    this.#clearReturned(parts);
    const count =
      this.#removedAtMs.size === 0 ? instances.length : instances.filter(({ id }) => !this.#removedAtMs.has(id)).length;
    // Forget past removals once the inventory is complete again, through replacement or scale-down.
    if (count === instances.length && count >= desiredCount(workloads)) this.#removedAtMs.clear();
    const minute = Math.floor(nowMs / minuteMs);
    const last = this.#highs.at(-1);
    if (last !== undefined && last[0] === minute) last[1] = Math.max(last[1], count);
    else this.#highs.push([minute, count]);
    while (this.#highs[0]![0] <= minute - windowMinutes) this.#highs.shift();
  }

  #clearReturned(parts: Iterable<SourceInventorySnapshot>): void {
    if (this.#removedAtMs.size === 0) return;
    for (const { observedAtMs, part } of parts) {
      for (const { id } of part.instances ?? []) {
        if (observedAtMs > (this.#removedAtMs.get(id) ?? observedAtMs)) this.#removedAtMs.delete(id);
      }
    }
  }

  expectedCount(workloads: Inventory['workloads'], nowMs: number): number {
    const oldest = Math.floor(nowMs / minuteMs) - windowMinutes;
    let most = Math.max(0, desiredCount(workloads) - this.#removedAtMs.size);
    for (const high of this.#highs) if (high[0] > oldest) most = Math.max(most, high[1]);
    return most;
  }
}

/** Sums the desired replicas. Skips pending workloads, because their instances really do not exist. */
const desiredCount = memoizeWeak((workloads: Inventory['workloads']): number =>
  onlyRuntimeManaged(workloads).reduce((sum, { desired, pending }) => sum + (pending === undefined ? desired : 0), 0),
);
