import { expect, test } from 'vitest';
import { decideVerdict } from '../../../agent/guard/decide.ts';
import { type RecordedDecision, replayPolicy } from '../../../agent/guard/policy-analysis/replay.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { actionOn, guardInputFor, noonMs, policyWith, testApproval, testCluster } from './fixture.ts';

function decision(n: number, more: Parameters<typeof guardInputFor>[0] = {}): RecordedDecision {
  const input = guardInputFor({ nowMs: noonMs + n, ...more, plan: { decisionId: `D-${n}`, cooldownMs: 0 } });
  return { plan: input.plan, verdict: decideVerdict(input) };
}

test('reports the verdicts that another policy would have given', () => {
  const asking = policyWith({}, 'replace:rules: [{ id: k, effect: ask, actions: ["*"], why: careful }]');
  expect(replayPolicy([decision(1)], asking, testCluster())).toMatchObject([
    { decisionId: 'D-1', was: 'auto', now: 'ask', rule: 'k', why: verbatimStatement('careful') },
  ]);
});

test.each([
  ['approved', 'auto'],
  ['rejected', 'deny'],
  ['expired', 'deny'],
] as const)('a plan whose request was %s counts as one that asked', (state, effect) => {
  const asking = policyWith({}, 'replace:rules: [{ id: k, effect: ask, actions: ["*"], why: careful }]');
  const answered = decision(1, { policy: asking, approval: testApproval({ state }) });
  expect(answered.verdict.effect).toBe(effect);
  expect(replayPolicy([answered], asking, testCluster())).toMatchObject([{ was: 'ask', now: 'ask' }]);
  expect(replayPolicy([answered], policyWith(), testCluster())).toMatchObject([{ was: 'ask', now: 'auto' }]);
});

test.each([
  ['approved', 'deny'],
  ['rejected', 'ask'],
] as const)('after a plan was %s, a budget of one change gives %s', (state, next) => {
  const policy = policyWith(
    { changeBudget: '{ perTarget: 1 per 30m, perCluster: 9 per 1h }' },
    'replace:rules: [{ id: k, effect: ask, actions: ["*"], why: careful }]',
  );
  const recorded = [decision(1, { policy, approval: testApproval({ state }) }), decision(2)];
  expect(replayPolicy(recorded, policy, testCluster()).map(({ now }) => now)).toEqual(['ask', next]);
});

test('counts budgets by the actions that the replayed policy would have allowed', () => {
  const once = policyWith({ changeBudget: '{ perTarget: 1 per 30m, perCluster: 9 per 1h }' });
  const replayed = replayPolicy([decision(1), decision(2), decision(3)], once, testCluster());
  expect(replayed.map((one) => one.now)).toEqual(['auto', 'deny', 'deny']);
  const never = policyWith({}, 'replace:rules: []');
  expect(replayPolicy([decision(1), decision(2)], never, testCluster()).map((one) => one.rule)).toEqual([
    'default',
    'default',
  ]);
});

test('applies the safety checks recorded at the time, and denies targets that no longer exist', () => {
  const stopped = decision(1, { facts: { stop: 'drill' } });
  expect(replayPolicy([stopped], policyWith(), testCluster())).toMatchObject([
    { was: 'deny', now: 'deny', rule: 'stop' },
  ]);
  const gone = decision(2, { actions: [actionOn('instance.restart', 'worker-6')] });
  const without = testCluster({ instances: testCluster().instances.filter((one) => one.id !== 'worker-6') });
  expect(replayPolicy([gone], policyWith(), without)).toMatchObject([{ now: 'deny', rule: 'knownTargets' }]);
});

const limited = (key: string, text: string) => policyWith({ [key]: text });
const nowOf = (recorded: readonly RecordedDecision[], policy: ReturnType<typeof policyWith>) =>
  replayPolicy(recorded, policy, testCluster()).map(({ now, rule }) => `${now} ${rule}`);

/** A decision whose recorded verdict has only these failed checks. */
function blockedBy(...failedChecks: readonly [name: string, effect: 'ask' | 'deny'][]): RecordedDecision {
  const recorded = decision(1);
  const checks = failedChecks.map(([name, effect]) => ({
    name,
    ok: false,
    effect,
    why: verbatimStatement(`${name} then`),
    code: null,
    retryAfterMs: null,
  }));
  return { ...recorded, verdict: { ...recorded.verdict, checks: [...recorded.verdict.checks.slice(0, 1), ...checks] } };
}

test('only the strictest recorded safety check counts, and other recorded checks are ignored', () => {
  expect(nowOf([blockedBy(['holds', 'ask'], ['paused', 'deny'])], policyWith())).toEqual(['deny paused']);
  expect(nowOf([blockedBy(['holds', 'ask'], ['lease', 'ask'])], policyWith())).toEqual(['ask holds']);
  expect(nowOf([blockedBy(['limits.storm', 'deny'], ['mode', 'ask'])], policyWith())).toEqual(['auto any']);
});

test('the replayed policy decides if it is at least as strict as the recorded safety check', () => {
  const asking = policyWith({}, 'replace:rules: [{ id: k, effect: ask, actions: ["*"], why: careful }]');
  expect(nowOf([blockedBy(['holds', 'ask'])], asking)).toEqual(['ask k']);
  expect(nowOf([blockedBy(['holds', 'ask'])], policyWith({}, 'replace:rules: []'))).toEqual(['deny default']);
});

test('an instance that was down at the time costs no capacity', () => {
  const tight = limited('keepHealthy', '{ worker: 6 }');
  const down = decision(1);
  const recorded = { ...down, plan: { ...down.plan, blastRadius: { ...down.plan.blastRadius, healthyInstances: [] } } };
  expect(nowOf([recorded], tight)).toEqual(['auto any']);
  expect(nowOf([decision(1)], tight)).toEqual(['deny limits.keepHealthy']);
});

test('error budgets are not recorded, so they do not limit a replay', () => {
  expect(nowOf([decision(1)], limited('errorBudget', '{ slo: s, under: "50%" }'))).toEqual(['auto any']);
});

test('only decisions that would have acted enter the history, as successes of the agent', () => {
  const once = limited('changeBudget', '{ perTarget: 1 per 30m, perCluster: 9 per 1h }');
  const held = blockedBy(['holds', 'deny']);
  expect(nowOf([held, decision(2), decision(3)], once)).toEqual([
    'deny holds',
    'auto any',
    'deny limits.changeBudget.perTarget',
  ]);
  const firstTwo = policyWith(
    {},
    `replace:rules:
  - { id: open, effect: auto, actions: [instance.restart], when: 'record.succeeded < 2.0', why: the first two }
`,
  );
  expect(nowOf([decision(1), decision(2), decision(3)], firstTwo)).toEqual(['auto open', 'auto open', 'deny default']);
  const resting = [1, 2].map((n) => ({ ...decision(n), plan: { ...decision(n).plan, cooldownMs: 60_000 } }));
  expect(nowOf(resting, policyWith())).toEqual(['auto any', 'deny cooldown']);
  const free = policyWith({ personQuiet: '1h', breaker: '{ failed: 1, ineffective: 1 }' });
  expect(nowOf([decision(1), decision(2), decision(3)], free)).toEqual(['auto any', 'auto any', 'auto any']);
});
