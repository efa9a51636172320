/**
 * Gradient-boosted regression trees that predict the log-odds of failure (Friedman, "Greedy function approximation",
 * 2001).
 * To explain a prediction, the change in log-odds at each split is credited to that split's feature (Saabas,
 * "Interpreting random forests", 2014).
 */

/**
 * Nodes are stored in parallel arrays. The children of node i are at `left[i]` and `left[i] + 1`; a leaf has `left` 0.
 */
export interface RegressionTree {
  readonly feature: readonly number[];
  /** A row goes left when its value is <= the threshold. */
  readonly threshold: readonly number[];
  readonly left: readonly number[];
  /** Log-odds that each leaf adds. For an inner node, the average over the training rows below it. */
  readonly value: readonly number[];
}

export interface BoostedTrees {
  /** Log-odds before any tree. */
  readonly base: number;
  readonly trees: readonly RegressionTree[];
}

/**
 * Returns the predicted log-odds for a row of features. If `credit` is given, each feature's contribution is added to
 * it.
 */
export function boostedTreesLogOdds(model: BoostedTrees, row: ArrayLike<number>, credit?: Float64Array): number {
  let sum = model.base;
  for (const tree of model.trees) {
    let node = 0;
    while (tree.left[node] !== 0) {
      const feature = tree.feature[node]!;
      const next = tree.left[node]! + (row[feature]! <= tree.threshold[node]! ? 0 : 1);
      if (credit !== undefined) credit[feature]! += tree.value[next]! - tree.value[node]!;
      node = next;
    }
    sum += tree.value[node]!;
  }
  return sum;
}
