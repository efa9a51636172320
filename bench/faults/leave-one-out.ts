import {
  type FeatureWeights,
  featureWeights,
  rankSuspects,
  type Suspect,
  scoreOf,
} from '../../agent/analyze/diagnose/ranking.ts';
import { sum } from '../../model/statistics.ts';
import { fitWeights, logSumExp } from '../accuracy/train/conditional-logit.ts';
import { type ReplayResult, tableText } from './funnel.ts';
import type { Truth } from './recording.ts';

export interface ReplayedStack {
  readonly stack: string;
  readonly truths: readonly Pick<Truth, 'id' | 'hurts' | 'culprits'>[];
  readonly results: readonly Pick<ReplayResult, 'id' | 'ranking'>[];
}

interface RankedFault {
  readonly suspects: readonly Suspect[];
  /** The true culprits among them. */
  readonly right: readonly Suspect[];
}

/** The shipped weights have seen every stack, so a fit takes only their signs. */
const unitWeights = Object.fromEntries(
  Object.entries(featureWeights).map(([name, weight]) => [name, Math.sign(weight)]),
);

const faultsOf = ({ truths, results }: ReplayedStack): RankedFault[] =>
  truths
    .filter(({ hurts }) => hurts)
    .map((truth) => {
      const suspects = results.find(({ id }) => id === truth.id)?.ranking ?? [];
      return { suspects, right: suspects.filter(({ id }) => truth.culprits.includes(id)) };
    });

function lossOf({ suspects, right }: RankedFault, weights: FeatureWeights): number {
  const total = (some: readonly Suspect[]) => logSumExp(some.map(({ features }) => scoreOf(features, weights)));
  return right.length === 0 ? 0 : total(suspects) - total(right);
}

const hitsOf = (faults: readonly RankedFault[], weights?: FeatureWeights): number =>
  faults.filter(({ suspects, right }) => right.some(({ id }) => id === rankSuspects(suspects, weights)[0]?.id)).length;

/**
 * Counts each stack's first places under weights that were fitted on the other stacks. Only the sizes of the weights are
 * held out: the features and the rules for edges were written with all stacks in view.
 */
export function leaveOneOut(stacks: readonly ReplayedStack[]) {
  return stacks.map((left) => {
    const training = stacks.filter((other) => other !== left).flatMap(faultsOf);
    const fitted = fitWeights(unitWeights, (weights) => sum(training.map((fault) => lossOf(fault, weights))));
    const faults = faultsOf(left);
    return {
      stack: left.stack,
      faults: faults.length,
      ranked: faults.filter(({ suspects }) => suspects.length > 0).length,
      /** Only in these can a weight matter. */
      contested: faults.filter(({ suspects }) => suspects.length > 1).length,
      culpritListed: faults.filter(({ right }) => right.length > 0).length,
      firstShipped: hitsOf(faults),
      firstHeldOut: hitsOf(faults, fitted),
    };
  });
}

export const leaveOneOutText = (rows: ReturnType<typeof leaveOneOut>): string =>
  tableText(
    ['left out', 'faults', 'ranked', 'several suspects', 'culprit among them', 'first, shipped', 'first, held out'],
    rows.map((row) => Object.values(row)),
  );
