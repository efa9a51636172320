import { expect, test } from 'vitest';
import { noIncident } from '../../model/entity.ts';
import { reduceKeyPress } from '../../tui/view-model/reduce.ts';
import { outstandingSection } from '../../web/screens/outstanding.ts';
import type { WebScreenProps } from '../../web/screens/screen.ts';
import { recordsOf, scale } from '../agent/give-back/journal.ts';
import { noonMs, planFor, testApproval } from '../agent/guard/fixture.ts';
import { createTestView, pressKeys, recordedUiSnapshot, screenText, withRecords } from './fixture.ts';

const snapshot = withRecords({ ...recordedUiSnapshot(), rows: [], nowMs: noonMs }, [
  ...recordsOf({ spec: scale(8), undo: scale(4), isOld: true }),
  planFor([scale(4)], undefined, { kind: 'give-back', decisionId: 'D-2', incidentId: noIncident }),
  testApproval({ id: 'D-2', incidentId: noIncident, state: 'requested', answers: [] }),
]);
const view = createTestView();

test('both UIs list an outstanding change', () => {
  const text = screenText(snapshot, pressKeys([], snapshot, view), view);
  expect(text).toMatch(/OUTSTANDING CHANGES \(1\)[\s\S]*worker to 8/);
  expect(JSON.stringify(outstandingSection(snapshot as unknown as WebScreenProps))).toMatch(
    /outstanding\/adopt.*D-1:worker/,
  );
});

test('a request without an incident is answered from the overview', () => {
  expect(pressKeys(['a'], snapshot, view).dialog?.question?.decisionId).toBe('D-2');
});

test('A adopts the selected change', () => {
  const typed = pressKeys(['tab', 'tab', 'tab', 'A', 'tab', 'enter', ...'keep'], snapshot, view);
  expect(reduceKeyPress(typed, 'enter', snapshot, view).effect).toMatchObject({
    command: { type: 'adopt-change', change: 'D-1:worker', why: 'keep' },
  });
});
