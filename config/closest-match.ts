import damerauLevenshtein from 'damerau-levenshtein';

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

/** The library's memory grows with the square of the longer word. No name comes near this length. */
const comparedMax = 256;

/** A transposition of adjacent characters counts as one edit. */
export const editDistance = (a: string, b: string): number =>
  damerauLevenshtein(a.slice(0, comparedMax), b.slice(0, comparedMax)).steps;
