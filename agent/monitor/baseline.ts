import { type Inventory, ofRuntimes } from '../../model/inventory.ts';
import type { SourcedPart } from './merge-inventory.ts';

const minuteMs = 60_000;
const minutesKept = 60;

/**
 * How many instances a list is measured against, so that a broken view is told from a cluster that has shrunk: the most that
 * were listed at once in the last hour, and at least as many as are wanted, for a process that has just started has no past
 * of its own. What the engine says that it removed does not count: then the list is short because it is true.
 */
export class Baseline {
  /** Highest number of instances per minute, as [minute, count]. */
  readonly #highs: [minute: number, count: number][] = [];
  /** Removed by the engine's own word, when, and not back since. */
  readonly #removedAtMs = new Map<string, number>();

  remove(instanceId: string, atMs: number): void {
    if (!this.#removedAtMs.has(instanceId)) for (const high of this.#highs) high[1] = Math.max(0, high[1] - 1);
    this.#removedAtMs.set(instanceId, atMs);
  }

  /** @param parts the pictures that the inventory was joined from: one that is older than a removal still lists who is gone */
  see({ instances: all, workloads }: Inventory, parts: Iterable<SourcedPart>, nowMs: number): void {
    const instances = ofRuntimes(all);
    this.#welcomeBack(parts);
    const count = instances.filter(({ id }) => !this.#removedAtMs.has(id)).length;
    // Nobody misses them any more: their workloads are smaller now, or have others.
    if (count === instances.length && count >= wantedBy(workloads)) this.#removedAtMs.clear();
    const minute = Math.floor(nowMs / minuteMs);
    const last = this.#highs.at(-1);
    if (last !== undefined && last[0] === minute) last[1] = Math.max(last[1], count);
    else this.#highs.push([minute, count]);
    while (this.#highs[0]![0] <= minute - minutesKept) this.#highs.shift();
  }

  #welcomeBack(parts: Iterable<SourcedPart>): void {
    if (this.#removedAtMs.size === 0) return;
    for (const { observedAtMs, part } of parts) {
      for (const { id } of part.instances ?? []) {
        if (observedAtMs > (this.#removedAtMs.get(id) ?? observedAtMs)) this.#removedAtMs.delete(id);
      }
    }
  }

  most(workloads: Inventory['workloads'], nowMs: number): number {
    const oldest = Math.floor(nowMs / minuteMs) - minutesKept;
    const listed = this.#highs.filter(([minute]) => minute > oldest).map(([, count]) => count);
    return Math.max(0, wantedBy(workloads) - this.#removedAtMs.size, ...listed);
  }
}

/** What the engine says that it cannot make is missing from the cluster, not from our view. */
function wantedBy(workloads: Inventory['workloads']): number {
  return ofRuntimes(workloads).reduce((sum, { desired, pending }) => sum + (pending === undefined ? desired : 0), 0);
}
