import fullWidth from 'string-width';
import { expect, test } from 'vitest';
import { stringWidth } from '../../views/text-width.ts';

test('widths are those of string-width', () => {
  const characters = Array.from({ length: 0x2800 }, (_, code) => `a${String.fromCharCode(code)}`);
  const texts = [...characters, '', '가 → 힣', '漢字', '👩‍💻', '\u001b[1mbold'];
  expect(texts.filter((text) => stringWidth(text) !== fullWidth(text))).toEqual([]);
});
