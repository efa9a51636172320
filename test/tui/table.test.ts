import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { layoutColumns, type TableColumn, tableCell } from '../../tui/view-model/table.ts';
import { displayWidth, fitToWidth } from '../../tui/view-model/text.ts';

const rowOf = (...texts: string[]) => ({ id: texts.join(), opens: null, cells: texts.map((text) => tableCell(text)) });
const growing = (title: string, width: number): TableColumn => ({ title, width, grow: true, priority: 0 });

test('truncating in the middle keeps the distinguishing end of a long name', () => {
  expect(fitToWidth('orders-production-worker-17', 13, 'left', 'middle')).toBe('orders~ker-17');
  expect(fitToWidth('orders-production-worker-17', 13)).toBe('orders-produ~');
});

test('fitted text has exactly the given width wherever it is cut, with wide characters counted as two', async () => {
  const text = fc.stringMatching(/^[a-z가-힣😀é ]{0,30}$/u);
  await fc.assert(
    fc.property(text, fc.integer({ min: 1, max: 40 }), fc.constantFrom('end', 'middle'), (content, width, cutAt) => {
      expect(displayWidth(fitToWidth(content, width, 'left', cutAt as 'end'))).toBe(width);
    }),
  );
});

test('a column takes only the width it needs, and leaves the rest to wider columns', () => {
  const columns = [growing('A', 4), growing('B', 4), growing('C', 4)];
  const widths = layoutColumns({ columns, rows: [rowOf('ab', 'a'.repeat(12), 'b'.repeat(90))] }, 50);
  expect(widths.map(({ width }) => width)).toEqual([4, 12, 50 - 3 - 4 - 4 - 12]);
});
