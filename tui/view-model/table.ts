import { translated } from '../../model/messages/language.ts';
import type { OutstandingChangeView } from '../../views/outstanding.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import {
  clipLine,
  displayWidth,
  fitToWidth,
  type ScreenLine,
  type SpanStyle,
  screenLine,
  styledSpan,
  type TextSpan,
  type TruncatePosition,
} from './text.ts';
import type { UiRoute, UiState } from './ui-state.ts';

/** One table cell. `sort` is its sort key, which defaults to the text. */
export interface TableCell {
  readonly text: string;
  readonly style: SpanStyle;
  readonly sort: string | number;
}

export interface TableColumn {
  /**
   * The column heading in English. It is translated only for display, so filters and commands accept the English name
   * too.
   */
  readonly title: string;
  /** Minimum width in cells. `grow` columns share the remaining space as needed. */
  readonly width: number;
  readonly grow?: true;
  readonly align?: 'left' | 'right';
  /** Where to truncate long text. Names often differ only at the end, so they are cut in the middle. */
  readonly cutAt?: TruncatePosition;
  /** On a narrow screen, columns with a higher number are dropped first; 0 is never dropped. */
  readonly priority: number;
  /**
   * True for a column drawn with block characters, such as a sparkline. Such columns are hidden from screen readers.
   */
  readonly isGraphic?: true;
}

export interface PanelRow {
  /** A stable id for the selection; never the row's position. */
  readonly id: string;
  readonly cells: readonly TableCell[];
  /** The entity that the row is about. It is used for label filters and for opening logs. */
  readonly about?: string | null;
  /** The text to copy for this row; defaults to `about`. */
  readonly copyText?: string | null;
  /** What Enter opens. */
  readonly opens: UiRoute | null;
  /** What Enter sets as well. */
  readonly sets?: Partial<Pick<UiState, 'namespace' | 'isUnfolded'>>;
  /** Shown below the row while it is selected. */
  readonly detail?: readonly string[];
  /** Replaces the cells of a row that stands for rows not read. It stays last, and no filter hides it. */
  readonly banner?: string;
  readonly change?: OutstandingChangeView;
}

/** One list on a screen. */
export interface TuiPanel {
  readonly key: string;
  readonly title: string;
  readonly note: string;
  /** Lines between the heading and the list. */
  readonly lead?: readonly string[];
  readonly columns: readonly TableColumn[];
  readonly rows: readonly PanelRow[];
  /** True if the columns need no headings. */
  readonly isHeadless?: true;
  /** The rows that it gets before the panels below it get any; 1 by default. */
  readonly rowsMin?: number;
  /** True if it lists what is past. Such a panel gives way to the charts of the present. */
  readonly isHistory?: true;
  /** Text shown if there are no rows. */
  readonly empty: string;
  /** The panel's weight when the screen's height is divided among panels. */
  readonly share: number;
}

export function tableCell(text: string, style: SpanStyle = 'plain', sort: string | number = text): TableCell {
  return { text, style, sort };
}

/** The width of a column whose texts must not be cut, as long as none is wider than `max`. */
export const fittingWidth = (texts: readonly string[], max: number): number =>
  Math.min(max, Math.max(1, ...texts.slice(0, measuredMax).map(displayWidth)));

const gap = 2;
const cursorWidth = 3;

/** Number of leading rows measured for column widths, so that the layout does not change while scrolling. */
const measuredMax = 100;

/** The columns that fit, each with its width in cells. */
export function layoutColumns(
  { columns, rows, isHeadless }: Pick<TuiPanel, 'columns' | 'rows' | 'isHeadless'>,
  width: number,
): { column: TableColumn; index: number; width: number }[] {
  const measured = rows.slice(0, measuredMax);
  const widest = (index: number) => Math.max(0, ...measured.map((row) => displayWidth(row.cells[index]!.text)));
  // Make each column at least as wide as its translated heading. Columns that do not grow must also fit their widest
  // cell.
  const visible = columns.map((column, index) => ({
    column,
    index,
    width: Math.max(
      column.width,
      isHeadless ? 0 : displayWidth(translated(column.title)),
      column.grow ? 0 : widest(index),
    ),
  }));
  const needed = () => cursorWidth + visible.reduce((sum, item) => sum + item.width + gap, 0) - gap;
  while (needed() > width) {
    const worst = visible.reduce((a, b) => (b.column.priority >= a.column.priority ? b : a), visible[0]!);
    if (worst.column.priority === 0) break;
    visible.splice(visible.indexOf(worst), 1);
  }
  // Divide the spare width among the columns that may grow. Columns that need less go first, so that wider ones can use
  // what they leave.
  const growing = visible
    .filter((item) => item.column.grow)
    .map((item) => ({ item, want: Math.max(0, widest(item.index) - item.width) }));
  growing.sort((a, b) => a.want - b.want);
  let spare = width - needed();
  growing.forEach(({ item, want }, position) => {
    const part = Math.max(0, Math.floor(spare / (growing.length - position)));
    const extra = Math.min(part, want);
    item.width += extra;
    spare -= extra;
  });
  const last = visible.at(-1);
  if (last?.column.grow && spare > 0) last.width += spare;
  return visible;
}

/** Renders the column headings and the given rows, with the selected row marked. */
export function tableLines(
  panel: TuiPanel,
  rows: readonly PanelRow[],
  selected: string | null,
  view: TuiDisplayOptions,
): ScreenLine[] {
  if (view.isPlain) return rows.map((row) => plainRow(panel, row, row.id === selected));
  const layout = layoutColumns(panel, view.columns);
  const heads = layout
    .map(({ column, width }) => fitToWidth(translated(column.title).toUpperCase(), width, column.align))
    .join(' '.repeat(gap));
  return [
    ...(panel.isHeadless ? [] : [screenLine(styledSpan(' '.repeat(cursorWidth) + heads, 'dim'))]),
    ...rows.map((row) => {
      const [cursor, ...cells] = tableRow(row, layout, row.id === selected, view);
      return [{ ...cursor!, target: { panel: panel.key, row: row.id } }, ...cells];
    }),
  ];
}

function tableRow(
  row: PanelRow,
  layout: ReturnType<typeof layoutColumns>,
  isSelected: boolean,
  view: TuiDisplayOptions,
): ScreenLine {
  const spans: TextSpan[] = [
    isSelected ? styledSpan(` ${view.glyphs.cursor} `, 'selected') : styledSpan(' '.repeat(cursorWidth)),
  ];
  if (row.banner) return [...spans, styledSpan(row.banner, isSelected ? 'selected' : 'dim')];
  layout.forEach(({ column, index, width }, position) => {
    const { text, style } = row.cells[index]!;
    if (position > 0) spans.push(styledSpan(' '.repeat(gap)));
    spans.push(
      styledSpan(
        fitToWidth(text, width, column.align, column.cutAt),
        isSelected && style === 'plain' ? 'selected' : style,
      ),
    );
  });
  return clipLine(spans, view.columns);
}

/** Formats a row for screen readers: `> inc 0042; sev 2; target worker-3`. */
function plainRow({ columns }: TuiPanel, row: PanelRow, isSelected: boolean): ScreenLine {
  const fields = columns.flatMap((column, index) => {
    const text = row.cells[index]!.text.trim();
    return column.isGraphic || text === '' ? [] : [`${translated(column.title).toLowerCase()} ${text}`];
  });
  return screenLine(`${isSelected ? '> ' : '  '}${row.banner ?? fields.join('; ')}`);
}
