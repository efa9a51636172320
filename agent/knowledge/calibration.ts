/**
 * One assertion by the agent that can later prove right or wrong: a detection, a diagnosed cause, or a failure
 * prediction.
 */
export interface CalibrationCase {
  readonly of: 'detector' | 'cause' | 'failure';
  readonly kind: string;
  /**
   * The group of cases with similar confidence that this case belongs to, such as `0.8-1.0`. The group's hit rate is
   * used while a `kind` has few cases of its own.
   */
  readonly grade: string;
  /** Whether the assertion proved right; null while unknown. */
  readonly held: boolean | null;
}

export interface CalibratedProbability {
  /** Null until there are enough labelled cases. */
  readonly probability: number | null;
  readonly held: number;
  readonly cases: number;
  /** Minimum number of labelled cases before a probability is given. */
  readonly casesNeeded: number;
}

const casesMin = 5;
/**
 * The minimum share of cases that must have a result. With less, the feedback is mostly about wrong diagnoses, and the
 * detections that count are mostly those that a failure confirmed.
 */
const labelledRatioMin = 0.5;
/**
 * Weight of the prior in a probability estimate, as a number of cases. The prior is the hit rate of other kinds of case
 * with similar confidence.
 */
const priorWeightCases = 2;
/** Roughly how many recent cases of one kind determine its estimate. Older cases fade out, because clusters change. */
const memoryCases = 100;

const noTally = { claimed: 0, cases: 0, held: 0, recentCases: 0, recentHeld: 0 };

/**
 * Estimates how often the agent's detections, diagnoses and predictions prove right on this cluster. Uses histogram
 * binning (B. Zadrozny and C. Elkan 2001). Each kind's rate is shrunk towards the rate of its grade (m-estimate, B.
 * Cestnik 1990). It starts without data, because rates from other clusters do not transfer.
 */
export class ConfidenceCalibration {
  readonly #tallies = new Map<string, typeof noTally>();

  learn(calibrationCase: CalibrationCase): void {
    for (const tally of this.#talliesOf(calibrationCase)) {
      tally.claimed += 1;
      if (calibrationCase.held === null) continue;
      tally.cases += 1;
      tally.held += Number(calibrationCase.held);
      tally.recentCases += 1 - tally.recentCases / memoryCases;
      tally.recentHeld += Number(calibrationCase.held) - tally.recentHeld / memoryCases;
    }
  }

  probabilityOf(calibrationCase: Omit<CalibrationCase, 'held'>): CalibratedProbability {
    const [own, grade] = this.#talliesOf(calibrationCase);
    const ofOthers = (grade.held - own.held + 1) / (grade.cases - own.cases + 2);
    const share = (own.recentHeld + priorWeightCases * ofOthers) / (own.recentCases + priorWeightCases);
    // Clamp to 1-99 %: no track record justifies certainty.
    const percent = Math.max(1, Math.min(99, Math.round(100 * share)));
    const { held, cases, claimed } = own;
    const casesNeeded = Math.max(
      casesMin,
      calibrationCase.of === 'failure' ? 0 : Math.ceil(labelledRatioMin * claimed),
    );
    return { probability: cases < casesNeeded ? null : percent / 100, held, cases, casesNeeded };
  }

  #talliesOf({ of, kind, grade }: Omit<CalibrationCase, 'held'>) {
    const at = (key: string) => this.#tallies.get(key) ?? this.#tallies.set(key, { ...noTally }).get(key)!;
    return [at(`${of} ${grade} ${kind}`), at(`${of} ${grade}`)] as const;
  }
}

/**
 * Gives each case the probability learned from earlier incidents only.
 * @param incidents the cases of each incident, oldest first
 */
export function calibrateChronologically<One extends CalibrationCase>(
  incidents: readonly (readonly One[])[],
  calibration = new ConfidenceCalibration(),
): (One & Pick<CalibratedProbability, 'probability'>)[] {
  return incidents.flatMap((cases) => {
    const calibrated = cases.map((calibrationCase) => ({
      ...calibrationCase,
      probability: calibration.probabilityOf(calibrationCase).probability,
    }));
    for (const calibrationCase of cases) calibration.learn(calibrationCase);
    return calibrated;
  });
}

/** The label of the 0.2-wide bin that a probability falls into, such as `0.8-1.0`. */
export function probabilityBinOf(ratio: number): string {
  const fifth = Math.min(4, Math.floor(5 * ratio));
  return `${(fifth / 5).toFixed(1)}-${((fifth + 1) / 5).toFixed(1)}`;
}

/**
 * Compares predicted probabilities with how often the assertions proved right. Returns one row per case type and
 * probability bin.
 */
export function calibrationReliability(
  stated: readonly (CalibrationCase & Pick<CalibratedProbability, 'probability'>)[],
) {
  const labelled = stated.filter(({ probability, held }) => probability !== null && held !== null);
  return [...Map.groupBy(labelled, ({ of, probability }) => `${of} ${probabilityBinOf(probability!)}`)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, all]) => ({
      of: all[0]!.of,
      fifth: probabilityBinOf(all[0]!.probability!),
      cases: all.length,
      stated: all.reduce((sum, { probability }) => sum + probability!, 0) / all.length,
      came: all.filter(({ held }) => held).length / all.length,
    }));
}
