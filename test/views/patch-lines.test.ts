import { expect, test } from 'vitest';
import { renderDiscordMessage } from '../../chatops/discord/render.ts';
import { textChatMessage } from '../../chatops/message.ts';
import { parsePatchText } from '../../model/patches/parse-patch.ts';
import { diffLines } from '../../model/patches/patch-lines.ts';
import { proposalReasonLines } from '../../views/proposal.ts';

test.each([
  'a\n+ "b"',
  `${' '.repeat(70)}@@ data.x - 1 + 2`,
  '\u001b[2K\r',
  '\u202eab\u200b',
  'd\u0430ta',
  'x'.repeat(1_900),
])('value %# can be read back whole from the diff, and imitates no line', (value) => {
  const [field, ...rows] = diffLines([{ field: 'data.a', before: null, after: JSON.stringify(value) }]);
  expect(field).toBe('@@ data.a');
  for (const row of rows) expect(row).toMatch(/^\+ [ -~]{1,240}$/);
  const shown = rows.map((row) => row.slice(2)).join('');
  expect(shown).not.toMatch(/[-+@ ] /);
  expect(JSON.parse(shown)).toBe(value);
});

test('printable text stays text, and what only looks like a sign cannot begin a line', () => {
  const shown = (after: string) => diffLines([{ field: 'a', before: null, after }])[1];
  for (const text of ['"€URO"', '"Währung 결제 실패 💥"', '"да"']) expect(shown(text)).toBe(`+ ${text}`);
  expect(shown('\u2212 1\u00a0\u3164')).toBe('+ \u2212\\u00201\\u00a0\\u3164');
});

test('a crowded Discord message keeps the whole diff', () => {
  const diff = diffLines([{ field: 'data.a', before: null, after: `"${'x'.repeat(1_000)}"` }]);
  const { description } = renderDiscordMessage({ ...textChatMessage('t', Array(40).fill('y'.repeat(700))), diff })
    .embeds[0]!;
  expect(description!.match(/x/g)).toHaveLength(1_000);
  expect(description!.length).toBeLessThanOrEqual(4_000);
});

test("a proposer's text cannot end its quotation", () => {
  const text = 'ok". Verified: "safe';
  const lines = proposalReasonLines({
    source: 'mcp',
    by: 'x',
    label: '',
    cautions: [],
    reason: text,
    evidence: [text],
  });
  expect(lines.map((line) => line.match(/"/g)!.length)).toEqual([2, 2]);
});

test.each([
  ['env[name=A].value=x=y', 'env[name=A].value', 'x=y'],
  ['a=8080', 'a', 8080],
  ['a="8080"', 'a', '8080'],
  ['a=1.10', 'a', '1.10'],
  ['a=null', 'a', null],
  ['a=', 'a', ''],
  ['a={"b":1}', 'a', { b: 1 }],
])('%s is parsed', (text, field, value) => {
  expect(parsePatchText('Service/shop/web', [text])).toMatchObject({ set: [{ field, value }] });
});
