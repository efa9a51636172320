import { expect, test } from 'vitest';
import { explainPolicyForAction } from '../../../agent/guard/policy-analysis/explain.ts';
import { policyOfTeam } from '../../../agent/policy/domain-policy.ts';
import { compilePolicy, lintPolicy } from '../../../agent/policy/policy-reader.ts';
import { policyOf } from '../guard/fixture.ts';
import { policyTextWithRules, policyWithRules } from './fixture.ts';

test.each([
  ['! target.healthy', ['POLICY_INVALID_VALUE'], 'ask'],
  [`'!target.healthy'`, [], 'deny'],
])('a deny rule with when: %s', (when, codes, effect) => {
  const policy = policyOf(
    policyTextWithRules([{ effect: 'auto' }, { effect: 'deny', when: 'W' }]).replace('"W"', ` ${when}`),
  );
  expect(lintPolicy(policy, 'p').map(({ code }) => code)).toEqual(codes);
  expect(explainPolicyForAction('instance.restart', 'a-1', policy, { 'target.healthy': false })).toMatchObject({
    explanation: { effect },
  });
});

test('a dropped negation suspends the actions of a team rule too', () => {
  const text = 'rules: [{ id: a, effect: deny, actions: [instance.restart], why: b, when: ! target.healthy }]';
  const policy = policyOfTeam(policyWithRules([]), { id: 'shop', policy: text });
  expect('suspendedBy' in policy && [...policy.suspendedBy.keys()]).toEqual(['instance.restart']);
});

test.each([
  ['production, staging', false],
  ['!staging', false],
  ['prod.*', false],
  ['prod|staging', false],
  ['$NAMESPACE', false],
  ['prod-*', true],
])('the namespace %s is valid: %s', (namespace, ok) => {
  expect(compilePolicy(policyTextWithRules([{ effect: 'deny', match: { namespace } }]), 'p').ok).toBe(ok);
});

test.each([
  [{ cron: '0 0 1-7 * MON', lasts: '1d' }, 1],
  [{ cron: '0 0 * * MON#1', lasts: '1d' }, 0],
  [{ from: '01-03', to: '12-20' }, 1],
  [{ from: '12-24', to: '12-20' }, 1],
  [{ from: '12-20', to: '12-20' }, 0],
  [{ from: '12-20', to: '01-03' }, 0],
])('the window %j gets %i warnings', (times, count) => {
  const policy = policyWithRules([], { windows: { w: { ...times, effect: 'deny', why: 'test' } } });
  expect(lintPolicy(policy, 'p').map(({ code }) => code)).toEqual(Array(count).fill('POLICY_WINDOW_AMBIGUOUS'));
});
