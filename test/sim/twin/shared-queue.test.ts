import { expect, test } from 'vitest';
import { calibrateFlowModel } from '../../../sim/twin/calibrate.ts';
import { rehearsePlans } from '../../../sim/twin/rehearse.ts';
import { scalePlan } from '../../agent/execute/plans.ts';
import { observedRun } from './observed-run.ts';

const cluster = JSON.stringify({
  id: 'orders',
  model: 'queueing',
  sites: [{ id: 'site', kind: 'core' }],
  zones: [{ id: 'zone', site: 'site' }],
  nodes: [{ id: 'node', zone: 'zone', cpuCores: 16, memory: '64GiB' }],
  workloads: [{ id: 'worker', role: 'worker', replicas: 6, serviceMs: 100, cpuMs: 3, consumes: 'orders' }],
  queues: [{ id: 'orders', kind: 'stream', messagesPerS: 24 }],
  slos: [{ id: 'fresh', queue: 'orders', metric: 'queue.oldest_age', below: 20_000, target: 0.99 }],
});

test.each([
  ['stopped', 'stream', false],
  ['paused', 'stream', false],
  ['stopped', 'consumer-group', true],
  ['paused', 'consumer-group', true],
] as const)('a spare consumer has just %s; that may cost a %s SLO time: %s', (state, kind, mayCost) => {
  const watched = observedRun({ cluster });
  watched.runTo(4);
  const { inventory, ...snapshot } = watched.snapshot();
  const instances = inventory.instances.map((instance, i) => (i === 0 ? { ...instance, state } : instance));
  const queues = inventory.queues.map((queue) => ({ ...queue, kind }));
  const [rehearsal] = rehearsePlans([{ ...scalePlan({}), steps: [] }], {
    ...snapshot,
    inventory: { ...inventory, instances, queues },
  });
  if (rehearsal?.status !== 'rehearsed') throw new Error(JSON.stringify(rehearsal));
  expect(rehearsal.doNothing[2] > 0).toBe(mayCost);
});

test('a backlog that has been worked off does not make the consumers look slow', () => {
  const faults = [1, 2, 3, 4, 5].map((n) => `at: 3m, kind: instance-hang, target: worker-${n}, lasts: 2m`);
  const watched = observedRun({ cluster, faults });
  watched.runTo(6);
  expect(calibrateFlowModel(watched.snapshot())).toMatchObject({ model: { queues: [{ efficiency: 1 }] } });
});

test.each([
  ['unknown', 30],
  ['running', 0],
] as const)('a queue that has been silent for 30 s while its brokers are %s has aged by %i s', (state, ageS) => {
  const watched = observedRun({});
  watched.runTo(3);
  const { inventory, ...snapshot } = watched.snapshot();
  for (const { values } of snapshot.series) values.fill(Number.NaN, -3);
  const instances = inventory.instances.map((instance) => ({ ...instance, state }));
  const calibrated = calibrateFlowModel({ ...snapshot, inventory: { ...inventory, instances } });
  expect(calibrated).toMatchObject({ model: { queues: [{ ageMs: expect.closeTo(ageS * 1_000, -4) }] } });
});
