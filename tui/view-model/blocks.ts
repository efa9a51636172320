import { t } from '../../model/messages/language.ts';
import type { ShownWrittenLine } from '../../model/plans/written-line.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { navigationKeysText } from './keymap.ts';
import {
  displayWidth,
  lineWidth,
  padLine,
  type ScreenLine,
  screenLine,
  styledSpan,
  type TextSpan,
  wrapText,
} from './text.ts';
import { writtenScreenLines } from './written-dialog.ts';

/** One row of a block. Text that is too long wraps with the given indent. */
export interface DetailBlockRow {
  readonly indent: number;
  readonly line: ScreenLine;
}

/** A titled section of a detail screen. */
export interface DetailBlock {
  readonly title: string;
  readonly rows: readonly DetailBlockRow[];
  /** What the model wrote. It follows the rows, and is wrapped without losing a character. */
  readonly written?: readonly ShownWrittenLine[] | undefined;
}

export function detailBlockRow(indent: number, ...parts: readonly (string | TextSpan)[]): DetailBlockRow {
  return { indent, line: screenLine(...parts) };
}

/** A row with a label; wrapped text is indented to align after the label. */
export function labelledRow(label: TextSpan, text: string | TextSpan): DetailBlockRow {
  return detailBlockRow(displayWidth(label.text), label, text);
}

/** The lines that are visible at this scroll position. If more follow, the last line says how many. */
export function visibleScrolledLines(
  lines: readonly ScreenLine[],
  scroll: number,
  height: number,
  view: TuiDisplayOptions,
): ScreenLine[] {
  const from = Math.max(0, Math.min(scroll, lines.length - height));
  const shown = lines.slice(from, from + height);
  const left = lines.length - from - height;
  if (left <= 0 || shown.length <= 1) return shown;
  return [
    ...shown.slice(0, -1),
    screenLine(' ', styledSpan(t`${left + 1} more rows (${navigationKeysText(view.keymap)})`, 'dim')),
  ];
}

/** Renders a block as lines of at most `width` cells. */
export function detailBlockLines(block: DetailBlock, width: number, view: TuiDisplayOptions): ScreenLine[] {
  return [
    titleLine(block.title, width, view),
    ...rowLines(block.rows, width),
    ...writtenScreenLines(block.written ?? [], width - 1, ' '),
  ];
}

export const rowLines = (rows: readonly DetailBlockRow[], width: number): ScreenLine[] =>
  rows.flatMap(({ indent, line }) => wrapLine(line, indent, width));

function titleLine(title: string, width: number, view: TuiDisplayOptions): ScreenLine {
  if (view.isPlain) return screenLine(styledSpan(title.endsWith('?') ? title : `${title}.`, 'title'));
  const start = `${view.glyphs.doubleRule.repeat(2)} `;
  const rest = view.glyphs.doubleRule.repeat(Math.max(0, width - start.length - displayWidth(title) - 1));
  return screenLine(styledSpan(start, 'dim'), styledSpan(`${title} `, 'strong'), styledSpan(rest, 'dim'));
}

/** Wraps a row to `width`. Only its last part, the text, is wrapped; any label before it stays on the first line. */
function wrapLine(whole: ScreenLine, indent: number, width: number): ScreenLine[] {
  const head = whole.slice(0, -1);
  const last = whole.at(-1);
  if (last === undefined) return [[]];
  if (lineWidth(whole) <= width - 1) return [screenLine(' ', ...whole)];
  const first = wrapText(last.text, Math.max(8, width - 2 - lineWidth(head)));
  const rest = wrapText(first.slice(1).join(' '), Math.max(8, width - 2 - indent));
  return [
    screenLine(' ', ...head, { ...last, text: first[0] ?? '' }),
    ...rest.map((text) => screenLine(' '.repeat(indent + 1), { ...last, text })),
  ];
}

/** Joins two columns side by side, with a vertical rule between them. */
export function joinColumns(
  left: readonly ScreenLine[],
  right: readonly ScreenLine[],
  leftWidth: number,
  view: TuiDisplayOptions,
): ScreenLine[] {
  const height = Math.max(left.length, right.length);
  return Array.from({ length: height }, (_, index) => [
    ...padLine(left[index] ?? [], leftWidth),
    styledSpan(view.glyphs.verticalRule, 'dim'),
    ...(right[index] ?? []),
  ]);
}
