import { describe, expect, test } from 'vitest';
import { appliedStepsOf, attemptsOf } from '../../../agent/knowledge/attempts.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import type { Plan } from '../../../model/plan.ts';
import { testStep } from '../guard/fixture.ts';
import { commandIn, settingOf, writtenProposal } from '../guard/written-action.ts';
import { ExecutorHarness, type ExecutorHarnessOptions } from './executor-harness.ts';
import { decisionId, scalePlan } from './plans.ts';

const command = commandIn('db-1');
const look = commandIn('db-1', { isReading: true });
const setting = settingOf('db');
const exitsNonZero = { effect: true, answer: 'partial' } as const;
const silent = { effect: true, answer: 'silent' } as const;

function planOf(actions: readonly ActionSpec[]): Plan {
  const undoOf = (action: ActionSpec): ActionSpec | null =>
    action.name === 'setting.change' ? { ...action, params: { ...action.params, restore: 'before' } } : null;
  const steps = actions.map((action, index) => testStep(action, { id: `s${index + 1}`, undo: undoOf(action) }));
  return { ...scalePlan({}), kind: 'proposal', proposal: writtenProposal(actions), steps };
}

function begin(actions: readonly ActionSpec[], options: ExecutorHarnessOptions = {}): ExecutorHarness {
  const harness = new ExecutorHarness({ ...options, plan: planOf(actions) });
  harness.tick();
  harness.begin();
  return harness;
}

/** Each call that was sent, such as `apply s1`. */
const sent = ({ performed }: ExecutorHarness) =>
  performed.flatMap((request) => (request.type === 'act' ? `${request.action.purpose} ${request.action.stepId}` : []));

test('the steps follow each other without a pause', () => {
  const harness = begin([command, command, setting]);
  harness.drain();
  expect(sent(harness)).toEqual(['apply s1', 'apply s2', 'apply s3']);
  expect(harness.run().outcome()?.result).toBe('succeeded');
});

test('a non-zero exit stops the repair, keeps the output, and takes the setting back', () => {
  const harness = begin([setting, command, command], { reactions: { 2: silent } });
  harness.drain();
  harness.answer('D-1.2', { status: 'partial', resumable: true, detail: 'exit 1', evidence: ['syntax error'] });
  expect(harness.run().outcome()).toMatchObject({ result: 'error', undone: 'undone' });
  expect(sent(harness)).toEqual(['apply s1', 'apply s2', 'undo s1']);
  expect(harness.knowledge.decisions.get(decisionId)?.actions.get('D-1.2')?.evidence?.text).toEqual(['syntax error']);
});

test.each([
  ['alone is taken back', [setting], ['apply s1', 'undo s1']],
  ['after a command is taken back', [command, setting], ['apply s1', 'apply s2', 'undo s2']],
  ['before a command is kept', [setting, command], ['apply s1', 'apply s2']],
])('if the repair does not help, a setting %s', (name, actions, calls) => {
  const harness = begin(actions, { expectation: false }).run();
  expect(sent(harness)).toEqual(calls);
  expect(harness.outcome()?.result).toBe('failed');
  expect(harness.outcome()?.why.includes('the setting is kept')).toBe(name.endsWith('kept'));
});

test('a command gets the whole time of its step, and is not sent again after a refusal at its end', () => {
  const harness = begin([command], { reactions: { 1: silent } });
  const context = harness.context.bind(harness);
  harness.context = () => ({ ...context(), approvedUntilMs: Infinity });
  harness.drain();
  expect(harness.run(59_000).calls()).toEqual(['D-1.1 apply intended']);
  harness.answer('D-1.1', { status: 'refused', detail: 'timed out' });
  expect(sent(harness.run())).toEqual(['apply s1']);
  expect(harness.outcome()?.result).toBe('error');
});

test('an unknown result stops the repair, undoes nothing and holds nothing', () => {
  const harness = begin([setting, command, command], { reactions: { 2: silent }, unreadable: [2] }).run();
  expect(sent(harness)).toEqual(['apply s1', 'apply s2']);
  expect(harness.outcome()).toMatchObject({ result: 'error', undone: 'not-needed' });
  expect(harness.controls('held')).toEqual([]);
  expect(harness.notes()).toHaveLength(1);
});

describe('a reading', () => {
  test('runs all of its commands, ends at once, tells nobody and is no attempt', () => {
    const harness = begin([look, look, look], {
      reactions: { 1: exitsNonZero, 2: { effect: false, answer: 'refused' } },
    });
    harness.drain();
    expect(sent(harness)).toEqual(['apply s1', 'apply s2', 'apply s3']);
    expect(harness.outcome()?.result).toBe('inconclusive');
    expect(harness.notes()).toEqual([]);
    expect(attemptsOf(harness.knowledge)).toEqual([]);
    expect(appliedStepsOf(harness.knowledge.decisions.get(decisionId)!)).toEqual([]);
  });

  test('goes on after a command without an answer', () => {
    const harness = begin([look, look], { reactions: { 1: silent }, unreadable: [1] }).run();
    expect([sent(harness), harness.notes()]).toEqual([['apply s1', 'apply s2'], []]);
  });

  test('stops when the guard says so', () => {
    const harness = begin([look, look], { judge: (_, stepId) => (stepId === 's2' ? 'deny' : 'auto') }).run();
    expect([sent(harness), harness.outcome()?.result, harness.notes()]).toEqual([['apply s1'], 'inconclusive', []]);
  });
});

describe.each<[string, ActionSpec[], ExecutorHarnessOptions]>([
  ['a repair that helps', [command, setting, command], {}],
  ['a repair that does not', [setting, command, setting], { expectation: false }],
  ['a repair with a failed command', [setting, command, command], { reactions: { 2: exitsNonZero }, halfDone: [2] }],
  ['an engine that forgets commands', [command, command], { unreadable: [1, 2] }],
  ['a reading', [look, look, look], { reactions: { 2: exitsNonZero }, unreadable: [1, 2, 3] }],
])('%s', (_, actions, options) => {
  test.each(Array.from({ length: 24 }, (_, turn) => turn))(
    'sends no call twice if the agent crashes at turn %i',
    (at) => {
      const whole = sent(begin(actions, options).run());
      const harness = begin(actions, options);
      let turns = 0;
      const crash = new Error('crash');
      harness.beforeTurn = () => {
        if (turns++ === at) throw crash;
      };
      try {
        harness.run();
      } catch (error) {
        if (error !== crash) throw error;
        harness.crash();
      }
      const calls = sent(harness.run());
      expect(calls).toEqual(options.unreadable ? whole.slice(0, calls.length) : whole);
      expect(harness.outcomes()).toHaveLength(1);
    },
  );
});
