import { describe, expect, test, vi } from 'vitest';
import { createExecutions } from '../../../agent/execute/execution.ts';
import { beginExecution } from '../../../agent/execute/executor.ts';
import type { Action } from '../../../model/action.ts';
import { nodeLaunchFailureCauses } from '../../../model/capacity/node-group.ts';
import type { Plan, PlanStep } from '../../../model/plan.ts';
import { statement } from '../../../model/statement.ts';
import type { Verdict } from '../../../model/verdict.ts';
import { actionOn } from '../guard/fixture.ts';
import { decisionId, scaleAction, scriptedVerdict } from './plans.ts';
import { about, detail, planOf, proposal, reads, reason, SteppedExecution, startStep } from './stepped-execution.ts';

const restart = { action: actionOn('instance.restart', 'a'), undo: null };
const denies = (retryAfterMs: number | null, more: Partial<Verdict> = {}) => ({
  checkGuard: () => ({ ...scriptedVerdict('deny', retryAfterMs), ...more }),
});

describe('starting a plan', () => {
  test('reads each target and predicted entity once, from the integrations that will act', () => {
    const plan = planOf([{}, { predict: null }, { action: scaleAction('w1', 3) }]);
    const run = new SteppedExecution(plan, {
      addressOf: ({ target }) => ({ integration: target.id === 'w1' ? 'lab' : null, generation: null }),
    });
    const entities = [
      { kind: 'workload', id: 'w1' },
      { kind: 'workload', id: 'w2' },
      { kind: 'queue', id: 'orders' },
    ];
    expect(run.requests).toEqual([{ type: 'read-facts', decisionId, entities, needed: ['lab'], timeoutMs: 5_000 }]);
    expect([run.executions.plans(), run.executions.has('D-1'), run.executions.has('D-2')]).toEqual([
      [plan],
      true,
      false,
    ]);
  });

  test('does nothing if it is running already, or is not allowed', () => {
    const { executions, context } = new SteppedExecution();
    const nothing = { records: [], requests: [] };
    expect(beginExecution(executions, planOf(), scriptedVerdict('auto'), context)).toEqual(nothing);
    for (const effect of ['ask', 'deny'] as const)
      expect(beginExecution(createExecutions(), planOf(), scriptedVerdict(effect), context)).toEqual(nothing);
  });

  test('gives up after three reads of facts, 2 s apart', () => {
    const run = new SteppedExecution().facts(false);
    expect([run.tick(1_999).asks, run.tick(2_000).asks]).toEqual([[], ['read-facts']]);
    expect(run.facts(false).tick(4_000).outcome).toBeNull();
    expect(run.facts(false).outcome).toMatchObject({
      result: 'error',
      why: reason('GUARD_FACTS_NOT_FRESH', statement('source-did-not-answer')),
    });
  });

  test('tries again 2 s after it found the lease lost', () => {
    const run = new SteppedExecution().given({ epoch: null }).facts().given({ epoch: 2 });
    expect([run.poll(1_999).sent, run.poll(2_000).sent]).toEqual([[], ['apply s1']]);
  });

  test.each([
    [false, 'PLAN_CHECK_FAILED'],
    [null, 'PLAN_CHECK_UNKNOWN'],
  ] as const)("ends if any step's precondition is %s", (value, code) => {
    const run = new SteppedExecution(planOf([{}, { checks: ['down'] }]), reads(value)).facts();
    expect([run.sent, run.asks, run.outcome]).toMatchObject([
      [],
      [],
      { result: 'error', undone: 'not-needed', why: reason(code, about('w2')) },
    ]);
  });
});

describe('a call', () => {
  test.each([
    [15_000, 15_000],
    [90_000, 20_000],
  ])('of a step of %i ms has %i ms, and is read back a second later', (timeoutMs, callMs) => {
    const run = new SteppedExecution(planOf([{ timeoutMs }])).facts();
    expect(run.last.requests).toMatchObject([{ timeoutMs: callMs, action: { undo: scaleAction('w1', 1) } }]);
    expect([run.tick(callMs + 999).asks, run.tick(callMs + 1_000).asks]).toEqual([[], ['read-back']]);
    expect(run.last.records).toMatchObject([{ state: 'unknown', ok: null, detail: statement('no-answer-in-time') }]);
  });

  test.each([
    ['refused', 'refused', 'STEP_REFUSED'],
    ['partial', 'answered', 'STEP_PARTIAL'],
  ] as const)('that is %s is recorded with its cause, and ends the plan', (status, state, code) => {
    const [cause] = nodeLaunchFailureCauses;
    const run = new SteppedExecution(planOf([{ undo: null }])).facts().answer(status, { cause, detail: 'as scripted' });
    expect(run.last.records).toMatchObject([
      { state, ok: false, detail, launchCause: cause },
      { result: 'error', why: reason(code, about('s1')) },
    ]);
  });

  test('that succeeds records its evidence, redacted and cut to size', () => {
    const recorded = (more: object) => new SteppedExecution().facts().answer('ok', more).last.records[0] as Action;
    const textOf = (evidence: string[]) => recorded({ evidence }).evidence?.text;
    const lines = (count: number) => new Array(count).fill('a');
    expect(recorded({})).toMatchObject({ state: 'answered', ok: true });
    expect(recorded({ cause: undefined })).not.toHaveProperty('launchCause');
    expect(textOf([`ghp_${'abc1'.repeat(9)}`])).toEqual([expect.not.stringContaining('abc1')]);
    expect(textOf(['a b '.repeat(100)])![0]!.length).toBeLessThanOrEqual(241);
    expect(textOf(lines(160))).toEqual(lines(160));
    expect(textOf(lines(162))).toEqual([...lines(160), '… 2 more lines']);
  });

  test.each([
    [14_999, 'apply s1'],
    [15_000, 'undo s1'],
  ])('that can be continued at %i ms of 15 s is followed by %s', (ms, next) => {
    const run = new SteppedExecution().facts().at(ms).answer('partial', { resumable: true });
    expect(run.last.records).toMatchObject([{ state: 'answered', ok: false }]);
    expect(run.facts().sent).toEqual(['apply s1', next]);
  });

  test('that was continued is undone once', () => {
    const run = new SteppedExecution(planOf(), reads(false)).facts().answer('partial', { resumable: true }).succeed();
    expect(run.poll(60_000).succeed().outcome).toMatchObject({ result: 'failed', undone: 'undone' });
    expect(run.requested('act').at(-1)).toMatchObject({ action: { spec: scaleAction('w1', 1), undo: null } });
  });

  test.each([[[0, 2_000, 15_000]], [[0, 2_000, 14_999, 17_000]], [[15_000, 17_000, 19_000]]])(
    'is read back three times and until its step times out: at %j',
    (times) => {
      const run = new SteppedExecution().facts().at(times[0]!).answer('unknown');
      for (const ms of times.slice(0, -1))
        expect(run.tick(ms).answer('unknown').last).toEqual({ records: [], requests: [] });
      expect(run.tick(times.at(-1)!).answer('unknown').outcome).toMatchObject({
        result: 'error',
        undone: 'undo-failed',
        why: reason('STEP_UNKNOWN', about('s1')),
      });
    },
  );

  test('to undo that cannot be read back keeps the reason for the failure', () => {
    const run = new SteppedExecution(planOf(), reads(false)).succeed().poll(60_000).facts().answer('unknown');
    expect(run.at(80_000).answer('unknown').answer('unknown').answer('unknown').outcome).toMatchObject({
      result: 'failed',
      undone: 'undo-failed',
    });
  });
});

describe('a half-done restart', () => {
  const halfDone = () => new SteppedExecution(planOf([restart, {}])).facts().answer('unknown').answer('partial');

  test('is judged as the undo of a stop, and is finished even if an operator stopped the plan', () => {
    const checkGuard = vi.fn(() => scriptedVerdict('auto'));
    expect(halfDone().last.records).toMatchObject([{ state: 'answered', ok: false }]);
    expect(halfDone().given({ checkGuard }).stop().facts().sent).toEqual(['apply s1', 'finish s1']);
    expect(checkGuard.mock.calls).toMatchObject([
      [{ steps: [{ action: { name: 'instance.stop' }, undo: { name: 'instance.start' } }] }, 'undo', { id: 's1' }],
    ]);
  });

  test('ends the plan without quarantine if its second half fails too', () => {
    const ended = { result: 'error', undone: 'not-needed' };
    expect(halfDone().facts().answer('partial', { resumable: true }).outcome).toMatchObject(ended);
    expect(
      halfDone().facts().at(15_000).answer('unknown').answer('unknown').answer('unknown').answer('unknown').outcome,
    ).toMatchObject(ended);
  });
});

describe('a denial before a step', () => {
  test.each([
    [1, 2_000],
    [15_000, 15_000],
  ])('that lasts %i ms is checked again after %i ms', (retryAfterMs, dueMs) => {
    const run = new SteppedExecution(planOf(), denies(retryAfterMs)).facts();
    expect([run.tick(dueMs - 1).asks, run.tick(dueMs).asks]).toEqual([[], ['read-facts']]);
  });

  test.each([
    ['deny', 15_001],
    ['deny', null],
    ['ask', 1],
  ] as const)('ends the plan: %s for %s ms', (effect, ms) => {
    const why = statement('guard-in-the-way', { effect, step: 's1', rule: 'scale', why: detail });
    expect(new SteppedExecution(planOf(), denies(ms, { effect })).facts().outcome).toMatchObject({
      result: 'error',
      why,
    });
  });

  test('by keepHealthy is waited out only between two calls of the same step', () => {
    const waits = (run: SteppedExecution, rule = 'limits.keepHealthy') =>
      run.given(denies(null, { rule })).facts().facts().outcome === null;
    const sent = () => new SteppedExecution(planOf([{}, {}])).facts();
    expect(waits(sent().answer('partial', { resumable: true }))).toBe(true);
    expect(waits(sent().answer('partial', { resumable: true }), 'holds')).toBe(false);
    expect([new SteppedExecution(), sent().answer('ok'), sent().answer('partial')].map((run) => waits(run))).toEqual([
      false,
      false,
      false,
    ]);
  });
});

describe('a later step', () => {
  const second = (step: Partial<PlanStep>, value: boolean | null, checks = ['down', 'holds']) =>
    new SteppedExecution(planOf([{}, step], { checks }))
      .succeed()
      .given({ evaluate: (text) => ({ value: text === 'holds' || value, why: detail }) })
      .facts();

  test.each([
    [false, 'verifying'],
    [null, 'acting'],
    [true, 'acting'],
  ])('whose condition is %s leads to %s', (value, phase) => {
    expect([second({}, value).phase, second({ onlyIf: 'needed' }, value, []).phase]).toEqual([phase, phase]);
  });

  test('is not skipped if it prepares another, or if the plan itself changed its target', () => {
    expect(second({ until: [] }, false).phase).toBe('acting');
    const run = new SteppedExecution(planOf([{}, {}, { action: scaleAction('w1', 3) }], { checks: ['down'] })).succeed(
      2,
    );
    expect(run.given(reads(false)).facts().sent.at(-1)).toBe('apply s3');
  });

  test('is undone whatever its conditions say by then', () => {
    const run = new SteppedExecution(
      planOf([{ until: ['ready'] }, { onlyIf: 'needed' }], { checks: ['down'] }),
    ).succeed(2);
    expect(run.given(reads(false)).poll(60_000).succeed(2).sent.slice(2)).toEqual(['undo s2', 'undo s1']);
  });

  test.each([
    [false, 'VERIFY_NOT_MET'],
    [null, 'VERIFY_NO_DATA'],
  ] as const)('waits for a preparation that reads %s until that times out', (value, code) => {
    const waiting = () =>
      new SteppedExecution(planOf([{ until: ['ready'], undo: null }, {}]), reads(value)).succeed().facts();
    expect([waiting().asks, waiting().tick(2_000).asks, waiting().poll(14_999).outcome]).toEqual([
      [],
      ['read-facts'],
      null,
    ]);
    expect(waiting().poll(15_000).outcome).toMatchObject({ result: 'failed', why: reason(code, about('s1')) });
  });
});

describe('starts of stopped instances', () => {
  const [a, b] = [startStep('a'), startStep('b')];
  test.each<[string, number, Plan]>([
    ['of any kind', 3, planOf([restart, b, { action: actionOn('instance.reconnect-network', 'c'), undo: null }])],
    ['that return to a target', 2, planOf([a, b, a])],
    ['of one target', 1, planOf([a, a])],
    ['with a condition', 1, planOf([a, { ...b, onlyIf: 'down' }])],
    ['that prepare the next', 1, planOf([{ ...a, until: [] }, b])],
    ['with an inverse', 1, planOf([a, { ...b, undo: actionOn('instance.stop', 'b') }])],
    ['before another action', 1, planOf([a, { undo: null }])],
    ['in a proposal', 1, planOf([a, b], { proposal })],
    ['beside a healthy one', 1, planOf([a, b], { blastRadius: { ...planOf().blastRadius, healthyInstances: ['a'] } })],
  ])('%s are sent %i at once', (_, count, plan) => {
    expect(new SteppedExecution(plan).facts().asks).toEqual(new Array(count).fill('act'));
  });
});
