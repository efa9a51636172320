/** A run of items that differ. `at` is its index in the old sequence. */
export interface Hunk<Item> {
  readonly at: number;
  readonly removed: readonly Item[];
  readonly added: readonly Item[];
}

/** Past this many differing items, the rest is one hunk. No patch may be that long anyway. */
const lookAheadMax = 60;

/** Each line keeps its line ending. */
export const splitLines = (text: string): string[] => text.match(/[^\n]*\n|[^\n]+/g) ?? [];

export function hunksBetween<Item>(before: readonly Item[], after: readonly Item[]): Hunk<Item>[] {
  const keysOf = (items: readonly Item[]) => items.map((item) => JSON.stringify(item));
  const [was, is] = [keysOf(before), keysOf(after)];
  const toNextMatch = (from: number, to: number): [number, number] => {
    for (let distance = 0; distance <= lookAheadMax; distance++)
      for (let removed = 0; removed <= distance; removed++)
        if (was[from + removed] === is[to + distance - removed]) return [removed, distance - removed];
    return [was.length - from, is.length - to];
  };
  const hunks: Hunk<Item>[] = [];
  for (let from = 0, to = 0; from < was.length || to < is.length;) {
    const [removed, added] = toNextMatch(from, to);
    if (removed + added > 0)
      hunks.push({ at: from, removed: before.slice(from, from + removed), added: after.slice(to, to + added) });
    from += removed + 1;
    to += added + 1;
  }
  return hunks;
}

export const withHunks = <Item>(before: readonly Item[], hunks: readonly Hunk<Item>[]): readonly Item[] =>
  hunks.reduceRight((items, { at, removed, added }) => items.toSpliced(at, removed.length, ...added), before);

export const withoutHunks = <Item>(after: readonly Item[], hunks: readonly Hunk<Item>[]): readonly Item[] =>
  hunks.reduce((items, { at, removed, added }) => items.toSpliced(at, added.length, ...removed), after);
