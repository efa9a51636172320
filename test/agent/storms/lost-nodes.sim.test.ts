import { expect, test } from 'vitest';
import { StormRun } from '../../../bench/storms/storm-run.ts';
import { isInstanceReady } from '../../../model/inventory.ts';

test('nodes lost in three zones are one incident with the services that they starve, and one approval moves their work', () => {
  const run = new StormRun({ kind: 'lost-nodes', workloads: 40, hit: 30 });
  run.run(150_000, () => run.pages.length > 0);
  expect(run.answer(run.approvals()[0]!)?.ok).toBe(true);
  const isServing = () => run.shell.agent.monitor.inventory!.instances.every(isInstanceReady);
  expect(run.run(60_000, isServing)).toBe(true);
  run.shell.stop();
  expect(run.incidents()).toHaveLength(1);
  expect(run.pages.map(({ title }) => title)).toEqual([expect.stringContaining('3 nodes went down')]);
});
