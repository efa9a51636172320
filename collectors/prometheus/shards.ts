import type { Series } from './series.ts';
import type { Look } from './source.ts';

/**
 * How a query is divided: by a hash of one label. Every series is in exactly one half, including those of pods and
 * namespaces that do not exist yet, so a remembered split stays complete.
 */
export interface Split {
  /** Index into the labels by which the query can be split. */
  readonly turn: number;
  odd: Split | null;
  even: Split | null;
}

export interface Sharding {
  readonly labels: readonly string[];
  /** Runs the query with further matchers. */
  readonly run: (matchers: readonly string[]) => Promise<Look<Series[]>>;
}

const characters = [...'0123456789abcdefghijklmnopqrstuvwxyz'];
const depthMax = 14;
/** Requests for one query: a server with tighter limits would be flooded. */
const requestsMax = 512;
/** After a time-out the next poll asks for halves, down to eighths: the server may just be hanging. */
const timeoutDepthMax = 3;

/** One bit of a hash, as RE2: whether a value holds an even number of characters from a set that differs by depth. */
function evenPattern(depth: number): string {
  const isIn = (index: number) => Math.imul(Math.imul(index + 1, 0x9e3779b1) ^ (depth * 0x632be5ab), 0x85ebca6b) < 0;
  const set = characters.filter((_, index) => isIn(index)).join('');
  return `[^${set}]*(?:[${set}][^${set}]*[${set}][^${set}]*)*`;
}

/** Runs a query in as many shards as the server's limits need, starting from the split that worked last. */
export async function runSharded(
  { labels, run }: Sharding,
  known: Split | null,
): Promise<{ readonly answer: Look<Series[]>; readonly split: Split | null }> {
  let requests = 0;
  const visit = async (before: Split | null, matchers: readonly string[], turn: number): Promise<Visited> => {
    const depth = matchers.length;
    const split = before ?? { turn, odd: null, even: null };
    if (before === null) {
      requests += 1;
      const answer = await run(matchers);
      if (answer.ok) return { answer, split: null };
      if (answer.isTimeout) return { answer, split: depth < timeoutDepthMax ? split : null };
      if (!answer.isTooLong || depth >= depthMax || requests >= requestsMax) return { answer, split: null };
    }
    const matcher = (operator: string) => `${labels[split.turn % labels.length]}${operator}"${evenPattern(depth)}"`;
    const odd = await visit(split.odd, [...matchers, matcher('!~')], split.turn);
    split.odd = odd.split;
    // A split that did not help is not kept.
    if (!odd.answer.ok) return { answer: odd.answer, split: odd.answer.isTooLong ? before : split };
    // An empty half suggests that the label does not vary here.
    const next = odd.answer.found.length === 0 ? split.turn + 1 : split.turn;
    const even = await visit(split.even, [...matchers, matcher('=~')], next);
    split.even = even.split;
    if (!even.answer.ok) return { answer: even.answer, split: even.answer.isTooLong ? before : split };
    return { answer: { ok: true, found: odd.answer.found.concat(even.answer.found) }, split };
  };
  return visit(known, [], 0);
}

type Visited = Awaited<ReturnType<typeof runSharded>>;
