import { expect, test } from 'vitest';
import { readSli } from '../../../agent/analyze/slis/read-sli.ts';
import { lateRecoveryMsOf } from '../../../agent/execute/judge/late-recovery.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';

test.each([
  ['at once, and go on', 0, 0, false],
  ['only after 80 s', 80, 0, true],
  ['at once, but then stall for 80 s', 0, 80, true],
])('after a stall, jobs that end %s', (_, firstAfterS, pauseS, isLate) => {
  const night = new Night({ policy: presetPolicy('observe@2') });
  const { kernel, shell } = night.watched;
  const { monitor } = shell.agent;
  const scope = () => ({ monitor, topology: topologyOf(monitor.inventory!), nowMs: kernel.nowMs() });
  const read = () => readSli(scope(), monitor.work.list().find(({ unit }) => unit === 'jobs')!);
  const stall = (seconds: number) => {
    for (const id of ['worker-1', 'worker-2', 'worker-3']) night.stack.deaf.add(id);
    night.run(seconds).stack.deaf.clear();
  };
  stall(120);
  const [before, sinceMs] = [read(), kernel.nowMs()];
  stall(firstAfterS);
  night.run(15);
  stall(pauseS);
  night.run(90);
  const work = { slis: [{ before, after: read(), isServed: true, isDecisive: true, wasStarved: false }] };
  const lateMs = lateRecoveryMsOf(scope(), { changedIds: ['worker'] } as never, work as never, { sinceMs } as never);
  expect([before.reason, lateMs !== null]).toEqual(['stalled', isLate]);
});
