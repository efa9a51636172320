import { term } from '../model/messages/language.ts';
import type { PolicyMatrixCell } from './policy-matrix.ts';
import { cellEffectText, type PolicySheet, type PolicyTable, policyLegendText } from './policy-matrix-sheet.ts';
import { stringWidth } from './text-width.ts';

/** The sheet as lines for a terminal. A table that is too wide continues below. */
export function policySheetLines(sheet: PolicySheet, columns: number): string[] {
  const wrap = (text: string, first = '', rest = first) => wrapped(text, first, rest, columns);
  const footnotes = sheet.footnotes.flatMap((lines, index) =>
    lines.flatMap((line, at) => wrap(line, (at === 0 ? `[${index + 1}]` : '').padEnd(5), ' '.repeat(7))),
  );
  const blocks = [
    [sheet.headline, ...sheet.lead].flatMap((text) => wrap(text)),
    ...sheet.tables.flatMap((table) => tableBands(sheet, table, columns)),
    ...(sheet.tables.length === 0 ? [] : [[...footnotes, ...wrap(policyLegendText())]]),
    ...sheet.lists.map(({ heading, items }) => [
      heading.toUpperCase(),
      ...items.flatMap((item) => wrap(item, '  ', '    ')),
    ]),
  ];
  return blocks.flatMap((block) => ['', ...block]).slice(1);
}

function cellText({ footnoteOf }: PolicySheet, cell: PolicyMatrixCell | undefined): string {
  if (cell === undefined) return '-';
  const footnote = footnoteOf(cell);
  return footnote === null ? cellEffectText(cell) : `${cellEffectText(cell)} [${footnote}]`;
}

function tableBands(sheet: PolicySheet, { kind, actions, rows }: PolicyTable, columns: number): string[][] {
  const labels = padded(['', term(kind).toUpperCase(), ...rows.map(({ label }) => shortened(label, columns >> 1))]);
  const bands: string[][] = [];
  for (const [index, action] of actions.entries()) {
    const column = padded([...action.split(/(?<=\.)/), ...rows.map(({ cells }) => cellText(sheet, cells[index]))]);
    const fits = bands.length > 0 && stringWidth(`${bands.at(-1)![0]}  ${column[0]}`) <= columns;
    bands.push((fits ? bands.pop()! : labels).map((line, at) => `${line}  ${column[at]}`));
  }
  return bands.map((band) => band.map((line) => line.trimEnd()));
}

/** Names often differ only at the end, so they are cut in the middle. */
const shortened = (text: string, max: number) =>
  text.length <= max ? text : `${text.slice(0, max >> 2)}..${text.slice((max >> 2) + 2 - max)}`;

function padded(texts: readonly string[]): string[] {
  const width = Math.max(...texts.map((text) => stringWidth(text)));
  return texts.map((text) => text + ' '.repeat(width - stringWidth(text)));
}

function wrapped(text: string, first: string, rest: string, columns: number): string[] {
  const lines = [first];
  for (const word of text.split(/(?<=[ ,])(?! )/)) {
    if (stringWidth(lines.at(-1) + word.trimEnd()) > columns && lines.at(-1) !== first) lines.push(rest);
    lines[lines.length - 1] += word;
  }
  return lines.map((line) => line.trimEnd());
}

/** Names come from the cluster. In a code span they cannot become links, mentions or HTML. */
const code = (text: string) => `\`${text.replaceAll('`', "'")}\``;

/** The sheet as GitHub-flavored Markdown, for a pull request. */
export function policySheetMarkdown(sheet: PolicySheet): string {
  const row = (cells: readonly string[]) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  const starred = (text: string) => text.replaceAll('*', '\\*');
  const tables = sheet.tables.map(({ kind, actions, rows }) => [
    row([term(kind), ...actions.map(code)]),
    row(['---', ...actions.map(() => '---')]),
    ...rows.map(({ label, cells }) => row([code(label), ...cells.map((cell) => starred(cellText(sheet, cell)))])),
  ]);
  return [
    [`### ${sheet.headline}`],
    sheet.lead,
    ...tables,
    sheet.footnotes.map((lines, index) => `${index + 1}. ${lines.map(code).join('<br>')}`),
    tables.length === 0 ? [] : [starred(policyLegendText())],
    ...sheet.lists.map(({ heading, items }) => [
      `**${heading}**`,
      '',
      ...items.map((item) => `- ${/^[\p{L}\d ,.:;-]*$/u.test(item) ? item : code(item)}`),
    ]),
  ]
    .filter((block) => block.length > 0)
    .map((block) => block.join('\n'))
    .join('\n\n');
}
