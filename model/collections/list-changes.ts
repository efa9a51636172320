/** The longest run of removed items after which two lists are still aligned. */
const lookAhead = 64;

/**
 * The items that joined and left a list, by identity and in order. It needs no hash table, so an item
 * that has moved may be listed as both.
 */
export function listChanges<Item>(before: readonly Item[], next: readonly Item[]): { added: Item[]; removed: Item[] } {
  const added: Item[] = [];
  const removed: Item[] = [];
  let from = 0;
  for (const item of next) {
    const end = Math.min(before.length, from + lookAhead + 1);
    let at = from;
    while (at < end && before[at] !== item) at += 1;
    if (at === end) added.push(item);
    else {
      if (at > from) removed.push(...before.slice(from, at));
      from = at + 1;
    }
  }
  return { added, removed: removed.concat(before.slice(from)) };
}
