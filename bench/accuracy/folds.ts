import { copyFileSync } from 'node:fs';
import path from 'node:path';
import type { Places } from './task.ts';

/**
 * For each fold (a file, a log system, a fault type), the candidate that does best on all the others.
 * Of equals the first wins, so list candidates in an order that owes nothing to the labels.
 * @param merit larger is better; it is never shown the fold that is chosen for.
 */
export function chooseWithout<Fold, Candidate>(
  folds: readonly Fold[],
  candidates: readonly Candidate[],
  merit: (candidate: Candidate, others: readonly Fold[]) => number,
): Candidate[] {
  return folds.map((_, left) => {
    const others = folds.toSpliced(left, 1);
    const merits = candidates.map((candidate) => merit(candidate, others));
    return candidates[merits.reduce((best, one, at) => (one > merits[best]! ? at : best), 0)]!;
  });
}

/** Such as `3.5 (28 of 30), 4 (2 of 30)`: a choice that changes with the fold is a fragile one. */
export function tally(choices: readonly (string | number)[]): string {
  const groups = [...Map.groupBy(choices, String)].sort((a, b) => b[1].length - a[1].length);
  return groups.map(([choice, all]) => `${choice} (${all.length} of ${choices.length})`).join(', ');
}

/** Every way to take one value for each setting. */
export function combinations<Key extends string>(values: Record<Key, readonly number[]>): Record<Key, number>[] {
  let all = [{} as Record<Key, number>];
  for (const key in values) all = all.flatMap((some) => values[key].map((value) => ({ ...some, [key]: value })));
  return all;
}

/** For a task whose every setting follows from the series at hand: the fitted predictions are the held-out ones. */
export function nothingToChoose({ predictionsDir }: Places, file: string): string[] {
  copyFileSync(path.join(predictionsDir, 'fitted', file), path.join(predictionsDir, file));
  return ['No setting is chosen, so both columns are the same.'];
}
