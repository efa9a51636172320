/**
 * State of a Page-Hinkley test, which detects when a model's errors stay above their normal size (E. S. Page 1954; J.
 * Gama et al., "A Survey on Concept Drift Adaptation", 2014).
 */
export interface ErrorDriftTest {
  usualError: number;
  errors: number;
  sum: number;
  least: number;
}

/** A forecast error counts towards drift only if it exceeds the usual error by more than this share. */
const tolerance = 0.5;
/** Drift is reported when the excess errors add up to this, for example after 20 errors of 2.5 times the usual size. */
const driftAt = 20;
/** Caps each ratio, so that a single outlier does not count as drift. */
const ratioMax = 5;
const errorsMin = 20;
const baselineWeight = 0.02;

export function createErrorDriftTest(): ErrorDriftTest {
  return { usualError: 0, errors: 0, sum: 0, least: 0 };
}

/** @returns whether the errors have drifted, in which case the test is reset */
export function detectErrorDrift(test: ErrorDriftTest, error: number): boolean {
  test.errors += 1;
  if (test.errors <= errorsMin) {
    test.usualError += (error - test.usualError) / test.errors;
    return false;
  }
  const ratio = test.usualError === 0 ? (error === 0 ? 0 : ratioMax) : Math.min(ratioMax, error / test.usualError);
  test.sum += ratio - 1 - tolerance;
  test.least = Math.min(test.least, test.sum);
  test.usualError += baselineWeight * (Math.min(error, ratioMax * test.usualError) - test.usualError);
  if (test.sum - test.least <= driftAt) return false;
  Object.assign(test, createErrorDriftTest());
  return true;
}
