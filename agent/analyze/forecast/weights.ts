import { meanOf } from './season.ts';

/**
 * Weights of families from their errors at past origins: one that is a standard error behind another counts 1/e as much. So
 * a series on which the same families win day after day follows them, and one on which luck decides gets their average.
 * @param errors of each origin, for each family; at least one origin
 */
export function weightsByErrors(errors: readonly (readonly number[])[]): number[] {
  // A family that never erred must not silence the rest, nor may a dead series take the logarithm of zero.
  const floor = 1e-9 + 1e-3 * mean(errors.flat());
  // Some days are hard for all: what counts is how a family did beside the others.
  const behind = errors.map((origin) => centred(origin.map((error) => Math.log(error + floor))));
  const usual = behind[0]!.map((_, family) => mean(behind.map((origin) => origin[family]!)));
  // One origin cannot tell skill from luck, so all of it is taken for luck.
  const luck = behind.length === 1 ? usual : behind.flatMap((origin) => origin.map((one, at) => one - usual[at]!));
  const standardError = 1e-9 + Math.sqrt(mean(luck.map((one) => one * one)) / Math.max(1, behind.length - 1));
  const best = Math.min(...usual);
  const raw = usual.map((one) => Math.exp((best - one) / standardError));
  const total = raw.length * mean(raw);
  return raw.map((weight) => weight / total);
}

function centred(values: readonly number[]): number[] {
  const middle = mean(values);
  return values.map((value) => value - middle);
}

function mean(values: readonly number[]): number {
  return meanOf(values, 0, values.length);
}
