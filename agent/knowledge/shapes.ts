import type { Shape } from '../../model/feedback.ts';
import { type Signal, signalTraits } from '../../model/signal.ts';

/** Whether a kind of signal only says that something is unusual, which people may know better. */
export function isOpinion({ kind }: Pick<Signal, 'kind'>): boolean {
  // A journal may be of a version that knows other kinds.
  const from = signalTraits[kind]?.from;
  return from === 'level' || from === 'text' || kind === 'backlog-growing';
}

/** What no feedback talks away: an engine's word, a hang, a burning SLO, lost sight, and what is critical and no forecast. */
export function isBeyondDoubt(signal: Signal): boolean {
  return !isOpinion(signal) || (signal.severity === 'critical' && signal.kind !== 'trend-to-limit');
}

/** The shape of a signal whose values lay within `range`. */
export function shapeOf(signal: Signal, range: Signal['range'] = signal.range): Shape {
  const { id, kind, numbers, score, sinceMs, clearedAtMs } = signal;
  const value = numbers?.value ?? score;
  const [low, high] = range ?? [value, value];
  const usual = numbers?.usual ? (numbers.usual.low + numbers.usual.high) / 2 : (numbers?.peers?.median ?? 0);
  const falls = (kind === 'peer-outlier' || kind === 'slo-at-risk') && value < usual;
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

/** One shape for each series and direction, however many detectors saw it and however often. */
export function withShape(shapes: readonly Shape[], next: Shape): Shape[] {
  const known = shapes.find((one) => isSameWay(one, next)) ?? next;
  const farther = next.sign * next.peak > next.sign * known.peak ? next : known;
  const both = {
    ...farther,
    limit: known.limit ?? next.limit,
    fromMs: Math.min(known.fromMs, next.fromMs),
    toMs: next.toMs,
  };
  return [...shapes.filter((one) => one !== known), both];
}

export function isSameWay(a: Shape, b: Shape): boolean {
  return a.series === b.series && a.sign === b.sign;
}

/**
 * Nothing comes twice exactly alike: half as far again and twice as long, or five minutes, is still the same shape. What was judged
 * on its way, and a pile, which sums up its causes, may go four times as far. None may use over half of the room to its limit.
 */
export function boundsOf(shape: Shape): { value: number; forMs: number | null } {
  const { unit, sign, usual, peak, limit, fromMs, toMs } = shape;
  const far = peak + sign * Math.abs(peak - usual) * (toMs === null || unit === '{message}' ? 3 : 0.5);
  return {
    value: limit === null ? far : Math.min(far, (peak + limit) / 2, limit),
    forMs: toMs === null ? null : Math.max(300_000, 2 * (toMs - fromMs)),
  };
}

export function covers(known: Shape, now: Shape, nowMs: number): boolean {
  if (!isSameWay(known, now)) return false;
  const { value, forMs } = boundsOf(known);
  return now.sign * now.peak <= now.sign * value && (forMs === null || nowMs - now.fromMs <= forMs);
}
