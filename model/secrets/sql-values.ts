import { matchAt, type Span, withoutSpans } from './fields.ts';
import { secrecyOf } from './names.ts';
import { isPersonalSetting } from './personal-fields.ts';
import { isSecretValue } from './values.ts';

/* In `INSERT INTO t (a, b) VALUES (1, 2)` and in PostgreSQL's `Key (a, b)=(1, 2)`, a value's key is known by its position. */

const columnList = /\(([\w\s,."`[\]\\]+)\)(?:\s{0,40}VALUES\s{0,40}|=)\(/gi;
/** Matches at any position: a value, perhaps in quotes, and then the comma or the start of the next row. */
const item =
  /(\s*(?:[NE]?'|"|))((?<=')(?:[^'\\]|''|\\.)*|(?<=")[^"]*|(?:[^,()\n]|\([^()\n]{0,200}\))*)['"]?(?:::[\w ]{1,30})?\s{0,40}(,|\),\s{0,40}\(|)/y;

function isHidden(column: string, value: string): boolean {
  if (/^(?:\$\d+|\?|[:@]\w+|%\(\w+\)s|default)$/i.test(value)) return false;
  const secrecy = secrecyOf(column);
  if (secrecy === 'none') return isPersonalSetting(column, value);
  return isSecretValue({ name: column, secrecy, value, sentenceRest: null });
}

export function withoutSqlValues(text: string): string {
  if (!/values\s{0,40}\(|\)=\(/i.test(text)) return text;
  const spans: Span[] = [];
  for (let list = matchAt(columnList, text, 0); list !== null; list = columnList.exec(text)) {
    const columns = (list[1] ?? '').split(',').map((column) => column.replace(/[^\w.]/g, ''));
    for (let index = 0, isOpen = true; isOpen;) {
      const [all = '', lead = '', value = '', next = ''] = matchAt(item, text, columnList.lastIndex) ?? [];
      const from = columnList.lastIndex + lead.length;
      // PostgreSQL does not quote the values of a key, so the last one may contain commas.
      if (isHidden(columns[Math.min(index, columns.length - 1)] ?? '', value)) spans.push([from, from + value.length]);
      columnList.lastIndex += all.length;
      index = next === ',' ? index + 1 : 0;
      isOpen = next !== '';
    }
  }
  return withoutSpans(text, spans);
}
