/** `items.flatMap(map)` for code that runs in every tick: V8 does not optimize the built-in, which is several times slower. */
export function flatMap<Item, Result>(items: Iterable<Item>, map: (item: Item) => readonly Result[]): Result[] {
  const all: Result[] = [];
  for (const item of items) {
    const some = map(item);
    for (let i = 0; i < some.length; i += 1) all.push(some[i]!);
  }
  return all;
}
