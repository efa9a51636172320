import type { EventCount } from '../../../model/observation.ts';
import { statement } from '../../../model/statement.ts';
import type { Slo } from '../../../model/telemetry/slo.ts';
import type { AnalysisContext, Finding } from '../signals/finding.ts';
import { type Burn, eventsMin, nextBurn } from './burn-rate.ts';

/** What the counts of an SLO of bad events over all events show. */
export interface EventSloReading {
  readonly counts: readonly EventCount[];
  readonly freshUntilMs: number;
  /** The share of the newest events that failed. */
  readonly ratio: number;
  readonly budgetRatio: number;
  readonly isComplete: boolean;
  readonly burn: Burn | null;
  /** Whether the errors of a slow burn seem to have stopped, which takes longer to prove than a verification waits. */
  readonly isFading: boolean;
}

/** Undefined before the first count. */
export function readEventSlo(
  { monitor }: AnalysisContext,
  { id, bound, windowMs }: Slo,
  earlier: EventSloReading | undefined,
): EventSloReading | undefined {
  const history = monitor.sloEvents.get(id);
  const newest = history?.counts.at(-1);
  if (history === undefined || newest === undefined || history.counts === earlier?.counts) return earlier;
  const burn = nextBurn(history, bound, earlier?.burn ?? null);
  return {
    counts: history.counts,
    freshUntilMs: newest.toMs + Math.max(45_000, 2.2 * (newest.toMs - newest.fromMs)),
    ratio: history.newest(eventsMin).ratio,
    budgetRatio: 1 - history.over(windowMs).ratio / bound,
    isComplete: history.isComplete,
    burn,
    // No errors where three were due: the rule of three, for 95 % confidence.
    isFading: burn !== null && history.newest(Math.max(eventsMin, 3 / burn.ratio)).ratio <= bound,
  };
}

export function findEventBurn({ id, entity, metric, bound }: Slo, reading: EventSloReading): Finding[] {
  if (reading.burn === null) return [];
  const { sinceMs, ratio, overMs, pages } = reading.burn;
  const burnRate = ratio / bound;
  return [
    {
      kind: pages ? 'slo-burn' : 'slo-at-risk',
      entity,
      metric,
      sinceMs,
      score: burnRate,
      severity: pages && reading.budgetRatio < 0.5 ? 'critical' : 'warning',
      model: 'slo',
      trust: 'queried',
      explanation: statement('budget-burns', { slo: id, ratio, overMs, burnRate }),
      numbers: { value: ratio, unit: '1', usual: null, peers: null, limit: bound },
    },
  ];
}
