import { expect, it } from 'vitest';
import { generateRandomChaosTest, runRandomChaosTest } from '../../../chaos/campaign/run-seed.ts';
import { minimizeFailingChaosTest } from '../../../chaos/campaign/shrink.ts';

const seed = 5;
const { cuts } = generateRandomChaosTest(seed);

/** A fake invariant that is violated whenever two given parts of the seed are both present. */
const breaksWhileBothAreThere = (one: string, other: string) => (without: readonly string[]) =>
  without.includes(one) || without.includes(other) ? [] : [`I3: with ${cuts.length - without.length} parts`];

it('a failing seed shrinks to the parts that the violation needs', () => {
  const [first, last] = [cuts[0]!, cuts.at(-1)!];
  const shrunk = minimizeFailingChaosTest(seed, 'I3: at first', breaksWhileBothAreThere(first, last));
  expect(shrunk.left).toEqual([first, last]);
  expect(shrunk.without).toEqual(cuts.slice(1, -1));
  expect(shrunk.what).toBe('I3: with 2 parts');
});

it('a part is not removed if that only produces a different violation', () => {
  const shrunk = minimizeFailingChaosTest(seed, 'I3: at first', () => ['I5: something else']);
  expect(shrunk).toEqual({ seed, without: [], left: cuts, what: 'I3: at first' });
});

it('a seed with all optional parts removed still runs, and its last crash is detected', () => {
  const result = runRandomChaosTest(seed, [], cuts);
  expect(result.faults).toBe(1);
  expect([...result.safetyBroken, ...result.livenessBroken]).toEqual([]);
});
