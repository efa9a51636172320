import { describe, expect, test } from 'vitest';
import { abandonExecution } from '../../../agent/execute/executor.ts';
import { followUpUnansweredCalls } from '../../../agent/execute/late-responses.ts';
import type { PlanStep } from '../../../model/plan.ts';
import { statement } from '../../../model/statement.ts';
import { actionOn } from '../guard/fixture.ts';
import { decisionId } from './plans.ts';
import { about, detail, planOf, reads, reason, SteppedExecution, startMs, startStep } from './stepped-execution.ts';

const twoSteps = () => new SteppedExecution(planOf([{}, {}]));
const resumedUndo = statement('taken-up-while-undone');

test('a restart leaves alone the plans that have not acted, have ended, or are running', () => {
  const running = twoSteps().facts();
  expect(running.executions.resumed).toBe(false);
  for (const run of [
    twoSteps().restart(),
    twoSteps().succeed(2).poll(10_000).restart(),
    running.restart(running.executions),
  ])
    expect([run.last, run.executions.resumed]).toEqual([{ records: [], requests: [] }, true]);
});

test('a plan continues with its next step and call number, or with verification', () => {
  const long = new SteppedExecution(planOf(new Array(12).fill({}))).succeed(11);
  expect(long.restart().facts().last.requests).toMatchObject([
    { action: { id: 'D-1.12', stepId: 's12', purpose: 'apply' } },
  ]);
  long.answer('ok').at(5_000).restart();
  expect([long.poll(9_999).outcome, long.poll(10_000).outcome]).toMatchObject([null, { result: 'succeeded' }]);
});

test('an unsettled call is read back with the time of its intent, and counts only if it took effect', () => {
  const run = twoSteps().facts().at(500).answer('unknown').at(900).restart();
  expect(run.last.requests).toMatchObject([{ type: 'read-back', action: { id: 'D-1.1', atMs: startMs } }]);
  expect(run.answer('refused').outcome).toMatchObject({ result: 'error', undone: 'not-needed' });
});

test.each([
  [false, []],
  [true, ['notify']],
])('a call that the plan had moved on from is read back too (plan ended: %s)', (hasEnded, asks) => {
  const run = new SteppedExecution(planOf([startStep('a'), startStep('b')])).succeed();
  if (hasEnded) run.poll(10_000);
  expect(run.restart().last.requests).toMatchObject([{ type: 'read-back', action: { id: 'D-1.1', atMs: startMs } }]);
  expect([9_999, 10_000].map((ms) => followUpUnansweredCalls(run.executions, run.context.nowMs + ms).length)).toEqual([
    0, 1,
  ]);
  expect(run.answer('ok', {}, 'D-1.1').asks).toEqual(asks);
});

test.each([
  ['refused', 'STEP_REFUSED', ['undo s1']],
  ['partial', 'STEP_PARTIAL', ['undo s2', 'undo s1']],
] as const)('a plan whose last call was %s is undone', (status, code, undone) => {
  const failed = () => twoSteps().succeed().facts().answer(status);
  const run = failed().restart().succeed(undone.length);
  expect([run.sent.slice(2), run.outcome]).toMatchObject([
    undone,
    { result: 'error', undone: 'undone', why: reason(code, about('s2')) },
  ]);
  expect(failed().facts().restart().answer('ok').succeed().outcome).toMatchObject({
    result: 'error',
    why: resumedUndo,
  });
});

test('an undo continues with the steps that are left', () => {
  const run = twoSteps().succeed(2).given(reads(false)).poll(60_000).succeed().restart().succeed();
  expect([run.sent.slice(2), run.outcome]).toMatchObject([
    ['undo s2', 'undo s1'],
    { result: 'failed', undone: 'undone', why: resumedUndo },
  ]);
});

test('an undo that was interrupted between two replicas goes on', () => {
  const run = twoSteps()
    .succeed(2)
    .given(reads(false))
    .poll(60_000)
    .facts()
    .answer('partial', { resumable: true })
    .restart()
    .succeed(2);
  expect(run.sent.slice(2)).toEqual(['undo s2', 'undo s2', 'undo s1']);
  expect(run.outcome).toMatchObject({ result: 'failed', undone: 'undone' });
});

test('a step that was interrupted between two replicas goes on', () => {
  const run = twoSteps().facts().answer('partial', { resumable: true }).restart().facts();
  expect(run.sent).toEqual(['apply s1', 'apply s1']);
});

test('a call that is still being finished outlasts its step, for an hour at most', () => {
  const run = twoSteps().facts().answer('unknown');
  for (const minutes of [1, 2, 3, 59]) run.at(minutes * 60_000).answer('unknown', { isInProgress: true });
  expect(run.phase).toBe('reading-back');
  expect(run.at(61 * 60_000).answer('unknown', { isInProgress: true }).outcome).toMatchObject({ result: 'error' });
});

test('only a restart that is half done is finished', () => {
  const next = (status: 'ok' | 'partial' | 'refused') =>
    new SteppedExecution(planOf([{}, { action: actionOn('instance.restart', 'a'), undo: null }, {}]))
      .succeed()
      .facts()
      .answer('unknown')
      .answer(status)
      .restart()
      .facts();
  expect([next('ok'), next('partial'), next('refused')].map(({ sent }) => sent[2])).toEqual([
    'apply s3',
    'finish s2',
    'undo s1',
  ]);
  expect(next('partial').answer('ok').restart().facts().sent[3]).toBe('apply s3');
});

describe('a temporary change that was being undone', () => {
  const temporary = (steps: Partial<PlanStep>[] = [{}, {}, {}]) =>
    new SteppedExecution(planOf(steps, {}, { afterwards: 'undo' }));
  const resumed = (run: SteppedExecution) => run.succeed().restart().succeed(2).outcome;

  test.each([
    [true, 64_999, 'succeeded'],
    [false, 65_000, 'failed'],
  ])('after reading %s at %i ms has %s', (value, ms, result) => {
    expect(resumed(temporary().succeed(2).at(5_000).succeed().given(reads(value)).poll(ms))).toMatchObject({
      result,
      why: resumedUndo,
    });
  });

  test.each(['partial', 'refused'] as const)('after a %s call has not succeeded', (status) => {
    expect(resumed(temporary().succeed(2).facts().answer(status))).toMatchObject({ result: 'error' });
  });
});

test('an undo before the deadline is no success for a lasting change', () => {
  for (const [applied, result] of [
    [1, 'error'],
    [2, 'failed'],
  ] as const) {
    const run = twoSteps().succeed(applied);
    abandonExecution(run.executions, decisionId, { result, why: detail });
    expect(run.tick(1).facts().restart().answer('ok').succeed().outcome).toMatchObject({ result });
  }
});

test.each([
  [true, 10_000, 'succeeded'],
  [false, 60_000, 'failed'],
])('a skipped step does not change the result of a resumed undo (reading %s at %i ms)', (value, ms, result) => {
  const run = new SteppedExecution(planOf([{}, { onlyIf: 'needed' }, {}], {}, { afterwards: 'undo' }), reads(false));
  run.succeed().facts().succeed().given(reads(value)).poll(ms).succeed().restart().succeed();
  expect([run.sent, run.outcome]).toMatchObject([['apply s1', 'apply s3', 'undo s3', 'undo s1'], { result }]);
});
