/** Finds the items that have any of some keys, without a pass over all items. */
export class InvertedIndex<Item> {
  readonly #places = new Map<Item, number>();
  readonly #byKey = new Map<string, Set<Item>>();

  /** An item that is added again keeps its place and its earlier keys. */
  add(item: Item, keys: Iterable<string>): void {
    this.#places.getOrInsert(item, this.#places.size);
    for (const key of keys) this.#byKey.getOrInsertComputed(key, () => new Set()).add(item);
  }

  /** Each item once, in the order in which they were first added. */
  find(keys: Iterable<string>): Item[] {
    const found = new Set<Item>();
    for (const key of keys) for (const item of this.#byKey.get(key) ?? []) found.add(item);
    return [...found].sort((a, b) => this.#places.get(a)! - this.#places.get(b)!);
  }
}
