import { t } from '../../model/messages/language.ts';
import { sum } from '../../model/statistics.ts';
import { askScreenLines } from './ask-screen.ts';
import { auditPanels, auditScreenLines } from './audit-screen.ts';
import { breadcrumbLines, completionsLine, headerSeparatorLine, keyHintsLine, tuiHeaderLine } from './bars.ts';
import { visibleScrolledLines } from './blocks.ts';
import { briefScreenLines } from './brief-screen.ts';
import { candidateActionPanels, candidateScreenLines } from './candidates-screen.ts';
import { commandCompletions } from './command-line.ts';
import { demoHeadTexts } from './demo-stage.ts';
import { dialogLines } from './dialog.ts';
import { liveListPanel } from './entity-list.ts';
import { entityPanels, entityScreenLines } from './entity-screen.ts';
import { fleetPanels, fleetScreenLines } from './fleet-screen.ts';
import { forecastPanels, forecastScreenLines } from './forecast-screen.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { asciiGlyphs } from './glyphs.ts';
import { helpScreenLines } from './help-screen.ts';
import { incidentScreenLines } from './incident-screen.ts';
import { primaryKeyLabel } from './keymap.ts';
import { logPanels, logScreenLines } from './log-screen.ts';
import { clusterMapPanels, clusterMapScreenLines } from './map-screen.ts';
import { incidentsPanel, overviewPanels } from './overview.ts';
import { type FilteredSortedPanel, filterAndSortPanels, leastHeight, linesByPanel, panelLines } from './panel-lines.ts';
import { planScreenLines } from './plan-screen.ts';
import { policyScreenLines } from './policy-screen.ts';
import { rowLabelLookup } from './row-entities.ts';
import { shownSituation, situationLines } from './situation-panels.ts';
import { idleActions } from './subject.ts';
import type { TuiPanel } from './table.ts';
import { clipLine, fitToWidth, type ScreenLine, screenLine, styledSpan, wrapScreenLine } from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import { currentRoute, type UiState } from './ui-state.ts';
import { workLines } from './work-lines.ts';
import { columnsMin, rowsMin } from './written-dialog.ts';

/** The current screen's panels, filtered and sorted; empty for text screens. */
export function currentPanels(snapshot: UiSnapshot, ui: UiState, view: TuiDisplayOptions): FilteredSortedPanel[] {
  return filterAndSortPanels(rawPanels(snapshot, ui, view), ui, rowLabelLookup(snapshot));
}

function rawPanels(snapshot: UiSnapshot, ui: UiState, view: TuiDisplayOptions): TuiPanel[] {
  const { screen } = currentRoute(ui);
  switch (screen) {
    case 'overview':
      return overviewPanels(snapshot, ui, view);
    case 'incidents':
      return [incidentsPanel(snapshot, view.glyphs)];
    case 'entity':
      return entityPanels(snapshot, ui, view);
    case 'forecast':
      return forecastPanels(snapshot, view.glyphs);
    case 'map':
      return clusterMapPanels(snapshot);
    case 'audit':
      return auditPanels(snapshot);
    case 'logs':
      return logPanels(ui, view);
    case 'fleet':
      return fleetPanels(snapshot);
    case 'moves':
      return candidateActionPanels(ui);
    case 'plan':
    case 'incident':
    case 'ask':
    case 'brief':
    case 'policy':
    case 'help':
      return [];
    default:
      return [liveListPanel(screen, ui, view.glyphs)];
  }
}

/**
 * Renders the whole screen, leaving the terminal's last row empty. Using that row would scroll the terminal and make
 * Ink repaint everything (3.3 kB per frame instead of 0.2 kB).
 */
export function renderTuiFrame(snapshot: UiSnapshot, ui: UiState, view: TuiDisplayOptions): ScreenLine[] {
  const height = view.rows - 1;
  const folded = (lines: ScreenLine[]) =>
    view.isPlain ? lines.flatMap((row) => wrapScreenLine(row, Math.max(8, view.columns))) : lines;
  if (view.columns < columnsMin || view.rows < rowsMin)
    return folded([tinyLine(snapshot, view)]).slice(0, Math.max(1, height));
  const panels = currentPanels(snapshot, ui, view);
  const dialog = folded(ui.dialog === null ? [] : dialogLines(ui.dialog, snapshot, view));
  const head = folded([
    tuiHeaderLine(snapshot, ui, view),
    ...breadcrumbLines(ui, snapshot, view),
    ...demoHeadTexts(snapshot).flatMap((text) => wrapScreenLine([styledSpan(` ${text}`, 'acting')], view.columns)),
    headerSeparatorLine(view),
  ]).slice(0, Math.max(0, height - dialog.length));
  const foot = footLines(panels, snapshot, ui, view);
  const bodyHeight = Math.max(0, height - head.length - foot.length - dialog.length);
  const body = (view.isPlain ? screenReaderBodyLines : bodyLines)(panels, snapshot, ui, bodyHeight, view);
  const filler = Array.from(
    { length: view.isPlain ? 0 : Math.max(0, height - head.length - body.length - dialog.length - foot.length) },
    () => screenLine(''),
  );
  return [...head, ...body, ...filler, ...dialog, ...foot]
    .slice(0, height)
    .map((row) => clipLine(view.glyphs === asciiGlyphs ? withAsciiArrows(row) : row, view.columns));
}

const withAsciiArrows = (row: ScreenLine) =>
  row.map((span) => (span.isExact ? span : { ...span, text: span.text.replaceAll('→', '>') }));

function footLines(
  panels: readonly FilteredSortedPanel[],
  snapshot: UiSnapshot,
  ui: UiState,
  view: TuiDisplayOptions,
): ScreenLine[] {
  if (ui.dialog !== null) return [];
  if (ui.typed === null) return [keyHintsLine(ui, idleActions(panels, snapshot, ui), snapshot, view)];
  return [completionsLine(commandCompletions(ui, panels, snapshot, view), ui.typed, view)];
}

/**
 * Renders the screen body for screen readers, with one wrapped sentence per row. It shows fewer rows if needed, so that
 * no sentence is cut off.
 */
function screenReaderBodyLines(
  panels: readonly FilteredSortedPanel[],
  snapshot: UiSnapshot,
  ui: UiState,
  height: number,
  view: TuiDisplayOptions,
): ScreenLine[] {
  // Lay out the text much wider than the terminal, and wrap it afterwards. The width stays finite so that very long
  // text is still split into scrollable rows.
  const wide = { ...view, columns: view.columns * Math.floor(view.rows / 3) };
  for (let count = height; count > 0; count -= 1) {
    const lines = bodyLines(panels, snapshot, ui, count, wide).flatMap((row) => wrapScreenLine(row, view.columns));
    if (lines.length <= height) return lines;
  }
  return [];
}

/** All lines of a text screen, regardless of the terminal's height. */
export function fullTextScreenLines(snapshot: UiSnapshot, ui: UiState, view: TuiDisplayOptions): ScreenLine[] {
  return bodyLines([], snapshot, { ...ui, scroll: 0 }, Number.MAX_SAFE_INTEGER, view);
}

function bodyLines(
  panels: readonly FilteredSortedPanel[],
  snapshot: UiSnapshot,
  ui: UiState,
  height: number,
  view: TuiDisplayOptions,
): ScreenLine[] {
  const { screen, id } = currentRoute(ui);
  switch (screen) {
    case 'overview':
      return overviewLines(panels, snapshot, ui, height, view);
    case 'plan':
      return visibleScrolledLines(planScreenLines(snapshot, ui, view), ui.scroll, height, view);
    case 'entity':
      return entityScreenLines(panels, snapshot, ui, height, view);
    case 'incident':
      return incidentScreenLines(id ?? '', snapshot, ui, height, view).slice(0, height);
    case 'forecast':
      return forecastScreenLines(panels, snapshot, ui, height, view).slice(0, height);
    case 'map':
      return clusterMapScreenLines(panels, snapshot, ui, height, view).slice(0, height);
    case 'audit':
      return auditScreenLines(panels, snapshot, ui, height, view).slice(0, height);
    case 'logs':
      return logScreenLines(panels, ui, height, view);
    case 'fleet':
      return fleetScreenLines(panels, snapshot, ui, height, view);
    case 'moves':
      return candidateScreenLines(panels, ui, height, view);
    case 'ask':
      return askScreenLines(ui.inquiry!, ui.scroll, height, view);
    case 'brief':
      return visibleScrolledLines(briefScreenLines(ui, view), ui.scroll, height, view);
    case 'policy':
      return visibleScrolledLines(policyScreenLines(ui, view), ui.scroll, height, view);
    case 'help':
      return visibleScrolledLines(helpScreenLines(snapshot, view), ui.scroll, height, view);
    default:
      return panelLines(panels, ui, height, view);
  }
}

/** The impact, the next steps, the causes and the workloads come first. The charts of the work get the rows left over. */
function overviewLines(
  panels: readonly FilteredSortedPanel[],
  snapshot: UiSnapshot,
  ui: UiState,
  height: number,
  view: TuiDisplayOptions,
): ScreenLine[] {
  const impacts = situationLines(snapshot, view).slice(0, height / 2);
  const present = panels.filter(({ panel, isFocused }) => isFocused || !panel.isHistory);
  const spare = height - impacts.length - sum(present.map((item) => leastHeight(item, view)));
  const charts = workLines(snapshot, view, Math.min(spare, Math.floor(height / 2)));
  const stacked = linesByPanel(panels, ui, height - impacts.length - charts.length, view);
  const chartsAt = panels.findIndex(({ panel }) => panel.key === 'workloads') + 1;
  return [...impacts, ...stacked.toSpliced(chartsAt, 0, charts).flat()];
}

function tinyLine(snapshot: UiSnapshot, view: TuiDisplayOptions): ScreenLine {
  const { steps, level, headline } = shownSituation(snapshot);
  const waiting = steps.filter(({ needsYou }) => needsYou).length;
  const count = t`needs you: ${waiting}   (${columnsMin}x${rowsMin} shows more; ${primaryKeyLabel('quit', view.keymap)} quits)`;
  const known = waiting === 0 && level !== 'ok' ? `${headline}; ${count}` : count;
  const text = snapshot.link.state === 'lost' ? t`the daemon has stopped responding` : known;
  const marked = view.isProduction ? `${t`[PROD]`} ${text}` : text;
  return screenLine(view.isPlain ? marked : fitToWidth(marked, view.columns).trimEnd());
}
