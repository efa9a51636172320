/**
 * Learns a weight for each kind of trace evidence with a conditional logit (McFadden 1974). The services of a case
 * compete with each other and with a "no culprit" option at the agent's threshold.
 */
import { scoreOf } from '../../../agent/analyze/diagnose/ranking.ts';
import {
  blameThresholdNats,
  type ServiceEvidence,
  type ValuesByTraceEvidenceKind,
} from '../../../agent/analyze/diagnose/traces/trace-blame.ts';

export interface LabelledCase {
  readonly accused: readonly ServiceEvidence[];
  /** The true root causes; empty for a normal case. */
  readonly culprits: readonly string[];
}

/** The initial weights. A kind of evidence that appears in no case keeps its weight of 1. */
export const unitEvidenceWeights: ValuesByTraceEvidenceKind = { delay: 1, newWays: 1, shiftedWays: 1, cpu: 1 };

export function learnEvidenceWeights(cases: readonly LabelledCase[]): ValuesByTraceEvidenceKind {
  // Skip cases whose root cause appears in no trace: they carry no information.
  const known = cases.filter(
    ({ accused, culprits }) => culprits.length === 0 || accused.some(({ service }) => culprits.includes(service)),
  );
  return fitWeights(unitEvidenceWeights, (weights) => lossOf(known, weights));
}

/**
 * Coordinate descent with shrinking steps, which is enough for so few weights and cases. A weight keeps its sign, and
 * the logarithm of its size has a standard normal prior.
 */
export function fitWeights<Name extends string>(
  initial: Readonly<Record<Name, number>>,
  lossAt: (weights: typeof initial) => number,
): typeof initial {
  const names = Object.keys(initial) as Name[];
  const withPrior = (weights: typeof initial) =>
    names.reduce((sum, name) => sum + Math.log(Math.abs(weights[name])) ** 2 / 2, lossAt(weights));
  let best = { weights: initial, loss: withPrior(initial) };
  for (let step = 0.5; step > 0.001;) {
    const before = best;
    for (const kind of names) {
      for (const factor of [Math.exp(step), Math.exp(-step)]) {
        const weights = { ...best.weights, [kind]: best.weights[kind] * factor };
        const loss = withPrior(weights);
        if (loss < best.loss) best = { weights, loss };
      }
    }
    if (best === before) step /= 2;
  }
  return best.weights;
}

/** All faults together count as much as all normal cases. */
function lossOf(cases: readonly LabelledCase[], weights: ValuesByTraceEvidenceKind): number {
  const faults = cases.filter(({ culprits }) => culprits.length > 0).length;
  return cases.reduce((sum, { accused, culprits }) => {
    const natsOf = (some: readonly ServiceEvidence[]) => some.map(({ evidence }) => scoreOf(evidence, weights));
    const noCulprit = blameThresholdNats(Math.max(1, accused.length));
    const right =
      culprits.length === 0 ? [noCulprit] : natsOf(accused.filter(({ service }) => culprits.includes(service)));
    const counts = cases.length / 2 / (culprits.length > 0 ? faults : cases.length - faults);
    return sum + counts * (logSumExp([noCulprit, ...natsOf(accused)]) - logSumExp(right));
  }, 0);
}

export function logSumExp(values: readonly number[]): number {
  const most = Math.max(...values);
  return most + Math.log(values.reduce((sum, value) => sum + Math.exp(value - most), 0));
}
