import { describe, expect, test } from 'vitest';
import { inLanguage } from '../../model/messages/language.ts';
import { parseKeysFile } from '../../tui/keys-file.ts';
import { currentPanels } from '../../tui/view-model/frame.ts';
import { appendFollowedLogLines } from '../../tui/view-model/log-screen.ts';
import { reduceKeyPress } from '../../tui/view-model/reduce.ts';
import { currentRoute, type UiState } from '../../tui/view-model/ui-state.ts';
import { logsView } from '../../views/logs.ts';
import { journalQueryContext } from '../../views/query/query-context.ts';
import { serveApi } from '../api/fixture.ts';
import { createTestView, fakeLogsResponse, pressKeys, recordedUiSnapshot, screenText } from './fixture.ts';

const uiSnapshot = recordedUiSnapshot();
const view = createTestView();
const names: Readonly<Record<string, string>> = {
  '\n': 'enter',
  '\t': 'tab',
  ' ': 'space',
  '↑': 'up',
  '\b': 'backspace',
};
const typing = (typed: string, ui?: UiState) =>
  pressKeys(
    [...typed].map((key) => names[key] ?? key),
    uiSnapshot,
    view,
    ui,
  );
const list = (ui: UiState) => currentPanels(uiSnapshot, ui, view).find(({ isFocused }) => isFocused)!;
const ids = (typed: string) => list(typing(typed)).rows.map(({ id }) => id);
const copied = (ui: UiState, key = 'y') => (reduceKeyPress(ui, key, uiSnapshot, view).effect as { text: string }).text;

test.each([
  ['4/-f wkr3', ['instance/worker-3']],
  ['4/-f 3wkr', []],
  ['4/-l role=worker,zone=zone-a', ['instance/worker-1', 'instance/worker-4']],
  ['4/-l homeostat.rack=rack-c2,!role', ['node/node-6']],
  ['4/-l role,role!=worker workload/', ['workload/broker', 'workload/gateway']],
  ['I/-l role=broker', ['INC-0004']],
  ['I/!-l role=worker', ['INC-0004']],
  ['I:sort -target\n', ['INC-0003', 'INC-0001', 'INC-0002', 'INC-0004']],
  ['I:sort ta\t\n', ['INC-0004', 'INC-0002', 'INC-0001', 'INC-0003']],
])('%j lists %j', (typed, wanted) => expect(ids(typed)).toEqual(wanted));

test.each(['required-by', 'required'])('%s names the column of the rule that requires approval', (name) => {
  expect(ids(`/${name}:mode\n`)).toHaveLength(2);
  expect(ids(`/${name}:worker-6\n`)).toEqual([]);
});

test('sorting by health puts the worst first', () => expect(ids('4:sort health\n')[0]).toBe('instance/broker-2'));

test.each(['상태:해결', 'state:resolved'])('in Korean %s finds what is resolved', (filter) => {
  expect(inLanguage('ko', () => ids(`I/${filter}`))).toEqual(['INC-0002', 'INC-0001']);
});

test('a filter shows how many pending items it hides', () => {
  expect(screenText(uiSnapshot, typing('/zzz\n'), view)).toMatch(/NEEDS YOU.*\n +2 hidden by the filter/);
});

test.each([
  [':fo\t', 'forecast'],
  [':over\t\t', 'override'],
  [':over\t\t\t', 'overview'],
  [':over\n', 'over'],
  [':lo\t bro\t\t', 'logs broker-2'],
  [':inc 2\t', 'inc INC-0002'],
  [':map\n:audit\n:↑↑', 'map'],
  [':ask 왜😀\b', 'ask 왜'],
])('%j leaves :%s on the line', (typed, wanted) => expect(typing(typed).typed).toBe(wanted));

test('a command navigates to its argument, or reports that it does not exist', () => {
  expect(currentRoute(typing(':inc 2\n'))).toEqual({ screen: 'incident', id: 'INC-0002' });
  expect(list(typing(':map node-3\n')).selected).toBe('node/node-3');
  expect(typing(':logs nobody\n').notice).toContain('nothing here is named nobody');
  expect(typing(':approve 3\n').dialog?.question?.decisionId).toBe('D-3');
});

test('pressing up at the end of a text scrolls immediately', () => {
  expect(screenText(uiSnapshot, typing('?Gk'), view)).not.toBe(screenText(uiSnapshot, typing('?G'), view));
});

test('copies full values, even if the screen truncates them', () => {
  expect(['', '\t', 'e', '4/replica\n'].map((typed) => copied(typing(typed)))).toEqual([
    'D-4',
    'INC-0004',
    'INC-0004',
    'replica-group/orders',
  ]);
  expect(copied(typing('I/broker\n'), 'Y')).toBe(
    '0004\t3\t1m\tbroker-2\twaiting-approval\tbroker-2 crashed (high confidence)',
  );
  expect(copied(typing('je'), 'Y')).toMatch(/DIAGNOSIS.*delivers again what was not acknowledged.*TIMELINE/s);
});

describe('a log', () => {
  const entity = 'instance/worker-6';
  const receiveLogs = async (ui: UiState, ...tails: string[][]) =>
    (await Promise.all(tails.map((tail) => fakeLogsResponse(uiSnapshot, entity, tail)))).reduce(
      (next, logs) => appendFollowedLogLines(next, entity, logs, 0),
      ui,
    );

  test('has each line once, and marks possible gaps', async () => {
    const ui = await receiveLogs(typing('jl'), [...'aba'], [...'aba'], [], [...'bac'], [...'xyz']);
    expect(ui.log?.lines.map(({ text }) => text)).toEqual([...'abac', null, ...'xyz']);
  });

  test('follows new lines until one is selected, and can be filtered like any list', async () => {
    const held = await receiveLogs(typing('j', await receiveLogs(typing('jl'), [...'abc'])), [...'bcd']);
    expect(copied(held)).toBe('b');
    expect(copied(await receiveLogs(typing('g', held), [...'cde']))).toBe('e');
    expect(copied(typing('/text:c\n', held), 'Y')).toBe('3\t<00:00:00\tworker-6\tc');
    expect(list(typing(':logs worker-1\n', held)).rows).toEqual([]);
  });

  test.each([
    ['1:M 03 Jan 2027 08:19:06.123 * Ready to accept connections tcp', '1:M * Ready to accept connections tcp'],
    ['[2027-01-03 08:19:06 +0000] [7] [INFO] Booting worker with pid: 7', '[7] [INFO] Booting worker with pid: 7'],
    ['10.0.0.1 - - [03/Jan/2027:08:19:06 +0000] "GET /links" 500', '[ip] - - "GET /links" 500'],
  ])('shows the whole message of %j in a row of 80 columns', async (line, message) => {
    const ui = await receiveLogs(typing('jl'), [`2027-01-03T08:19:06.123456789Z ${line}`]);
    const screen = screenText(uiSnapshot, ui, createTestView({ columns: 80, rows: 24 }));
    expect(screen).toContain(`08:19:06  ${message}`);
  });

  test('redacts secrets and escapes clipboard control sequences', async () => {
    const screen = screenText(
      uiSnapshot,
      await receiveLogs(typing('jl'), ['\x1b]52;c;cm0=\x07 password=hunter2hunter2']),
      view,
    );
    expect(screen).toContain('\\u{1b}]52');
    expect(screen).not.toContain('hunter2');
  });

  test.each([
    ['replica-group/orders', 'broker-2'],
    ['workload/broker', 'broker-2'],
    ['queue/orders', 'worker-1'],
  ])('of %s merges the logs of its instances, %s first', async (name, first) => {
    expect((await fakeLogsResponse(uiSnapshot, name, ['a'])).tails[1]).toEqual({ of: first, lines: ['a'] });
  });

  test.each([
    [{ lines: ['of the engine'], problem: null }, /of the engine/],
    [{ lines: [], problem: 'timed out' }, /not read: timed out.*of the agent/s],
  ])('comes from the engine if it responds, otherwise from the agent: %j', (engineAnswer, shown) => {
    const queryContext = { ...journalQueryContext(uiSnapshot.knowledge, 0), lines: () => ['of the agent'] };
    const answers = [{ integration: 'docker', question: 'logs', means: '', ...engineAnswer }];
    const logs = logsView(queryContext, [{ entity: { kind: 'instance', id: 'worker-6' }, answers }], 0);
    expect(screenText(uiSnapshot, appendFollowedLogLines(typing('jl'), entity, logs, 0), view)).toMatch(shown);
  });

  test('is not served without a token', async () => {
    const served = await serveApi();
    const { status } = await fetch(`${served.url}/v1/logs?entity=worker-1`).finally(() => served.close());
    expect(status).toBe(401);
  });
});

describe('a keys file', () => {
  test('rebinds keys, and screens show the new bindings', () => {
    const read = parseKeysFile('version: 1\nkeys: { approve: x, map: [9, ctrl-p] }', 'keys.yaml');
    const own = { ...view, keymap: read.ok ? read.keymap : [] };
    expect(pressKeys(['a'], uiSnapshot, own).dialog).toBeNull();
    expect(pressKeys(['x'], uiSnapshot, own).dialog?.focus).toBe(0);
    expect(currentRoute(pressKeys(['9'], uiSnapshot, own)).screen).toBe('map');
    expect(screenText(uiSnapshot, pressKeys(['e'], uiSnapshot, own), own)).toMatch(
      /x opens the dialog.*x approve {2}:reject/s,
    );
  });

  test('has all its errors reported, each with its line', () => {
    expect(parseKeysFile('version: 1\nkeys:\n  aprove: A\n  up: n\n  down: n\n  quit: ctrl-c', 'k')).toMatchObject({
      problems: [
        { code: 'KEYS_UNKNOWN_KEY', hint: expect.stringContaining('approve') },
        { code: 'KEYS_TWICE' },
        { code: 'KEYS_NOT_A_KEY', where: 'k:6:9' },
      ],
    });
  });
});
