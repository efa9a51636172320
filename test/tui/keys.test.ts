import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Approval } from '../../model/plans/approval.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { currentPanels, renderTuiFrame } from '../../tui/view-model/frame.ts';
import { defaultKeymap } from '../../tui/view-model/keymap.ts';
import { reduceCommandResult, reduceKeyPress, reduceSnapshotUpdate } from '../../tui/view-model/reduce.ts';
import { lineText, lineWidth } from '../../tui/view-model/text.ts';
import { currentRoute, initialUiState } from '../../tui/view-model/ui-state.ts';
import { createTestView, pressKeys, recordedUiSnapshot, screenText, withRecords } from './fixture.ts';

const uiSnapshot = recordedUiSnapshot();
const view = createTestView();
const pendingDecision = [...uiSnapshot.knowledge.decisions.values()].findLast(
  ({ approval }) => approval?.state === 'requested',
)!;
const number = pendingDecision.plan.incidentId.slice('INC-'.length);
const toApprove = ['a', 'tab', 'enter'];

function answeredBy(approverId: string, state: Approval['state']): Approval {
  const asked = pendingDecision.approval!;
  const answer = {
    person: { id: approverId, via: 'slack' as const },
    answer: 'approve' as const,
    atMs: uiSnapshot.nowMs,
    reason: null,
  };
  return { ...asked, state, atMs: uiSnapshot.nowMs, answers: [answer] };
}

describe('an approval dialog', () => {
  test('opens on the button that changes nothing, and Enter there sends nothing', () => {
    const opened = pressKeys(['a'], uiSnapshot, view);
    expect(opened.dialog).toMatchObject({ focus: 0, buttons: ['Not now', 'Approve', 'Reject'] });
    expect(reduceKeyPress(opened, 'enter', uiSnapshot, view)).toMatchObject({ ui: { dialog: null }, effect: null });
  });

  test('is approved only by typing the number of the incident', () => {
    const wrong = pressKeys([...toApprove, '9', '9', '9', '9'], uiSnapshot, view);
    const refused = reduceKeyPress(wrong, 'enter', uiSnapshot, view);
    expect(refused.effect).toBeNull();
    expect(refused.ui.dialog?.error).toContain('nothing was sent');
    const right = pressKeys([...toApprove, ...number], uiSnapshot, view);
    expect(reduceKeyPress(right, 'enter', uiSnapshot, view).effect).toEqual({
      type: 'submit',
      command: {
        type: 'answer',
        decisionId: pendingDecision.id,
        planHash: pendingDecision.plan.planHash,
        answer: 'approve',
        reason: null,
      },
    });
  });

  test('is sent once: further keys wait for the answer', () => {
    const sending = pressKeys([...toApprove, ...number, 'enter'], uiSnapshot, view);
    expect(sending.dialog?.isSending).toBe(true);
    expect(reduceKeyPress(sending, 'enter', uiSnapshot, view).effect).toBeNull();
  });

  test('is rejected only with a reason', () => {
    const rejecting = ['x', 'tab', 'enter'];
    expect(reduceKeyPress(pressKeys(rejecting, uiSnapshot, view), 'enter', uiSnapshot, view).effect).toBeNull();
    const withReason = pressKeys([...rejecting, ...'wait'], uiSnapshot, view);
    expect(reduceKeyPress(withReason, 'enter', uiSnapshot, view).effect).toMatchObject({
      command: { answer: 'deny', reason: 'wait' },
    });
  });

  test('treats q and screen shortcuts as text or ignores them', () => {
    const opened = pressKeys(['a'], uiSnapshot, view);
    for (const key of ['q', '1', 'P', 'f', '?']) {
      const { ui, effect } = reduceKeyPress(opened, key, uiSnapshot, view);
      expect(effect).toBeNull();
      expect(ui.dialog).toEqual(opened.dialog);
    }
    expect(pressKeys([...toApprove, 'q'], uiSnapshot, view).dialog?.typing?.text).toBe('q');
  });

  test('closes on the next refresh if another operator answered, and names them', () => {
    const later = withRecords(uiSnapshot, [answeredBy('slack:U012AB', 'approved')]);
    const ui = reduceSnapshotUpdate(pressKeys(toApprove, uiSnapshot, view), later);
    expect(ui.dialog).toBeNull();
    expect(screenText(later, ui, view)).toContain(`${pendingDecision.id} was approved by slack:U012AB in slack`);
  });

  test('closes if its plan changes', () => {
    const later = withRecords(uiSnapshot, [{ ...pendingDecision.approval!, planHash: 'f'.repeat(64) }]);
    expect(reduceSnapshotUpdate(pressKeys(toApprove, uiSnapshot, view), later).dialog).toBeNull();
  });

  test('returns to "Not now" and shows the reason if the daemon refuses', () => {
    const sending = pressKeys([...toApprove, ...number, 'enter'], uiSnapshot, view);
    const refused = reduceCommandResult(sending, { ok: false, code: 'X', message: 'not your turn', hint: null });
    expect(refused.dialog).toMatchObject({ focus: 0, typing: null, isSending: false, error: 'not your turn' });
  });
});

test('no single key outside of a dialog sends anything', () => {
  for (const { keys } of defaultKeymap) {
    for (const key of keys)
      expect(reduceKeyPress(initialUiState(), key, uiSnapshot, view).effect?.type).not.toBe('submit');
  }
});

test('a read-only screen opens no dialog and shows no keys that act', () => {
  const readOnly = createTestView({ isReadOnly: true });
  for (const key of ['a', 'x', 'P', 'o']) expect(pressKeys([key], uiSnapshot, readOnly).dialog).toBeNull();
  expect(screenText(uiSnapshot, pressKeys(['?'], uiSnapshot, readOnly), readOnly)).not.toContain('ACT');
});

describe('a selection', () => {
  test('stays with its row when the order changes', () => {
    const chosen = pressKeys(['I', 'j'], uiSnapshot, view);
    const before = currentPanels(uiSnapshot, chosen, view).find((panel) => panel.isFocused)!;
    const sorted = pressKeys(['s'], uiSnapshot, view, chosen);
    const after = currentPanels(uiSnapshot, sorted, view).find((panel) => panel.isFocused)!;
    expect(after.rows.map((row) => row.id)).not.toEqual(before.rows.map((row) => row.id));
    expect(after.selected).toBe(before.selected);
  });
});

describe('a filter', () => {
  const idsAfter = (text: string) => {
    const ui = pressKeys(
      ['I', '/', ...[...text].map((key) => (key === ' ' ? 'space' : key)), 'enter'],
      uiSnapshot,
      view,
    );
    return currentPanels(uiSnapshot, ui, view)
      .find(({ panel }) => panel.key === 'incidents')!
      .rows.map((row) => row.id);
  };
  const all = idsAfter('');

  test('keeps rows with the text, and drops them when it is inverted', () => {
    const matching = idsAfter('worker-2');
    expect(matching).toHaveLength(1);
    expect(idsAfter('!worker-2').toSorted()).toEqual(all.filter((id) => !matching.includes(id)).toSorted());
  });

  test('filters one column by name, including numeric comparisons', () => {
    expect(idsAfter('state:resolved')).toHaveLength(2);
    expect(idsAfter('sev:<4')).toHaveLength(2);
    expect(idsAfter('sev:>3 worker-5')).toHaveLength(1);
  });
});

test('history goes back and forward between screens', () => {
  const there = pressKeys(['3', '5', '['], uiSnapshot, view);
  expect(currentRoute(there).screen).toBe('forecast');
  expect(currentRoute(pressKeys([']'], uiSnapshot, view, there)).screen).toBe('audit');
});

test('no screen is ever higher than the terminal less one row, or wider', async () => {
  const keys = [...defaultKeymap.flatMap((entry) => entry.keys), 'z', '0', '7'];
  await fc.assert(
    fc.property(
      fc.integer({ min: 20, max: 200 }),
      fc.integer({ min: 3, max: 70 }),
      fc.array(fc.constantFrom(...keys), { maxLength: 12 }),
      fc.boolean(),
      fc.boolean(),
      (columns, rows, pressed, isAscii, isPlain) => {
        const small = createTestView({ columns, rows, isAscii, isPlain });
        const lines = renderTuiFrame(uiSnapshot, pressKeys(pressed, uiSnapshot, small), small);
        expect(lines.length).toBeLessThanOrEqual(Math.max(1, rows - 1));
        for (const line of lines) expect(lineWidth(line)).toBeLessThanOrEqual(columns);
      },
    ),
    { numRuns: 60 },
  );
});

test('the ASCII screens hold nothing but ASCII', () => {
  const ascii = createTestView({ isAscii: true });
  for (const key of ['1', '2', '3', '4', '5', '6', '7', 'a']) {
    expect(screenText(uiSnapshot, pressKeys([key], uiSnapshot, ascii), ascii)).toMatch(/^[\x20-\x7e\n]*$/);
  }
});

test('names in wide characters and with escapes keep columns straight and the terminal safe', () => {
  const incident = { ...[...uiSnapshot.knowledge.incidents.values()][0]!, id: 'INC-0099' as const, resolvedAtMs: null };
  const hostile = {
    ...incident,
    entity: { kind: 'instance' as const, id: '作業員\u001b[31m\u202e1' },
    title: verbatimStatement('漢字'),
  };
  const later = withRecords(uiSnapshot, [hostile]);
  const plain = screenText(later, initialUiState(), view);
  for (const unsafe of ['\u001b', '\u202e']) expect(plain).not.toContain(unsafe);
  const rows = renderTuiFrame(later, pressKeys(['I'], later, view), view).filter((line) =>
    /00(99|02)/.test(lineText(line).slice(0, 12)),
  );
  expect(rows).toHaveLength(2);
  const starts = rows.map((line) => {
    const at = line.findIndex((part) => /^(open|planned|acting|verifying|resolved)\s/.test(part.text));
    return lineWidth(line.slice(0, at));
  });
  expect(starts[0]).toBe(starts[1]);
});

describe('a command after the colon', () => {
  test(':override offers nothing if no override would help', () => {
    expect(pressKeys(['a', 'esc', ':', ...'override', 'enter'], uiSnapshot, view).dialog?.buttons).toEqual(['Not now']);
  });

  test(':policy opens the matrix, narrowed to a name', () => {
    const { history, filter } = pressKeys([':', ...'policy worker', 'enter'], uiSnapshot, view);
    expect([history.at(-1)?.screen, filter.policy]).toEqual(['policy', 'worker']);
  });

  test(':override opens its dialog and sends the override with a reason', () => {
    const liftable = structuredClone(uiSnapshot);
    Object.assign(liftable.knowledge.decisions.get(pendingDecision.id)!.verdict!, { canBeOverridden: true });
    const asked = pressKeys(['a', 'esc', ':', ...'override', 'enter'], liftable, view);
    expect(asked).toMatchObject({
      typed: null,
      dialog: { kind: 'override', buttons: ['Not now', 'Override for 30 min'] },
    });
    const sent = reduceKeyPress(
      pressKeys(['a', 'esc', ':', ...'override', 'enter', 'tab', 'enter', ...'real'], liftable, view),
      'enter',
      liftable,
      view,
    );
    const lift = { forMs: 1_800_000, why: 'real' };
    expect(sent.effect).toEqual({
      type: 'submit',
      command: { type: 'override', incidentId: pendingDecision.plan.incidentId, lift },
    });
  });

  test(':feedback applies to the selected incident', () => {
    const typed = pressKeys(
      ['a', 'esc', ':', ...'feedback', 'enter', 'tab', 'tab', 'enter', ...'no'],
      uiSnapshot,
      view,
    );
    expect(reduceKeyPress(typed, 'enter', uiSnapshot, view).effect).toMatchObject({
      command: { type: 'feedback', incidentId: pendingDecision.plan.incidentId, says: 'wrong-cause', why: 'no' },
    });
  });

  test('an unknown command shows a notice, and Esc cancels the input', () => {
    expect(pressKeys([':', ...'fly', 'enter'], uiSnapshot, view)).toMatchObject({
      typed: null,
      notice: 'there is no :fly; ? lists the commands',
    });
    expect(pressKeys([':', 'm', 'esc'], uiSnapshot, view)).toMatchObject({ typed: null, dialog: null });
    expect(currentRoute(pressKeys([':', ...'map', 'enter'], uiSnapshot, view)).screen).toBe('map');
  });

  test('cannot act in read-only mode', () => {
    const readOnly = createTestView({ isReadOnly: true });
    expect(pressKeys([':', ...'override', 'enter'], uiSnapshot, readOnly)).toMatchObject({
      dialog: null,
      notice: 'this screen is read-only',
    });
  });
});
