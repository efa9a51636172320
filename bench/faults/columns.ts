/** Rows of JSON, stored by field and with whole numbers as differences, which compresses several times better. */
export type Columns =
  | { readonly deltas: readonly number[] }
  | { readonly fields: Readonly<Record<string, Columns>>; readonly count: number }
  | { readonly values: readonly unknown[] };

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const isSmallInteger = (value: unknown): value is number =>
  Number.isInteger(value) && Math.abs(Number(value)) < 2 ** 52;

/** A field that only some rows have comes back as null in the others. */
export function toColumns(rows: readonly unknown[]): Columns {
  if (rows.every(isSmallInteger)) return { deltas: rows.map((value, index) => value - (rows[index - 1] ?? 0)) };
  if (!rows.every(isObject)) return { values: rows };
  const keys = [...new Set(rows.flatMap(Object.keys))];
  const fields = keys.map((key) => [key, toColumns(rows.map((row) => row[key] ?? null))]);
  return { fields: Object.fromEntries(fields), count: rows.length };
}

export function fromColumns<Row>(columns: Columns): Row[] {
  if ('values' in columns) return columns.values as Row[];
  let sum = 0;
  if ('deltas' in columns) return columns.deltas.map((delta) => (sum += delta)) as Row[];
  const fields = Object.entries(columns.fields).map(([key, column]) => [key, fromColumns(column)] as const);
  return Array.from(
    { length: columns.count },
    (_, index) => Object.fromEntries(fields.map(([key, values]) => [key, values[index]])) as Row,
  );
}
