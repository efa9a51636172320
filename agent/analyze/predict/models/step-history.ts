/** Forecasts and their history have one value per minute. Other code calls such a minute a step. */
export const forecastStepMs = 60_000;
export const forecastStepsPerDay = 1_440;
/** Eight days: the current day plus a week to compare it with. */
const stepsMax = 8 * forecastStepsPerDay;

/**
 * One-minute means of one series, without gaps. A missing minute takes the value from a day earlier, or else the
 * previous value.
 */
export interface MinuteHistory {
  values: Float64Array;
  length: number;
  /** The newest minute in the history, in minutes since 1970. */
  endStep: number;
  /** Share of recent minutes that were measured rather than filled in, 0 to 1. */
  measuredRatio: number;
  /**
   * First and last minute of each gap that was filled in, oldest first. Models must not be trained to predict these
   * made-up values.
   */
  gaps: [number, number][];
  /**
   * First minute that was really observed. Earlier minutes may be interpolated from hourly means, which would leak
   * later values into training data.
   */
  observedFromStep: number;
}

export function createMinuteHistory(endStep: number): MinuteHistory {
  return {
    values: new Float64Array(128),
    length: 0,
    endStep,
    measuredRatio: 1,
    gaps: [],
    observedFromStep: endStep + 1,
  };
}

// Smoothing factor for `measuredRatio`; it averages over about 20 minutes.
const measuredWeight = 0.05;

/**
 * Appends the next minute's value.
 * @param value NaN if nothing was measured
 */
export function appendToMinuteHistory(history: MinuteHistory, value: number): void {
  history.endStep += 1;
  const measured = Number.isFinite(value);
  history.measuredRatio += measuredWeight * ((measured ? 1 : 0) - history.measuredRatio);
  // An empty history has no value to fill the gap with.
  if (!measured && history.length === 0) return;
  ensureCapacity(history);
  const { values, length } = history;
  values[length] = measured ? value : (values[length - forecastStepsPerDay] ?? values[length - 1]!);
  history.length = length + 1;
  if (!measured) recordGap(history);
}

function recordGap({ gaps, endStep }: MinuteHistory): void {
  const last = gaps.at(-1);
  if (last?.[1] === endStep - 1) last[1] = endStep;
  else gaps.push([endStep, endStep]);
  while (gaps[0]![1] <= endStep - stepsMax) gaps.shift();
}

function ensureCapacity(history: MinuteHistory): void {
  if (history.length < history.values.length) return;
  if (history.length >= 2 * stepsMax) {
    history.values.copyWithin(0, history.length - stepsMax);
    history.length = stepsMax;
    return;
  }
  const wider = new Float64Array(Math.min(2 * stepsMax, 2 * history.values.length));
  wider.set(history.values);
  history.values = wider;
}

/** Returns the per-minute values, oldest first. The array is not a copy, so the next append may overwrite it. */
export function minuteHistoryValues({ values, length }: MinuteHistory): Float64Array {
  return values.subarray(Math.max(0, length - stepsMax), length);
}

/** Used when the measured process restarts, which makes its history irrelevant. */
export function clearMinuteHistory(history: MinuteHistory): void {
  history.length = 0;
}

/** Drops the minutes after `lastStep`, which were recorded under a clock that ran ahead. */
export function dropMinutesAfter(history: MinuteHistory, lastStep: number): void {
  if (history.endStep <= lastStep) return;
  history.length = Math.max(0, history.length - (history.endStep - lastStep));
  history.endStep = lastStep;
  history.gaps = history.gaps.filter(([from]) => from <= lastStep).map(([from, to]) => [from, Math.min(to, lastStep)]);
  history.observedFromStep = Math.min(history.observedFromStep, lastStep + 1);
}
