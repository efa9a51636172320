import { t } from '../../../model/messages/language.ts';
import { dayMs } from '../../../model/time.ts';
import { TemplateMiner } from '../../monitor/logs/template-miner.ts';
import { AlertEpisodeTracker } from '../algorithms/episodes.ts';
import { explainSeriesEvaluation, SeriesDetector } from '../algorithms/series-detector.ts';
import { serviceAnomalySettings } from '../algorithms/settings.ts';
import { forecastByEnsemble, type IntervalForecast } from '../predict/forecast/ensemble.ts';

/*
 * Backtests run the production analysis on recorded data, with the settings used for the published accuracy figures.
 * They are causal: the result for a row uses only the rows before it.
 */

export interface DetectedEpisode {
  readonly firstRow: number;
  readonly lastRow: number;
  readonly strangestRow: number;
  /** Why the episode's most anomalous row was flagged. */
  readonly explanation: string;
}

export interface AnomalyBacktestResult {
  readonly episodes: readonly DetectedEpisode[];
  /** Why the series was not evaluated; null if it was. */
  readonly abstained: string | null;
  /** Limitations of the evaluation, as sentences. */
  readonly limits: readonly string[];
}

/** Minimum number of values for a baseline. */
const valuesMin = 62;

/** @param values one per row, NaN where missing; @param atMs Unix ms per row, in order */
export function backtestAnomalyDetection(values: readonly number[], atMs: readonly number[]): AnomalyBacktestResult {
  const known = values.filter(Number.isFinite);
  const abstained = abstentionReason(known);
  if (abstained !== null) return { episodes: [], abstained, limits: [] };
  const detector = new SeriesDetector(serviceAnomalySettings.detector);
  const tracker = new AlertEpisodeTracker(serviceAnomalySettings.alert);
  const peaks: { row: number; level: number; explanation: string }[] = [];
  for (const [row, value] of values.entries()) {
    const evaluation = detector.update(value, atMs[row]!);
    if (!tracker.push(evaluation.level)) continue;
    const episode = tracker.episodes.length - 1;
    if (evaluation.level <= (peaks[episode]?.level ?? 0)) continue;
    peaks[episode] = { row, level: evaluation.level, explanation: explainSeriesEvaluation(value, evaluation, '') };
  }
  const episodes = tracker.episodes.map(({ firstRow, lastRow }, i) => {
    return { firstRow, lastRow, strangestRow: peaks[i]!.row, explanation: peaks[i]!.explanation };
  });
  const isShort = atMs.at(-1)! - atMs[0]! < 1.5 * dayMs;
  const limits = isShort ? [t`less than 36 h of data, so daily seasonality is not modelled`] : [];
  return { episodes, abstained: null, limits };
}

function abstentionReason(known: readonly number[]): string | null {
  if (known.length < valuesMin) return t`a baseline needs ${valuesMin} values, and there are ${known.length}`;
  if (known.every((value) => value === known[0])) return t`every value is ${known[0]}: there is nothing to compare`;
  return null;
}

export interface ForecastBacktest {
  readonly origins: number;
  /** Mean absolute error relative to a seasonal naive forecast; below 1 is better. */
  readonly errorRatio: number;
  /** Share of values inside the 80 % band. */
  readonly coverageRatio: number;
  /** Forecast for the next season, with an 80 % band, fitted on all rows. */
  readonly next: { readonly mean: readonly number[]; readonly q10: readonly number[]; readonly q90: readonly number[] };
  /** The forecasting methods and their weights in the combined forecast, most accurate first. */
  readonly families: IntervalForecast['families'];
}

/** Maximum number of past starting points to forecast from. They are half a season apart. */
const originsMax = 6;

/**
 * Measures forecast accuracy: forecasts one season ahead from several past points, and compares with the actual values.
 * @param season samples in one repeating cycle, such as 288 for a day of 5 min samples
 * @returns null with fewer than three seasons of data, or if the last season repeats exactly
 */
export function backtestForecast(values: readonly number[], season: number): ForecastBacktest | null {
  const next = forecastByEnsemble(values, { season, horizon: season });
  if (next === null || values.length < 3 * season) return null;
  const sums = { error: 0, naiveError: 0, inside: 0, count: 0 };
  let origins = 0;
  for (let back = originsMax; back >= 1; back--) {
    const origin = values.length - Math.round(((back + 1) * season) / 2);
    const forecast =
      origin < 2 * season ? null : forecastByEnsemble(values.slice(0, origin), { season, horizon: season });
    if (forecast === null) continue;
    origins += 1;
    for (let step = 0; step < season && origin + step < values.length; step++) {
      const was = values[origin + step]!;
      const repeated = values[origin + step - season]!;
      if (!Number.isFinite(was) || !Number.isFinite(repeated)) continue;
      sums.error += Math.abs(was - forecast.mean[step]!);
      sums.naiveError += Math.abs(was - repeated);
      sums.inside += was >= forecast.q10[step]! && was <= forecast.q90[step]! ? 1 : 0;
      sums.count += 1;
    }
  }
  if (sums.count === 0 || sums.naiveError === 0) return null;
  return {
    origins,
    errorRatio: sums.error / sums.naiveError,
    coverageRatio: sums.inside / sums.count,
    next: { mean: [...next.mean], q10: [...next.q10], q90: [...next.q90] },
    families: next.families,
  };
}

export interface MinedTemplate {
  readonly template: string;
  readonly lines: number;
}

/** Returns the templates of the log lines with their counts, most frequent first. */
export function backtestLogs(lines: readonly string[]): MinedTemplate[] {
  const miner = new TemplateMiner();
  const handles = lines.map((line) => miner.add(line));
  const counts = new Map<string, number>();
  for (const handle of handles) {
    const template = miner.templateOf(handle);
    counts.set(template, (counts.get(template) ?? 0) + 1);
  }
  return [...counts].map(([template, count]) => ({ template, lines: count })).sort((a, b) => b.lines - a.lines);
}
