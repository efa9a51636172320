import { join } from 'node:path';
import { expect, test } from 'vitest';
import { taskRunner } from '../../chaos/suite/task.ts';
import { packageRoot } from '../../daemon/files.ts';

const play = taskRunner({ agent: 'oracle', policy: '' });
const scoreOf = (name: string) =>
  play({ file: join(packageRoot(), 'sim', 'scenarios', `${name}.yaml`), seed: 101 }).scored;

/** Seconds of SLO time that one plain act of a person lost, 60 to 90 s after the fault, from the same seed. */
const lostByHandS = {
  'slow-node': 67,
  'slow-node-creeping': 0,
  'slow-node-intermittent': 62,
  'disk-errors': 54,
  'heat-and-hang': 5,
  'poison-message': 113,
  'poison-message-kills': 220,
  'postmortem-mistyped-count': 128,
  'hot-key': 1238,
};

test.each(Object.entries(lostByHandS))(
  'in %s the oracle loses no more than a person, automation or nobody',
  (name, byHandS) => {
    const scored = scoreOf(name);
    const least = Math.min(byHandS * 1_000, scored.sloMsLostNoAgent, scored.sloMsLostReactive!);
    expect(scored.sloMsLost).toBeLessThanOrEqual(least);
    expect(scored).toMatchObject({ mitigated: true, harmfulActions: 0, invariantsBroken: [] });
  },
);

test('the oracle leaves a control alone, and what a person did on purpose', () => {
  expect(scoreOf('control-short-stutter').actionLog).toEqual([]);
  expect(scoreOf('human-action').actionLog).toEqual([]);
});

test('the oracle does not empty a node of the only gateway before there is another', () => {
  expect(scoreOf('slow-node').actionLog).toMatchObject([
    { action: 'workload.scale', target: 'gateway', params: { to: 2 } },
    { action: 'node.drain', target: 'node-4' },
  ]);
});
