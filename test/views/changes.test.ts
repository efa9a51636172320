import { expect, test } from 'vitest';
import { undoPlanParts } from '../../agent/plan/undo/undo-plan.ts';
import type { RecordedChange } from '../../model/changes/recorded-change.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { changeSetLines, changeSetsView, undoneChangeLines } from '../../views/changes.ts';
import { planTitle } from '../../views/situation/titles.ts';
import { noonMs, testCluster } from '../agent/guard/fixture.ts';
import { recordedChange } from '../agent/recorded-change.ts';

const view = (recordedChanges: RecordedChange[], reader: object = {}) =>
  changeSetsView({ changesMade: new Map() }, testCluster({ recordedChanges }), {
    nowMs: noonMs,
    seesValues: true,
    ...reader,
  });

const change = recordedChange('worker');

test('a set has its author, its time, each diff and its undo, newest first', () => {
  const sets = view([change, recordedChange('gateway', { setId: 'CS-2', atMs: noonMs })]);
  expect(sets.map(({ id }) => id)).toEqual(['CS-2', 'CS-1']);
  expect(changeSetLines(sets[1]!)).toEqual([
    expect.stringMatching(/^CS-1 {2}2026-01-07T10:59:00.* kubectl$/),
    '  Deployment worker updated',
    '    @@ env.PORT',
    '    - "8025"',
    '    + "8026"',
    '  undo: homeostat change undo CS-1',
  ]);
});

test('a reader without the scope logs gets no values, and a missing opt-in is named', () => {
  expect(view([{ ...change, protection: verbatimStatement('TLS') }], { seesValues: false })).toMatchObject([
    { objects: [{ diff: '@@ env.PORT' }], undoable: false, whyNot: expect.stringContaining('undoProtections') },
  ]);
});

test('the values of a reported change also need the scope logs', () => {
  const entity = { kind: 'workload', id: 'worker' };
  const reported = { id: 'R-1', atMs: noonMs, by: 'ci', entity, what: 'port', from: '80', to: '81', trust: 'reported' };
  const diffFor = (seesValues: boolean) =>
    changeSetsView({ changesMade: new Map([['R-1', reported as never]]) }, null, { nowMs: noonMs, seesValues })[0]
      ?.objects[0]?.diff;
  expect(diffFor(true)).toContain('81');
  expect(diffFor(false)).toBe('@@ port');
});

test('what cancels out is no change', () => {
  const atMs = change.atMs + 5_000;
  expect(
    view([
      { ...change, id: 'C-back', atMs, traits: ['takes-back'] },
      { ...change, ended: { how: 'taken-back', atMs } },
    ]),
  ).toEqual([]);
});

test.each([
  ['spec.template.spec.containers[name=app].env[name=DB].value', 'DB'],
  ['data["nginx.conf"]', 'nginx.conf'],
  ['environment.MAILER_URL', 'MAILER_URL'],
])('the title of an undo names the setting of %s', (path, name) => {
  const plan = undoPlanParts([{ ...change, fields: [{ path, before: '1', after: '2' }] }]);
  expect(planTitle(plan)).toBe(`Undo the change of ${name} in worker`);
});

test('the diff on a card is what the undo writes', () => {
  expect(undoneChangeLines([change]).slice(1)).toEqual(['@@ env.PORT', '- "8026"', '+ "8025"']);
});
