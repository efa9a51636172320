import { expect, test } from 'vitest';
import { policyOfTeam } from '../../../../agent/policy/domain-policy.ts';
import { statement } from '../../../../model/statement.ts';
import {
  actionOn,
  type GuardCase,
  noonMs,
  openPolicyText,
  policyOf,
  priorAction,
  testCluster,
  verdictFor,
} from '../fixture.ts';

const policy = policyOf(
  openPolicyText.replace(/limits:.*rules:/s, 'limits: { oneFailureDomainAtATime: false }\nrules:'),
);
const target = { kind: 'workload', id: 'worker' } as const;
const changed = (did: 'version' | 'scale') => ({
  facts: {
    history: [
      priorAction({
        by: 'person',
        atMs: noonMs - 60_000,
        target,
        did: statement('changed-by-person', { person: null, did, target: 'worker' }),
      }),
    ],
  },
});
const verdict = (more: Partial<GuardCase>) =>
  verdictFor({
    policy,
    actions: [actionOn('workload.rollback', 'worker', { toVersion: 'v0' })],
    ...changed('version'),
    ...more,
  });
const stores = testCluster({
  workloads: testCluster().workloads.map((workload) => ({ ...workload, isDataStore: true })),
});

test('an approver may roll back a deploy within the quiet period', () => expect(verdict({})).toBe('ask personChange'));

test.each<[string, Partial<GuardCase>]>([
  ['after another change', changed('scale')],
  ['for another action', { actions: [actionOn('instance.restart', 'worker-1')] }],
  ['for a data store', { facts: { ...changed('version').facts, inventory: stores } }],
  [
    'if the platform sets it',
    { platform: policyOfTeam(policy, { id: 'platform', policy: 'limits: { personQuiet: 1h }' }) },
  ],
])('the quiet period holds %s', (_, more) => expect(verdict(more)).toMatch(/^deny .*personChange/));

test.each([
  [30_000, 'ask'],
  [90_000, 'deny'],
])('a restart %i ms into a fault and a minute after a deploy gets %s', (agoMs, effect) => {
  const facts = { ...changed('version').facts, causeSinceMs: noonMs - agoMs };
  expect(verdictFor({ policy, facts }).split(' ')[0]).toBe(effect);
});
