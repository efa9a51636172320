import { expect, test } from 'vitest';
import { decideVerdict, effectOfRulesAlone } from '../../../agent/guard/decide.ts';
import { explainPolicyForAction } from '../../../agent/guard/policy-analysis/explain.ts';
import { selectorReach } from '../../../agent/guard/rule-reach.ts';
import { policyOfPlatform } from '../../../agent/policy/platform-policy.ts';
import { selectorSchema } from '../../../agent/policy/selector.ts';
import type { ActionName } from '../../../model/actions.ts';
import { matchesIdGlob } from '../../../model/strings/glob.ts';
import { actionOn, guardInputFor, testCluster, verdictFor } from '../guard/fixture.ts';
import { policyWithRules } from './fixture.ts';

const base = testCluster();
const localVolumes: Record<string, object> = { 'node-5': { localVolumes: ['pv'] }, 'node-6': { localVolumes: null } };
const inventory = testCluster({
  workloads: base.workloads.map((one) => ({
    ...one,
    domainId: one.id === 'broker' ? 'data' : 'shop',
    labels: { app: one.id, track: 'stable' },
  })),
  instances: base.instances.map((one) => (one.id === 'worker-2' ? { ...one, labels: { track: 'canary' } } : one)),
  nodes: base.nodes.map((one) => ({ ...one, labels: { pool: 'batch' }, ...localVolumes[one.id] })),
});

test.each<[object, ActionName, string, string]>([
  [{ namespace: ['dev', 'sh*'], labels: { app: 'worker' } }, 'instance.restart', 'worker-1', 'all'],
  [{ namespace: 'shop', role: 'broker' }, 'instance.restart', 'worker-1', 'none'],
  [{ labels: { absent: '*' } }, 'instance.restart', 'worker-1', 'none'],
  [{ labels: { track: 'canary' } }, 'instance.restart', 'worker-2', 'some'],
  [{ labels: { track: 'canary' } }, 'workload.restart', 'worker', 'some'],
  [{ holdsData: false, labels: { a: 'b' } }, 'instance.restart', 'unknown', 'some'],
  [{ severity: 1 }, 'instance.restart', 'worker-1', 'some'],
  [{ holdsData: true }, 'node.drain', 'node-1', 'some'],
  [{ holdsData: true }, 'node.reboot', 'node-4', 'none'],
  [{ holdsData: true }, 'node.reboot', 'node-5', 'some'],
  [{ holdsData: true }, 'node.reboot', 'node-6', 'some'],
  [{ holdsData: true }, 'node.uncordon', 'node-5', 'none'],
  [{ namespace: 'shop' }, 'node.drain', 'node-4', 'all'],
  [{ labels: { pool: 'batch' } }, 'node.drain', 'node-1', 'all'],
  [{ workload: 'worker' }, 'queue.pause-consumer', 'orders', 'all'],
  [{ role: 'broker' }, 'replica.rebalance', 'orders', 'all'],
  [{ role: 'worker' }, 'job.restart', 'job-1', 'all'],
  [{ namespace: '*' }, 'person.page', 'test', 'none'],
])('%j on %s %s may hold for %s of what is reached', (match, name, id, extent) => {
  const reach = selectorReach({ match: selectorSchema.parse(match) }, actionOn(name, id), inventory, undefined);
  expect(reach).toEqual({ restricts: extent !== 'none', grants: extent === 'all' });
});

test.each([
  [[{ effect: 'auto', match: { namespace: ['shop', 'data'] } }], 'auto'],
  [[{ effect: 'auto', match: { namespace: 'shop' } }], 'deny'],
  [[{ effect: 'ask', match: { namespace: 'shop' } }], 'deny'],
  [[{ effect: 'auto' }, { effect: 'ask', match: { namespace: 'shop' } }], 'ask'],
  [[{ effect: 'auto' }, { effect: 'deny', match: { holdsData: true } }], 'deny'],
  [[{ effect: 'auto' }, { effect: 'deny', when: 'target.holdsData' }], 'deny'],
  [[{ effect: 'auto' }, { effect: 'deny', match: { role: 'storage' } }], 'auto'],
])('under %j, draining a node with a worker and a broker is %s', (rules, effect) => {
  const policy = policyWithRules(rules.map((rule) => ({ ...rule, actions: ['node.*'] })));
  const actions = [actionOn('node.drain', 'node-1')];
  expect(effectOfRulesAlone(guardInputFor({ policy, actions, facts: { inventory } }))).toBe(effect);
});

test('a denial names the selector that did not hold', () => {
  const policy = policyWithRules([{ effect: 'auto', match: { namespace: 'dev', role: ['worker', 'gateway'] } }]);
  const { wouldBeAutoIf } = decideVerdict(guardInputFor({ policy }));
  expect(JSON.stringify(wouldBeAutoIf)).toContain('match: { namespace: dev, role: [worker, gateway] }');
});

test('a platform policy has the same vocabulary', () => {
  const policy = policyWithRules([{ effect: 'auto' }]);
  const under = (selects: string) =>
    verdictFor({
      policy,
      platform: policyOfPlatform(policy, `rules: [{ id: p, effect: deny, actions: [instance.*], ${selects}, why: t }]`),
    });
  expect(under('match: { role: worker }')).toBe('deny platform.rule.p');
  expect(under('match: { role: broker }')).toBe('auto r0');
  expect(under('when: target.role == "brokers"')).toBe('ask platform.lint.p');
});

test.each(['instance.restart', 'queue.pause-consumer', 'change.revert', 'node.drain'])(
  'a test of %s sets what is selected',
  (action) => {
    const match = { namespace: 'prod', holdsData: true, severity: 2, labels: { tier: 1 } };
    const policy = policyWithRules([{ effect: 'deny', actions: ['*'], match, when: 'incident.severity == 2' }]);
    const facts = {
      'target.role': 'worker',
      'target.holdsData': true,
      'incident.severity': 2,
      'target.labels.tier': 1,
    };
    const matches = (other: object) => {
      const result = explainPolicyForAction(action, 'prod/one', policy, { ...facts, ...other });
      return result.ok ? result.explanation.checks.some(({ name }) => name === 'rule.r0') : null;
    };
    const others = [{}, { 'target.namespace': 'dev' }, { 'target.holdsData': false }, { 'incident.severity': 3 }];
    expect(others.map(matches)).toEqual([true, false, false, false]);
    expect(matches({ 'target.role': 'broker', 'target.holdsData': false })).toBeNull();
  },
);

test('a pattern restricts containment and newer actions, but does not grant them', () => {
  const [rule] = policyWithRules([{ effect: 'ask', actions: ['instance.*'] }], { actionCatalogue: 1 }).rules;
  const names = ['instance.restart', 'instance.drain', 'instance.isolate', 'node.drain'] as const;
  expect(names.map((name) => rule!.actions.has(name))).toEqual([true, true, true, false]);
  expect(names.map((name) => rule!.grants.has(name))).toEqual([true, false, false, false]);
  const [newest] = policyWithRules([{ effect: 'auto', actions: ['instance.*'] }], { actionCatalogue: 3 }).rules;
  expect(names.map((name) => newest!.grants.has(name))).toEqual([true, true, false, false]);
});

test('a name pattern matches whole segments at the end of an id', () => {
  const patterns = ['api', 'shop/*', '*/s*o*p/a*', 'pi', 'shop*', 'ap*pi', 'a*x*i', '*/east/shop/api'];
  expect(patterns.filter((pattern) => matchesIdGlob('east/shop/api', pattern))).toEqual(patterns.slice(0, 3));
});
