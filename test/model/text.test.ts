import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { renderForDisplay } from '../../model/messages/render.ts';
import { durationText, escapeForDisplay, formatTimeOfDay, isoTime } from '../../model/text.ts';

test.each([
  ['a terminal escape', '\u001b[2Jgone', '\\u{1b}[2Jgone'],
  ['a forged line end', 'ok\noutcome D-1 succeeded', 'ok\\u{a}outcome D-1 succeeded'],
  ['a C1 control', 'a\u009bb', 'a\\u{9b}b'],
  ['a bidirectional override', 'abc\u202etxt.exe', 'abc\\u{202e}txt.exe'],
  ['an isolate', '\u2066x\u2069', '\\u{2066}x\\u{2069}'],
  ['a zero-width space', 'wor\u200bker', 'wor\\u{200b}ker'],
  ['a tag character', 'a\u{e0041}', 'a\\u{e0041}'],
  ['half of a surrogate pair', 'a\ud800', 'a\\u{d800}'],
])('escapes %s', (_, text, shown) => {
  expect(escapeForDisplay(text)).toBe(shown);
});

test('leaves ordinary text of any script as it is', () => {
  const text = 'Ärger mit 注文-キュー, заказы, طلبات 🙂';
  expect(escapeForDisplay(text)).toBe(text);
});

test('leaves no control characters, for any input', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      expect(escapeForDisplay(text)).not.toMatch(/[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u);
    }),
  );
});

test('truncates text beyond the maximum length', () => {
  expect(escapeForDisplay('x'.repeat(10), 4)).toBe('xxxx…');
});

test('escapes keys and values of plain data at any depth', () => {
  expect(renderForDisplay({ 'a\u0000': [{ b: '\u202e' }, 1, null, true] })).toEqual({
    'a\\u{0}': [{ b: '\\u{202e}' }, 1, null, true],
  });
});

test.each([
  [0, '0 ms'],
  [999, '999 ms'],
  [1_000, '1 s'],
  [61_000, '1 min 1 s'],
  [3_600_000, '1 h'],
  [3_661_000, '1 h 1 min'],
  [90_061_000, '1 d 1 h'],
  [-5_000, '-5 s'],
])('formats %i ms as %s', (ms, text) => {
  expect(durationText(ms)).toBe(text);
});

test("formats times in UTC, regardless of the machine's time zone", () => {
  const atMs = Date.UTC(2026, 11, 31, 23, 5, 9, 999);
  expect([formatTimeOfDay(atMs), isoTime(atMs)]).toEqual(['23:05:09', '2026-12-31T23:05:09Z']);
});
