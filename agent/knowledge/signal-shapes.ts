import type { SignalShape } from '../../model/incidents/feedback.ts';
import { type Signal, signalTraits } from '../../model/signal.ts';

/**
 * True if the signal only shows unusual metrics or logs, not a definite fault. Operators can dismiss such signals with
 * feedback.
 */
export function isAnomalySignal({ kind }: Pick<Signal, 'kind'>): boolean {
  // The journal may come from a version with other signal kinds.
  const from = signalTraits[kind]?.from;
  return from === 'level' || from === 'text' || kind === 'backlog-growing';
}

/**
 * Signals that feedback cannot dismiss: engine-reported faults, hangs, SLO burn, lost telemetry, and any critical
 * signal other than a forecast.
 */
export function isUndismissableSignal(signal: Signal): boolean {
  return !isAnomalySignal(signal) || (signal.severity === 'critical' && signal.kind !== 'trend-to-limit');
}

/**
 * Summarizes a signal as a shape: its series, direction, baseline, peak and duration. `range` is the lowest and highest
 * value seen.
 */
export function signalShapeOf(signal: Signal, range: Signal['range'] = signal.range): SignalShape {
  const { id, kind, numbers, score, sinceMs, clearedAtMs } = signal;
  const value = numbers?.value ?? score;
  const [low, high] = range ?? [value, value];
  const usual = numbers?.usual ? (numbers.usual.low + numbers.usual.high) / 2 : (numbers?.peers?.median ?? 0);
  const falls = ['peer-outlier', 'slo-at-risk', 'traffic-lost', 'counter-stopped'].includes(kind) && value < usual;
  return {
    series: id.slice(kind.length + 1),
    unit: numbers?.unit ?? '',
    sign: falls ? -1 : 1,
    usual,
    peak: falls ? low : high,
    limit: numbers?.limit ?? null,
    fromMs: sinceMs,
    toMs: clearedAtMs,
  };
}

/** Adds an anomaly's shape to a list. If the list has a shape for the same series and direction, the two are merged. */
export function mergeSignalShape(shapes: readonly SignalShape[], next: SignalShape): SignalShape[] {
  const known = shapes.find((one) => isSameSeriesAndDirection(one, next)) ?? next;
  const farther = next.sign * next.peak > next.sign * known.peak ? next : known;
  const both = {
    ...farther,
    limit: known.limit ?? next.limit,
    fromMs: Math.min(known.fromMs, next.fromMs),
    toMs: next.toMs,
  };
  return [...shapes.filter((one) => one !== known), both];
}

export function isSameSeriesAndDirection(a: SignalShape, b: SignalShape): boolean {
  return a.series === b.series && a.sign === b.sign;
}

/**
 * The peak and duration up to which a later anomaly counts as a repeat of this one.
 * - Peak: 1.5 times the deviation from the baseline, or 4 times for a backlog or an ongoing anomaly. At most halfway
 * from the old peak to the metric's limit.
 * - Duration: twice as long, and at least 5 minutes.
 */
export function signalShapeBounds(shape: SignalShape): { value: number; forMs: number | null } {
  const { unit, sign, usual, peak, limit, fromMs, toMs } = shape;
  const far = peak + sign * Math.abs(peak - usual) * (toMs === null || unit === '{message}' ? 3 : 0.5);
  return {
    value: limit === null ? far : Math.min(far, (peak + limit) / 2, limit),
    forMs: toMs === null ? null : Math.max(300_000, 2 * (toMs - fromMs)),
  };
}

export function isWithinKnownSignalShape(known: SignalShape, now: SignalShape, nowMs: number): boolean {
  if (!isSameSeriesAndDirection(known, now)) return false;
  const { value, forMs } = signalShapeBounds(known);
  return now.sign * now.peak <= now.sign * value && (forMs === null || nowMs - now.fromMs <= forMs);
}
