import { expect, test } from 'vitest';
import { decideVerdict } from '../../../agent/guard/decide.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import type { Workload } from '../../../model/inventory.ts';
import { actionOn, guardInputFor, openPolicyText, policyOf, testApproval, testCluster } from './fixture.ts';

// At `maxUnavailable: 0` the old pod stays until the new one is ready, and keeps its volume or its lock.
test.each<[string, Partial<Workload>]>([
  ['has a data volume', { dataVolumes: ['data'] }],
  ['must not run twice', { labels: { 'homeostat.dev/surge': 'false' } }],
])('the rollout of an only replica that %s is not slowed to 0', (_, facts) => {
  const pace = { atOnce: 1, slowest: 0, setting: 'maxUnavailable: 1' };
  const workloads = testCluster().workloads.map((workload) => ({ ...workload, ...facts, pace }));
  const { effect, unavailableMax } = decideVerdict(
    guardInputFor({
      actions: [actionOn('workload.restart', 'gateway')],
      policy: policyOf(openPolicyText.replace(/limits:.*rules:/s, 'rules:').replace('"*"', '"*", workload.restart')),
      approval: testApproval(),
      facts: { inventory: testCluster({ workloads }) },
    }),
  );
  expect({ effect, unavailableMax }).not.toEqual({ effect: 'auto', unavailableMax: 0 });
});

const scale = (to: number) => actionOn('workload.scale', 'gateway', { to });
const restart = actionOn('workload.restart', 'gateway');
const onVolume = { dataVolumes: ['data'] };
const singleton = { labels: { 'homeostat.surge': 'false' } };
const surging = { pace: { atOnce: 0, slowest: 0, setting: 'maxUnavailable: 25%' } };

test.each<[string, ActionSpec, Partial<Workload>, string[]]>([
  ['a second replica on a volume', scale(2), onVolume, ['deny']],
  ['a second data store', scale(2), { isDataStore: true }, ['deny']],
  ['a second scheduler', scale(2), { isSingleton: true }, ['deny']],
  [
    'a second scheduler that its owner allows',
    scale(2),
    { isSingleton: true, labels: { 'homeostat.surge': 'true' } },
    [],
  ],
  ['a second singleton', scale(2), singleton, ['deny']],
  [
    'an autoscaler for a singleton',
    actionOn('workload.set-autoscaler', 'gateway', { floor: 1, ceiling: 2 }),
    singleton,
    ['deny'],
  ],
  ['an overlapping rollout of a singleton', restart, { ...singleton, ...surging }, ['ask']],
  ['three stores from none', scale(3), { ...onVolume, desired: 0 }, ['ask']],
  ['starting a singleton', scale(1), { ...singleton, desired: 0 }, []],
  ['a second replica without data', scale(2), {}, []],
  ['a third store', scale(3), { ...onVolume, desired: 2 }, []],
  ['a second store that its owner allows', scale(2), { ...onVolume, labels: { 'homeostat.surge': 'true' } }, []],
])('running once is checked against %s', (_, action, facts, effects) => {
  const workloads = testCluster().workloads.map((workload) => ({ ...workload, ...facts }));
  const { checks } = decideVerdict(
    guardInputFor({ actions: [action], facts: { inventory: testCluster({ workloads }) } }),
  );
  expect(checks.filter(({ code }) => code === 'GUARD_SECOND_REPLICA').map(({ effect }) => effect)).toEqual(effects);
});
