import { formatLocalDateTime, formatTimeOfDay } from '../../model/text.ts';
import { dayMs, hourMs, minuteMs, secondMs } from '../../model/time.ts';

export interface AxisTick {
  readonly at: number;
  readonly label: string;
}

const clockSteps = [
  ...[1, 5, 10, 30].map((count) => count * secondMs),
  ...[1, 2, 5, 10, 20, 30].map((count) => count * minuteMs),
  ...[1, 2, 3, 6, 12].map((count) => count * hourMs),
];
/** The number of labels that fit side by side on a phone. */
const ticksMax = 6;

/** Ticks at round times (seconds, minutes, hours or days) between two instants. */
export function timeTicks(fromMs: number, toMs: number): AxisTick[] {
  const minStep = (toMs - fromMs) / ticksMax;
  const stepMs = clockSteps.find((step) => step >= minStep) ?? dayMs * Math.ceil(minStep / dayMs);
  const label = (atMs: number) => {
    if (stepMs >= 30 * dayMs) return formatLocalDateTime(atMs).slice(0, 7);
    if (stepMs >= dayMs) return formatLocalDateTime(atMs).slice(5, 10);
    return formatTimeOfDay(atMs).slice(0, stepMs < minuteMs ? 8 : 5);
  };
  // Get the display time zone's UTC offset by formatting midnight UTC as local time.
  const [hours, minutes] = formatTimeOfDay(dayMs * Math.floor(fromMs / dayMs))
    .split(':')
    .map(Number);
  const zoneOffsetMs = hours! * hourMs + minutes! * minuteMs;
  return multiples(fromMs + zoneOffsetMs, toMs + zoneOffsetMs, stepMs).map((at) => ({
    at: at - zoneOffsetMs,
    label: label(at - zoneOffsetMs),
  }));
}

/** Ticks at round numbers within a range: 0, 200, 400. */
export function numberTicks(from: number, to: number, most = ticksMax): AxisTick[] {
  const minStep = (to - from) / most;
  const power = 10 ** Math.floor(Math.log10(minStep));
  const step = [1, 2, 5, 10].map((times) => times * power).find((candidate) => candidate >= minStep * (1 - 1e-9))!;
  return multiples(from, to, step).map((at) => ({ at, label: String(Number(at.toPrecision(6))) }));
}

function multiples(from: number, to: number, step: number): number[] {
  const first = Math.ceil(from / step);
  const count = Math.floor(to / step) - first + 1;
  return Array.from({ length: Math.max(0, count) }, (_, i) => (first + i) * step);
}

/** The display unit of an axis, chosen to keep labels short: 512 MiB instead of 536870912. */
export interface AxisUnit {
  readonly name: string;
  /** Size of the display unit, in the unit of the metric. */
  readonly size: number;
}

const unitsOf: Readonly<Record<string, readonly AxisUnit[]>> = {
  By: ['B', 'KiB', 'MiB', 'GiB', 'TiB'].map((name, power) => ({ name, size: 1_024 ** power })),
  ms: [
    { name: 'ms', size: 1 },
    { name: 's', size: secondMs },
    { name: 'min', size: minuteMs },
    { name: 'h', size: hourMs },
    { name: 'd', size: dayMs },
  ],
  '1': [{ name: '%', size: 0.01 }],
  Cel: [{ name: '°C', size: 1 }],
};

/**
 * Picks the display unit for an axis: the largest one in which the highest value is at least 2. For example, 1.5 GiB is
 * shown in MiB.
 */
export function axisUnit(unit: string, highest: number): AxisUnit {
  const units = unitsOf[unit] ?? [{ name: unit.startsWith('{') ? '' : unit, size: 1 }];
  return units.findLast(({ size }) => highest >= 2 * size) ?? units[0]!;
}
