const slotsMax = 100_000;

/**
 * A cache of items that are asked for in much the same order again and again, such as the ids in each scrape. It tries
 * the item that came next the last time, because a lookup in a large hash table misses the CPU cache several times.
 * When it is full, it forgets everything.
 */
export class SequenceSet {
  readonly #slots = new Map<string, number>();
  #items: (string | null)[] = [null];
  #next = [0];
  #last = 0;

  has(item: string): boolean {
    let slot = this.#next[this.#last];
    if (slot === undefined || this.#items[slot] !== item) {
      if (this.#items[this.#last] === item) return true;
      slot = this.#slots.get(item);
      if (slot === undefined) return false;
      this.#next[this.#last] = slot;
    }
    this.#last = slot;
    return true;
  }

  add(item: string): void {
    if (this.#slots.has(item)) return;
    if (this.#items.length > slotsMax) {
      this.#slots.clear();
      [this.#items, this.#next, this.#last] = [[null], [0], 0];
    }
    this.#slots.set(item, this.#items.push(item) - 1);
    this.#next.push(0);
  }

  delete(item: string): void {
    this.#items[this.#slots.get(item) ?? 0] = null;
    this.#slots.delete(item);
  }
}
