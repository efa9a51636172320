import type { Group, ScrapedSeries } from './scraped-series.ts';

/** Groups series on every scrape, but works out the key of each only once. A series may be in one grouping at most. */
export class Grouping<State> {
  readonly #byKey = new Map<string, Group<State>>();
  #groups: Group<State>[] = [];
  #pass = 0;

  find(key: string): Group<State> | undefined {
    return this.#byKey.get(key);
  }

  /** The group of a key, for `place` to return. */
  groupOf(key: string, member: ScrapedSeries, create: () => State): Group<State> {
    const group = this.#byKey.get(key) ?? { key, state: create(), first: member, last: member, pass: 0 };
    this.#byKey.set(key, group);
    return group;
  }

  /** The groups that have members among these series. @param place is asked about series whose `group` is undefined */
  regroup(
    lists: Iterable<readonly ScrapedSeries[]>,
    place: (series: ScrapedSeries) => Group<State> | null,
  ): readonly Group<State>[] {
    const pass = ++this.#pass;
    const groups: Group<State>[] = [];
    for (const list of lists) {
      for (const series of list) {
        if (series.group === undefined) series.group = place(series);
        const group = series.group as Group<State> | null;
        if (group === null) continue;
        if (group.pass === pass) group.last.next = series;
        else {
          groups.push(group);
          group.first = series;
          group.pass = pass;
        }
        group.last = series;
        series.next = null;
      }
    }
    for (const group of this.#groups) if (group.pass !== pass) this.#byKey.delete(group.key);
    this.#groups = groups;
    return groups;
  }
}

export function membersOf({ first }: Group<unknown>): ScrapedSeries[] {
  const members: ScrapedSeries[] = [];
  for (let one: ScrapedSeries | null = first; one !== null; one = one.next) members.push(one);
  return members;
}
