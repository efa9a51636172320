/** Written by bench/accuracy/train/ranking.ts; docs/accuracy.md says how they hold on faults that they have not seen. */
export const learnedWeights = { delay: 0.3, newWays: 1.62, shiftedWays: 0.3, cpu: 0.77 };
