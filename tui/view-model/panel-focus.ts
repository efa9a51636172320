import { demoHeadTexts } from './demo-stage.ts';
import { currentPanels, fullTextScreenLines } from './frame.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import type { FilteredSortedPanel } from './panel-lines.ts';
import { type Subject, subjectOf } from './subject.ts';
import type { PanelRow } from './table.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import { currentRoute, isListScreen, routeKey, type UiState } from './ui-state.ts';

export function rowInFocus(ui: UiState, snapshot: UiSnapshot, view: TuiDisplayOptions): PanelRow | undefined {
  const panel = panelInFocus(ui, snapshot, view);
  return panel?.rows.find((row) => row.id === panel.selected);
}

export const subjectInFocus = (ui: UiState, snapshot: UiSnapshot, view: TuiDisplayOptions): Subject =>
  subjectOf(currentPanels(snapshot, ui, view), snapshot, ui);

/** Ties a cursor that was never moved to its entity, before new data reorders the rows. */
export function pinSelection(ui: UiState, snapshot: UiSnapshot, view: TuiDisplayOptions): UiState {
  const { screen } = currentRoute(ui);
  const list = screen === 'entity' || isListScreen(screen) ? panelInFocus(ui, snapshot, view) : undefined;
  return list?.selected ? { ...ui, selected: { ...ui.selected, [list.panel.key]: list.selected } } : ui;
}

export function panelInFocus(
  ui: UiState,
  snapshot: UiSnapshot,
  view: TuiDisplayOptions,
): FilteredSortedPanel | undefined {
  return currentPanels(snapshot, ui, view).find((panel) => panel.isFocused);
}

export function moveCursor(
  ui: UiState,
  by: number,
  snapshot: UiSnapshot,
  view: TuiDisplayOptions,
  coveredRows = 0,
): UiState {
  const panel = panelInFocus(ui, snapshot, view);
  if (panel === undefined) {
    const scrollMax =
      fullTextScreenLines(snapshot, ui, view).length -
      (view.isPlain ? 1 : view.rows - barRows - coveredRows - demoHeadTexts(snapshot).length);
    return { ...ui, scroll: Math.max(0, Math.min(scrollMax, ui.scroll + by)) };
  }
  const at = panel.rows.findIndex((row) => row.id === panel.selected);
  const next = panel.rows[Math.max(0, Math.min(panel.rows.length - 1, at + by))];
  return next === undefined ? ui : { ...ui, selected: { ...ui.selected, [panel.panel.key]: next.id } };
}

/** Rows not available for text: three header rows, one footer row and the last row, which stays empty. */
const barRows = 5;

export function cyclePanelFocus(ui: UiState, by: number, snapshot: UiSnapshot, view: TuiDisplayOptions): UiState {
  const { screen } = currentRoute(ui);
  const panels = currentPanels(snapshot, ui, view);
  const count = screen === 'incident' ? 6 : Math.max(1, panels.length);
  const now =
    ui.panel[routeKey(ui)] ??
    Math.max(
      0,
      panels.findIndex((panel) => panel.isFocused),
    );
  return { ...ui, scroll: 0, panel: { ...ui.panel, [routeKey(ui)]: (now + by + count) % count } };
}

export function sortByNextColumn(ui: UiState, snapshot: UiSnapshot, view: TuiDisplayOptions): UiState {
  const panel = panelInFocus(ui, snapshot, view)?.panel;
  if (panel === undefined) return ui;
  const next = (ui.sort[panel.key]?.column ?? -1) + 1;
  if (next < panel.columns.length)
    return { ...ui, sort: { ...ui.sort, [panel.key]: { column: next, isFlipped: false } } };
  const { [panel.key]: _, ...rest } = ui.sort;
  return { ...ui, sort: rest };
}

export function reverseSortOrder(ui: UiState, snapshot: UiSnapshot, view: TuiDisplayOptions): UiState {
  const key = panelInFocus(ui, snapshot, view)?.panel.key;
  const order = key === undefined ? undefined : ui.sort[key];
  if (key === undefined || order === undefined) return ui;
  return { ...ui, sort: { ...ui.sort, [key]: { ...order, isFlipped: !order.isFlipped } } };
}
