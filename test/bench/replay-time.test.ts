import { opendir, stat } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { ReplayTime } from '../../bench/faults/replay/replay-time.ts';

test('the clock of a replay stands still while files are read', async () => {
  using time = new ReplayTime(0);
  const read = Promise.withResolvers<number>();
  time.timer.setAt(1_000, async () => {
    await Array.fromAsync(await opendir(import.meta.dirname), ({ name }) => stat(`${import.meta.dirname}/${name}`));
    read.resolve(time.clock.nowMs());
  });
  await time.advanceTo(9_000);
  expect(await read.promise).toBe(1_000);
});
