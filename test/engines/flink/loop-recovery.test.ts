import { expect, test } from 'vitest';
import type { FlinkRunDetails } from '../../../engines/flink/api.ts';
import { LoopRecovery } from '../../../engines/flink/loop-recovery.ts';

/** The last second at which a job is reported, which was in a loop at second 0. */
function heldUntil(failedAtS: readonly number[], restartingUntilS = 0): number | undefined {
  const recovery = new LoopRecovery();
  const seconds = Array.from({ length: 100 }, (_, poll) => 10 * poll);
  return seconds
    .filter((s) => {
      const failures = failedAtS
        .filter((at) => at <= s)
        .map((at) => ({ atMs: 1e6 + 1_000 * at, isOwn: true, root: 'E' }));
      const run = { now: 1e6 + 1_000 * s, failures } as unknown as FlinkRunDetails;
      return recovery.observe(s === 0, s <= restartingUntilS ? 'RESTARTING' : 'RUNNING', run);
    })
    .at(-1);
}

test.each([
  ['150 s after its last failure', [100, 50, 0], 0, 240],
  ['150 s after a long restart delay', [0], 300, 440],
  ['after twice the time between its last failures', [0, -200], 0, 390],
  ['for good, although it fails once more much later', [600, 0], 0, 140],
])('a job that looped has run steadily %s', (_, failedAtS, restartingUntilS, second) => {
  expect(heldUntil(failedAtS, restartingUntilS)).toBe(second);
});
