import { t } from '../../model/messages/language.ts';
import { type AxisTick, type AxisUnit, axisUnit, numberTicks } from './axis.ts';
import { Html, html } from './html.ts';

/*
 * Line charts as responsive SVG. Positions are percentages and labels keep the document's font size, so that a chart
 * stays legible on any screen. Only the lines are scaled; they are drawn in an inner 1,000 by 1,000 SVG.
 */

/** An x position and its value. A non-finite value leaves a gap in the line. */
export type ChartPoint = readonly [at: number, value: number];

/** One point of a forecast: the median and the bounds of its 80 % interval. */
export interface ForecastBandPoint {
  readonly at: number;
  readonly low: number;
  readonly middle: number;
  readonly high: number;
}

/** The colour of an event marker. Colour is never the only cue: each marker also has a number and a text. */
export type ChartTone = 'seen' | 'acted' | 'held' | 'missed' | 'other';

export interface LineChart {
  /** A one-sentence description of the chart, for screen readers. */
  readonly description: string;
  /** The metric's unit, in UCUM notation. */
  readonly unit: string;
  readonly from: number;
  readonly to: number;
  readonly ticks: readonly AxisTick[];
  readonly measured: readonly ChartPoint[];
  /** The same series as it would have been without the agent. */
  readonly without?: readonly ChartPoint[];
  readonly withoutLabel?: string;
  readonly ahead?: readonly ForecastBandPoint[];
  /** Label above the end of the forecast band. */
  readonly forecastLabel?: string;
  readonly baseline?: { readonly low: number; readonly high: number } | null;
  readonly limit?: number | null;
  /** Anomalous ranges to highlight. */
  readonly anomalies?: readonly (readonly [from: number, to: number])[];
  /** Markers for the events listed next to the chart, in the order of their numbers. */
  readonly pins?: readonly { readonly at: number; readonly tone: ChartTone }[];
}

/** Maps data to positions: fractions from 0 to 1 of the width (from the left) and of the height (from the top). */
interface Frame {
  readonly x: (at: number) => number;
  readonly y: (value: number) => number;
  readonly lowest: number;
  readonly highest: number;
  readonly unit: AxisUnit;
}

/** Draws one series with its baseline, limit and forecast, each labelled in place. */
export function lineChartSvg(chart: LineChart): Html {
  const { description, ticks, measured, without = [], ahead = [], anomalies = [], pins = [] } = chart;
  const frame = frameOf(chart);
  const band = [
    ...ahead.map(({ at, high }): ChartPoint => [at, high]),
    ...ahead.toReversed().map(({ at, low }): ChartPoint => [at, low]),
  ];
  const middle = ahead.map((one): ChartPoint => [one.at, one.middle]);
  return html`<svg class="picture" role="img" aria-label="${description}">
${valueAxis(frame)}
${ticks.map(({ at, label }) => html`<text x="${percent(frame.x(at))}" y="100%" dy="1.5em" text-anchor="middle">${label}</text>`)}
${references(chart, frame)}
${pins.map(({ at }) => html`<line class="stem" x1="${percent(frame.x(at))}" x2="${percent(frame.x(at))}" y2="100%"/>`)}
<svg class="plot" viewBox="0 0 1000 1000" preserveAspectRatio="none" width="100%" height="100%">
${anomalies.map(([from, to]) => anomalyRect(frame.x(from), frame.x(to)))}
<path class="band" d="${pathOf(band, frame)}"/>
<path class="line without" d="${pathOf(downsample(without), frame)}"/>
<path class="line ahead" d="${pathOf(middle, frame)}"/>
<path class="line" d="${pathOf(downsample(measured), frame)}"/>
</svg>
${withoutLabelSvg(chart, frame)}
${forecastLabelSvg(chart, frame)}
${pinHeads(pins, frame)}
</svg>`;
}

/**
 * Scales the chart to fit the measurements, baseline and limit. The "without the agent" line and the forecast may
 * extend beyond the chart.
 */
function frameOf({ from, to, measured, ahead = [], baseline, limit, unit }: LineChart): Frame {
  const coming = limit == null ? ahead.flatMap(({ low, high }) => [low, high]) : [];
  const marks = [baseline?.low, baseline?.high, limit].filter((value) => value != null);
  const values = [...measured.map(([, value]) => value), ...coming, ...marks].filter(Number.isFinite);
  const least = values.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY);
  const most = values.reduce((a, b) => Math.max(a, b), Number.NEGATIVE_INFINITY);
  const padding = 0.12 * (most - least || Math.abs(most) || 1);
  // Start the y axis at zero, unless that would leave the lower half of the chart empty.
  const lowest = least >= 0 && least <= most / 2 ? 0 : least - padding;
  const highest = most + padding;
  return {
    x: (at) => (at - from) / (to - from || 1),
    y: (value) => (highest - value) / (highest - lowest),
    lowest,
    highest,
    unit: axisUnit(unit, most),
  };
}

function valueAxis({ y, lowest, highest, unit }: Frame): Html {
  const lines = numberTicks(lowest / unit.size, highest / unit.size, 4).map(({ at, label }) => {
    const height = percent(y(at * unit.size));
    return html`<line class="grid" x2="100%" y1="${height}" y2="${height}"/><text x="0" dx="-.6em" y="${height}" dy=".35em" text-anchor="end">${label}</text>`;
  });
  return html`${lines}<text x="0" dx="-.6em" dy="-.8em" text-anchor="end">${unit.name}</text>`;
}

/** Draws the baseline band and the limit line, labelled at their right end. */
function references({ baseline, limit }: LineChart, { y, unit }: Frame): Html {
  const named = (height: number, name: string, tone: string) =>
    html`<text class="${tone}" x="100%" dx=".6em" y="${percent(height)}" dy=".35em">${name}</text>`;
  // The limit's label wins where the two would overlap.
  const bandLabel = (height: number) =>
    limit != null && Math.abs(y(limit) - height) < 0.1 ? null : named(height, t`usual`, '');
  const band =
    baseline == null
      ? null
      : html`<rect class="usual" width="100%" y="${percent(y(baseline.high))}" height="${percent(y(baseline.low) - y(baseline.high))}"/>${bandLabel((y(baseline.low) + y(baseline.high)) / 2)}`;
  if (limit == null) return html`${band}`;
  const height = percent(y(limit));
  const name = t`limit ${Number((limit / unit.size).toPrecision(3))}`;
  return html`${band}<line class="limit" x2="100%" y1="${height}" y2="${height}"/>${named(y(limit), name, 'bad')}`;
}

/** Highlights a range, with a minimum width so that it stays visible in a long series. */
function anomalyRect(from: number, to: number): Html {
  return html`<rect class="odd" x="${thousandths(from)}" width="${thousandths(Math.max(to - from, 0.002))}" height="1000"/>`;
}

/**
 * Draws the label of the "without the agent" line. It stays out of the top 30 % of the chart if possible, to avoid
 * other labels.
 */
function withoutLabelSvg({ without = [], withoutLabel }: LineChart, { x, y }: Frame): Html | null {
  const end = without.at(-1);
  if (withoutLabel !== undefined && end !== undefined)
    return html`<text x="${percent(x(end[0]))}" y="${percent(Math.max(0, y(end[1])))}" dy="-.6em" text-anchor="end">${withoutLabel}</text>`;
  const anchor = without.findLast(([, value]) => y(value) > 0.3) ?? without.at(-1);
  if (anchor === undefined || y(anchor[1]) < 0) return null;
  const isRight = x(anchor[0]) > 0.4;
  return html`<text x="${percent(x(anchor[0]))}" dx="${isRight ? '-1em' : '1em'}" y="${percent(y(anchor[1]))}" text-anchor="${isRight ? 'end' : 'start'}">${t`without the agent`}</text>`;
}

function forecastLabelSvg({ ahead = [], forecastLabel }: LineChart, { x, y }: Frame): Html | null {
  const last = ahead.at(-1);
  if (last === undefined || forecastLabel === undefined) return null;
  return html`<text x="${percent(x(last.at))}" y="${percent(y(last.high))}" dy="-.6em" text-anchor="middle">${forecastLabel}</text>`;
}

/** Distance at which two markers would overlap on a phone, as a fraction of the width. */
const pinOverlapRatio = 0.08;

/** Draws numbered markers above the chart; markers of events that are close in time are placed side by side. */
function pinHeads(pins: NonNullable<LineChart['pins']>, { x }: Frame): Html[] {
  const groups: { readonly at: number; readonly tone: ChartTone; readonly number: number }[][] = [];
  for (const [index, { at, tone }] of pins.entries()) {
    const pin = { at: x(at), tone, number: index + 1 };
    const group = groups.at(-1);
    if (group !== undefined && pin.at - group.at(-1)!.at < pinOverlapRatio) group.push(pin);
    else groups.push([pin]);
  }
  return groups.flatMap((group) =>
    group.map(({ tone, number }, i) => {
      const aside = `${(1.9 * (i - (group.length - 1) / 2)).toFixed(2)}em`;
      const at = percent((group[0]!.at + group.at(-1)!.at) / 2);
      return html`<svg x="${at}"><circle class="${tone}" cx="${aside}" cy="-1.2em" r=".8em"/><text class="number" x="${aside}" y="-.85em" text-anchor="middle">${number}</text></svg>`;
    }),
  );
}

/** The SVG path of a line. It contains only generated numbers and letters, so it needs no escaping. */
function pathOf(points: readonly ChartPoint[], { x, y }: Frame): Html {
  let isDown = false;
  const steps = points.map(([at, value]) => {
    const pen = isDown ? 'L' : 'M';
    isDown = Number.isFinite(value);
    return isDown ? `${pen}${thousandths(x(at))} ${thousandths(y(value))}` : '';
  });
  return new Html(steps.join(''));
}

/** Maximum number of buckets in a line. Each bucket keeps its lowest and highest value. */
const bucketsMax = 500;

/** Reduces the number of points while preserving the shape of the line. */
function downsample(points: readonly ChartPoint[]): readonly ChartPoint[] {
  const size = Math.ceil(points.length / bucketsMax);
  if (size <= 2) return points;
  return Array.from({ length: Math.ceil(points.length / size) }, (_, i) =>
    points.slice(i * size, (i + 1) * size),
  ).flatMap((all) => {
    const known = all.filter(([, value]) => Number.isFinite(value));
    if (known.length === 0) return [all[0]!];
    const low = known.reduce((least, point) => (point[1] < least[1] ? point : least));
    const high = known.reduce((most, point) => (point[1] > most[1] ? point : most));
    return low[0] < high[0] ? [low, high] : [high, low];
  });
}

function percent(share: number): string {
  return `${Number((100 * share).toFixed(2))}%`;
}

function thousandths(share: number): string {
  return String(Number((1_000 * share).toFixed(1)));
}
