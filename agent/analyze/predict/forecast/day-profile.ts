import { meanOfRange, type Seasonality, samplesPerHour } from './season.ts';

/** How previous days are weighted in the daily profile. */
export interface DayProfileWeights {
  /** Age in days at which a day's weight has decayed to 1/e. */
  readonly memoryDays: number;
  /** Weight multiplier for days that fall on the same weekday. */
  readonly sameWeekdayWeight: number;
}

/** How much of the current deviation from the daily profile carries over into the forecast. */
export interface DeviationCarryOverSettings {
  /**
   * If the last two hours were above or below normal, this share of the difference is added to the forecast. The effect
   * fades over time.
   */
  readonly recentShare: number;
  /** Hours until the `recentShare` correction has decayed to 1/e. */
  readonly fadeHours: number;
  /** If the last day was above or below normal, this share of the difference is added to the whole forecast. */
  readonly persistentShare: number;
}

// Older days have negligible weight with the decay rates in use, and only cost time.
const maxDays = 70;
/** Neighbouring samples averaged in each past day, so that single spikes do not repeat. */
const smoothing = 5;

/** Splits a history into its most recent days, newest first, with spikes smoothed out. */
export function splitIntoRecentDays(values: Float64Array, season: number): Float64Array[] {
  const days = Math.min(maxDays + 1, Math.floor(values.length / season));
  return Array.from({ length: days }, (_, back) =>
    smoothed(values.subarray(values.length - (back + 1) * season, values.length - back * season)),
  );
}

/**
 * Computes the expected profile of the next day as a weighted mean of past days. Element i is the i-th sample of that
 * day.
 * @param days past days, newest first; at least one
 */
function dayProfile(days: readonly Float64Array[], shape: DayProfileWeights): Float64Array {
  const season = days[0]!.length;
  const profile = new Float64Array(season);
  let totalWeight = 0;
  for (let age = 1; age <= Math.min(maxDays, days.length); age++) {
    const weight = Math.exp(-(age - 1) / shape.memoryDays) * (age % 7 === 0 ? shape.sameWeekdayWeight : 1);
    const day = days[age - 1]!;
    for (let i = 0; i < season; i++) profile[i]! += weight * day[i]!;
    totalWeight += weight;
  }
  for (let i = 0; i < season; i++) profile[i]! /= totalWeight;
  return profile;
}

function smoothed(day: Float64Array): Float64Array {
  // Hourly samples need no smoothing.
  if (day.length <= 100) return day;
  const half = (smoothing - 1) / 2;
  const means = new Float64Array(day.length);
  for (let i = 0; i < day.length; i++) {
    let sum = 0;
    for (let j = i - half; j <= i + half; j++) sum += day[Math.min(day.length - 1, Math.max(0, j))]!;
    means[i] = sum / smoothing;
  }
  return means;
}

export interface DayProfiles {
  /** Profile of the coming day. */
  readonly next: Float64Array;
  /** Profile of the most recent day, as predicted from the days before it. */
  readonly last: Float64Array;
}

/** Returns the profiles of the last and the next day. With little history, the next day's profile is used for both. */
export function computeDayProfiles(days: readonly Float64Array[], shape: DayProfileWeights): DayProfiles {
  const next = dayProfile(days, shape);
  return { next, last: days.length < 8 ? next : dayProfile(days.slice(1), shape) };
}

/** Decay factor of the recent deviation at each step ahead, starting at 1. */
export function recentDeviationDecayFactors(
  { fadeHours }: DeviationCarryOverSettings,
  { season, horizon }: Seasonality,
): Float64Array {
  const fade = new Float64Array(horizon);
  for (let i = 0; i < horizon; i++) fade[i] = Math.exp(-i / (fadeHours * samplesPerHour(season)));
  return fade;
}

/**
 * Forecasts from the next day's profile, shifted by how far the last two hours and the last day were off their expected
 * values.
 */
export function forecastFromDayProfile(
  values: Float64Array,
  { next, last }: DayProfiles,
  seasonality: Seasonality,
  correction: DeviationCarryOverSettings,
  fade: Float64Array = recentDeviationDecayFactors(correction, seasonality),
): Float64Array {
  const { season, horizon } = seasonality;
  const hour = samplesPerHour(season);
  const deviation = (span: number): number => {
    return meanOfRange(values, values.length - span, values.length) - meanOfRange(last, season - span, season);
  };
  const persistent = correction.persistentShare * deviation(season);
  const recent = correction.recentShare * (deviation(2 * hour) - persistent);
  const path = new Float64Array(horizon);
  for (let i = 0; i < horizon; i++) path[i] = next[i % season]! + persistent + recent * fade[i]!;
  return path;
}
