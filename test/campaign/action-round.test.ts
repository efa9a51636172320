import { expect, test } from 'vitest';
import type { ClusterFacts } from '../../agent/guard/facts.ts';
import type { ActionName } from '../../model/actions.ts';
import { ActionCoverage, casesPerActionMin, catalogueActions } from './action-coverage.ts';
import { runActionRound } from './guard-round.ts';
import { permissivePolicies } from './random-policy.ts';

const policies = permissivePolicies();

test('every catalogue action is both allowed and denied, and breaks no invariant', () => {
  const coverage = new ActionCoverage();
  for (let seed = 0; seed < casesPerActionMin * catalogueActions.length; seed++) {
    const round = runActionRound(seed, catalogueActions[seed % catalogueActions.length]!, policies);
    expect(round.broken, `${round.action}, seed ${seed}`).toEqual([]);
    coverage.add(round);
  }
  expect(coverage.gaps(casesPerActionMin)).toEqual([]);
});

test('an action without a generator is always a gap, and one with a single verdict is after enough cases', () => {
  const coverage = new ActionCoverage(['node.melt', 'node.drain', 'node.park']);
  coverage.add({ seed: 1, broken: [], action: 'node.drain', effect: 'auto' });
  coverage.add({ seed: 2, broken: [], action: 'node.park', effect: 'deny' });
  expect(coverage.gaps(casesPerActionMin - 1)).toEqual([expect.stringMatching(/^node.melt has no generator/)]);
  expect(coverage.gaps(casesPerActionMin).slice(1)).toEqual([
    'node.drain was never denied',
    'node.park was never allowed',
  ]);
});

type Mask = (facts: ClusterFacts) => Partial<ClusterFacts>;
const noField =
  (field: string): Mask =>
  ({ inventory }) => ({
    inventory: JSON.parse(JSON.stringify(inventory, (key, value) => (key === field ? undefined : value))),
  });
const noHoldOn =
  (id: string): Mask =>
  ({ holds }) => ({ holds: holds.filter(({ entity }) => entity.id !== id) });
const allVouched: Mask = ({ containment }) => ({
  containment: { ...containment!, subjects: containment!.subjects.map((one) => ({ ...one, vouched: true })) },
});

test.each<[ActionName, RegExp, Mask]>([
  ['node-group.remove-node', /holds/, noHoldOn('node-1')],
  ['node.drain', /holds/, noHoldOn('pool')],
  ['change.revert', /holds/, noHoldOn('broker')],
  ['node-group.remove-node', /local volume/, noField('localVolumes')],
  ['node.drain', /stranded/, noField('localVolume')],
  ['workload.rollback', /older version/, noField('dataVolumes')],
  ['job.restart', /without its state/, noField('resumesFrom')],
  ['node.cordon', /nodes at once/, () => ({ inFlight: [] })],
  ['node-group.remove-node', /nodes in a day/, () => ({ history: [] })],
  ['node.drain', /faulty/, () => ({ suspectNodes: () => new Set() })],
  ['traffic.block-address', /without proof/, allVouched],
  ['traffic.block-destination', /without proof/, allVouched],
])('the campaign notices a guard that lets %s break %s', (name, breaks, mask) => {
  const isFound = Array(1_000)
    .keys()
    .some((seed) => {
      const round = runActionRound(seed, name, policies, (input) => ({
        ...input,
        facts: { ...input.facts, ...mask(input.facts) },
      }));
      return round.broken.some((one) => breaks.test(one));
    });
  expect(isFound).toBe(true);
});
