import { expect, test } from 'vitest';
import { decideVerdict } from '../../../agent/guard/decide.ts';
import { explainPolicyForAction } from '../../../agent/guard/policy-analysis/explain.ts';
import { explainDecisionBlocks } from '../../../agent/knowledge/blocked-by.ts';
import type { Decision } from '../../../agent/knowledge/knowledge.ts';
import type { Policy } from '../../../agent/policy/policy.ts';
import { actionCatalogue } from '../../../model/actions.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { actionOn, type GuardCase, guardInputFor, policyOf, policyWith, testApproval, verdictFor } from './fixture.ts';

const withRule = (rule: string, more = '') => policyWith({}, `replace:${more}\nrules:\n  - { ${rule}, why: test }`);
const unrelated = 'id: page, effect: auto, actions: [person.page]';
const any = (effect: string) => `id: any, effect: ${effect}, actions: ["*"]`;
const freeze = 'windows: { freeze: { cron: "0 11 * * *", lasts: 2h, effect: deny, why: test } }';
const verdictOf = (given: GuardCase) => decideVerdict(guardInputFor(given));
const pasted = ({ text }: Policy, { checks }: { checks: readonly { ruleToAdd?: string }[] }) =>
  policyOf([text, ...checks.flatMap(({ ruleToAdd }) => ruleToAdd ?? [])].join('\n  '));

function adviceFor(given: GuardCase): string[] {
  const decision = {
    id: 'D-1',
    verdict: verdictOf(given),
    approval: given.approval ?? null,
    outcome: null,
    actions: new Map(),
  };
  return explainDecisionBlocks(decision as Decision).map(({ freedBy }) => renderStatement(freedBy));
}

test('a denial names the lasting reason before the passing one, but STOP first', () => {
  const paused = { paused: verbatimStatement('test') };
  expect(verdictFor({ policy: withRule(unrelated, freeze), facts: paused })).toBe('deny default');
  expect(verdictFor({ policy: withRule(any('deny'), freeze), facts: paused })).toBe('deny any');
  expect(verdictFor({ policy: withRule(any('auto'), freeze), mode: 'observe' })).toBe('deny mode');
  expect(verdictFor({ policy: withRule(any('deny')), facts: { stop: 'test' } })).toBe('deny stop');
});

test.each(['default', 'windows.freeze'])('a policy test may name the lasting or the first denial: %s', (by) => {
  const tests = `tests: [{ action: instance.restart, target: a, expect: deny, by: ${by} }]`;
  expect(withRule(unrelated, `${freeze}\n${tests}`).tests).toHaveLength(1);
});

test('the printed rule allows that action on that workload, and nothing else', () => {
  const before = withRule(unrelated);
  const policy = pasted(before, verdictOf({ policy: before }));
  expect(adviceFor({ policy: before })[0]).toContain(policy.text.split('\n  ').at(-1));
  expect(verdictFor({ policy, actions: [actionOn('instance.restart', 'worker-2')] })).toBe(
    'ask instance-restart-worker',
  );
  expect(verdictFor({ policy, actions: [actionOn('instance.restart', 'gateway-1')] })).toBe('deny default');
  expect(verdictFor({ policy, actions: [actionOn('instance.stop', 'worker-1')] })).toBe('deny default');
});

test('each action of a plan gets its own rule', () => {
  const actions = [
    actionOn('instance.restart', 'worker-1'),
    actionOn('instance.restart', 'worker-2'),
    actionOn('instance.restart', 'gateway-1'),
    actionOn('instance.stop', 'worker-1'),
  ];
  const policy = pasted(withRule(unrelated), verdictOf({ policy: withRule(unrelated), actions }));
  expect(policy.rules.map(({ id }) => id)).toEqual([
    'instance-restart-gateway',
    'instance-restart-worker',
    'instance-stop-worker',
    'page',
  ]);
});

test.each(['when: "plan.to > 1.0 && (plan.change < 2.0 || plan.generic)"', 'match: { severity: 1 }'])(
  'the printed rule leaves unattended what ran unattended under %s',
  (condition) => {
    const before = withRule(`id: workload-scale-worker, effect: auto, actions: [workload.scale], ${condition}`);
    const large = { actions: [actionOn('workload.scale', 'worker', { to: 12 })], facts: { severity: 3 } } as const;
    const policy = pasted(before, verdictOf({ ...large, policy: before }));
    expect(verdictFor({ ...large, policy })).toBe('ask workload-scale-worker-2');
    expect(
      verdictFor({ policy, actions: [actionOn('workload.scale', 'worker', { to: 7 })], facts: { severity: 1 } }),
    ).toBe('auto workload-scale-worker');
  },
);

test.each([
  `${any('auto')}, match: { role: broker }`,
  `${any('auto')}, when: target.role == "broker"`,
  `${any('ask')}, when: plan.generic`,
])('the printed rule need not leave out %s', (rule) => {
  const { rules } = pasted(withRule(rule), verdictOf({ policy: withRule(rule) }));
  expect(rules[1]!.clauses.map(({ text }) => text)).toEqual(['target.workload == "worker"']);
});

test('pasting works for every action, with quotes in a long name, and without approvers', () => {
  const before = policyOf(
    'version: 1\nname: a\nmode: autonomous\ntimezone: UTC\nrules:\n  - { id: a, effect: deny, actions: [job.kill], when: plan.generic, why: a }',
  );
  for (const action of Object.keys(actionCatalogue)) {
    const explain = (policy: Policy) => {
      const result = explainPolicyForAction(action, `It's "a", }${'b'.repeat(70)}`, policy, {});
      return result.ok ? result.explanation : expect.unreachable();
    };
    const ofRules = explain(pasted(before, explain(before))).checks.filter(({ name }) =>
      /^(default|rule\.)/.test(name),
    );
    expect(
      ofRules.map(({ ok }) => ok),
      action,
    ).toEqual([true]);
  }
});

test('approve is offered only while the request is open', () => {
  const advice = (state: 'requested' | 'rejected') =>
    adviceFor({ policy: withRule(any('ask')), approval: testApproval({ state, answers: [] }) }).join();
  expect(advice('requested')).toBe('homeostat approve D-1');
  expect(advice('rejected')).not.toContain('homeostat approve');
});

test('an override is offered only if it lifts every denial', () => {
  const overrides = 'overrides: [{ limits: [windows], by: [oncall] }]';
  const offer = (rule: string, ...more: string[]) =>
    verdictOf({ policy: withRule(rule, more.join('\n')) }).canBeOverridden;
  expect(offer(any('auto'), freeze, overrides)).toBe(true);
  expect([offer(any('auto'), freeze), offer(unrelated, freeze, overrides), offer(any('auto'), overrides)]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});

test.each([
  [actionOn('workload.scale', 'worker', { to: 9 }), ['plan.to >= 6', 'plan.to <= 9']],
  [actionOn('workload.scale', 'worker', { to: 4 }), ['plan.to >= 4', 'plan.to <= 6']],
  [actionOn('job.rescale', 'job-1', { parallelism: 4 }), ['plan.to >= 4', 'plan.to <= 4']],
  [actionOn('job.enlarge', 'job-1', { memoryBytes: 2 ** 30 }), ['plan.bytes <= 1073741824']],
])('the printed rule bounds the value of %j', (action, bounds) => {
  const before = withRule(unrelated);
  const [rule] = pasted(before, verdictOf({ policy: before, actions: [action] })).rulesByAction.get(action.name)!;
  expect(rule!.clauses.slice(1).map(({ text }) => text)).toEqual(bounds);
});
