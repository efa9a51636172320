import { quantile } from '../statistics.ts';
import type { Outlook } from './predictor.ts';
import { shippedOutcomes, shippedTimeRatios } from './shipped-calibration.ts';

type Evidence = keyof typeof shippedOutcomes;
type Pace = keyof typeof shippedTimeRatios;

/** What became of one prediction. */
export interface PredictionOutcome {
  readonly grade: string;
  readonly held: boolean | null;
  /** The real time to the failure over the predicted one. */
  readonly timeRatio?: number;
}

/** The shipped calibration counts as this many of a cluster's own outcomes. */
const shippedWeight = 20;
const ownMax = 200;
/** The cluster's calibration counts as this many of one resource's own results. */
const clusterWeight = 2;
/** A page must be right at least as often as it is wrong. */
const pagePrecisionMin = 0.5;

/** How one of a resource's own predictions ended. */
export interface OwnResult {
  readonly atMs: number;
  readonly came: boolean;
}

const toPercent = (share: number): number => Math.max(1, Math.min(99, Math.round(100 * share))) / 100;
const evidenceOf = ({ strength }: Outlook): Evidence => (strength < 1.5 ? 'early' : strength < 3 ? 'firm' : 'late');
const paceOf = ({ growth, isStalled }: Outlook): Pace =>
  !isStalled && (growth?.rateSpread ?? 1) < 1.5 ? 'steady' : 'varying';

/** The group of past predictions that one is compared with. The evidence gives its probability, and the pace its band. */
export const gradeOf = (outlook: Outlook): `${Evidence} ${Pace}` => `${evidenceOf(outlook)} ${paceOf(outlook)}`;

/** Bands and probabilities from past errors: the shipped ones at first, and increasingly the cluster's own. */
export class ExhaustionCalibration {
  readonly #bands: Readonly<Record<Pace, readonly [low: number, high: number]>>;
  readonly #probabilities: Readonly<Record<Evidence, number>>;

  constructor(outcomes: readonly PredictionOutcome[] = []) {
    const own = (word: Evidence | Pace) =>
      outcomes.filter(({ grade }) => grade.split(' ').includes(word)).slice(-ownMax);
    const band = (pace: Pace) => {
      const ratios = [...shippedTimeRatios[pace], ...own(pace).flatMap(({ timeRatio }) => timeRatio ?? [])];
      return [Math.min(1, quantile(ratios, 0.1)), Math.max(1, quantile(ratios, 0.9))] as const;
    };
    const probability = (evidence: Evidence) => {
      const { cases, held } = shippedOutcomes[evidence];
      const scored = own(evidence).filter((outcome) => outcome.held !== null);
      const expected = (shippedWeight * (held + 1)) / (cases + 2);
      const share = (expected + scored.filter((outcome) => outcome.held).length) / (shippedWeight + scored.length);
      return toPercent(share);
    };
    this.#bands = { steady: band('steady'), varying: band('varying') };
    this.#probabilities = { early: probability('early'), firm: probability('firm'), late: probability('late') };
  }

  /** The 80 % band of the time left. */
  band(outlook: Outlook): readonly [p10: number, p50: number, p90: number] {
    const [low, high] = this.#bands[paceOf(outlook)];
    const leftMs = outlook.state === 'full' ? 0 : Math.max(1_000, outlook.leftMs);
    return [Math.round(low * leftMs), Math.round(leftMs), Math.round(high * leftMs)];
  }

  probability(outlook: Outlook, own: readonly OwnResult[] = []): number {
    const expected = clusterWeight * this.#probabilities[evidenceOf(outlook)];
    return toPercent((expected + own.filter(({ came }) => came).length) / (clusterWeight + own.length));
  }

  /** The misses of other resources never hold back the page of one that has had none. */
  justifiesPage(outlook: Outlook, own: readonly OwnResult[]): boolean {
    return own.every(({ came }) => came) || this.probability(outlook, own) >= pagePrecisionMin;
  }
}
