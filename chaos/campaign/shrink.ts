import { generateRandomChaosTest } from './run-seed.ts';
import type { ExcludedFaultId } from './seed-exclusions.ts';

/** A failing chaos test, reduced to the fewest faults found that still break the same invariant. */
export interface MinimizedChaosTest {
  readonly seed: number;
  readonly without: readonly ExcludedFaultId[];
  /** The faults that are needed to reproduce the failure. */
  readonly left: readonly ExcludedFaultId[];
  readonly what: string;
}

/**
 * Minimizes a failing chaos test by removing its faults one at a time, as long as it still fails. This is delta
 * debugging (Zeller and Hildebrandt, IEEE TSE 2002) without bisection, since a test has at most about 15 faults.
 * @param what the original violation message, which starts with the invariant's id
 * @param violationsWithout runs the test without the given faults and returns its violations
 */
export function minimizeFailingChaosTest(
  seed: number,
  what: string,
  violationsWithout: (without: readonly ExcludedFaultId[]) => readonly string[],
): MinimizedChaosTest {
  let shrunk: MinimizedChaosTest = { seed, without: [], left: generateRandomChaosTest(seed).cuts, what };
  for (let shrank = true; shrank;) {
    shrank = false;
    for (const part of shrunk.left) {
      const without = [...shrunk.without, part];
      const still = violationsWithout(without).find((violation) => invariantIdOf(violation) === invariantIdOf(what));
      if (still === undefined) continue;
      shrunk = { seed, without, left: shrunk.left.filter((one) => one !== part), what: still };
      shrank = true;
    }
  }
  return shrunk;
}

function invariantIdOf(violation: string): string {
  return violation.slice(0, violation.indexOf(':'));
}
