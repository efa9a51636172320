import { expect, test } from 'vitest';
import type { Plan } from '../../model/plan.ts';
import { reduceKeyPress } from '../../tui/view-model/reduce.ts';
import { initialUiState } from '../../tui/view-model/ui-state.ts';
import { openAnswer } from '../../tui/view-model/writes.ts';
import { startMs } from '../views/records.ts';
import { commandStep, longPlan, writtenHash, writtenPlan, writtenRecords } from '../views/written-records.ts';
import { createTestView, pressKeys, recordedUiSnapshot, screenText, withRecords } from './fixture.ts';

const small = createTestView({ columns: 80, rows: 24, isProduction: true });

function open(plan: Plan, view = small) {
  const snapshot = withRecords({ ...recordedUiSnapshot(), rows: [], nowMs: startMs + 60_000 }, writtenRecords(plan));
  let ui = openAnswer(initialUiState(), 'D-1', 'approve', snapshot);
  return {
    text: () => screenText(snapshot, ui, view),
    press(...keys: string[]) {
      ui = pressKeys(keys, snapshot, view, ui);
    },
    /** What the keys of an approval send. */
    approve: (shown = view) =>
      reduceKeyPress(pressKeys(['tab', 'enter', '1'], snapshot, shown, ui), 'enter', snapshot, shown).effect,
  };
}

const approval = { command: { answer: 'approve', planHash: writtenHash } };

test('a repair that fits on the screen can be approved at once, and no character of it is replaced', () => {
  const dialog = open(
    writtenPlan([commandStep('echo  a → b')]),
    createTestView({ columns: 80, rows: 24, isAscii: true }),
  );
  expect(dialog.text()).toContain('| echo  a → b');
  expect(dialog.approve()).toMatchObject(approval);
});

test.each([small, { ...small, isPlain: true }, createTestView({ columns: 60, rows: 15 })])(
  'a long repair can be approved only after its last row was on the screen',
  (view) => {
    const dialog = open(longPlan(), view);
    let seen = dialog.text();
    while (!dialog.text().includes('Purpose of step 4')) {
      expect(dialog.approve()).toBeNull();
      dialog.press('end', 'G', 'space');
      seen += dialog.text();
    }
    for (const step of [1, 2, 3, 4]) expect(seen).toContain(`end-of-step-${step}`);
    expect(dialog.text()).toContain('Approve');
    dialog.press('pageup');
    expect(dialog.approve()).toMatchObject(approval);
  },
);

test('what was read in another size of the terminal, or in one that shows nothing, does not count', () => {
  const dialog = open(longPlan());
  dialog.press(...Array<string>(9).fill('space'));
  expect(dialog.approve(createTestView({ columns: 70, rows: 24 }))).toBeNull();
  expect(open(writtenPlan(), createTestView({ columns: 50, rows: 200 })).approve()).toBeNull();
});
