/** The largest edit distance that still counts as a typo. */
const typoDistanceMax = 2;

/** What other tools call things. Edit distance would take `pod.restart` for `job.restart`. */
const synonyms = new Map(
  Object.entries({
    pod: 'instance',
    container: 'instance',
    deployment: 'workload',
    statefulset: 'workload',
    daemonset: 'workload',
    host: 'node',
    database: 'storage',
    db: 'storage',
    crashloopbackoff: 'crash-looping',
    oomkilled: 'out-of-memory',
    allow: 'auto',
  }),
);

/** The known word that a mistyped one most likely meant, or null when none is near. */
export function closestMatch(word: string, known: readonly string[]): string | null {
  const synonym = word.toLowerCase().replace(/^[^.]+/, (first) => synonyms.get(first) ?? first);
  if (!known.includes(word) && known.includes(synonym)) return synonym;
  let best: string | null = null;
  // Two edits turn a word of three letters into almost any other.
  let bestDistance = (word.length <= 3 ? 1 : typoDistanceMax) + 1;
  for (const candidate of known) {
    // An abbreviation in the style of `i18n`.
    if (word === `${candidate[0]}${candidate.length - 2}${candidate.at(-1)}`) return candidate;
    if (Math.abs(word.length - candidate.length) > typoDistanceMax) continue;
    const distance = editDistance(word.toLowerCase(), candidate.toLowerCase());
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

/** Sorts the known words by edit distance to a mistyped one. Ties keep their order. */
export function sortBySimilarity(word: string, known: readonly string[]): string[] {
  const distances = new Map(known.map((one) => [one, editDistance(word.toLowerCase(), one.toLowerCase())]));
  return known.toSorted((a, b) => distances.get(a)! - distances.get(b)!);
}

/** Edit distance after Wagner and Fischer (1974), with a transposition of adjacent characters counted as one edit. */
export function editDistance(a: string, b: string): number {
  let before: number[] = [];
  let row = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const replaced = row[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      const isSwap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      next.push(Math.min(replaced, row[j]! + 1, next[j - 1]! + 1, isSwap ? before[j - 2]! + 1 : replaced));
    }
    [before, row] = [row, next];
  }
  return row[b.length]!;
}
