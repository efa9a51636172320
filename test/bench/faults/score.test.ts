import { describe, expect, it } from 'vitest';
import { type Account, isHealthy } from '../../../bench/faults/account.ts';
import { robustZScore } from '../../../bench/faults/baselines.ts';
import { scoreAttempts } from '../../../bench/faults/live-score.ts';
import { noiseOf } from '../../../bench/faults/noise.ts';
import { lossesOf } from '../../../bench/faults/passed.ts';
import type { Recording, Truth } from '../../../bench/faults/recording.ts';
import { judge } from '../../../bench/faults/score.ts';

/** Ten minutes of a load that finishes nothing in one period. */
function badBetween(fromS: number, toS: number): Account {
  return Array.from({ length: 601 }, (_, atS) => {
    const badS = Math.max(0, Math.min(atS, toS) - fromS);
    return [
      atS * 1_000,
      { goodMs: (atS - badS) * 1_000, badMs: badS * 1_000, done: atS - badS, lost: 0, duplicated: 0 },
    ];
  });
}

describe('the delay of a page', () => {
  const delayOf = (account: Account, ...sent: [kind: string, atS: number][]) => {
    const journal = sent.map(([kind, atS]) => ({
      type: 'notification',
      kind,
      id: `${atS}`,
      atMs: atS * 1_000,
      note: {},
    }));
    return noiseOf(journal as never, { account, faultsAtMs: [100_000] } as unknown as Recording).pagedAfterHarmMs;
  };

  it('runs from the first bad second of the load, and not from the fault', () => {
    expect(delayOf(badBetween(130, 600), ['page', 231], ['page', 400])).toBe(100_000);
  });

  it('is unknown after only a notice, only a page from before the fault, or no harm', () => {
    expect(delayOf(badBetween(130, 600), ['page', 50], ['notice', 231])).toBeNull();
    expect(delayOf(badBetween(0, 0), ['page', 231])).toBeNull();
  });
});

describe('a live score', () => {
  const attempt = { atMs: 200_000, succeededAtMs: 230_000 };
  const nothing = { repaired: false, falseSuccesses: 0, harmful: 0 };

  it.each([
    ['a repair whose backlog drains after the verdict', badBetween(100, 300), [attempt], { repaired: true }],
    ['a false success while the work still fails', badBetween(100, 600), [attempt], { falseSuccesses: 1 }],
    [
      'a false success that a later plan makes good',
      badBetween(100, 420),
      [attempt, { atMs: 400_000, succeededAtMs: 430_000 }],
      { repaired: true, falseSuccesses: 1 },
    ],
    [
      'harm when the work stops after a plan',
      badBetween(205, 600),
      [{ ...attempt, succeededAtMs: undefined }],
      { harmful: 1 },
    ],
    ['no repair when the fault ends by itself', badBetween(100, 300), [], {}],
  ])('counts %s', (_, account, attempts, expected) => {
    expect(scoreAttempts(account, [100_000], attempts)).toEqual({ ...nothing, ...expected });
  });

  it('does not take a silent load for a healthy one', () => {
    expect(isHealthy(badBetween(0, 0), 500_000, 600_000)).toBe(true);
    expect(isHealthy(badBetween(0, 0), 600_000, 700_000)).toBe(false);
  });
});

it('credits an offer only if it is the allowed curing move, for the true culprit', () => {
  const cure = { kind: 'restart', service: 'api' } as const;
  const truth: Truth = {
    id: '',
    faults: [],
    operations: [],
    hurts: true,
    culprits: ['api'],
    cures: [cure],
    isCurable: true,
  };
  expect(judge(truth, 'api', [cure])).toEqual({ located: true, offered: true });
  expect(judge(truth, 'db', [cure])).toEqual({ located: false, offered: false });
  expect(
    judge(truth, 'api', [
      { ...cure, kind: 'scale' },
      { ...cure, service: 'db' },
    ]).offered,
  ).toBe(false);
  expect(judge({ ...truth, isCurable: false }, 'api', [cure]).offered).toBe(false);
});

it('reports a lost stage and a new false incident, but no gain', () => {
  const score = {
    id: 'a',
    detected: true,
    located: false,
    offered: false,
    falseIncidents: 1,
    culprit: null,
    firstOffer: null,
    firstOfferAfterMs: null,
    incidents: 1,
  };
  expect(lossesOf({ a: ['quiet', 'detected', 'located'] }, score)).toEqual([
    'a is no longer quiet',
    'a is no longer located',
  ]);
  expect(lossesOf({ a: [] }, score)).toEqual([]);
});

it('gives a z-score to a lasting shift, and none to one outlier', () => {
  expect(robustZScore([...[9, 10, 11, 20, 20, 20].entries()], 3)).toBeCloseTo(10 / 1.4826);
  expect(robustZScore([...[9, 10, 11, 10, 900, 10].entries()], 3)).toBe(0);
});
