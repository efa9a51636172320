import { t, translated } from '../../model/messages/language.ts';
import { sum } from '../../model/statistics.ts';
import { headingLine } from './bars.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { filterAndSortRows, type RowLabelLookup } from './row-filter.ts';
import { type PanelRow, type TuiPanel, tableLines } from './table.ts';
import { type ScreenLine, screenLine, styledSpan, wrapText } from './text.ts';
import { routeKey, type UiState } from './ui-state.ts';

const detailRowsMax = 6;

export interface FilteredSortedPanel {
  readonly panel: TuiPanel;
  readonly rows: readonly PanelRow[];
  /** Id of the selected row, or of the first row if the selection is gone. */
  readonly selected: string | null;
  readonly isFocused: boolean;
}

/** Applies the filter, sort order and selection to a screen's panels. */
export function filterAndSortPanels(
  panels: readonly TuiPanel[],
  ui: UiState,
  labelsOf: RowLabelLookup,
): FilteredSortedPanel[] {
  const focused = focusedPanel(panels, ui);
  return panels.map((panel, index) => {
    const rows = filterAndSortRows(panel, ui.filter[routeKey(ui)] ?? '', ui.sort[panel.key], labelsOf);
    const wanted = ui.selected[panel.key];
    const selected = rows.find((row) => row.id === wanted)?.id ?? rows[0]?.id ?? null;
    return { panel, rows, selected, isFocused: index === focused };
  });
}

/** Index of the panel that the user focused, else of the first panel with rows. */
function focusedPanel(panels: readonly TuiPanel[], ui: UiState): number {
  const chosen = ui.panel[routeKey(ui)];
  if (chosen !== undefined) return Math.min(chosen, panels.length - 1);
  return Math.max(
    0,
    panels.findIndex((panel) => panel.rows.length > 0),
  );
}

/** Stacks all panels in at most `height` rows. A truncated panel shows its row range in its heading. */
export function panelLines(
  arranged: readonly FilteredSortedPanel[],
  ui: UiState,
  height: number,
  view: TuiDisplayOptions,
): ScreenLine[] {
  return linesByPanel(arranged, ui, height, view).flat();
}

export function linesByPanel(
  arranged: readonly FilteredSortedPanel[],
  ui: UiState,
  height: number,
  view: TuiDisplayOptions,
): ScreenLine[][] {
  const heights = allocateHeights(arranged, height, view);
  return arranged.map((item, index) => onePanel(item, ui, heights[index]!, view));
}

const frameHeight = (item: FilteredSortedPanel, view: TuiDisplayOptions): number =>
  1 + headHeight(item.panel, view) + detailLines(item, view).length;

const wantedHeight = (item: FilteredSortedPanel, view: TuiDisplayOptions): number =>
  item.rows.length === 0 ? 2 : frameHeight(item, view) + (item.panel.lead?.length ?? 0) + item.rows.length;

/** The height that a panel gets before any other gets more than this. */
export const leastHeight = (item: FilteredSortedPanel, view: TuiDisplayOptions): number =>
  Math.min(wantedHeight(item, view), frameHeight(item, view) + (item.panel.lead ? 1 : 0) + (item.panel.rowsMin ?? 1));

function onePanel(item: FilteredSortedPanel, ui: UiState, height: number, view: TuiDisplayOptions): ScreenLine[] {
  if (height <= 0) return [];
  const { panel, rows, selected, isFocused } = item;
  if (rows.length === 0) {
    const head = headingLine(panel.title, noteOf(panel, ui, ''), isFocused, view);
    // The panel's "empty" text would be misleading if a filter hides its rows.
    const why = panel.rows.length === 0 ? panel.empty : t`${panel.rows.length} hidden by the filter`;
    return [head, screenLine(styledSpan(`   ${why}`, 'dim'))].slice(0, height);
  }
  if (height < 2 + headHeight(panel, view)) return [headingLine(panel.title, panel.note, isFocused, view)];
  const detail = detailLines(item, view).slice(0, height - 2 - headHeight(panel, view));
  const lead = (panel.lead ?? []).slice(0, Math.max(1, height - 2 - headHeight(panel, view)));
  const visible = Math.max(1, height - 1 - lead.length - detail.length - headHeight(panel, view));
  const at = Math.max(
    0,
    rows.findIndex((row) => row.id === selected),
  );
  const from = Math.max(0, Math.min(at - Math.floor(visible / 2), rows.length - visible));
  const part = visible < rows.length ? t`rows ${from + 1}-${from + visible} of ${rows.length}` : '';
  const head = headingLine(panel.title, noteOf(panel, ui, part), isFocused, view);
  const shown = tableLines(panel, rows.slice(from, from + visible), isFocused ? selected : null, view);
  shown.splice(headHeight(panel, view) + at - from + 1, 0, ...detail);
  return [head, ...lead.map((text) => screenLine(`   ${text}`)), ...shown].slice(0, height);
}

function noteOf(panel: TuiPanel, ui: UiState, part: string): string {
  const sort = ui.sort[panel.key];
  const title = sort === undefined ? '' : translated(panel.columns[sort.column]?.title ?? '');
  const order = sort === undefined ? '' : sort.isFlipped ? t`sorted by ${title}, flipped` : t`sorted by ${title}`;
  return [panel.note, order, part].filter((text) => text !== '').join('   ');
}

function headHeight(panel: TuiPanel, view: TuiDisplayOptions): number {
  return view.isPlain || panel.isHeadless ? 0 : 1;
}

function detailLines({ rows, selected, isFocused }: FilteredSortedPanel, view: TuiDisplayOptions): ScreenLine[] {
  const detail = (isFocused && rows.find(({ id }) => id === selected)?.detail) || [];
  // A rule or a command that is cut short means something else, so a later text is shown whole or not at all.
  const texts = detail.map((text) => wrapText(text, view.columns - 12));
  const lines = texts
    .filter((_, index) => index === 0 || texts.slice(0, index + 1).flat().length <= detailRowsMax)
    .flat();
  const shown =
    lines.length > detailRowsMax ? [...lines.slice(0, detailRowsMax - 1), `${lines[detailRowsMax - 1]} ~`] : lines;
  return shown.map((text) => screenLine(' '.repeat(view.isPlain ? 2 : 9), text));
}

/**
 * Divides the screen height among panels. Each gets a heading and at least one row. The remaining rows go to panels
 * that need more, weighted by `share`.
 */
function allocateHeights(arranged: readonly FilteredSortedPanel[], height: number, view: TuiDisplayOptions): number[] {
  const wants = arranged.map((item) => wantedHeight(item, view));
  const heights = arranged.map((item) => leastHeight(item, view));
  let left = height - sum(heights);
  while (left > 0) {
    const wantingMore = arranged.flatMap((_, index) => (heights[index]! < wants[index]! ? [index] : []));
    if (wantingMore.length === 0) break;
    const mostUnderserved = wantingMore.reduce((a, b) =>
      heights[b]! / arranged[b]!.panel.share < heights[a]! / arranged[a]!.panel.share ? b : a,
    );
    heights[mostUnderserved]! += 1;
    left -= 1;
  }
  // If space is short, shrink panels from the bottom up, and the focused one last.
  const shrinkOrder = [...arranged.keys()].sort(
    (a, b) => Number(arranged[a]!.isFocused) - Number(arranged[b]!.isFocused) || b - a,
  );
  for (const index of shrinkOrder) {
    if (left >= 0) break;
    const taken = Math.min(heights[index]!, -left);
    heights[index]! -= taken;
    left += taken;
  }
  return heights;
}
