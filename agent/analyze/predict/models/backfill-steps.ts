import type { HourlyMeans } from '../../../monitor/hourly-history.ts';
import { forecastStepMs, forecastStepsPerDay, type MinuteHistory } from './step-history.ts';

const hourSteps = 3_600_000 / forecastStepMs;
/** Eight days: the current day plus a week to compare it with. */
const stepsMax = 8 * forecastStepsPerDay;

/**
 * Fills an empty per-minute history by interpolating hourly means, so that a week of history is available at once. Does
 * nothing if the hourly data is out of date.
 */
export function backfillFromHourlyMeans(history: MinuteHistory, { hours, means }: HourlyMeans): void {
  const newest = hours.length - 1;
  if (history.length > 0 || newest < 1) return;
  const lastStep = (hours[newest]! + 1) * hourSteps;
  if (history.endStep >= lastStep + hourSteps) return;
  const firstStep = Math.max(hours[0]! * hourSteps, history.endStep + 1 - stepsMax);
  const values = new Float64Array(Math.max(128, 2 * (history.endStep + 1 - firstStep)));
  let next = 1;
  for (let step = firstStep; step <= history.endStep; step += 1) {
    const hour = (step + 0.5) / hourSteps - 0.5;
    while (next < newest && hours[next]! < hour) next += 1;
    const [from, to] = [hours[next - 1]!, hours[next]!];
    const share = Math.max(0, Math.min(1, (hour - from) / (to - from)));
    values[step - firstStep] = means[next - 1]! + share * (means[next]! - means[next - 1]!);
  }
  history.values = values;
  history.observedFromStep = history.endStep + 1;
  history.length = Math.max(0, history.endStep + 1 - firstStep);
}
