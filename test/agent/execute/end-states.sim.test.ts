import { describe, expect, test } from 'vitest';
import { endStateViolation, failedReactions, failureMatrix, runPlanToEnd } from './end-states.ts';

describe.each([1, 2, 3])('a plan of %i steps', (steps) => {
  test('ends undone, fully applied, or quarantined with a page, whichever call or undo fails', () => {
    const wrong: string[] = [];
    let runs = 0;
    for (const { name, options } of failureMatrix(steps)) {
      runs += 1;
      const ending = endStateViolation(runPlanToEnd(options));
      if (ending !== null) wrong.push(`${name}: ${ending}`);
    }
    expect(runs).toBeGreaterThan(30);
    expect(wrong).toEqual([]);
  });
});

describe('a crash before any turn', () => {
  const plans = [
    ['works', {}],
    ...Object.entries(failedReactions).map(([how, reaction]) => [how, { 2: reaction }] as const),
  ] as const;

  test.each(plans)(
    'leaves a valid end state with any verification result, if the second call is: %s',
    (_how, reaction) => {
      const wrong: string[] = [];
      for (const expectation of [true, false, null]) {
        for (let crashAt = 1; ; crashAt += 1) {
          const lab = runPlanToEnd({ steps: 3, expectation, reactions: reaction }, crashAt);
          const ending = endStateViolation(lab);
          if (ending !== null) wrong.push(`crash before turn ${crashAt}, expectation ${expectation}: ${ending}`);
          if (lab.crashes === 0) break;
        }
      }
      expect(wrong).toEqual([]);
    },
  );
});
