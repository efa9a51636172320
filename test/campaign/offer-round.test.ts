import { expect, test } from 'vitest';
import type { RecordedChange } from '../../model/changes/recorded-change.ts';
import type { Workload } from '../../model/inventory.ts';
import { type GuardInputMask, runOfferRound } from './guard-round.ts';
import { type OfferKind, offerKinds } from './offer-cases.ts';
import { optInPolicies } from './random-policy.ts';

const policies = optInPolicies();
const rounds = (count: number, kind: OfferKind, mask?: GuardInputMask) =>
  Array(count)
    .keys()
    .map((seed) => runOfferRound(seed, kind, policies, mask));

test.each(offerKinds)('a %s gets every verdict, and none breaks an invariant', (kind) => {
  const results = [...rounds(1_000, kind)];
  expect(results.filter(({ broken }) => broken.length > 0).slice(0, 5)).toEqual([]);
  expect(new Set(results.map(({ effect }) => effect))).toEqual(new Set(['auto', 'ask', 'deny']));
});

function hiding(...[list, field]: ['recordedChanges', keyof RecordedChange] | ['workloads', keyof Workload]) {
  return (({ facts, ...input }) => {
    const masked = facts.inventory[list]?.map((entry) => ({ ...entry, [field]: undefined }));
    return { ...input, facts: { ...facts, inventory: { ...facts.inventory, [list]: masked } } };
  }) satisfies GuardInputMask;
}

const asPlaybook: GuardInputMask = ({ plan: { move: _, ...plan }, ...input }) => ({ ...input, plan });
const optedIn: GuardInputMask = ({ policy, ...input }) => ({
  ...input,
  policy: { ...policy, limits: { ...policy.limits, undoProtections: true } },
});

test.each<[string, OfferKind, GuardInputMask, RegExp]>([
  ['that no playbook made it', 'move', asPlaybook, /without asking/],
  ['that a store is volatile', 'move', hiding('workloads', 'keepsDataInMemory'), /^I\d+ .*worker/],
  ['that the opt-in is missing', 'change-set undo', optedIn, /protection without its opt-in/],
  ['a protection', 'change-set undo', hiding('recordedChanges', 'protection'), /protection/],
  ['a later write', 'change-set undo', hiding('recordedChanges', 'ended'), /no longer in effect/],
  ['a refusal', 'change-set undo', hiding('recordedChanges', 'whyNot'), /refuses/],
])('the campaign notices a guard that does not see %s (%s)', (_, kind, mask, breaks) => {
  expect(rounds(10_000, kind, mask).some(({ broken }) => broken.some((why) => breaks.test(why)))).toBe(true);
});
