import { describe, expect, test } from 'vitest';
import { reduceKeyPress, reduceSnapshotUpdate } from '../../tui/view-model/reduce.ts';
import type { DemoStage } from '../../tui/view-model/ui-snapshot.ts';
import { currentRoute, type UiState } from '../../tui/view-model/ui-state.ts';
import { situationOf } from '../../views/situation/situation.ts';
import { playNight } from '../views/bad-night.ts';
import { createTestView, FakeUiSource, largeUiSnapshot, pressKeys, recordedUiSnapshot } from './fixture.ts';
import { nightSource, tuiSession } from './session.ts';

const small = createTestView({ columns: 80, rows: 24 });
const night = await playNight('outage', 4.5);
const live = nightSource(night);
const day = recordedUiSnapshot();

async function opened(keys: string, source = live, view = small) {
  const tui = tuiSession(source, view);
  await tui.type(keys);
  return tui;
}

describe('with a hung broker', () => {
  test('the first screen has the impact, the cause and the next step', async () => {
    const { headline, causes, steps } = situationOf(night.api);
    const text = (await opened('')).text();
    for (const part of [headline, causes[0]!.title, steps[0]!.title]) expect(text).toContain(part);
  });

  test('the card folds the checks that passed', async () => {
    expect((await opened('\n')).text()).not.toContain('lease');
    expect((await opened('\nc')).text()).toContain('lease');
  });

  test('the dialog of x cannot approve', async () => {
    expect((await opened('x\t\n')).ui().dialog).toMatchObject({
      buttons: ['Not now', 'Reject'],
      typing: { wants: 'reason' },
    });
  });

  test('a is offered only on a row that can be approved', async () => {
    expect((await opened('')).text()).toContain('a approve');
    expect((await opened('\t\t')).text()).not.toContain('a approve');
  });

  test('Enter goes from a workload to an instance, and Esc comes back', async () => {
    const tui = await opened(':deploy\n/broker\n\n\n');
    expect(currentRoute(tui.ui())).toEqual({ screen: 'entity', id: 'instance/broker-2' });
    expect(tui.list().rows.map(({ id }) => id)).toContain('memory.usage');
    await tui.type('\t←');
    expect(tui.list().selected).toBe('instance/broker-2');
  });

  test.each([':pause worker-1 2h\n', ':describe worker-1\nH\t\ndisk\n'])('%j holds, and H releases', async (keys) => {
    const isHeld = () => night.api.entity({ kind: 'instance', id: 'worker-1' })!.row.isHeld;
    const tui = await opened(keys);
    expect([isHeld(), tui.text().includes(':resume')]).toEqual([true, true]);
    await tui.type(':describe worker-1\nH\t\ndone\n');
    expect(isHeld()).toBe(false);
  });
});

test.each([
  [':pause the rollout of worker\n', {}, 0],
  [':pause because drill\n\n', {}, 0],
  [':pause because drill\n\t\n', {}, 1],
  [':hol worker-1 2h\n', {}, 0],
  [':hold worker-1 2h\n', {}, 0],
  [':pause worker-1 2h\n', { isReadOnly: true }, 0],
  [':pause worker-1 2h\n', { isProduction: true }, 0],
  [':pause worker-1 2h\n\t\n', { isProduction: true }, 1],
  [':pause worker-1 --now\n', { isProduction: true }, 1],
  [':approve 4\n', {}, 0],
])('%j with %j sends %i commands', async (keys, options, count) => {
  const source = new FakeUiSource(day);
  await opened(keys, source, createTestView(options));
  expect(source.sent).toHaveLength(count);
});

describe('with 2,000 instances', () => {
  const large = new FakeUiSource(largeUiSnapshot(2_000));
  const stopped = ['instance/data/etl-999', 'instance/data/etl-1999'];

  test.each([
    [':po data\n', [...stopped, 'folded']],
    [':ns\n/data\n\ni', [...stopped, 'folded']],
    ['i/web-199[68]$', ['instance/shop/web-1996', 'instance/shop/web-1998']],
    ['i/web-[', []],
  ])('%j lists %j', async (keys, ids) => {
    expect((await opened(keys, large)).list().rows.map(({ id }) => id)).toEqual(ids);
  });

  test('Enter on the folded rows shows them all', async () => {
    expect((await opened('iG\n', large)).list().rows).toHaveLength(2_010);
  });

  test('the map has room for every zone and for what is down', async () => {
    const text = (await opened('4', large)).text();
    for (const part of ['zone-a', 'zone-b', 'zone-c', ...stopped]) expect(text).toContain(part);
  });
});

test('the cursor stays on its entity when another one gets worse', async () => {
  const source = new FakeUiSource(day);
  const tui = await opened('i', source);
  const instances = day.inventory!.instances.map((one) => ({ ...one, state: 'stopped' as const }));
  source.show({ ...day, inventory: { ...day.inventory!, instances } });
  await tui.type('');
  expect([tui.list().rows[0]!.id, tui.list().selected]).toEqual(['instance/broker-1', 'instance/broker-2']);
});

test('a failed read keeps the rows and says why', async () => {
  const source = new FakeUiSource(day);
  const tui = await opened('i', source);
  source.views.entities = () => Promise.reject(new Error('ETIMEDOUT'));
  await tui.type('');
  expect(tui.text()).toMatch(/ETIMEDOUT.*broker-2/s);
});

test('a click selects, a second one opens, and a dialog ignores both', async () => {
  const tui = await opened('i', new FakeUiSource(day));
  const row = tui
    .text()
    .split('\n')
    .findIndex((line) => line.includes('worker-3'));
  const click = `[<0;9;${row + 1}M`;
  await tui.type([click, click.replace('M', 'm')]);
  expect(tui.list().selected).toBe('instance/worker-3');
  const asking = pressKeys(['H'], day, small, tui.ui());
  expect(reduceKeyPress(asking, click, day, small).ui).toBe(asking);
  await tui.type([click]);
  expect(currentRoute(tui.ui()).id).toBe('instance/worker-3');
});

test('the demo opens the screen of each stage, but not for a user who looks elsewhere', () => {
  const at = (name: DemoStage['name'] | null, ui: UiState) => {
    const stage = name && ({ name, incidentId: 'INC-0004', decisionId: 'D-4' } as const);
    return reduceSnapshotUpdate(ui, { ...day, day: { ratio: 0, speed: 1, isHeld: false, isOver: false, stage } });
  };
  const first = at('evidence', pressKeys([], day, small));
  const shown = [first, at('approval', first), at(null, first), at('approval', pressKeys(['5'], day, small, first))];
  expect(shown.map((ui) => currentRoute(ui).screen)).toEqual(['incident', 'plan', 'overview', 'audit']);
  expect(currentRoute(at('brief', first))).toEqual({ screen: 'brief', id: 'INC-0004' });
});
