import { expect, test } from 'vitest';
import { decideVerdict } from '../../../agent/guard/decide.ts';
import type { Approval } from '../../../model/plans/approval.ts';
import { statement, verbatimStatement } from '../../../model/statement.ts';
import { actionOn, guardInputFor, noonMs, policyWith, priorAction, testApproval, verdictFor } from './fixture.ts';

const rules = (text: string) => policyWith({}, `replace:rules:\n${text}`);
const rule = (id: string, effect: string, more = '') =>
  `  - { id: ${id}, effect: ${effect}, actions: [instance.restart], why: because of ${id}${more} }\n`;

test('an action that no rule names is denied', () => {
  expect(verdictFor({ policy: policyWith({}, 'replace:rules: []') })).toBe('deny default');
  expect(verdictFor({ policy: rules(rule('a', 'auto')), actions: [actionOn('instance.start', 'worker-1')] })).toBe(
    'deny default',
  );
});

test('the strictest of the matching rules decides, in any order', () => {
  const [deny, ask, auto] = [rule('d', 'deny'), rule('k', 'ask'), rule('o', 'auto')];
  for (const text of [deny + ask + auto, auto + ask + deny, ask + deny + auto]) {
    expect(verdictFor({ policy: rules(text) })).toBe('deny d');
  }
  for (const text of [ask + auto, auto + ask]) expect(verdictFor({ policy: rules(text) })).toBe('ask k');
  expect(verdictFor({ policy: rules(auto) })).toBe('auto o');
});

test('every action of a plan needs a rule', () => {
  const policy = rules(rule('a', 'auto'));
  const actions = [actionOn('instance.restart', 'worker-1'), actionOn('node.cordon', 'node-1')];
  expect(verdictFor({ policy, actions })).toBe('deny default');
});

test('a verdict names its rule, its reason, its policy and its checks', () => {
  const policy = rules(rule('a', 'auto'));
  const verdict = decideVerdict(guardInputFor({ policy }));
  expect(verdict).toMatchObject({
    rule: 'a',
    why: verbatimStatement('because of a'),
    policyHash: policy.hash,
    mode: 'autonomous',
  });
  expect(verdict.checks.map((check) => check.name)).toEqual(
    expect.arrayContaining(['stop', 'lease', 'limits.keepQuorum', 'limits.storm', 'rule.a', 'mode']),
  );
});

test('an exception in the guard gives a deny verdict', () => {
  const input = guardInputFor();
  const broken = { ...input, facts: { ...input.facts, inventory: null as never } };
  expect(decideVerdict(broken)).toMatchObject({ effect: 'deny', rule: 'guard' });
  expect(decideVerdict(broken).checks[0]?.code).toBe('GUARD_ERROR');
});

test('an undo needs no allowing rule, but a denying rule applies', () => {
  const action = actionOn('instance.stop', 'worker-1');
  const undo = actionOn('instance.start', 'worker-1');
  const plan = { steps: [{ id: 's1', action, timeoutMs: 1, predict: null, undo, undoReason: null }] };
  const given = { actions: [action], plan, purpose: 'undo' } as const;
  expect(verdictFor({ ...given, policy: rules(rule('a', 'auto')) })).toMatch(/^auto/);
  const never = '  - { id: never, effect: deny, actions: [instance.start], why: no }\n';
  expect(verdictFor({ ...given, policy: rules(never) })).toBe('deny never');
  expect(verdictFor({ ...given, facts: { stop: 'x' } })).toBe('deny stop');
  expect(verdictFor({ ...given, facts: { lease: null } })).toBe('deny lease');
  expect(verdictFor({ ...given, plan: {} })).toBe('deny targets');
});

const asking = rules(rule('k', 'ask'));

test('an approval satisfies an ask and never a deny', () => {
  expect(verdictFor({ policy: asking })).toBe('ask k');
  expect(verdictFor({ policy: asking, approval: testApproval() })).toMatch(/^auto/);
  expect(verdictFor({ policy: asking, approval: testApproval(), facts: { stop: 'x' } })).toBe('deny stop');
  expect(verdictFor({ policy: rules(rule('d', 'deny')), approval: testApproval() })).toBe('deny d');
  expect(verdictFor({ policy: policyWith({}, 'replace:rules: []'), approval: testApproval() })).toBe('deny default');
});

test.each<[string, Partial<Approval>]>([
  ['for another plan', { planHash: 'hash-2' }],
  ['for another decision', { id: 'D-2' }],
  ['that is still open', { state: 'requested' }],
  ['that nobody gave', { answers: [] }],
  [
    'by somebody outside the group',
    { answers: [{ ...testApproval().answers[0]!, person: { id: 'unix:eve', via: 'cli' } }] },
  ],
  ['by a display name', { answers: [{ ...testApproval().answers[0]!, person: { id: 'maria', via: 'cli' } }] }],
  ['by whoever asked', { requestedBy: { id: 'unix:maria', via: 'cli' } }],
])('an approval %s does not satisfy an ask', (_name, more) => {
  expect(verdictFor({ policy: asking, approval: testApproval(more) })).toBe('ask k');
});

test('an unused approval expires', () => {
  const given = (agoMs: number) => testApproval({ answers: [{ ...testApproval().answers[0]!, atMs: noonMs - agoMs }] });
  expect(verdictFor({ policy: asking, approval: given(599_999) })).toMatch(/^auto/);
  expect(verdictFor({ policy: asking, approval: given(600_000) })).toBe('ask k');
});

test('an approval stays valid while its plan runs, and is used up when the plan ends', () => {
  const old = testApproval({ answers: [{ ...testApproval().answers[0]!, atMs: noonMs - 3_600_000 }] });
  const own = (outcome: 'succeeded' | null) => ({ history: [priorAction({ decisionId: 'D-1', outcome })] });
  expect(verdictFor({ policy: asking, approval: old, facts: own(null) })).toMatch(/^auto/);
  expect(verdictFor({ policy: asking, approval: testApproval(), facts: own('succeeded') })).toBe('ask k');
});

test('a rejected approval denies the plan even if the rules would allow it', () => {
  for (const state of ['rejected', 'revoked'] as const) {
    expect(verdictFor({ approval: testApproval({ state }) })).toBe('deny approval');
  }
  expect(verdictFor({ policy: asking, approval: testApproval({ state: 'expired' }) })).toBe('deny approval');
  expect(verdictFor({ policy: asking, approval: testApproval({ state: 'withdrawn' }) })).toBe('deny approval');
});

test('an earlier approval does not satisfy a policy that requires more approvers', () => {
  const two = rules(rule('k', 'ask', ', approval: { from: [oncall, platform], need: 2, oneFromEach: true }'));
  expect(verdictFor({ policy: two, approval: testApproval() })).toBe('ask k');
  const lena = { person: { id: 'unix:lena', via: 'cli' }, answer: 'approve', atMs: noonMs, reason: null } as const;
  const ivo = { ...lena, person: { id: 'unix:ivo', via: 'cli' } } as const;
  const [maria] = testApproval().answers;
  expect(verdictFor({ policy: two, approval: testApproval({ answers: [maria!, lena] }) })).toMatch(/^auto/);
  expect(verdictFor({ policy: two, approval: testApproval({ answers: [maria!, ivo] }) })).toBe('ask k');
  expect(verdictFor({ policy: two, approval: testApproval({ answers: [maria!, maria!] }) })).toBe('ask k');
});

test('a retry delay is given only if waiting alone would help', () => {
  const history = [priorAction({ atMs: noonMs - 1_000 })];
  const verdict = (facts: object) => decideVerdict(guardInputFor({ facts }));
  expect(verdict({ history }).retryAfterMs).toBe(9_000);
  expect(verdict({ history, stop: 'x' }).retryAfterMs).toBeNull();
  expect(
    decideVerdict(
      guardInputFor({ nowMs: noonMs + 9_000, facts: { history, lease: { epoch: 1, expiresAtMs: noonMs * 2 } } }),
    ).effect,
  ).toBe('auto');
});

test('lists the changes, alone or combined, that would make the verdict auto', () => {
  const would = (given: Parameters<typeof guardInputFor>[0]) => decideVerdict(guardInputFor(given)).wouldBeAutoIf;
  expect(would({})).toEqual([]);
  expect(would({ mode: 'observe' })).toEqual([statement('if-mode', { mode: 'guarded' })]);
  expect(would({ facts: { stop: 'x', paused: verbatimStatement('y') } })).toEqual([
    statement('if-all', { conditions: [statement('if-stop-released'), statement('if-resumed')] }),
  ]);
  expect(would({ policy: asking })).toEqual([statement('if-approved-by', { need: 1, from: ['oncall'] })]);
  expect(would({ policy: rules(rule('d', 'deny')) })).toEqual([]);
  const sure = rules(rule('s', 'auto', ', when: diagnosis.confidence > 0.95 && target.role == "worker"'));
  expect(would({ policy: sure })).toEqual([statement('if-rule-matched', { clauses: ['diagnosis.confidence > 0.95'] })]);
});
