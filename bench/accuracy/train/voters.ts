import {
  type BoostedTrees,
  boostedTreesLogOdds,
  type RegressionTree,
} from '../../../agent/analyze/predict/failure/boosted-trees.ts';
import { deviceFeatureNames } from '../../../agent/analyze/predict/failure/features.ts';
import { trainBoostedTrees } from './boosting.ts';
import { type LabelledDrive, type LearnerSettings, trainingRowsOf } from './training-rows.ts';

const settings = { trees: 60, depth: 4, learningRate: 0.12, minLeafWeight: 15, l2: 5, featureShare: 0.4, seed: 7 };
export const failureHorizonHours = 720;
const folds = 4;
/** A little under the one per cent allowed, because the threshold itself is an estimate. */
export const alarmedHealthyShare = 0.0095;

/** One learner predicts failure within a month; the other predicts failure at any time, which has more examples. */
const learners: readonly LearnerSettings[] = [
  { failsWithinHours: failureHorizonHours, crowding: 0 },
  { failsWithinHours: Number.POSITIVE_INFINITY, crowding: 0.5 },
];

/**
 * An untrained rule, so it works equally on new drive types: each e-fold rise of a warning adds 0.1 to the log-odds.
 */
function ruleOfThumb(names: readonly string[]): RegressionTree[] {
  const feature = [names.indexOf('all warnings: level'), 0, 0];
  return Array.from({ length: 30 }, (_, i) => ({
    feature,
    threshold: [i + 0.5, 0, 0],
    left: [1, 0, 0],
    value: [0, 0, 0.1],
  }));
}

/** Trains one model whose log-odds are the mean of the learners' plus the rule of thumb. */
export function trainFailureEnsemble(lives: readonly LabelledDrive[], attributes: readonly string[]): BoostedTrees {
  const names = deviceFeatureNames(attributes);
  const votes = learners.map((learner) => trainBoostedTrees(trainingRowsOf(lives, names, learner), settings));
  const share = (value: number) => Number((value / votes.length).toPrecision(5));
  return {
    base: share(votes.reduce((sum, vote) => sum + vote.base, 0)),
    trees: [
      ...ruleOfThumb(names),
      ...votes.flatMap((vote) => vote.trees.map((tree) => ({ ...tree, value: tree.value.map(share) }))),
    ],
  };
}

export function scoreDrives(trees: BoostedTrees, lives: readonly LabelledDrive[]) {
  return lives.map((life) => {
    const odds = life.features.map((features) => boostedTreesLogOdds(trees, features));
    return { ...life, odds, scores: odds.map((value) => 1 / (1 + Math.exp(-value))) };
  });
}

/** Splits drives into folds with about equal numbers of failures. Drives with the same key share a fold. */
export function driveFoldsBy(lives: readonly LabelledDrive[], key: 'drive' | 'kind'): LabelledDrive[][] {
  const parts = Array.from({ length: folds }, () => ({ failures: 0, lives: [] as LabelledDrive[] }));
  const groups = [...Map.groupBy(lives, (life) => life[key]).values()]
    .map((own) => ({ own, failures: own.filter(({ failed }) => failed).length }))
    .sort((a, b) => b.failures - a.failures);
  for (const [i, { own, failures }] of groups.entries()) {
    const part = failures === 0 ? parts[i % folds]! : parts.reduce((a, b) => (b.failures < a.failures ? b : a));
    part.failures += failures;
    for (const life of own) part.lives.push(life);
  }
  return parts.map((part) => part.lives);
}
