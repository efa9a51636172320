import { expect, test } from 'vitest';
import { Lab, type LabOptions, works } from './lab.ts';
import { planOf } from './plans.ts';

/** Three steps, of which the last waits for the second. */
function labOf(options: { expectation: boolean | null } & LabOptions): Lab {
  const plan = planOf({ steps: 3 });
  const steps = plan.steps.map((step, index) => (index === 1 ? { ...step, until: ['ready(target)'] } : step));
  const lab = new Lab(Object.assign(options, { plan: { ...plan, steps } }));
  lab.begin();
  return lab;
}

const sent = (lab: Lab) =>
  lab
    .records()
    .flatMap((one) => (one.type === 'action' && one.state === 'intended' ? `${one.purpose} ${one.stepId}` : []));

test.each([false, true])('a step waits until the one before has had its effect (agent restarted: %s)', (crashes) => {
  const options = { expectation: false };
  const lab = labOf(options).run(8_000);
  if (crashes) lab.crash();
  expect(sent(lab.run(4_000))).toEqual(['apply scale-w1', 'apply scale-w2']);
  options.expectation = true;
  expect(lab.run().outcome()).toMatchObject({ result: 'succeeded' });
  expect(sent(lab)).toEqual(['apply scale-w1', 'apply scale-w2', 'apply scale-w3']);
});

test.each([false, null])(
  'where that stays %s, the rest is not begun and the plan is undone in reverse',
  (expectation) => {
    const lab = labOf({ expectation }).run();
    expect(lab.outcome()).toMatchObject({ result: 'failed', undone: 'undone' });
    expect(sent(lab)).toEqual(['apply scale-w1', 'apply scale-w2', 'undo scale-w2', 'undo scale-w1']);
  },
);

test('the guard is asked again after the wait', () => {
  const lab = labOf({ expectation: true, judge: (_, stepId) => (stepId === 'scale-w3' ? 'deny' : 'auto') }).run();
  expect(sent(lab)).toEqual(['apply scale-w1', 'apply scale-w2', 'undo scale-w2', 'undo scale-w1']);
});

function resumed(options: LabOptions): Lab {
  const lab = new Lab({ ...options, reactions: { 1: { ...works, answer: 'silent' } } });
  lab.begin();
  lab.run(2_000).answer('D-1.1', { status: 'partial', detail: '2 of 6 are left', resumable: true });
  return lab.run();
}

test('a call that did a part and can be resumed is sent again', () => {
  const lab = resumed({});
  expect(sent(lab)).toEqual(['apply scale-w1', 'apply scale-w1']);
  expect(lab.outcome()).toMatchObject({ result: 'succeeded' });
});

test('where the guard then denies the rest, the part is undone', () => {
  let verdicts = 0;
  const lab = resumed({ judge: (purpose) => (purpose === 'apply' && ++verdicts > 1 ? 'deny' : 'auto') });
  expect(sent(lab)).toEqual(['apply scale-w1', 'undo scale-w1']);
});
