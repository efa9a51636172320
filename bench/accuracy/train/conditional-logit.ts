/**
 * Learns how far each kind of evidence from traces can be taken at its word: a conditional logit (McFadden 1974) in which
 * the services of a case compete with each other, and with "nobody" at the bar that the agent sets.
 */
import {
  type Accused,
  type ByKind,
  barNats,
  evidenceKinds,
  weigh,
} from '../../../agent/analyze/rootcause/trace-blame.ts';

export interface LabelledCase {
  readonly accused: readonly Accused[];
  /** None where nothing is wrong. */
  readonly culprits: readonly string[];
}

/** A nat is a nat: where learning starts, and what stays of a kind that no case has shown. */
export const atFaceValue: ByKind = { delay: 1, newWays: 1, shiftedWays: 1, cpu: 1 };

/** Descends along one weight after the other, in ever finer steps; there are few of them, and few cases. */
export function learnWeights(cases: readonly LabelledCase[]): ByKind {
  // A culprit that was not traced teaches nothing.
  const known = cases.filter(
    ({ accused, culprits }) => culprits.length === 0 || accused.some(({ service }) => culprits.includes(service)),
  );
  let best = { weights: atFaceValue, loss: lossOf(known, atFaceValue) };
  for (let step = 0.5; step > 0.001; ) {
    const before = best;
    for (const kind of evidenceKinds) {
      for (const factor of [Math.exp(step), Math.exp(-step)]) {
        const weights = { ...best.weights, [kind]: best.weights[kind] * factor };
        const loss = lossOf(known, weights);
        if (loss < best.loss) best = { weights, loss };
      }
    }
    if (best === before) step /= 2;
  }
  return best.weights;
}

/** The logarithm of each weight has a standard normal prior. All faults together count as much as all normal cases. */
function lossOf(cases: readonly LabelledCase[], weights: ByKind): number {
  const prior = evidenceKinds.reduce((sum, kind) => sum + Math.log(weights[kind]) ** 2 / 2, 0);
  const faults = cases.filter(({ culprits }) => culprits.length > 0).length;
  return cases.reduce((sum, { accused, culprits }) => {
    const natsOf = (some: readonly Accused[]) => some.map(({ evidence }) => weigh(evidence, weights));
    const nobody = barNats(Math.max(1, accused.length));
    const right =
      culprits.length === 0 ? [nobody] : natsOf(accused.filter(({ service }) => culprits.includes(service)));
    const counts = cases.length / 2 / (culprits.length > 0 ? faults : cases.length - faults);
    return sum + counts * (logSumExp([nobody, ...natsOf(accused)]) - logSumExp(right));
  }, prior);
}

function logSumExp(values: readonly number[]): number {
  const most = Math.max(...values);
  return most + Math.log(values.reduce((sum, value) => sum + Math.exp(value - most), 0));
}
