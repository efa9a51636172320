import { mean } from '../../../../model/statistics.ts';

/**
 * Weights forecasting methods by their backtest errors. A method that is consistently better gets most of the weight.
 * If the differences are only noise, the weights are about equal.
 * @param errors by backtest run, then by method; at least one run
 */
export function ensembleWeightsFromErrors(errors: readonly (readonly number[])[]): number[] {
  // Add a small amount to every error, so that a method with zero error does not get all the weight.
  const floor = 1e-9 + 1e-3 * mean(errors.flat());
  // Compare the methods within each backtest run, so that days that are hard to forecast do not dominate.
  const relativeErrors = errors.map((origin) => centred(origin.map((error) => Math.log(error + floor))));
  const meanErrors = relativeErrors[0]!.map((_, family) => mean(relativeErrors.map((origin) => origin[family]!)));
  // With only one backtest run, treat all differences between the methods as noise.
  const noise =
    relativeErrors.length === 1
      ? meanErrors
      : relativeErrors.flatMap((origin) => origin.map((one, at) => one - meanErrors[at]!));
  const standardError = 1e-9 + Math.sqrt(mean(noise.map((one) => one * one)) / Math.max(1, relativeErrors.length - 1));
  const best = Math.min(...meanErrors);
  const raw = meanErrors.map((one) => Math.exp((best - one) / standardError));
  const total = raw.length * mean(raw);
  return raw.map((weight) => weight / total);
}

function centred(values: readonly number[]): number[] {
  const middle = mean(values);
  return values.map((value) => value - middle);
}
