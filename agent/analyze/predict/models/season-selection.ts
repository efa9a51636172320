import type { BaselinePeriod } from '../../../../model/incidents/signal-numbers.ts';
import { madToSigma, medianAndMad } from '../../detectors/statistics.ts';
import { forecastStepsPerDay, type MinuteHistory } from './step-history.ts';

/** Median and spread of a series at one point in time. */
export interface RobustBaseline {
  readonly center: number;
  readonly spread: number;
}

/** Seasonal baselines that compete with the baseline of the last minutes. */
export const seasonalBaselineKinds = ['hour-of-day', 'hour-of-week'] as const satisfies readonly BaselinePeriod[];
type Season = (typeof seasonalBaselineKinds)[number];

interface SeasonScore {
  /**
   * How much better the seasonal baseline predicted than the recent one, averaged over a full day or week. `ofLate` is
   * the same for the last hour.
   */
  ofTurn: number;
  ofLate: number;
  scored: number;
}

/** Tracks which baseline (recent, daily or weekly) predicts a series best. */
export interface SeasonSelection {
  readonly standings: Readonly<Record<Season, SeasonScore>>;
  /** Extra score for each seasonal baseline that would have avoided alarms that operators marked as false. */
  readonly credit: Record<Season, number>;
  serving: BaselinePeriod;
  /** Caches the last result of `seasonalBaselines`. */
  around: { readonly step: number; readonly of: BaselinePeriod; readonly bands: readonly RobustBaseline[] };
}

export function createSeasonSelection(): SeasonSelection {
  const fresh = (): SeasonScore => ({ ofTurn: 0, ofLate: 0, scored: 0 });
  return {
    standings: { 'hour-of-day': fresh(), 'hour-of-week': fresh() },
    credit: { 'hour-of-day': 0, 'hour-of-week': 0 },
    serving: 'recent',
    around: { step: Number.NaN, of: 'recent', bands: [] },
  };
}

// Minutes on either side that count as the same time of day.
const halfWidth: Readonly<Record<Season, number>> = { 'hour-of-day': 5, 'hour-of-week': 10 };
const daysBack: Readonly<Record<Season, readonly number[]>> = {
  'hour-of-day': [1, 2, 3, 4, 5, 6, 7],
  'hour-of-week': [7],
};
/** Days of history needed for a seasonal baseline. */
const daysMin: Readonly<Record<Season, number>> = { 'hour-of-day': 2, 'hour-of-week': 1 };
const recentSteps = 20;
// The newest minute is excluded from the baseline.
const recentGap = 1;
// Minimum spread of a baseline, as a share of its median.
const floorRatio = 0.02;

/** A seasonal baseline is adopted once it beats the recent baseline by this margin, after at least a day of scores. */
const wonBy = 0.05;
// Limits how much one minute can change a seasonal baseline's score. A real anomaly then takes about 25 min to make the
// agent drop that baseline.
const lossMax = 3;
const lostBy = 1;
const scoredMin = forecastStepsPerDay;
const periodSteps: Readonly<Record<Season, number>> = {
  'hour-of-day': forecastStepsPerDay,
  'hour-of-week': 7 * forecastStepsPerDay,
};
const recentWeight = 1 / 60;

/**
 * Scores how well each baseline predicted the new value, and picks the best baseline. Scores are log-likelihoods (A. P.
 * Dawid 1984) under Student's t with three degrees of freedom, which limits the effect of outliers.
 * @returns the previous and the new baseline if the choice changed, else null
 */
export function scoreSeasonalBaselines(
  season: SeasonSelection,
  history: MinuteHistory,
  value: number,
): readonly [BaselinePeriod, BaselinePeriod] | null {
  const recent = recentBand(history);
  if (recent === null || !Number.isFinite(value)) return null;
  const loss = lossOf(recent, value);
  for (const name of seasonalBaselineKinds) {
    const band = bandAt(history, history.endStep + 1, name);
    if (band === null) continue;
    const score = season.standings[name];
    const gain = loss - lossOf(band, value);
    score.scored += 1;
    score.ofTurn += Math.max(1 / periodSteps[name], 1 / score.scored) * (gain - score.ofTurn);
    score.ofLate += recentWeight * (Math.max(-lossMax, Math.min(lossMax, gain)) - score.ofLate);
  }
  const before = season.serving;
  season.serving = winner(season);
  return season.serving === before ? null : [before, season.serving];
}

// Weight of operator feedback on false alarms when choosing a baseline. A full day or week of measurements has weight
// 1.
const harmlessShare = 0.1;
const harmlessStepsMax = 120;

/**
 * Raises the score of each seasonal baseline that correctly predicted the minutes that operators marked as a false
 * alarm.
 */
export function rescoreBaselinesFromFeedback(
  season: SeasonSelection,
  history: MinuteHistory,
  steps: readonly number[],
): void {
  for (const name of seasonalBaselineKinds) {
    const gains = steps.slice(-harmlessStepsMax).flatMap((step) => {
      const before = { ...history, length: history.length - 1 - (history.endStep - step), endStep: step - 1 };
      const [recent, band, value] = [recentBand(before), bandAt(before, step, name), history.values[before.length]!];
      if (recent === null || band === null) return [];
      return Math.max(-lossMax, Math.min(lossMax, lossOf(recent, value) - lossOf(band, value)));
    });
    season.credit[name] = gains.reduce((sum, gain) => sum + (harmlessShare * gain) / gains.length, 0);
  }
}

function winner({ standings, credit, serving }: SeasonSelection): BaselinePeriod {
  const gainOf = (name: Season) => standings[name].ofTurn + credit[name];
  // Switching to another baseline requires a clear advantage, while keeping the current one does not. This keeps the
  // choice from flapping.
  const won = seasonalBaselineKinds.filter((name) => {
    const { scored, ofLate } = standings[name];
    return scored >= scoredMin && gainOf(name) > (name === serving ? 0 : wonBy) && ofLate > -lostBy;
  });
  if (won.length === 0) return 'recent';
  return won.reduce((best, name) => (gainOf(name) > gainOf(best) ? name : best));
}

const degrees = 3;

function lossOf({ center, spread }: RobustBaseline, value: number): number {
  return Math.log(spread) + ((degrees + 1) / 2) * Math.log1p(((value - center) / spread) ** 2 / degrees);
}

// Daily events may occur a few minutes early or late.
const slackSteps = [0, -3, 3];

/**
 * Returns the seasonal baselines for the minutes around `step`. Empty if no seasonal baseline is in use or there is too
 * little history.
 */
export function seasonalBaselines(
  season: SeasonSelection,
  history: MinuteHistory,
  step: number,
): readonly RobustBaseline[] {
  const { serving, around } = season;
  if (serving === 'recent') return [];
  if (around.step === step && around.of === serving) return around.bands;
  const bands = slackSteps.flatMap((slack) => bandAt(history, step + slack, serving) ?? []);
  season.around = { step, of: serving, bands };
  return bands;
}

/** Median and spread of the minutes around the same time on previous days; null with too few days. */
function bandAt({ values, length, endStep }: MinuteHistory, step: number, season: Season): RobustBaseline | null {
  const near: number[] = [];
  let days = 0;
  for (const day of daysBack[season]) {
    const at = length - 1 - (endStep - (step - day * forecastStepsPerDay));
    if (at - halfWidth[season] < 0) break;
    days += 1;
    const to = Math.min(length - 1, at + halfWidth[season]);
    for (let i = at - halfWidth[season]; i <= to; i++) near.push(values[i]!);
  }
  return days < daysMin[season] ? null : bandOf(near);
}

function recentBand({ values, length }: MinuteHistory): RobustBaseline | null {
  if (length < recentSteps + recentGap) return null;
  return bandOf(values.subarray(length - recentSteps - recentGap, length - recentGap));
}

function bandOf(near: ArrayLike<number>): RobustBaseline {
  const { center, deviation } = medianAndMad(near);
  const floor = Math.max(floorRatio * Math.abs(center), 1e-9);
  return { center, spread: Math.max(madToSigma * deviation, floor) };
}
