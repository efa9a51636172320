import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { renderToString } from 'ink';
import { createElement } from 'react';
import { describe, expect, test, vi } from 'vitest';
import { type DisplayLanguage, inLanguage } from '../../model/messages/language.ts';
import { TerminalFrame } from '../../tui/components/screen.tsx';
import { themeOf } from '../../tui/theme.ts';
import { renderTuiFrame } from '../../tui/view-model/frame.ts';
import { defaultKeymap, keyActionCommandName } from '../../tui/view-model/keymap.ts';
import { appendFollowedLogLines } from '../../tui/view-model/log-screen.ts';
import { displayWidth } from '../../tui/view-model/text.ts';
import { initialUiState } from '../../tui/view-model/ui-state.ts';
import { unmarkedWords } from '../model/unmarked.ts';
import {
  createTestView,
  fakeLogsResponse,
  pressKeys,
  recordedUiSnapshot,
  screenText,
  type TestViewOptions,
} from './fixture.ts';

// chalk, which Ink uses for colors, reads this variable when it loads.
vi.hoisted(() => {
  process.env.FORCE_COLOR = '3';
});

const uiSnapshot = recordedUiSnapshot();
const inCodes = recordedUiSnapshot('day-in-codes.jsonl');
const logLines = [
  'processed batch 4f2a1c of 212 messages in 31 ms',
  '주문 88121 처리 완료',
  'WARN cache of sessions holds 1840221 entries and has evicted none since the start; the collector took 840 ms of the last second',
];
const start = appendFollowedLogLines(
  initialUiState(),
  'instance/worker-6',
  await fakeLogsResponse(uiSnapshot, 'worker-6', logLines),
  uiSnapshot.nowMs,
);
const golden = (name: string) => join(import.meta.dirname, 'golden', `${name}.txt`);

function shown(keys: readonly string[], viewOptions: TestViewOptions, language: DisplayLanguage = 'en'): string {
  const [day, view] = [language === 'en' ? uiSnapshot : inCodes, createTestView(viewOptions)];
  return inLanguage(language, () => `${screenText(day, pressKeys(keys, day, view, start), view)}\n`);
}

/** The keys that open each screen from the overview. */
const screens: Readonly<Record<string, readonly string[]>> = {
  overview: [],
  plan: ['enter'],
  incident: ['e'],
  instances: ['i'],
  question: ['a'],
  number: ['a', 'tab', 'enter', '0', '0'],
  forecast: ['3'],
  map: ['4', 'j', 'j'],
  audit: ['5'],
  help: ['?'],
  logs: ['j', 'l'],
  command: [...':logs w', 'tab'],
};

const viewVariants: Readonly<Record<string, TestViewOptions>> = {
  '100x30': {},
  '80x24': { columns: 80, rows: 24 },
  '160x50': { columns: 160, rows: 50 },
  '200x60': { columns: 200, rows: 60 },
  '100x30-ascii': { isAscii: true },
  '80x24-ascii': { columns: 80, rows: 24, isAscii: true },
  '100x30-plain': { isPlain: true },
  '80x24-plain': { columns: 80, rows: 24, isPlain: true },
};

describe.each(Object.entries(viewVariants))('at %s', (variantName, viewOptions) => {
  test.each(Object.entries(screens))('the screen %s matches its golden file', async (name, keys) => {
    await expect(shown(keys, viewOptions)).toMatchFileSnapshot(golden(`${name}-${variantName}`));
  });
});

test.each(['80x24', '100x30', '200x60', '80x24-plain'])(
  'in Korean at %s, all screens match the golden file',
  async (name) => {
    const all = Object.values(screens).map((keys) => shown(keys, { ...viewVariants[name], isProduction: true }, 'ko'));
    await expect(all.join('\n')).toMatchFileSnapshot(golden(`korean-${name}`));
  },
);

test('in mono, all screens match the golden file (1 is bold, 2 dim, 7 inverse)', async () => {
  const [view, theme] = [createTestView({ isProduction: true }), themeOf('mono', undefined)];
  const all = Object.values(screens).map((keys) => {
    const lines = renderTuiFrame(uiSnapshot, pressKeys(keys, uiSnapshot, view, start), view);
    return `${renderToString(createElement(TerminalFrame, { lines, theme }), { columns: view.columns })}\n`;
  });
  await expect(all.join('\n').replaceAll('\x1b[', '␛')).toMatchFileSnapshot(golden('mono-100x30'));
});

test('in Korean, borders stay aligned, even beside a long reason', () => {
  const rows = shown(['x', 'tab', 'enter', ...'점검 중'.repeat(20)], {}, 'ko').split('\n');
  const walls = rows
    .filter((row) => row.includes('│'))
    .slice(1)
    .map((row) => displayWidth(row.slice(0, row.lastIndexOf('│'))));
  expect(new Set(walls)).toEqual(new Set([77]));
});

test.each([false, true])('all text except names comes from the message catalogue (plain: %s)', (isPlain) => {
  const more = [
    [...':inc 1', 'enter'],
    ['P', 'tab', 'enter', 'enter'],
    ['o'],
    ['O'],
    ['/', '9'],
    ['s', 'S', 'y'],
    ['5', 'G'],
  ];
  const viewOptions = { columns: 600, rows: 200, isPlain, isProduction: true };
  const untranslated = [...Object.values(screens), ...more].flatMap((keys) =>
    unmarkedWords(shown(keys, viewOptions, 'marked')),
  );
  const ids = /^(INC-|D-|E\d|SEV\d|unix:|(worker|broker|gateway|node|zone)-\w_?$|[a-z-]+\/|[a-z]+\.[a-z])/;
  const checks = inCodes.rows.flatMap(({ record }) => (record.type === 'verdict' ? record.checks : []));
  const allowed = [
    // Untranslated by design: the policy's rule names, limit names and reasons, playbook conditions, and engine
    // responses.
    ...checks.map(({ name }) => name.replace('limits.', '')),
    ...unmarkedWords(
      readFileSync(join(import.meta.dirname, '../../sim/policy.yaml'), 'utf8')
        .match(/why: (Workers and gateways|A member that is).*/g)!
        .join(' '),
    ),
    ...'restart-replaceable guarded target memory true restarted'.split(' '),
    ...unmarkedWords(logLines.join(' ')),
    ...defaultKeymap.flatMap(({ keys, action }) => (keys.length > 0 ? keys : keyActionCommandName(action))),
    ...'Enter Esc Tab PgDn PgUp logs ascii NO_COLOR theme dark light cb-safe mono plain read-only keys mouse'.split(
      ' ',
    ),
    ...'homeostat UTC MiB CPU cpu stream-small oncall broker worker gateway orders v1'.split(' '),
  ];
  expect([...new Set(untranslated)].filter((word) => !ids.test(word) && !allowed.includes(word)).join(' ')).toBe('');
});

describe.each(['en', 'ko'] as const)('--plain truncates no sentence in %s', (language) => {
  /** The sentences between the header bars and the key hints, each joined with its continuation rows. */
  const sentences = (text: string) =>
    text
      .slice(text.indexOf('\n\n') + 2, text.trimEnd().lastIndexOf('\n'))
      .split(/\n(?! {4}(?![+-] ))/)
      .filter((one) => !one.includes('j/k'))
      .map((one) => one.replace(/^>|rows\s+\d+-\d+\s+of\s+\d+|\d+건\s+중\s+\d+-\d+|\s/g, ''));

  test.each([...'1234567'])('on screen %s', (key) => {
    const whole = sentences(shown(['j', key], { isPlain: true, columns: 2_000, rows: 300 }, language));
    const narrow = sentences(shown(['j', key], { isPlain: true, columns: 60, rows: 24 }, language));
    expect(narrow.length).toBeGreaterThan(2);
    expect(narrow.filter((one) => !whole.includes(one))).toEqual([]);
  });

  test.each([0, 1, 2, 3])('and shows the selected row of panel %i on the smallest screen', (tabs) => {
    expect(shown(Array(tabs).fill('tab'), { isPlain: true, columns: 60, rows: 15 }, language)).toMatch(/^> /m);
  });
});

test('a terminal that is too small gets one line with the number of pending items', () => {
  const view = createTestView({ columns: 50, rows: 10 });
  expect(screenText(uiSnapshot, pressKeys([], uiSnapshot, view), view)).toBe(
    'needs you: 2   (60x15 shows more; q quits)',
  );
});
