// Written by bench/prediction/calibrate.ts from the development half of the prediction benchmark.

/** The real time to the failure over the predicted one, at evenly spaced quantiles. */
export const shippedTimeRatios = {
  steady: [0.55, 0.65, 0.8, 0.9, 0.95, 1, 1.05, 1.1, 1.2, 1.45, 2],
  varying: [0.4, 0.5, 0.7, 0.8, 0.9, 1, 1.2, 1.4, 1.7, 2.4, 4],
} as const;

/** How many predictions were made on each strength of evidence, and how many came true. */
export const shippedOutcomes = {
  early: { cases: 10, held: 7 },
  firm: { cases: 10, held: 8 },
  late: { cases: 10, held: 9 },
} as const;
