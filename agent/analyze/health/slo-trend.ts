import type { Slo } from '../../../model/telemetry/slo.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { findSeries } from '../../monitor/series-store.ts';
import { maxSampleGapMs, newestSampleAgeMs, readSeriesWindow, windowStartMs } from '../../monitor/series-window.ts';
import type { AnalysisState } from '../analysis-state.ts';
import type { EventSloReading } from '../detectors/event-slo.ts';
import { theilSen } from '../detectors/statistics.ts';

/** An SLO indicator's current level and slope, scaled so that a level above 1 is a violation. */
export interface SloTrend {
  readonly level: number;
  /** Change of the level per ms; positive is worse. */
  readonly slopePerMs: number;
  /** Time of the oldest sample used for the slope. */
  readonly fromMs: number;
}

interface SloScope {
  readonly monitor: Monitor;
  readonly analysis: AnalysisState;
  readonly nowMs: number;
}

const windowMsMin = 30_000;
const samplesMin = 3;
const samplesMax = 16;
/** A violation predicted within this time is acted on, because a mitigation takes a minute or two to work. */
const leadMs = 5 * 60_000;
/** A rising SLO indicator is ignored as noise while it is below this share of its threshold. */
const levelMin = 0.25;
/** A violation that is predicted to end within this time needs no action. */
const recoversWithinMs = 2 * 60_000;

/** Estimates an SLO's trend from its newest samples (Theil-Sen slope); null if they are too few or stale. */
export function sloTrend({ monitor: { series }, analysis, nowMs }: SloScope, slo: Slo): SloTrend | null {
  if (slo.events) return burnTrend(analysis.slo.byId.get(slo.id)?.events, slo, nowMs);
  const id = findSeries(series, slo.entity, slo.metric);
  if (id === null) return null;
  const windowMs = Math.max(windowMsMin, samplesMin * series.cadenceMs[id]!);
  if (newestSampleAgeMs(series, id, nowMs) > maxSampleGapMs(series, id, windowMs / 2)) return null;
  const { atMs, values } = readSeriesWindow(series, id, windowStartMs(series, id, nowMs, windowMs, samplesMin), nowMs);
  const stride = Math.ceil(values.length / samplesMax);
  const isSampled = (_: number, i: number) => (values.length - 1 - i) % stride === 0;
  const levels = [...values].filter(isSampled).map((value) => levelOf(slo, value));
  const line = theilSen([...atMs].filter(isSampled), levels, samplesMin);
  return line === null ? null : { level: levels.at(-1)!, slopePerMs: line.slope, fromMs: atMs[0]! };
}

/** Single errors are far above the bound and form no trend, so only a burn counts. */
function burnTrend(reading: EventSloReading | undefined, { bound }: Slo, nowMs: number): SloTrend | null {
  if (reading === undefined || nowMs > reading.freshUntilMs) return null;
  const { burn, isFading } = reading;
  const level = burn?.pages ? burn.ratio / bound : 0;
  return { level, slopePerMs: isFading ? -level / recoversWithinMs : 0, fromMs: nowMs - windowMsMin };
}

function levelOf({ direction, bound }: Slo, value: number): number {
  return direction === 'below' ? value / bound : bound / Math.max(value, Number.EPSILON);
}

/** Whether the SLO is violated and not about to recover, or is about to be violated. */
export function isSloAtRisk({ level, slopePerMs }: SloTrend): boolean {
  if (level > 1) return level + slopePerMs * recoversWithinMs > 1;
  return level >= levelMin && level + slopePerMs * leadMs > 1;
}

/** An SLO counts as recovering only if its indicator falls by at least this share of its bound per minute. */
const fallPerMinuteMin = 0.02;

/** Whether the SLO is met and not at risk, or is measurably recovering. */
export function isSloRecovering(trend: SloTrend): boolean {
  return trend.level > 1 ? trend.slopePerMs * 60_000 < -fallPerMinuteMin : !isSloAtRisk(trend);
}
