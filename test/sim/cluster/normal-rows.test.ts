import { expect, test } from 'vitest';
import { PrefetchedGaussianNoise } from '../../../sim/cluster/normal-rows.ts';
import { RandomStream } from '../../../sim/twin/kernel/random.ts';

test('each row yields the same values as its own stream, for any number of rows and any interleaving', () => {
  const rows = new PrefetchedGaussianNoise();
  const streams = Array.from({ length: 100 }, (_, i) => new RandomStream(`row/${i}`));
  const numbers = streams.map((_, i) => rows.addRow(new RandomStream(`row/${i}`)));
  const turns = new RandomStream('turns');
  for (let i = 0; i < 5000; i++) {
    const row = turns.below(100);
    expect(rows.next(numbers[row]!)).toBe(streams[row]!.normal());
  }
});
