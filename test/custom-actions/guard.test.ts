import { expect, test } from 'vitest';
import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import { policyCells } from '../../agent/guard/policy-analysis/matrix.ts';
import { finalizePlan } from '../../agent/plan/playbooks/bind-playbook.ts';
import { withCustomActions } from '../../agent/policy/custom-actions.ts';
import { policyOfPlatform } from '../../agent/policy/platform-policy.ts';
import { lintPolicy } from '../../agent/policy/policy-reader.ts';
import { verbatimStatement } from '../../model/statement.ts';
import {
  type GuardCase,
  noonMs,
  planFor,
  policyOf,
  priorAction,
  testCluster,
  verdictFor,
} from '../agent/guard/fixture.ts';
import { declared } from './fixture.ts';

const reload = { name: 'reload', workload: 'gateway', signal: 'SIGHUP', effects: [] };
const { definitions, spec } = declared(
  reload,
  { name: 'blunt', workload: 'gateway', exec: ['a'] },
  { name: 'flush', workload: 'worker', exec: ['a'] },
  { name: 'purge', workload: 'broker', exec: ['a', { param: 'to' }], params: { to: { idOf: 'queue' } }, effects: [] },
);
const named = definitions.map(({ name }) => name);

/** A policy with the default limits. Each rule is named after its effect. */
const policyText = (rules: Record<string, string[]>, more = {}) =>
  JSON.stringify({
    version: 1,
    name: 'p',
    mode: 'guarded',
    timezone: 'UTC',
    people: { oncall: { users: ['unix:maria'] } },
    rules: Object.entries(rules).map(([effect, actions]) => ({ id: effect, effect, actions, why: 'test' })),
    ...more,
  });
const policyFor = (rules: Record<string, string[]>, more = {}) =>
  withCustomActions(policyOf(policyText(rules, more)), definitions);
const policy = policyFor({ auto: named });
const verdict = (given: GuardCase) => verdictFor({ policy, actions: [spec('reload', 'gateway')], ...given });

test.each<[Record<string, string[]>, string]>([
  [{ auto: named }, 'auto auto'],
  [{ auto: ['*', 'custom.*'] }, 'deny default'],
  [{ ask: ['*', 'custom.re*'] }, 'deny default'],
  [{ auto: named, deny: ['*'] }, 'deny deny'],
  [{ auto: named, deny: ['custom.*'] }, 'deny deny'],
  [{ auto: named, ask: ['*'] }, 'ask ask'],
])('the rules %j give %s', (rules, expected) => expect(verdict({ policy: policyFor(rules) })).toBe(expected));

test('a wildcard of the platform denies it', () => {
  const platform = policyOfPlatform(policy, 'rules: [{ id: none, effect: deny, actions: ["*"], why: test }]');
  expect(verdict({ platform })).toMatch(/^deny platform/);
});

test.each([
  ['reload', 'gateway-1', {}, 'auto auto'],
  ['reload', 'worker', {}, 'deny declaration'],
  ['reload', 'worker-1', {}, 'deny declaration'],
  ['blunt', 'gateway', {}, 'deny limits.keepHealthy'],
  ['flush', 'worker', {}, 'deny limits.keepHealthy'],
  ['flush', 'worker-1', {}, 'ask mode'],
  ['purge', 'broker', { to: 'orders' }, 'auto auto'],
  ['purge', 'broker', { to: 'other' }, 'deny declaration'],
  ['purge', 'broker', { to: '-orders' }, 'deny parameters'],
])('%s on %s with %j gives %s', (name, id, values, expected) =>
  expect(verdict({ actions: [spec(name, id, values)] })).toBe(expected),
);

test('a hold on an instance, and the change budget, bind an action without effects', () => {
  const hold = {
    entity: { kind: 'instance', id: 'gateway-1' },
    untilMs: noonMs + 1_000,
    why: verbatimStatement('x'),
    personId: 'unix:maria',
  } as const;
  expect(verdict({ facts: { holds: [hold] } })).toBe('deny holds');
  const history = [priorAction({ name: 'custom.reload', target: { kind: 'workload', id: 'gateway' } })];
  expect(verdict({ facts: { history } })).toBe('deny limits.changeBudget.perTarget');
});

test('a plan is bound to the declaration', () => {
  const changed = declared({ ...reload, signal: 'SIGKILL' });
  const hashes = [spec, changed.spec].map(
    (make) => finalizePlan(planFor([make('reload', 'gateway')]), 'D-1', 1).planHash,
  );
  expect(new Set(hashes).size).toBe(2);
  for (const now of [changed.definitions, [], null])
    expect(verdict({ policy: withCustomActions(policy, now) })).toBe('deny declaration');
});

test.each([
  ['INC-1', 'rules', 'deny unknownResult'],
  ['INC-1', 'person', 'ask unknownResult'],
  ['INC-2', 'rules', 'ask unknownResult'],
] as const)('after an unknown result in %s, a plan by %s gets %s', (incidentId, origin, expected) => {
  const history = [priorAction({ name: 'custom.reload', incidentId, isUnanswered: true })];
  expect(verdict({ facts: { history }, plan: { origin } })).toBe(expected);
});

test('a model may propose it only with the opt-in', () => {
  const plan = {
    kind: 'proposal',
    origin: 'model',
    proposal: { source: 'model', by: null, reason: null, steps: [], clears: [] },
  } as const;
  expect(verdict({ plan })).toBe('deny proposal.customActions');
  expect(verdict({ plan, policy: { ...policyFor({ auto: named }), modelMoves: true } })).toBe('ask origin');
});

test('the tests of a policy use the declared effects', () => {
  const passes = (action: string, expected: string) =>
    parsePolicy(
      policyText(
        { auto: named },
        { tests: [{ action, target: 'gateway', facts: { mode: 'guarded' }, expect: expected }] },
      ),
      'p',
      definitions,
    ).ok;
  expect([passes('custom.reload', 'auto'), passes('custom.blunt', 'auto'), passes('custom.blunt', 'ask')]).toEqual([
    true,
    false,
    true,
  ]);
});

test('lint reports an undeclared name and a pattern that grants nothing', () => {
  expect(lintPolicy(policy, 'p')).toEqual([]);
  expect(lintPolicy(policyFor({ auto: ['custom.*'], deny: ['custom.relaod'] }), 'p')).toHaveLength(2);
});

test('the matrix has it only for its workload', () => {
  const cells = policyCells({
    policy,
    mode: 'guarded',
    platformLimits: '',
    cluster: { inventory: testCluster(), canBeDone: () => true },
  });
  expect(cells.filter(({ action }) => action === 'custom.reload')).toMatchObject([
    { target: 'gateway', effect: 'auto' },
  ]);
});

test('a plan stays valid when more of its command is masked after a restart', () => {
  const masked = definitions.map((definition) => ({ ...definition, command: '[secret]' }));
  expect(verdict({ policy: withCustomActions(policy, masked) })).toBe('auto auto');
});
