/** A cost in money, energy and carbon. An amount is null if its rate is not configured. */
export interface Cost {
  readonly currency: string;
  readonly money: number | null;
  readonly kWh: number | null;
  readonly carbonGrams: number | null;
}

export function scaleCost({ currency, money, kWh, carbonGrams }: Cost, factor: number): Cost {
  const times = (amount: number | null) => (amount === null ? null : amount * factor);
  return { currency, money: times(money), kWh: times(kWh), carbonGrams: times(carbonGrams) };
}

/** The sum of the non-null amounts; null if all are null. */
export function sumIgnoringNulls(...amounts: readonly (number | null)[]): number | null {
  return amounts.reduce((sum, amount) => (amount === null ? sum : (sum ?? 0) + amount), null);
}

export function addCosts(a: Cost, b: Cost): Cost {
  const sum = (of: 'money' | 'kWh' | 'carbonGrams') => sumIgnoringNulls(a[of], b[of]);
  return { currency: b.currency, money: sum('money'), kWh: sum('kWh'), carbonGrams: sum('carbonGrams') };
}
