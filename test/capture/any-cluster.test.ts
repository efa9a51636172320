import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { captureScenario } from '../../chaos/capture/capture.ts';
import { checkFidelity } from '../../chaos/capture/fidelity.ts';
import { instanceStates, workloadRoles } from '../../model/inventory.ts';
import { edge, level, measuredCluster, ref } from './clusters.ts';

const name = fc.constantFrom(
  'api',
  'api-1',
  'Shop/DB.x',
  'a b',
  'a%20;b',
  '주문',
  'null',
  '12',
  '#x: [\n',
  '__proto__',
);
const queue = fc.constantFrom('queue:api', 'queue:jobs *');
const instance = name.map((id) => `${id}-0`);
const amount = fc.constantFrom(0, 1e-7, 0.3, 2, 120, 3.6e6, -1, 1e300);
const metric = fc.constantFrom(
  ...'queue.enqueued queue.depth queue.oldest_age call.rate call.duration work.duration work.active work.latency cpu.utilization memory.usage slo.errors'.split(
    ' ',
  ),
);
const subject = fc.oneof(
  name,
  queue,
  instance.map((id) => `instance:${id}`),
);
const some = <Item>(item: fc.Arbitrary<Item>, maxLength: number) => fc.array(item, { maxLength, size: 'max' });
const distinct = <Item extends { id: string }>(item: fc.Arbitrary<Item>) =>
  fc.uniqueArray(item, { selector: ({ id }) => id });

const service = fc.record(
  {
    id: name,
    role: fc.constantFrom(...workloadRoles),
    desired: fc.nat(3),
    autoscaler: fc.record({ floor: fc.nat(4), ceiling: fc.nat(4), limitedSinceMs: fc.constant(null) }),
    pace: fc.record({ atOnce: fc.nat(3), slowest: fc.nat(1), setting: fc.constant('set') }),
    labels: fc.dictionary(name, name, { maxKeys: 2 }),
    each: fc.record({
      nodeId: fc.constantFrom('n1', 'gone', null),
      state: fc.constantFrom(...instanceStates),
      cpuLimitCores: fc.constantFrom(null, 0, 0.001, 64),
      memoryLimitBytes: fc.constantFrom(null, 0, 100, 1e6 * 3.3, 2 ** 40),
    }),
  },
  { requiredKeys: ['id'] },
);

const inventory = fc.record({
  clusterId: name,
  queues: distinct(
    fc.record({
      id: queue.map((text) => ref(text).id),
      kind: fc.constantFrom('stream', 'task-queue'),
      consumerPaused: fc.boolean(),
      partitions: fc.constantFrom(0, 1, 5_000),
    }),
  ),
  replicaGroups: some(
    fc.record({
      id: fc.constant('g'),
      members: fc
        .uniqueArray(instance)
        .map((ids) => ids.map((instanceId) => ({ instanceId, online: true, inSync: true }))),
      leaderId: fc.option(instance),
      quorum: fc.nat(2),
      minInSync: fc.nat(2),
    }),
    1,
  ),
  edges: some(
    fc
      .oneof(
        fc.tuple(name, fc.constant('depends-on'), name),
        fc.tuple(name, fc.constantFrom('consumes-from', 'produces-to'), queue),
        fc.tuple(queue, fc.constant('depends-on'), fc.oneof(name, fc.constant('replica-group:g'))),
      )
      .map(([from, kind, to]) => edge(from, kind, to)),
    50,
  ),
});

const measurements = fc.record({
  levels: some(
    fc.tuple(subject, metric, amount).map((parts) => level(...parts)),
    150,
  ),
  slos: distinct(
    fc.record({
      id: name,
      entity: subject.map(ref),
      metric,
      direction: fc.constantFrom('below', 'above'),
      bound: amount,
      target: fc.constantFrom(0.99, 1),
      windowMs: fc.nat(),
    }),
  ),
});

test('any cluster gives a scenario that validates and runs, and no SLO disappears silently', async () => {
  const property = fc.property(distinct(service), inventory, measurements, (services, listed, figures) => {
    const measured = measuredCluster(services, listed, figures);
    const { scenario } = captureScenario(measured);
    const leftOut = scenario.unmodelled?.filter(({ target }) => target.startsWith('slo/')) ?? [];
    expect(scenario.cluster.slos.length + leftOut.length).toBe(measured.slos.length);
    expect(scenario.assumed?.filter(({ path }) => path.includes('[-1]'))).toEqual([]);
    const { comparisons } = checkFidelity({ ...scenario, durationMs: 3_000 });
    expect(comparisons.filter(({ simulated }) => Number.isNaN(simulated))).toEqual([]);
  });
  await fc.assert(property, { numRuns: 100, seed: 1, endOnFailure: true });
});
