import { t } from '../../model/messages/language.ts';
import type { EntityChart, EntityEvent } from '../../views/entities/types.ts';
import { timeTicks } from '../../views/html/axis.ts';
import { type Html, html } from '../../views/html/html.ts';
import { type LineChart, lineChartSvg } from '../../views/html/line-chart.ts';
import type { SituationChart } from '../../views/situation/types.ts';

function figureHtml(chart: Omit<LineChart, 'ticks'>): Html {
  const all = timeTicks(chart.from, chart.to);
  // These charts are narrow.
  const ticks = all.filter((_, index) => all.length <= 4 || index % 2 === 0);
  return html`<figure class="chart"><figcaption>${chart.description}</figcaption>${lineChartSvg({ ...chart, ticks })}</figure>`;
}

export function situationChartHtml({ title, unit, measured, limit, without, withPlan }: SituationChart): Html {
  return figureHtml({
    description: withPlan.length > 0 ? t`${title}; dotted: expected with the plan` : title,
    unit,
    from: measured[0]![0],
    to: Math.max(...[...measured, ...without, ...withPlan].map(([atMs]) => atMs)),
    measured,
    limit,
    without,
    withoutLabel: t`if nothing is done`,
    ahead: withPlan.map(([at, value]) => ({ at, low: value, middle: value, high: value })),
  });
}

export const markTone = ({ kind }: EntityEvent) => (kind === 'action' ? 'acted' : 'other');

/** @param marks oldest first, and none before `from` */
export function entityChartHtml(chart: EntityChart, marks: readonly EntityEvent[], from: number, nowMs: number): Html {
  return figureHtml({
    ...chart,
    description: chart.title,
    from,
    to: chart.forecast.at(-1)?.[0] ?? nowMs,
    ahead: chart.forecast.map(([at, low, middle, high]) => ({ at, low, middle, high })),
    pins: marks.map((mark) => ({ at: mark.atMs, tone: markTone(mark) })),
  });
}

export function sparklineSvg(values: readonly number[]): Html | null {
  if (values.length < 2) return null;
  const top = Math.max(1, ...values);
  const points = values.map((value, index) => `${index},${(1 - value / top).toFixed(2)}`).join(' ');
  return html`<svg class="spark" aria-hidden="true" viewBox="0 0 ${values.length - 1} 1" preserveAspectRatio="none"><polyline class="line" points="${points}"/></svg>`;
}
