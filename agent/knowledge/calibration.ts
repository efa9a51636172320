/** One thing that the agent claimed: that a detector had found real trouble, that a cause was the true one, or that a failure would come. */
export interface Claim {
  readonly of: 'detector' | 'cause' | 'failure';
  readonly kind: string;
  /** Claims of about the same strength, which lend each other their record while a kind has little of its own. */
  readonly grade: string;
  /** Null while nothing has shown. */
  readonly held: boolean | null;
}

export interface Chance {
  /** Null: it does not know yet. */
  readonly probability: number | null;
  readonly held: number;
  readonly cases: number;
  /** With fewer judged cases nothing is stated. */
  readonly casesNeeded: number;
}

const casesMin = 5;
/** Only people judge causes, and who judges few picks the wrong ones: so many of those claimed must have been judged. */
const judgedRatioOfCauses = 0.5;
/** The other kinds of its grade count as so many cases. */
const lentCases = 2;
/** Clusters change, and with them what a detector is worth: a case fades over about so many later ones of its kind. */
const memoryCases = 100;

const noTally = { claimed: 0, cases: 0, held: 0, recentCases: 0, recentHeld: 0 };

/**
 * How often claims have held on this cluster: histogram binning (B. Zadrozny and C. Elkan 2001), with each kind's share drawn
 * towards that of its grade (the m-estimate of B. Cestnik 1990). Nothing is shipped: another cluster's record is not this one's.
 */
export class Calibration {
  readonly #tallies = new Map<string, typeof noTally>();

  learn(claim: Claim): void {
    for (const tally of this.#talliesOf(claim)) {
      tally.claimed += 1;
      if (claim.held === null) continue;
      tally.cases += 1;
      tally.held += Number(claim.held);
      tally.recentCases += 1 - tally.recentCases / memoryCases;
      tally.recentHeld += Number(claim.held) - tally.recentHeld / memoryCases;
    }
  }

  chanceOf(claim: Omit<Claim, 'held'>): Chance {
    const [own, grade] = this.#talliesOf(claim);
    const ofOthers = (grade.held - own.held + 1) / (grade.cases - own.cases + 2);
    const share = (own.recentHeld + lentCases * ofOthers) / (own.recentCases + lentCases);
    // No record makes anything certain.
    const percent = Math.max(1, Math.min(99, Math.round(100 * share)));
    const { held, cases, claimed } = own;
    const casesNeeded = Math.max(casesMin, claim.of === 'cause' ? Math.ceil(judgedRatioOfCauses * claimed) : 0);
    return { probability: cases < casesNeeded ? null : percent / 100, held, cases, casesNeeded };
  }

  #talliesOf({ of, kind, grade }: Omit<Claim, 'held'>) {
    const at = (key: string) => this.#tallies.get(key) ?? this.#tallies.set(key, { ...noTally }).get(key)!;
    return [at(`${of} ${grade} ${kind}`), at(`${of} ${grade}`)] as const;
  }
}

/** Each claim with what the incidents before its own give it. @param incidents the claims of each, oldest first */
export function statedInTurn<One extends Claim>(
  incidents: readonly (readonly One[])[],
  calibration = new Calibration(),
): (One & Pick<Chance, 'probability'>)[] {
  return incidents.flatMap((claims) => {
    const stated = claims.map((claim) => ({ ...claim, probability: calibration.chanceOf(claim).probability }));
    for (const claim of claims) calibration.learn(claim);
    return stated;
  });
}

/** `0.8-1.0`. */
export function fifthOf(ratio: number): string {
  const fifth = Math.min(4, Math.floor(5 * ratio));
  return `${(fifth / 5).toFixed(1)}-${((fifth + 1) / 5).toFixed(1)}`;
}

/** What was stated beside what came, for detectors and for causes, in each fifth that has a case. */
export function reliabilityOf(stated: readonly (Claim & Pick<Chance, 'probability'>)[]) {
  const judged = stated.filter(({ probability, held }) => probability !== null && held !== null);
  return [...Map.groupBy(judged, ({ of, probability }) => `${of} ${fifthOf(probability!)}`)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, all]) => ({
      of: all[0]!.of,
      fifth: fifthOf(all[0]!.probability!),
      cases: all.length,
      stated: all.reduce((sum, { probability }) => sum + probability!, 0) / all.length,
      came: all.filter(({ held }) => held).length / all.length,
    }));
}
