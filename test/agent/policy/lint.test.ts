import { expect, test } from 'vitest';
import { decideVerdict } from '../../../agent/guard/decide.ts';
import { guardInputForExplain } from '../../../agent/guard/policy-analysis/explain.ts';
import { readRuleFacts } from '../../../agent/guard/rule-facts.ts';
import { emptyTrackRecord } from '../../../agent/knowledge/track-record.ts';
import { actionsMatching } from '../../../agent/policy/action-patterns.ts';
import { unknownClusterNames } from '../../../agent/policy/lint/cluster-names.ts';
import { equalsAnyOf } from '../../../agent/policy/lint/formula.ts';
import { isSatisfiable } from '../../../agent/policy/lint/satisfiable.ts';
import { domainsForAction, ruleDomains } from '../../../agent/policy/lint/variable-domains.ts';
import { compilePolicy, lintPolicy } from '../../../agent/policy/policy-reader.ts';
import { ruleVariables } from '../../../agent/policy/rule-variables.ts';
import { actionOn, guardInputFor, noonMs, testCluster, testInstance, verdictFor } from '../guard/fixture.ts';
import { policyTextWithRules, policyWithRules } from './fixture.ts';

const lint = (rules: object[], more = {}) => lintPolicy(policyWithRules(rules, more), 'p.yaml', noonMs);
const codes = (rules: object[], more = {}) => lint(rules, more).map(({ code }) => code);
const allowAll = { effect: 'auto', actions: ['*'] };

test.each([
  ['target.role == "brokers"', '"broker"'],
  ['"brokers" != target.role', '"broker"'],
  ['!(target.role in ["storage", "brokers"])', '"broker"'],
  ['diagnosis.cause == "memory_leak"', '"memory-leak"'],
  ['diagnosis.cause == "lid-jamed"', '"lid-jammed"'],
  ['target.state == "CrashLoopBackOff"', '"crash-looping"'],
  ['target.kind == "Pod"', '"instance"'],
  ['action.risk == "medium"', 'safe, low, high, severe'],
  ['action.name.startsWith("instances.")', 'instance.'],
  ['plan.playbook == "scale-on-backlogs"', '"scale-on-backlog"'],
  ['target.workload == "payments/*"', 'match:'],
  ['target.workload.startsWith("pay*")', 'match:'],
  ['diagnosis.confidence < 80', '0.8'],
  ['diagnosis.signals == 1.5', 'whole'],
  ['incident.severity == 0', 'whole'],
])('%s has an invalid value', (when, hint) => {
  expect(lint([{ effect: 'deny', when }])).toMatchObject([
    { code: 'POLICY_INVALID_VALUE', hint: expect.stringContaining(hint) },
  ]);
});

test.each([
  { when: 'target.role == "broker" && target.role == "storage"' },
  { when: 'diagnosis.confidence > 0.8 && 0.8 >= diagnosis.confidence' },
  { when: 'diagnosis.signals > 1 && diagnosis.signals < 2' },
  { when: 'target.labels.tier == "a" && target.labels["tier"] == "b"' },
  { when: 'plan.generic || (target.healthy && target.healthy == false)' },
  { when: 'target.kind == "node"' },
  { when: 'target.state == "not-ready"' },
  { when: 'plan.to > 3' },
  { when: 'target.role == "broker"', actions: ['node.*'] },
  { when: 'target.role == "broker"', actions: ['instance.stop', 'node.drain'] },
  { when: 'target.namespace == "dev"', match: { namespace: 'prod-*' } },
  { match: { role: 'storage', holdsData: false } },
  { effect: 'auto', actions: ['evidence.*'] },
])('%j can never match', (rule) => {
  expect(codes([{ effect: 'deny', ...rule }])).toEqual(['POLICY_NEVER_MATCHES']);
});

test.each([
  { when: 'diagnosis.confidence >= 1 && diagnosis.signals >= 0' },
  { when: 'diagnosis.confidence > 0.8 && diagnosis.confidence < 0.81' },
  { when: '!(plan.to > 3) && !(plan.to <= 3)' },
  { when: 'target.workload == "api" && target.workload == "shop/api"' },
  { when: 'target.workload == "api" && target.workload.startsWith("shop/")' },
  { when: 'diagnosis.confidence * 100 > 80 && "tier" in target.labels' },
  { when: 'target.healthy ? plan.playbook == "move-restart" : diagnosis.cause == "lid-jammed"' },
  { when: 'target.role == "broker"', actions: ['*'] },
  { when: 'target.kind == "workload"', actions: ['change.revert'] },
  { match: { role: 'broker' }, actions: ['node.drain'] },
])('%j is valid', (rule) => {
  expect(lint([{ effect: 'deny', ...rule }])).toEqual([]);
});

test('every value that the guard gives a rule is one that lint thinks possible for that action', () => {
  const policy = policyWithRules([]);
  for (const name of actionsMatching(['*'])) {
    const { plan, facts } = guardInputForExplain(name, 'shop/one', policy, { 'target.role': 'worker' })!;
    const values = readRuleFacts(plan.steps.at(-1)!.action, plan, facts, () => emptyTrackRecord);
    const impossible = (Object.keys(ruleVariables) as (keyof typeof ruleVariables)[])
      .flatMap((group) => Object.entries(values[group]).map(([field, value]) => [`${group}.${field}`, value] as const))
      .filter(([, value]) => typeof value !== 'object' && !Number.isNaN(value))
      .filter(
        ([variable, value]) =>
          !isSatisfiable(equalsAnyOf(variable, [value]), domainsForAction(name, ruleDomains(null))),
      );
    expect(impossible, name).toEqual([]);
  }
});

test('a condition that is too hard to decide gives no finding', () => {
  const pairs = Array.from({ length: 30 }, (_, i) => `(target.labels.a${i} == "x" || target.labels.b${i} == "x")`);
  expect(lint([{ effect: 'deny', when: `${pairs.join(' && ')} && plan.generic && !plan.generic` }])).toEqual([]);
});

test('a rule never decides if stricter rules cover it together', () => {
  const rules = (bound: string) => [
    { effect: 'auto', match: { namespace: 'prod-eu' } },
    { effect: 'deny', when: 'plan.generic' },
    { effect: 'ask', actions: ['*'], match: { namespace: 'prod-*' }, when: 'diagnosis.confidence > 0.5' },
    { effect: 'deny', when: `diagnosis.confidence ${bound} 0.5` },
  ];
  expect(lint(rules('<='))).toMatchObject([
    { code: 'POLICY_NEVER_DECIDES', message: expect.stringMatching(/: r2, r3$/) },
  ]);
  expect(lint(rules('<'))).toEqual([]);
});

const one = { users: ['unix:one'] };
const two = { users: ['unix:two', 'unix:three'] };
test.each([
  [{ approval: { need: 2 } }, 1],
  [{ approval: { need: 2 }, people: { a: one, b: one } }, 1],
  [{ approval: { need: 2 }, people: { a: two } }, 0],
  [{ approval: { need: 2 }, people: { a: { oidcGroup: 'sre' } } }, 0],
  [{ approval: { need: 3, oneFromEach: true }, people: { a: one, b: one, c: two } }, 1],
  [{ people: {} }, 1],
])('%j has %i impossible approvals', (more, count) => {
  expect(codes([{ effect: 'ask' }], more)).toEqual(Array(count).fill('POLICY_APPROVAL_IMPOSSIBLE'));
});

test('a freeze is reported after its last day', () => {
  const until = (to: string) => codes([], { windows: { w: { from: '2025-12-20', to, effect: 'deny', why: 't' } } });
  expect([until('2026-01-06'), until('2026-01-07')]).toEqual([['POLICY_WINDOW_NEVER_OPENS'], []]);
});

test.each([
  [{ effect: 'deny', when: 'target.role == "brokers"' }, 'ask lint.r1'],
  [{ effect: 'ask', when: 'target.role in ["storage", "brokers"]' }, 'ask lint.r1'],
  [{ effect: 'deny', when: 'plan.generic && !plan.generic' }, 'ask lint.r1'],
  [{ effect: 'deny', when: 'plan.playbook == "no-such-playbook"' }, 'ask lint.r1'],
  [{ effect: 'auto', when: 'target.role != "brokers"' }, 'ask lint.r1'],
  [{ effect: 'auto', when: 'target.role != "brokers" && plan.generic' }, 'auto r0'],
  [{ effect: 'auto', when: 'target.role == "workers"' }, 'auto r0'],
  [{ effect: 'deny', when: 'target.role != "workers"' }, 'deny r1'],
  [{ effect: 'deny', when: 'target.role == "brokers"', actions: ['instance.stop'] }, 'auto r0'],
  [{ effect: 'deny', when: 'target.workload == "absent"' }, 'auto r0'],
])('beside a rule that allows it, %j makes a restart %s', (rule, verdict) => {
  expect(verdictFor({ policy: policyWithRules([allowAll, rule]) })).toBe(verdict);
});

test('a defective rule is reported once, spares pages, and fails none of the tests of its file', () => {
  const tests = [{ action: 'instance.restart', target: 'worker-1', expect: 'auto' }];
  const policy = policyWithRules([allowAll, { effect: 'deny', actions: ['*'], when: 'target.role == "brokers"' }], {
    tests,
  });
  expect(verdictFor({ policy, actions: [actionOn('person.page', 'test', { severity: 2, summary: 'down' })] })).toBe(
    'auto r0',
  );
  const actions = ['worker-1', 'worker-2'].map((id) => actionOn('instance.restart', id));
  const checks = decideVerdict(guardInputFor({ policy, actions })).checks.filter(({ name }) => name === 'lint.r1');
  expect(checks).toMatchObject([{ effect: 'ask', code: 'GUARD_RULE_DEFECT', why: { code: 'rule-defective' } }]);
});

test.each([
  [{ match: { workload: ['work*', 'brokr'] } }, ['"broker"']],
  [{ when: 'target.zone == "zone-a" && target.node != "node1"' }, ['"node-1"']],
  [{ match: { labels: { teir: 'db' } } }, ['"tier"']],
  [{ when: 'target.labels.tier == "database"' }, ['db']],
  [{ match: { labels: { tier: 'db', protected: true } } }, []],
])('the names in %j are looked up in the cluster', (rule, hints) => {
  const inventory = testCluster({ instances: [testInstance('a', 'worker', 'node-1', { labels: { tier: 'db' } })] });
  const found = unknownClusterNames(policyWithRules([{ effect: 'deny', ...rule }]), inventory);
  expect(found).toMatchObject(hints.map((hint) => ({ hint: expect.stringContaining(hint) })));
});

test.each([
  [{ actions: ['pod.restart'] }, {}, 'instance.restart?'],
  [{ actions: ['instances.*'] }, {}, 'instance.*?'],
  [{ match: { role: 'brokers' } }, {}, 'broker?'],
  [{ match: { role: ['brokers'] } }, {}, 'broker?'],
  [{ match: { namespaces: 'a' } }, {}, 'namespace?'],
  [{ match: {} }, {}, 'add a key'],
  [{}, { limits: { keepHealthy: { workers: '90%' } } }, 'worker?'],
])('%j %j is refused with a hint', (rule, more, hint) => {
  const compiled = compilePolicy(policyTextWithRules([{ effect: 'deny', ...rule }], more), 'p.yaml');
  expect(compiled).toMatchObject({ problems: [{ hint: expect.stringContaining(hint) }] });
});

test.each([
  [{ match: { namespace: '“production”' } }, ['POLICY_INVALID_VALUE']],
  [{ match: { namespace: ['shop', 'Production'] } }, ['POLICY_INVALID_VALUE']],
  [{ when: 'target.namespace == "prod "' }, ['POLICY_INVALID_VALUE']],
  [{ match: { namespace: ['preview-*', 'my_shop'] } }, []],
])('the namespace in %j gives %j, and restricts nothing else', (rule, expected) => {
  expect(codes([{ effect: 'deny', ...rule }])).toEqual(expected);
  expect(policyWithRules([{ effect: 'deny', ...rule }]).suspendedBy.size).toBe(0);
});

test('an ask rule is warned of only if it names the page action', () => {
  expect(codes([{ effect: 'ask', actions: ['instance.restart', 'person.page'] }])).toEqual(['POLICY_NEVER_ASKS']);
  expect(codes([{ effect: 'ask', actions: ['*'] }])).toEqual([]);
});
