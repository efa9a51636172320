interface Budget {
  readonly budgetMs: number;
  readonly seed: number;
  readonly countMin: number;
  readonly nowMs: () => number;
}

/** A small batch may have drawn only cheap cases, so its rate is trusted only this far. */
const growthMax = 8;
const dayMs = 86_400_000;

/** The first seed of a UTC day. Days are far apart, so that their cases rarely overlap; `--seeds` takes nine digits. */
export const seedOfDay = (atMs: number): number => ((Math.floor(atMs / dayMs) % 5_000) + 1) * 100_000;

/**
 * Runs batches with consecutive seeds until one fails or the time is used. Each is sized by the rate of the one before,
 * and none is cut short: a campaign judges some things only at its end.
 * @param runBatch returns an exit code
 */
export function runWithinBudget(
  { budgetMs, seed, countMin, nowMs }: Budget,
  runBatch: (seed: number, count: number) => number,
) {
  const endAtMs = nowMs() + budgetMs;
  let total = 0;
  let exitCode = 0;
  for (let count = countMin; count >= countMin && exitCode === 0;) {
    const startedAtMs = nowMs();
    exitCode = runBatch(seed + total, count);
    total += count;
    count = Math.floor(count * Math.min(growthMax, (endAtMs - nowMs()) / (nowMs() - startedAtMs)));
  }
  return { total, exitCode };
}
