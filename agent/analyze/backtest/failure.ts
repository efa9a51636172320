import type { DeviceHistory } from '../predict/failure/device-history.ts';
import { DeviceFailureRiskTracker, type FeatureContribution } from '../predict/failure/failure-model.ts';
import { parseFailureModel } from '../predict/failure/parse-model.ts';

export type { DeviceHistory, DeviceReading } from '../predict/failure/device-history.ts';

/** The failure model's predictions for one disk, reading by reading. */
export interface DriveBacktest {
  readonly drive: string;
  readonly readings: number;
  /** Power-on hour of the first alarm; null if there was none. */
  readonly alarmHour: number | null;
  /** Alarm score after each reading, 0 to 1. */
  readonly scores: readonly number[];
  /** Calibrated probability of failing within the horizon, as of the last reading. */
  readonly probability: number;
  readonly reasons: readonly FeatureContribution[];
  /** Power-on hour of the recorded failure; null if the file records none. */
  readonly failedHour: number | null;
}

export interface FailureBacktest {
  readonly horizonHours: number;
  /** In order of the last probability, highest first. */
  readonly drives: readonly DriveBacktest[];
}

/** Returns the attributes that a bundled model uses, or the error if its file cannot be parsed. */
export function failureModelAttributes(modelText: string): readonly string[] | { readonly mistake: string } {
  const parsed = parseFailureModel(modelText);
  return parsed.ok ? parsed.model.attributes : { mistake: parsed.mistake };
}

/**
 * Replays recorded disk histories through the bundled model. Each prediction uses only the readings up to that point.
 * @param histories readings sorted by hour, with the model's attributes in the model's order and NaN for missing values
 * @param failedHours hour of failure by disk, if known
 * @throws Error if the model file is invalid; `failureModelAttributes` returns the reason
 */
export function backtestFailure(
  modelText: string,
  histories: ReadonlyMap<string, DeviceHistory>,
  failedHours: ReadonlyMap<string, number>,
): FailureBacktest {
  const parsed = parseFailureModel(modelText);
  if (!parsed.ok) throw new Error(parsed.mistake);
  const { model } = parsed;
  const drives = [...histories].map(([drive, { sizeTb, readings }]): DriveBacktest => {
    const tracker = new DeviceFailureRiskTracker(model, sizeTb);
    const hazards = readings.map((reading) => tracker.push(reading));
    const first = hazards.findIndex(({ score }) => score >= model.alarmScore);
    return {
      drive,
      readings: readings.length,
      alarmHour: readings[first]?.hour ?? null,
      scores: hazards.map(({ score }) => score),
      probability: hazards.at(-1)?.probability ?? 0,
      reasons: hazards.at(-1)?.reasons ?? [],
      failedHour: failedHours.get(drive) ?? null,
    };
  });
  return { horizonHours: model.horizonHours, drives: drives.toSorted((a, b) => b.probability - a.probability) };
}
