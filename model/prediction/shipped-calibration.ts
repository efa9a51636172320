// Written by bench/prediction/calibrate.ts from the development half of the prediction benchmark.

/** The real time to the failure over the predicted one, at evenly spaced quantiles. */
export const shippedTimeRatios = {
  steady: [
    0.341, 0.572, 0.689, 0.78, 0.833, 0.866, 0.893, 0.932, 0.955, 0.97, 0.982, 0.996, 1.01, 1.05, 1.15, 1.25, 1.4, 1.68,
    2.8, 7.25,
  ],
  varying: [
    0.315, 0.506, 0.597, 0.674, 0.733, 0.802, 0.855, 0.903, 0.94, 0.984, 1.03, 1.1, 1.19, 1.26, 1.35, 1.57, 1.82, 2.1,
    2.65, 8.35,
  ],
} as const;

/** How many cases had a prediction on each strength of evidence, and how many of them failed. */
export const shippedOutcomes = {
  early: { cases: 32, held: 31 },
  firm: { cases: 34, held: 34 },
  late: { cases: 37, held: 37 },
} as const;
