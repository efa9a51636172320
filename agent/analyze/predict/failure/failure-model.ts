import { type BoostedTrees, boostedTreesLogOdds } from './boosted-trees.ts';
import type { DeviceHistory, DeviceReading } from './device-history.ts';
import { DeviceFeatureTracker, deviceFeatureNames } from './features.ts';

/** One point of the increasing step function that maps log-odds to the observed failure rate. */
export interface ProbabilityCalibrationPoint {
  readonly logOdds: number;
  readonly probability: number;
}

/** A trained failure model, as stored in its bundled file. */
export interface FailureModel {
  readonly attributes: readonly string[];
  /** The predicted probability is that of failing within this many hours. */
  readonly horizonHours: number;
  readonly trees: BoostedTrees;
  /** Sorted by log-odds. */
  readonly calibration: readonly ProbabilityCalibrationPoint[];
  /** Scores at or above this raise an alarm. */
  readonly alarmScore: number;
  /** Performance on held-out data, measured at training time. */
  readonly unseen?: { readonly alarmedHealthy: number; readonly detectedFailures: number } | undefined;
}

export interface FailureRisk {
  /**
   * Risk score from 0 to 1, used for ranking and alarms. It is not a probability. It never drops, because worn hardware
   * does not recover.
   */
  readonly score: number;
  /** Calibrated probability of failing within the model's horizon, as of the last reading. */
  readonly probability: number;
  /** Up to three features that contribute most to the risk, strongest first. */
  readonly reasons: readonly FeatureContribution[];
}

export interface FeatureContribution {
  readonly feature: string;
  /** How much this feature raises the log-odds of failure. */
  readonly weight: number;
}

const reasonsMax = 3;
/** Minimum log-odds that a feature must add to be listed as a reason. */
const weightMin = 0.1;

/** Tracks the failure risk of one device, reading by reading, without looking ahead. */
export class DeviceFailureRiskTracker {
  readonly #model: FailureModel;
  readonly #features: DeviceFeatureTracker;
  #highest = 0;

  constructor(model: FailureModel, sizeTb: number) {
    this.#model = model;
    this.#features = new DeviceFeatureTracker(model.attributes, sizeTb);
  }

  /** Returns the alarm score after this reading; cheaper than `push`, which also computes the reasons. */
  score(reading: DeviceReading): number {
    return this.#raise(boostedTreesLogOdds(this.#model.trees, this.#features.push(reading)));
  }

  push(reading: DeviceReading): FailureRisk {
    const features = this.#features.push(reading);
    const credit = new Float64Array(features.length);
    const odds = boostedTreesLogOdds(this.#model.trees, features, credit);
    const score = this.#raise(odds);
    return { score, probability: calibratedProbability(this.#model.calibration, odds), reasons: this.#reasons(credit) };
  }

  #raise(odds: number): number {
    this.#highest = Math.max(this.#highest, 1 / (1 + Math.exp(-odds)));
    return this.#highest;
  }

  #reasons(credit: Float64Array): FeatureContribution[] {
    const names = deviceFeatureNames(this.#model.attributes);
    const reasons = names.map((feature, i) => ({ feature, weight: credit[i]! }));
    return reasons
      .filter((reason) => reason.weight >= weightMin)
      .sort((a, b) => b.weight - a.weight)
      .slice(0, reasonsMax);
  }
}

/** Returns the risk after the last reading; undefined if there are no readings. */
export function latestFailureRisk(model: FailureModel, history: DeviceHistory): FailureRisk | undefined {
  const tracker = new DeviceFailureRiskTracker(model, history.sizeTb);
  const last = history.readings.at(-1);
  if (last === undefined) return undefined;
  for (const reading of history.readings.slice(0, -1)) tracker.score(reading);
  return tracker.push(last);
}

/**
 * Maps log-odds to a probability with the calibration step function. Values below the first step get that step's
 * probability.
 */
export function calibratedProbability(steps: readonly ProbabilityCalibrationPoint[], odds: number): number {
  let probability = steps[0]?.probability ?? 0;
  for (const step of steps) {
    if (step.logOdds > odds) break;
    probability = step.probability;
  }
  return probability;
}
