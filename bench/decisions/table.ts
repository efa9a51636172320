/** The rows of each case, by its name. */
export type Table = Map<string, readonly string[]>;

const heading = `# What the agent decides in each case. Written by: npm run -s decisions -- --accept
# Times count from the first fault, or from the start of a scenario. See docs/dev/decisions.md.
`;
const indent = '  ';

export function parseTable(text: string): Table {
  const table: Table = new Map();
  let rows: string[] = [];
  for (const line of text.split(/\r?\n/)) {
    if (line.startsWith(indent)) rows.push(line.slice(indent.length));
    else if (line !== '' && !line.startsWith('#')) {
      rows = [];
      table.set(line, rows);
    }
  }
  return table;
}

export function tableText(table: Table): string {
  const blocks = [...table].map(([name, rows]) => `${[name, ...rows].join(`\n${indent}`)}\n`);
  return [heading, ...blocks.sort()].join('\n');
}

/** The rows that went and came. If only their order or number changed, all are listed. */
export function changedRows(before: readonly string[], after: readonly string[]): string[] {
  if (before.join('\n') === after.join('\n')) return [];
  const [gone, added] = [before.filter((row) => !after.includes(row)), after.filter((row) => !before.includes(row))];
  const [old, fresh] = gone.length + added.length > 0 ? [gone, added] : [before, after];
  return [...old.map((row) => `- ${row}`), ...fresh.map((row) => `+ ${row}`)];
}
