import { expect, test } from 'vitest';
import { decideVerdict, effectOfRulesAlone } from '../../../agent/guard/decide.ts';
import { redactRecord } from '../../../agent/knowledge/redact.ts';
import type { Approval } from '../../../model/plans/approval.ts';
import { type Statement, statement, verbatimStatement } from '../../../model/statement.ts';
import {
  actionOn,
  testApproval as approvedByMaria,
  guardInputFor,
  noonMs,
  policyWith,
  priorAction,
} from './fixture.ts';

/* These tests pin the exact content of verdicts, which operators, front ends and the journal rely on. */

const asking = policyWith({}, 'replace:rules:\n  - { id: k, effect: ask, actions: ["*"], why: because }');
const by = (id: string, agoMs = 0) =>
  ({ person: { id, via: 'cli' }, answer: 'approve', atMs: noonMs - agoMs, reason: null }) as const;

const approval = (more: Partial<Approval> = {}) => approvedByMaria({ answers: [by('unix:maria')], ...more });

const approvedBy = (person: string, rule: string, why: Statement) =>
  statement('asked-and-approved', { approval: statement('approved-by', { people: [person] }), rule, why });

const policyOfToken = { ...asking, people: { oncall: { ...asking.people.oncall!, users: ['token:local'] } } };

/** A target other than the plan's, so that no cooldown applies. */
const worker6 = { kind: 'instance', id: 'worker-6' } as const;

const verdictOn = (given: Parameters<typeof guardInputFor>[0]) => decideVerdict(guardInputFor(given));
const checkOf = (given: Parameters<typeof guardInputFor>[0], name: string) =>
  verdictOn(given).checks.find((check) => check.name === name);

test.each<[Partial<Approval>, string, Statement]>([
  [
    { state: 'withdrawn', why: verbatimStatement('the plan changed') },
    'APPROVAL_CLOSED',
    statement('approval-closed', { state: 'withdrawn', why: verbatimStatement('the plan changed') }),
  ],
  [{ state: 'rejected', why: null }, 'APPROVAL_CLOSED', statement('approval-closed', { state: 'rejected', why: null })],
  [
    { state: 'revoked', why: verbatimStatement('not now') },
    'APPROVAL_CLOSED',
    statement('approval-closed', { state: 'revoked', why: verbatimStatement('not now') }),
  ],
  [{ state: 'expired' }, 'APPROVAL_EXPIRED', statement('nobody-answered')],
])('a closed approval request denies, and gives the reason it was closed: %o', (more, code, why) => {
  expect(checkOf({ policy: asking, approval: approval(more) }, 'approval')).toMatchObject({
    effect: 'deny',
    code,
    why,
  });
});

test('an open approval request adds no check', () => {
  const names = verdictOn({ policy: asking, approval: approval({ state: 'requested' }) }).checks.map(
    ({ name }) => name,
  );
  expect(names).toEqual(verdictOn({ policy: asking }).checks.map(({ name }) => name));
});

test('an approval names every approver', () => {
  const answers = [by('unix:maria'), by('unix:ivo')];
  expect(checkOf({ policy: asking, approval: approval({ answers }) }, 'approval')?.why).toEqual(
    statement('approved-by', { people: ['unix:maria', 'unix:ivo'] }),
  );
});

test('an approved verdict names the approver and what required approval, under the matching rule', () => {
  const asked = verdictOn({ policy: asking, approval: approval() });
  expect(asked).toMatchObject({
    effect: 'auto',
    rule: 'k',
    why: approvedBy('unix:maria', 'k', verbatimStatement('because')),
  });
  const proposed = verdictOn({ mode: 'propose', approval: approval() });
  expect(proposed).toMatchObject({
    effect: 'auto',
    rule: 'any',
    why: approvedBy('unix:maria', 'mode', statement('mode-propose')),
  });
});

test('an approver who used a token is still named after redaction', () => {
  const answers = [by('token:local')];
  const verdict = decideVerdict(guardInputFor({ policy: policyOfToken, approval: approval({ answers }) }));
  expect(redactRecord(verdict)).toMatchObject({ why: approvedBy('token:local', 'k', verbatimStatement('because')) });
});

test('if no approver is available, the verdict says why', () => {
  const noApprovers = { ...asking, approval: { ...asking.approval, from: [] } };
  expect(checkOf({ policy: noApprovers }, 'approval')).toMatchObject({
    code: 'GUARD_NOBODY_TO_ASK',
    why: statement('nobody-may-answer'),
  });
  expect(checkOf({ policy: asking, facts: { someoneCanAnswer: false } }, 'approval')).toMatchObject({
    code: 'GUARD_NOBODY_TO_ASK',
    why: statement('no-face-to-answer-on'),
  });
});

test("only the plan's own applied actions keep its approval from expiring", () => {
  const lapsed = approval({ answers: [by('unix:maria', 3_600_000)] });
  const effectWith = (more: Parameters<typeof priorAction>[0]) =>
    verdictOn({
      policy: asking,
      approval: lapsed,
      facts: { history: [priorAction({ outcome: null, target: worker6, ...more })] },
    }).effect;
  expect(effectWith({ decisionId: 'D-1' })).toBe('auto');
  expect(effectWith({ decisionId: 'D-2' })).toBe('ask');
  expect(effectWith({ decisionId: 'D-1', purpose: 'undo' })).toBe('ask');
});

test("an approval is not used up by other plans or by the plan's own undo", () => {
  const effectWith = (more: Parameters<typeof priorAction>[0]) => {
    const history = [priorAction({ target: worker6, outcome: 'succeeded', ...more })];
    return verdictOn({ policy: asking, approval: approval(), facts: { history } }).effect;
  };
  expect(effectWith({ decisionId: 'D-2' })).toBe('auto');
  expect(effectWith({ decisionId: 'D-1', purpose: 'undo' })).toBe('auto');
  expect(effectWith({ decisionId: 'D-1' })).toBe('ask');
});

test('an action with invalid parameters is not evaluated further', () => {
  const verdict = verdictOn({ actions: [actionOn('instance.restart', 'worker-1', { graceMs: 'long' })] });
  expect(verdict).toMatchObject({ effect: 'deny', rule: 'parameters' });
  expect(verdict.checks.map(({ name }) => name)).toEqual(['stop', 'parameters']);
});

test('a denial names the rule before the limit, and has no approval requirement', () => {
  const policy = policyWith(
    { keepHealthy: '{ worker: "100%" }' },
    'replace:rules:\n  - { id: never, effect: deny, actions: ["*"], why: no }',
  );
  const verdict = verdictOn({ policy });
  expect(verdict).toMatchObject({ effect: 'deny', rule: 'never', approval: null });
  expect(verdict.checks.filter(({ effect }) => effect === 'deny').length).toBeGreaterThan(1);
});

test('only an ask verdict lists approvers', () => {
  expect(verdictOn({ policy: asking }).approval).toMatchObject({ from: ['oncall'], need: 1 });
  expect(verdictOn({}).approval).toBeNull();
  expect(verdictOn({ facts: { stop: 'x' } }).approval).toBeNull();
});

test('observe mode does not block an undo, which has no wouldEffect', () => {
  const steps = [
    { id: 's1', action: actionOn('instance.start', 'worker-1'), timeoutMs: 1, predict: null, undoReason: null },
  ].map((step) => ({ ...step, undo: actionOn('instance.stop', 'worker-1') }));
  expect(verdictOn({ purpose: 'undo', mode: 'observe', plan: { steps } })).toMatchObject({
    effect: 'auto',
    wouldEffect: null,
  });
});

test('a guard that throws denies, and reports the error', () => {
  const input = guardInputFor();
  const failing = (error: unknown) => {
    const facts = { ...input.facts };
    Object.defineProperty(facts, 'inventory', {
      get() {
        throw error;
      },
    });
    return decideVerdict({ ...input, facts });
  };
  const why = statement('guard-failed', { detail: 'out of order' });
  const check = { name: 'guard', ok: false, effect: 'deny', why, code: 'GUARD_ERROR', retryAfterMs: null };
  expect(failing(new Error('out of order'))).toEqual({
    type: 'verdict',
    decisionId: 'D-1',
    incidentId: 'INC-1',
    atMs: noonMs,
    effect: 'deny',
    wouldEffect: null,
    rule: 'guard',
    why,
    checks: [check],
    wouldBeAutoIf: [],
    approval: null,
    retryAfterMs: null,
    mode: 'observe',
    policyHash: input.policy.hash,
  });
  expect(failing('out of order').why).toEqual(why);
});

test('the rule-only decision ignores limits, and denies an empty plan', () => {
  expect(effectOfRulesAlone(guardInputFor({ facts: { stop: 'x' } }))).toBe('auto');
  expect(effectOfRulesAlone(guardInputFor({ policy: asking }))).toBe('ask');
  expect(effectOfRulesAlone(guardInputFor({ actions: [] }))).toBe('deny');
});

test('a verdict record holds its decision, incident, time and mode', () => {
  expect(verdictOn({})).toMatchObject({
    type: 'verdict',
    decisionId: 'D-1',
    incidentId: 'INC-1',
    atMs: noonMs,
    mode: 'autonomous',
  });
});
