import { currentPanels, renderTuiFrame } from './frame.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import type { KeyAction } from './keymap.ts';
import { lineWidth } from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import { routeKey, type UiState } from './ui-state.ts';

/** An xterm SGR mouse report without its escape character: button, column, row, and `M` for a press. */
export const mouseReport = /^\[<(\d+);(\d+);(\d+)([Mm])$/;

const buttonActions: Readonly<Record<string, KeyAction>> = { 2: 'back', 64: 'up', 65: 'down' };

/** A click selects a row, and a second one opens it. Dialogs and prompts take keys only. */
export function reduceMouse(
  ui: UiState,
  report: string,
  snapshot: UiSnapshot,
  view: TuiDisplayOptions,
): UiState | KeyAction {
  const [, button, column, row, phase] = mouseReport.exec(report)!;
  if (phase !== 'M' || ui.dialog !== null || ui.typed !== null || ui.isFiltering) return ui;
  if (button !== '0') return buttonActions[button!] ?? ui;
  const line = renderTuiFrame(snapshot, ui, view)[Number(row) - 1] ?? [];
  const target = line.findLast(
    (span, index) => span.target && lineWidth(line.slice(0, index)) < Number(column),
  )?.target;
  if (target === undefined) return ui;
  const panels = currentPanels(snapshot, ui, view);
  const index = panels.findIndex(({ panel }) => panel.key === target.panel);
  if (panels[index]?.isFocused && panels[index].selected === target.row) return 'open';
  const selected = target.row === undefined ? ui.selected : { ...ui.selected, [target.panel]: target.row };
  return { ...ui, selected, panel: { ...ui.panel, [routeKey(ui)]: index } };
}
