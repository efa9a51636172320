import { expect, test } from 'vitest';
import { decideVerdict } from '../../../agent/guard/decide.ts';
import { policyOfTeam } from '../../../agent/policy/domain-policy.ts';
import type { TeamDomain } from '../../../model/cluster/domain.ts';
import {
  actionOn,
  type GuardCase,
  guardInputFor,
  policyWith,
  reasonCodeFor,
  testCluster,
  verdictFor,
} from './fixture.ts';

/** A case in which the workers belong to the domain of team `shop`. */
function owned(overrides: Partial<TeamDomain>, given: GuardCase = {}): GuardCase {
  const { policy = policyWith() } = given;
  const domains = [
    { id: 'shop', team: 'shop', pager: null, channel: null, approvers: [], policy: null, slos: [], ...overrides },
  ];
  const workloads = testCluster().workloads.map((one) => (one.id === 'worker' ? { ...one, domainId: 'shop' } : one));
  return {
    ...given,
    policy,
    narrowed: (one) => policyOfTeam(policy, one),
    facts: { inventory: testCluster({ workloads, domains }) },
  };
}

const rule = (effect: string, when = 'true') =>
  JSON.stringify({ rules: [{ id: 'own', effect, actions: ['*'], when, why: 'ours' }] });

test.each([
  [null, 'auto any'],
  ['mode: guarded', 'auto any'],
  ['mode: propose', 'ask domain.shop.mode'],
  ['mode: observe', 'deny domain.shop.mode'],
  ['limits: { keepHealthy: { worker: 6 } }', 'deny domain.shop.limits.keepHealthy'],
  ['windows: { sale: { cron: "0 0 * * *", lasts: 23h, effect: deny, why: sale } }', 'deny domain.shop.windows.sale'],
  [rule('deny', 'target.role == "worker"'), 'deny domain.shop.rule.own'],
  [rule('deny', 'target.workload == "wallet"'), 'auto any'],
  [rule('auto'), 'ask domain.shop'],
  [rule('deny', 'target.id.matches("(a+)+$")'), 'ask domain.shop'],
  ['people: { me: { users: ["unix:eve"] } }', 'ask domain.shop'],
  ['{', 'ask domain.shop'],
])('a domain policy of %s gives %s', (policy, expected) => {
  expect(verdictFor(owned({ policy }))).toBe(expected);
});

test("a domain policy applies only to actions that disrupt the domain's instances", () => {
  const of = (...action: Parameters<typeof actionOn>) =>
    verdictFor(owned({ policy: 'mode: observe' }, { actions: [actionOn(...action)] }));
  expect([of('node.drain', 'node-4'), of('instance.restart', 'gateway-1')]).toEqual([
    'deny domain.shop.mode',
    'auto any',
  ]);
});

test("a domain policy cannot loosen the platform's policy", () => {
  const policy = 'mode: autonomous\nlimits: { keepHealthy: { worker: 0 } }';
  expect(verdictFor(owned({ policy }, { policy: policyWith({ keepHealthy: '{ worker: 6 }' }) }))).toBe(
    'deny limits.keepHealthy',
  );
  expect(verdictFor(owned({ policy }, { mode: 'propose' }))).toBe('ask mode');
});

test("a domain's approvers are required in addition to the platform's, never instead", () => {
  const need = (...approvers: string[]) =>
    decideVerdict(guardInputFor(owned({ approvers }, { mode: 'propose' }))).approval;
  expect(need('platform')).toMatchObject({ from: ['oncall', 'platform'], need: 2, oneFromEach: true });
  expect(need('strangers', 'constructor')).toMatchObject({ from: ['oncall'], need: 1 });
});

test.each(['{', 'mode: propose'])('a domain policy of %s is reported as such, if team policies are read', (policy) => {
  const { narrowed: _narrowed, ...unread } = owned({ policy });
  expect([reasonCodeFor(owned({ policy })), verdictFor(unread)]).toEqual(['GUARD_DOMAIN', 'auto any']);
});

test('a domain policy binds an action on its target that disrupts nothing', () => {
  const actions = [actionOn('workload.pause-rollout', 'worker')];
  const { checks } = decideVerdict(guardInputFor(owned({ policy: 'mode: observe' }, { actions })));
  expect(checks.filter(({ name }) => name.startsWith('domain.'))).toMatchObject([{ name: 'domain.shop.mode' }]);
});

test('one approval is enough from a group that both the domain and the policy accept', () => {
  const { approval } = decideVerdict(guardInputFor(owned({ approvers: ['oncall', 'platform'] }, { mode: 'propose' })));
  expect(approval).toMatchObject({ from: ['oncall'], need: 1, oneFromEach: false });
});
