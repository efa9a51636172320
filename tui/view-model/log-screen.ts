import { phrase, t } from '../../model/messages/language.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import type { LogsView } from '../../views/logs.ts';
import { detailBlockLines, detailBlockRow } from './blocks.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { type FilteredSortedPanel, panelLines } from './panel-lines.ts';
import { fittingWidth, type TableColumn, type TuiPanel, tableCell } from './table.ts';
import type { ScreenLine } from './text.ts';
import { currentRoute, type FollowedLog, type UiState } from './ui-state.ts';

const linesMax = 2_000;
const sourcesMax = 50;
const errorPattern = /error|fail|fatal|panic|exception|warn/i;

/** The time at the start of a line, if it names its zone. Of any other line, only the time of reading is known. */
function ownTime(text: string | null): string | null {
  const atMs = Date.parse(/^.{0,20}?(\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:?\d\d))/.exec(text ?? '')?.[1] ?? '');
  return Number.isNaN(atMs) ? null : formatTimeOfDay(atMs);
}

const date = String.raw`(?:\d{4}[-/]\d\d[-/]\d\d|\d\d?[ /][A-Z][a-z]{2}[ /]\d{4}|[A-Z][a-z]{2} +\d\d?)`;
const zone = String.raw`(?:Z| ?[+-]\d\d:?\d\d| UTC| GMT)`;
const timestamp = new RegExp(String.raw`^(.{0,48}?)(\[?)${date}[T :]\d\d:\d\d:\d\d(?:[.,]\d+)?${zone}?(\]?) *`);

/** A row has a column for the time, so the engine's timestamp and the program's own would only push its text out. */
function withoutTimestamps(text: string): string {
  const once = (line: string) =>
    line.replace(timestamp, (_, before, opened, closed) => `${before}${opened && closed ? '' : opened + closed}`);
  return once(once(text));
}

/** Appends the new lines of a logs response to the displayed log. */
export function appendFollowedLogLines(ui: UiState, entity: string, logs: LogsView, nowMs: number): UiState {
  const log = ui.log?.entity === entity ? ui.log : null;
  const lines = [...(log?.lines ?? [])];
  // Remember each source's last lines, so that they are not shown twice after a missed poll.
  const tails = new Map(log?.last.tails.map((tail) => [tail.of, tail]));
  // The response lists unhealthy instances first. Append their lines last, because the screen shows the newest lines on
  // top.
  for (const tail of logs.tails.filter((one) => one.lines.length > 0).reverse()) {
    for (const text of newIn(tail.lines, tails.get(tail.of)?.lines ?? []))
      lines.push({
        number: (lines.at(-1)?.number ?? 0) + 1,
        of: tail.of,
        text,
        time: ownTime(text) ?? `<${formatTimeOfDay(nowMs)}`,
      });
    tails.delete(tail.of);
    tails.set(tail.of, tail);
  }
  const last = { ...logs, tails: [...tails.values()].slice(-sourcesMax) };
  return { ...ui, log: { entity, last, lines: lines.slice(-linesMax) } };
}

/**
 * Returns the lines that were not in the previous poll. If the two polls do not overlap, returns all lines after a
 * null, which marks a gap.
 */
function newIn(tail: readonly string[], before: readonly string[]): readonly (string | null)[] {
  const from = before.findIndex((_, at) => before.slice(at).every((text, index) => text === tail[index]));
  if (from >= 0) return tail.slice(before.length - from);
  return before.length === 0 ? tail : [null, ...tail];
}

export function logPanels(ui: UiState, view: TuiDisplayOptions): TuiPanel[] {
  const log = ui.log?.entity === currentRoute(ui).id ? ui.log : null;
  const writers = [...new Set(log?.lines.map(({ of }) => of))];
  const columns: TableColumn[] = [
    { title: phrase('LINE'), width: 4, align: 'right', priority: 2 },
    { title: phrase('TIME'), width: 9, align: 'right', priority: 0 },
    {
      title: phrase('WRITER'),
      width: fittingWidth(writers, 18),
      grow: true,
      priority: writers.length > 1 ? 0 : 1,
      cutAt: 'middle',
    },
    // The other columns give way until the text has most of the screen.
    {
      title: phrase('TEXT'),
      width: Math.min(100, view.columns - (writers.length > 1 ? 34 : 14)),
      grow: true,
      priority: 0,
    },
  ];
  return [
    {
      key: 'logs',
      title: t`LOGS`,
      note: log === null ? '' : noteOf(log),
      columns,
      rows: (log?.lines ?? []).toReversed().map(({ number, of, text, time }) => ({
        id: String(number),
        about: of,
        copyText: text,
        opens: null,
        cells: [
          tableCell(String(number), 'dim', number),
          tableCell(time, 'dim'),
          tableCell(of, 'dim'),
          text === null
            ? tableCell(t`(lines may be missing here)`, 'dim')
            : tableCell(withoutTimestamps(text), errorPattern.test(text) ? 'warn' : 'plain'),
        ],
      })),
      empty: log === null ? t`reading ...` : t`no log lines received`,
      share: 1,
    },
  ];
}

function noteOf({ last: { problem, leftOut } }: FollowedLog): string {
  if (problem !== null) return t`not read: ${problem}`;
  return leftOut === 0 ? t`the newest on top` : t`the newest on top; ${leftOut} more instances are not read`;
}

/** The logs screen: the list, and below it the selected line in full. */
export function logScreenLines(
  panels: readonly FilteredSortedPanel[],
  ui: UiState,
  height: number,
  view: TuiDisplayOptions,
): ScreenLine[] {
  const chosen = panels[0]?.rows.find(({ id }) => id === panels[0]?.selected);
  if (view.isPlain || !chosen?.copyText) return panelLines(panels, ui, height, view);
  const whole = detailBlockLines(
    { title: chosen.about!, rows: [detailBlockRow(0, chosen.copyText)] },
    view.columns,
    view,
  ).slice(0, height / 2);
  return [...panelLines(panels, ui, height - whole.length, view), ...whole];
}
