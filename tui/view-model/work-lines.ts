import { t, translated } from '../../model/messages/language.ts';
import type { WorkChart } from '../../model/telemetry/application-work.ts';
import { totalWork, type WorkCounts } from '../../model/telemetry/sli.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import { roughDuration } from '../../views/situation/chart.ts';
import { markLabels, type WorkMark, type WorkPanel, workPanels } from '../../views/work/panels.ts';
import { missingSliText, sliStateText } from '../../views/work/text.ts';
import { sparkline, type TuiDisplayOptions } from './glyphs.ts';
import { fitToWidth, type ScreenLine, screenLine, styledSpan, type TextSpan, wrapText } from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';

const stateStyles = { good: 'good', bad: 'bad', unknown: 'dim' } as const;
const markSpans = {
  change: styledSpan('C', 'accent'),
  action: styledSpan('A', 'acting'),
  repair: styledSpan('R', 'good'),
} as const;

/** Each application's good and bad work over time, in at most `height` lines. */
export function workLines(snapshot: UiSnapshot, view: TuiDisplayOptions, height: number): ScreenLine[] {
  const { status } = snapshot;
  const { applications = [] } = status ?? {};
  const panels = workPanels(snapshot);
  const lines: ScreenLine[] = [];
  let hidden = applications.filter(({ slis }) => slis.length > 0).length;
  for (const panel of panels) {
    const fitting = [panel, { ...panel, rows: panel.rows.slice(0, 1) }, { rows: panel.rows.slice(0, 1), marks: [] }]
      .map((shown) => (view.isPlain ? sentencesOf(shown) : chartLines(shown, view)))
      .find((own) => lines.length + own.length <= height);
    if (fitting === undefined) break;
    lines.push(...fitting);
    hidden -= 1;
  }
  const missing = status && missingSliText(status);
  const note = hidden > 0 && lines.length > 0 ? t`${hidden} more: homeostat ${'status --all'}` : missing;
  const notes = note === null ? [] : wrapText(note, view.columns - 2).map((text) => [styledSpan(` ${text}`, 'dim')]);
  return lines.length + notes.length <= height ? [...lines, ...notes] : lines;
}

function sentencesOf({ rows, marks }: WorkPanel): ScreenLine[] {
  return [
    ...rows.map(({ title, state, text }) => screenLine(`${title}, ${sliStateText(state)}. ${text}`)),
    ...marks
      .slice(-1)
      .map(({ kind, atMs, text }) => screenLine(`${formatTimeOfDay(atMs)} ${translated(markLabels[kind])}: ${text}`)),
  ];
}

/** Good and bad work have a row each and one scale, so that neither needs a colour. */
function chartLines({ rows, marks }: WorkPanel, { glyphs, columns }: TuiDisplayOptions): ScreenLine[] {
  const label = (text: string) => styledSpan(` ${fitToWidth(text, 5)}`, 'dim');
  const charts = rows.flatMap(({ title, state, text, chart: { steps, stepMs } }) => {
    const max = Math.max(...steps.map((step) => (step ? totalWork(step) : 0)));
    const bars = (kind: keyof WorkCounts) =>
      steps.map((step) =>
        step?.[kind] ? styledSpan(sparkline([step[kind]], glyphs, max), kind) : styledSpan(step ? '_' : ' ', 'dim'),
      );
    const heading = [
      styledSpan(`  ${title} `, 'strong'),
      styledSpan(sliStateText(state), stateStyles[state]),
      styledSpan(`  ${t`last ${roughDuration(steps.length * stepMs)}`}`, 'dim'),
    ];
    return [
      screenLine(label(t`good`), ...bars('good'), ...heading),
      screenLine(label(t`bad`), ...bars('bad'), `  ${fitToWidth(text, columns - steps.length - 8).trimEnd()}`),
    ];
  });
  const chart = rows[0]?.chart;
  if (chart === undefined || marks.length === 0) return charts;
  const legend = [...new Set(marks.map(({ kind }) => kind))].map(
    (kind) => `  ${markSpans[kind].text} ${translated(markLabels[kind])}`,
  );
  return [...charts, screenLine(label(''), ...markCells(chart, marks), styledSpan(legend.join(''), 'dim'))];
}

/** A repair often follows its change within one step, and then takes the next cell. */
function markCells({ fromMs, stepMs, steps }: WorkChart, marks: readonly WorkMark[]): TextSpan[] {
  const cells = new Map<number, TextSpan>();
  for (const { kind, atMs } of marks) {
    const step = Math.ceil((atMs - fromMs) / stepMs) - 1;
    cells.set(cells.has(step) && cells.get(step) !== markSpans[kind] ? step + 1 : step, markSpans[kind]);
  }
  return Array.from(
    { length: steps.length + Number(cells.has(steps.length)) },
    (_, step) => cells.get(step) ?? styledSpan(' '),
  );
}
