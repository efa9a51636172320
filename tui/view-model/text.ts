import { stringWidth } from '../../views/text-width.ts';

/** The semantic style of a span, which the theme maps to a colour. No state is conveyed by colour alone. */
export type SpanStyle =
  'plain' | 'dim' | 'strong' | 'title' | 'good' | 'warn' | 'bad' | 'acting' | 'accent' | 'selected' | 'production';

export interface TextSpan {
  readonly text: string;
  readonly style: SpanStyle;
  /** No character of it may be replaced by a simpler one. */
  readonly isExact?: boolean;
  /** What a click on this span, or to its right, selects. */
  readonly target?: { readonly panel: string; readonly row?: string };
}

/** One row of the screen. */
export type ScreenLine = readonly TextSpan[];

/** ASCII, box drawing and blocks. Segmenting the rules and charts would take most of a frame's time. */
const oneCellEach = /^[\x20-\x7e\u2500-\u259f]*$/;
let segmenter: Intl.Segmenter | undefined;

function graphemesOf(text: string): Intl.Segments {
  segmenter ??= new Intl.Segmenter('en', { granularity: 'grapheme' });
  return segmenter.segment(text);
}

export function styledSpan(text: string, style: SpanStyle = 'plain'): TextSpan {
  return { text, style };
}

/** Builds a line from spans and plain strings. */
export function screenLine(...parts: readonly (string | TextSpan)[]): ScreenLine {
  return parts.map((part) => (typeof part === 'string' ? styledSpan(part) : part));
}

/** Terminal cells that a text takes (Unicode UAX #11; combined characters count once). */
export function displayWidth(text: string): number {
  return oneCellEach.test(text) ? text.length : stringWidth(text);
}

/** The longest prefix of a text that fits in `width` cells. */
function cut(text: string, width: number): string {
  if (oneCellEach.test(text)) return text.slice(0, Math.max(0, width));
  let taken = '';
  let used = 0;
  for (const { segment } of graphemesOf(text)) {
    used += displayWidth(segment);
    if (used > width) break;
    taken += segment;
  }
  return taken;
}

/** The longest suffix of a text that fits in `width` cells. */
export function suffixThatFits(text: string, width: number): string {
  let taken = '';
  let used = 0;
  for (const { segment } of [...graphemesOf(text)].toReversed()) {
    used += displayWidth(segment);
    if (used > width) break;
    taken = segment + taken;
  }
  return taken;
}

export type TruncatePosition = 'end' | 'middle';

/** Pads or truncates text to exactly `width` cells; `~` marks a cut. */
export function fitToWidth(
  text: string,
  width: number,
  align: 'left' | 'right' = 'left',
  cutAt: TruncatePosition = 'end',
): string {
  if (width <= 0) return '';
  const tail = cutAt === 'end' || displayWidth(text) <= width ? '' : suffixThatFits(text, Math.floor((width - 1) / 2));
  const shown = displayWidth(text) <= width ? text : `${cut(text, width - 1 - displayWidth(tail))}~${tail}`;
  const gap = ' '.repeat(Math.max(0, width - displayWidth(shown)));
  return align === 'right' ? gap + shown : shown + gap;
}

/** Truncates a line to at most `width` cells. */
export function clipLine(row: ScreenLine, width: number): ScreenLine {
  const shown: TextSpan[] = [];
  let left = width;
  for (const part of row) {
    const taken = displayWidth(part.text);
    if (taken <= left) {
      shown.push(part);
      left -= taken;
      continue;
    }
    if (left > 0) shown.push({ ...part, text: cut(part.text, left) });
    break;
  }
  return shown;
}

/** Pads or truncates a line to exactly `width` cells. */
export function padLine(row: ScreenLine, width: number): ScreenLine {
  const shown = clipLine(row, width);
  const gap = width - lineWidth(shown);
  return gap > 0 ? [...shown, styledSpan(' '.repeat(gap))] : shown;
}

export function lineWidth(row: ScreenLine): number {
  return row.reduce((sum, part) => sum + displayWidth(part.text), 0);
}

/** Word-wraps text to at most `width` cells per row; longer words are split. */
export function wrapText(text: string, width: number): string[] {
  const rows: string[] = [];
  let row = '';
  for (const word of text.split(' ').flatMap((whole) => pieces(whole, width))) {
    const longer = row === '' ? word : `${row} ${word}`;
    if (displayWidth(longer) <= width) {
      row = longer;
      continue;
    }
    if (row !== '') rows.push(row);
    row = word;
  }
  if (row !== '') rows.push(row);
  return rows;
}

function pieces(word: string, width: number): string[] {
  const parts: string[] = [];
  let rest = word;
  while (displayWidth(rest) > width) {
    const part = cut(rest, width) || rest.slice(0, 1);
    parts.push(part);
    rest = rest.slice(part.length);
  }
  return [...parts, rest];
}

export function lineText(row: ScreenLine): string {
  return row.map((part) => part.text).join('');
}

/** Wraps a line that is too long, indenting the continuation lines. */
export function wrapScreenLine(row: ScreenLine, width: number): ScreenLine[] {
  if (lineWidth(row) <= width) return [row];
  const text = lineText(row);
  const lead = /^ {0,4}/.exec(text)![0];
  return wrapText(text, width - 4).map((part, index) => [
    styledSpan((index === 0 ? lead : '    ') + part, row.at(-1)!.style),
  ]);
}

/** Applies one key press to the text being typed. */
export function applyEditKey(text: string, key: string): string {
  if (key === 'backspace') return text.slice(0, [...graphemesOf(text)].at(-1)?.index);
  if (key === 'ctrl-u') return '';
  if (key === 'space') return `${text} `;
  return [...key].length === 1 ? text + key : text;
}
