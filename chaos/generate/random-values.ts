import type { RandomStream } from '../../sim/twin/kernel/random.ts';

export function pickRandom<Item>(random: RandomStream, items: readonly Item[]): Item {
  return items[random.below(items.length)]!;
}

/** A random integer from `least` to `most`, inclusive. */
export function randomIntegerBetween(random: RandomStream, least: number, most: number): number {
  return least + random.below(most - least + 1);
}

export function roundToDigits(value: number, digits: number): number {
  return Number(value.toFixed(digits));
}
