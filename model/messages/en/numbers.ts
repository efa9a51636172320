import type { BaselinePeriod, SignalNumbers } from '../../incidents/signal-numbers.ts';
import { formatAmountOfTimeUnit } from '../../text.ts';
import { phrase, t, translated } from '../language.ts';

const baselinePeriodTexts: Readonly<Record<BaselinePeriod, string>> = {
  recent: '',
  'hour-of-day': phrase(' at this hour'),
  'hour-of-week': phrase(' at this hour of the week'),
};

/**
 * Formats a signal's value, baseline and peers: `work.duration 4.1 s, usual 200 ms to 400 ms at this hour; median of
 * its 5 peers 200 ms`.
 */
export function formatSignalNumbers(metric: string, numbers: SignalNumbers): string {
  return `${metric} ${formatMetricValue(numbers.value, numbers.unit)}${formatBaseline(numbers)}`;
}

/** Formats the baseline and peer comparison that follow a value; empty if neither is known. */
export function formatBaseline({ unit, usual, peers }: SignalNumbers): string {
  const band =
    usual === null
      ? ''
      : t`, usual ${formatMetricValue(usual.low, unit.replace(/\/s$/, ''))} to ${formatMetricValue(usual.high, unit)}${translated(baselinePeriodTexts[usual.of])}`;
  const others = peers === null ? '' : t`; median of its ${peers.count} peers ${formatMetricValue(peers.median, unit)}`;
  return `${band}${others}`;
}

/** Formats a value by its UCUM unit: `140 MiB`, `4.1 s`, `23 %`, or `140 MiB a second` for `By/s`. */
export function formatMetricValue(value: number, unit: string): string {
  if (unit.endsWith('/s')) return t`${formatMetricValue(value, unit.slice(0, -2))} a second`;
  switch (unit) {
    case 'By':
      return `${round(value / 1_048_576)} MiB`;
    case 'ms':
      return formatRoundedDuration(value);
    case '1':
      return `${round(value * 100)} %`;
    case 'Cel':
      return `${round(value)} °C`;
    default:
      return unit.startsWith('{') ? round(value) : `${round(value)} ${unit}`;
  }
}

export function formatRoundedDuration(ms: number): string {
  if (Math.abs(ms) < 1_000) return `${round(ms)} ms`;
  if (Math.abs(ms) < 120_000) return formatAmountOfTimeUnit(round(ms / 1_000), 's');
  if (Math.abs(ms) < 7_200_000) return formatAmountOfTimeUnit(round(ms / 60_000), 'min');
  return formatAmountOfTimeUnit(round(ms / 3_600_000), 'h');
}

function round(value: number): string {
  const size = Math.abs(value);
  if (size >= 100) return value.toFixed(0);
  if (size >= 10) return String(Number(value.toFixed(1)));
  return String(Number(value.toPrecision(2)));
}

/** Formats a number without a unit to at least two significant digits: `0.41`, `12`, `350`. */
export function formatApproximateNumber(value: number): string {
  return value >= 100 ? value.toFixed(0) : String(Number(value.toPrecision(2)));
}
