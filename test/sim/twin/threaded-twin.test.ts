import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Rehearsal } from '../../../model/plan.ts';
import { rehearsePlans } from '../../../sim/twin/rehearse.ts';
import { threadedTwin } from '../../../sim/twin/threaded-twin.ts';
import { scalePlan } from '../../agent/execute/plans.ts';
import { observedRun } from './observed-run.ts';

test('the worker thread gives the same result as the calling thread', async () => {
  const watched = observedRun({});
  watched.runTo(4);
  const plan = scalePlan({});
  const clusterSnapshot = watched.snapshot();
  const answers = await new Promise<readonly Rehearsal[]>((done) =>
    threadedTwin().rehearse([plan, plan], clusterSnapshot, done),
  );
  expect(answers).toEqual(rehearsePlans([plan, plan], clusterSnapshot));
  expect(answers).toHaveLength(2);
});

test('a process exits by itself after a rehearsal', () => {
  const program = join(import.meta.dirname, 'rehearse-once.ts');
  const ended = spawnSync(process.execPath, [program], { encoding: 'utf8', timeout: 600_000 });
  expect(ended).toMatchObject({ status: 0, stdout: 'rehearsed\n' });
});
