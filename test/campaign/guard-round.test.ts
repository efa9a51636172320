import { expect, test } from 'vitest';
import { policyWith } from '../agent/guard/fixture.ts';
import { approvalSettings, runApprovalRound } from './approval-round.ts';
import { type GuardInputMask, randomPolicies, runGuardRound, runOfferRound } from './guard-round.ts';
import { runInterleaving } from './interleaving-round.ts';
import { optInPolicies } from './random-policy.ts';

const policies = randomPolicies(40, 1);
/** Few inputs pass every other check, so a violation may take several times this many rounds to show. */
const rounds = 4_000;

function failuresOf(): string[] {
  return Array.from({ length: rounds }, (_, seed) => runGuardRound(seed, policies)).flatMap((round) => round.broken);
}

const withFacts =
  (change: (facts: Parameters<GuardInputMask>[0]['facts']) => object): GuardInputMask =>
  (input) => ({ ...input, facts: { ...input.facts, ...change(input.facts) } });

/**
 * Facts to hide from the guard, each with the violation that must then be found. This proves that the campaign can
 * fail.
 */
const inputMasks: Readonly<Record<string, readonly [hidden: GuardInputMask, breaks: RegExp]>> = {
  STOP: [withFacts(() => ({ stop: null })), /STOP/],
  holds: [withFacts(() => ({ holds: [] })), /holds/],
  history: [withFacts(() => ({ history: [] })), /budget|cooldown|person|asking/],
  'a storm': [withFacts(() => ({ unhealthyInstances: new Set() })), /storm/],
  'the age of data': [withFacts(() => ({ dataAgeMs: 0 })), /stale/],
  'the onset of the cause': [withFacts(() => ({ causeSinceMs: 0 })), /hold-down/],
  'members out of sync': [
    withFacts(({ inventory }) => ({
      inventory: {
        ...inventory,
        replicaGroups: inventory.replicaGroups.map((group) => ({
          ...group,
          members: group.members.map((one) => ({ ...one, online: true, inSync: true })),
        })),
      },
    })),
    /quorum/,
  ],
  'whether evidence is vouched for': [
    withFacts(({ containment }) => ({
      containment: { ...containment, subjects: containment?.subjects.map((one) => ({ ...one, vouched: true })) },
    })),
    /without proof/,
  ],
  'the state of the approval': [
    (input) => ({ ...input, approval: input.approval === null ? null : { ...input.approval, state: 'approved' } }),
    /I9/,
  ],
};

test('the campaign finds nothing wrong with the guard', () => {
  expect(failuresOf()).toEqual([]);
});

test.each(Object.entries(inputMasks))(
  'the campaign notices a guard that does not see %s',
  (_name, [hidden, breaks]) => {
    const isNoticed = (seed: number) => runGuardRound(seed, policies, hidden).broken.some((one) => breaks.test(one));
    expect(
      Array(5 * rounds)
        .keys()
        .some(isNoticed),
    ).toBe(true);
  },
);

test('an approved undo of what fails in a storm is no violation', () => {
  expect(runOfferRound(82_210_445, 'change-set undo', optInPolicies())).toMatchObject({ effect: 'auto', broken: [] });
});

test('no invalid mutated approval is accepted', () => {
  const settings = approvalSettings();
  const results = Array.from({ length: 300 }, (_, seed) => runApprovalRound(seed, settings));
  expect(results.flatMap((round) => round.broken)).toEqual([]);
  expect(results.some((round) => round.approved)).toBe(true);
});

test('the agent violates no invariant while an operator acts concurrently', () => {
  const policy = policyWith({
    targetsAtOnce: '2',
    keepHealthy: '{ worker: "60%", gateway: 0, broker: 2 }',
    personQuiet: '30s',
  });
  const results = Array.from({ length: 60 }, (_, seed) => runInterleaving(seed, policy));
  expect(results.flatMap((round) => round.broken)).toEqual([]);
  expect(results.some((round) => round.agentActs > 0)).toBe(true);
});
