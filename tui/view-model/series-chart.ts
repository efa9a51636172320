import { t } from '../../model/messages/language.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import { compactMetricValueText } from '../../views/format-amounts.ts';
import { joinCells } from './chart.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { fitToWidth, type ScreenLine, screenLine, styledSpan, type TextSpan } from './text.ts';

type Points = readonly (readonly [atMs: number, value: number])[];

interface SeriesChart {
  readonly title: string;
  readonly unit: string;
  readonly measured: Points;
  readonly limit: number | null;
  readonly baseline?: { readonly low: number; readonly high: number } | null;
  /** Lines into the future. Each has its own character, so that none depends on colour. */
  readonly ahead: readonly { readonly label: string; readonly mark: TextSpan; readonly points: Points }[];
  readonly changesAtMs?: readonly number[];
}

const labelWidth = 11;

/** Null outside the points, and in a gap longer than `gapMaxMs`. */
function valueAt(points: Points, atMs: number, gapMaxMs = Number.POSITIVE_INFINITY): number | null {
  const index = points.findIndex(([at]) => at >= atMs);
  const [before, after] = [points[index - 1], points[index]];
  if (after?.[0] === atMs) return after[1];
  if (!before || !after || after[0] - before[0] > gapMaxMs) return null;
  return before[1] + ((after[1] - before[1]) * (atMs - before[0])) / (after[0] - before[0]);
}

/** Draws what was measured as an area, in `height` rows with the legend and the axis. */
export function seriesChartLines(chart: SeriesChart, height: number, view: TuiDisplayOptions): ScreenLine[] {
  const { measured, limit, baseline, unit } = chart;
  if (view.isPlain || measured.length < 2) return [];
  const { glyphs } = view;
  const [rows, columns] = [height - 2, view.columns - labelWidth - 3];
  const ahead = chart.ahead.filter(({ points }) => points.length > 0);
  const all = [...measured, ...ahead.flatMap(({ points }) => points)];
  const [fromMs, toMs] = [measured[0]![0], Math.max(...all.map(([at]) => at))];
  const top = Math.max(limit ?? 0, ...all.map(([, value]) => value)) || 1;
  const levelOf = (value: number) => Math.max(0, Math.min(rows - 1, Math.floor((value / top) * rows)));
  const columnOf = (atMs: number) => Math.round(((atMs - fromMs) / (toMs - fromMs || 1)) * (columns - 1));
  const cell = (level: number, column: number): TextSpan => {
    const atMs = fromMs + ((toMs - fromMs) * column) / (columns - 1);
    const value = valueAt(measured, atMs, 180_000);
    const filled = value === null ? -1 : Math.max(0.01, (value / top) * rows) - level;
    if (filled > 0)
      return styledSpan(
        glyphs.ramp[Math.min(7, Math.floor(filled * 8))]!,
        limit !== null && value! > limit ? 'bad' : 'accent',
      );
    const line = ahead.findLast(({ points }) => levelOf(valueAt(points, atMs) ?? Number.NaN) === level);
    if (line) return line.mark;
    if (limit !== null && levelOf(limit) === level) return styledSpan(glyphs.limit, 'dim');
    const isUsual = baseline && level >= levelOf(baseline.low) && level <= levelOf(baseline.high);
    return isUsual ? styledSpan(glyphs.band, 'dim') : styledSpan(' ');
  };
  const plot = Array.from({ length: rows }, (_, level) => {
    const value = level === rows - 1 ? top : level === 0 ? 0 : null;
    const label = fitToWidth(value === null ? '' : compactMetricValueText(value, unit), labelWidth, 'right');
    const cells = Array.from({ length: columns }, (_, column) => cell(level, column));
    return [styledSpan(`${label} ${glyphs.verticalRule}`, 'dim'), ...joinCells(cells)];
  });
  const changes = (chart.changesAtMs ?? []).filter((atMs) => atMs >= fromMs && atMs <= toMs);
  const legend = [
    ...ahead.map(({ mark, label }) => styledSpan(`  ${mark.text} ${label}`, mark.style)),
    styledSpan(limit === null ? '' : `  ${glyphs.limit} ${t`limit ${compactMetricValueText(limit, unit)}`}`, 'dim'),
    styledSpan(baseline ? `  ${glyphs.band} ${t`usual range`}` : '', 'dim'),
    styledSpan(changes.length > 0 ? `  ^ ${t`a change`}` : '', 'dim'),
  ];
  return [
    screenLine(styledSpan(` ${chart.title}`, 'strong'), ...legend),
    ...plot.reverse(),
    axisLine([measured.at(-1)![0], fromMs, toMs], changes, columnOf, columns),
  ];
}

function axisLine(times: number[], changes: number[], columnOf: (atMs: number) => number, columns: number): ScreenLine {
  const cells = Array<string>(columns).fill(' ');
  for (const atMs of changes) cells[columnOf(atMs)] = '^';
  for (const atMs of times) {
    const at = Math.min(columns - 5, columnOf(atMs));
    const isFree = cells.slice(Math.max(0, at - 1), at + 6).every((cell) => cell === ' ');
    if (isFree) cells.splice(at, 5, ...formatTimeOfDay(atMs).slice(0, 5));
  }
  return screenLine(styledSpan(' '.repeat(labelWidth + 2) + cells.join(''), 'dim'));
}
