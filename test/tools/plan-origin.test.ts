import { expect, test } from 'vitest';
import { checkPlanOrigin } from '../../tools/tidy/plan-origin.ts';
import { readSourceFile } from '../../tools/tidy/source-file.ts';

const failuresIn = (folder: string, code: string) => checkPlanOrigin(readSourceFile(`agent/plan/${folder}x.ts`, code));

test.each([
  'draft.move === undefined',
  "last?.plan?.origin === 'model'",
  'plans.filter(({ move }) => move)',
  "'proposal' in plan",
  "plan.playbook === 'move-cpu'",
  "plan.playbook.startsWith('move-')",
  "import { isGenericMitigation as isVague } from '../../model/plan.ts'",
])('%s is rejected in the planner, except in a source', (code) => {
  expect(['', 'vetoes/', 'ranking/', 'sources/'].map((folder) => failuresIn(folder, code).length)).toEqual([
    1, 1, 1, 0,
  ]);
});

test('evidence, effects and the sameness of two plans may be tested anywhere', () => {
  expect(
    failuresIn('vetoes/', "evidence === 'guess' && effect.kind === 'restart' && a.playbook === b.playbook"),
  ).toEqual([]);
});
