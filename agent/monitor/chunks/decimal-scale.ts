/**
 * Scale that turns a chunk's values into integers: `value = whole * unit / 10 ** digits`. Integers compress far better
 * than floats, and most metrics have few decimals or a fixed step.
 */
export interface DecimalScale {
  /** 0 to 9, or 15 if the values are stored as raw bits. */
  readonly digits: number;
  /** Index into `units`. */
  readonly unit: number;
}

export const rawFloatDigitsMarker = 15;
const digitsMax = 9;
const powers = Float64Array.from({ length: 16 }, (_, digits) => 10 ** digits);
const units = Float64Array.of(1, 5, 10, 25, 50, 100, 250, 500, 1_000, 1_024, 4_096, 1e4, 1e5, 1e6, 2 ** 20, 2 ** 30);
const wholeMax = 2 ** 52;
/**
 * Minimum number of distinct values needed to infer a common divisor, such as 1024. With fewer, it may be a
 * coincidence.
 */
const distinctValuesMin = 3;

/** The integer that represents a value; NaN if none round-trips exactly. */
export function toScaledInteger(value: number, { digits, unit }: DecimalScale): number {
  const power = powers[digits]!;
  const step = units[unit]!;
  const whole = Math.round((value * power) / step);
  if ((whole * step) / power !== value || Math.abs(whole) >= wholeMax) return Number.NaN;
  // Negative zero equals zero, but would not round-trip.
  return whole === 0 && 1 / value < 0 ? Number.NaN : whole;
}

export function fromScaledInteger(whole: number, { digits, unit }: DecimalScale): number {
  return (whole * units[unit]!) / powers[digits]!;
}

/** The coarsest scale that keeps all of these values exactly. */
export function chooseDecimalScale(values: Float64Array): DecimalScale {
  let digits = 0;
  for (const one of values)
    while (digits <= digitsMax && Number.isNaN(toScaledInteger(one, { digits, unit: 0 }))) digits += 1;
  if (digits > digitsMax) return { digits: rawFloatDigitsMarker, unit: 0 };
  const wholes = new Set(Array.from(values, (one) => toScaledInteger(one, { digits, unit: 0 })));
  // A large value that fitted with fewer digits may overflow with those that a later value needs.
  if (wholes.has(Number.NaN)) return { digits: rawFloatDigitsMarker, unit: 0 };
  if (wholes.size < distinctValuesMin) return { digits, unit: 0 };
  const distinct = [...wholes];
  const isMultiple = (unit: number) => distinct.every((whole) => whole % unit === 0);
  return { digits, unit: units.findLastIndex(isMultiple) };
}
