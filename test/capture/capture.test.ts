import { expect, test } from 'vitest';
import { captureScenario } from '../../chaos/capture/capture.ts';
import { checkFidelity } from '../../chaos/capture/fidelity.ts';
import { attachConventionalAutomation } from '../../chaos/reactive/reactive.ts';
import { configuredConcurrency } from '../../config/profile-concurrency.ts';
import { usableProfiles } from '../../config/profile-files.ts';
import { recognize } from '../../config/profile-recognition.ts';
import { countsIn, programsInCommand } from '../../engines/shared/instance-profile.ts';
import { idNamed } from '../../model/cluster/entity-alias.ts';
import type { MeasuredCluster } from '../../model/simulation/measured-cluster.ts';
import { readSimInventory } from '../../sim/adapters/inventory.ts';
import { createSimWorld } from '../../sim/world.ts';
import { edge, level, measuredCluster, ref, schedulerStack } from './clusters.ts';

const arrivals = level('queue:jobs', 'queue.enqueued', 1.5);
const twoSeconds = level('worker', 'work.duration', 2_000);
const poolOfTwo = [{ workloadId: 'worker', concurrency: { count: 2, isDefault: false } }];

const taskQueue = (more: Partial<MeasuredCluster>) =>
  captureScenario(
    measuredCluster(
      [{ id: 'worker', desired: 3 }],
      {
        queues: [{ id: 'jobs', kind: 'task-queue', consumerPaused: false }],
        edges: [edge('worker', 'consumes-from', 'queue:jobs')],
      },
      {
        slos: [
          {
            id: 'fresh',
            entity: ref('queue:jobs'),
            metric: 'queue.oldest_age',
            direction: 'below',
            bound: 25_000,
            target: 0.99,
            windowMs: 1e8,
          },
        ],
        ...more,
      },
    ),
  );

test.each<[string, Partial<MeasuredCluster>, string[]]>([
  ['a duration and a setting', { levels: [arrivals, twoSeconds], runtimes: poolOfTwo }, []],
  ['the tasks in progress', { levels: [arrivals, level('worker', 'work.active', 3, 5)] }, ['concurrency']],
  ['a backlog that drained', { levels: [arrivals, twoSeconds], saturated: [{ queueId: 'jobs', perS: 3 }] }, []],
])('the capacity of workers follows from %s', (_, more, assumed) => {
  const { scenario, yaml, warnings } = taskQueue(more);
  expect(scenario.cluster.workloads).toMatchObject([{ serviceMs: 2_000, concurrency: 2 }]);
  expect(yaml.match(/(serviceMs|concurrency)(?=: \S+ # assumed)/g) ?? []).toEqual(assumed);
  expect(warnings).toEqual([]);
});

test('a service time that nothing shows is assumed, and an idle queue is not modelled', () => {
  const { assumed, unmodelled } = taskQueue({ levels: [level('queue:jobs', 'queue.enqueued', 0)] }).scenario;
  expect(assumed?.map(({ path }) => path)).toContain('cluster.workloads[0].serviceMs');
  expect(unmodelled).toMatchObject([{ target: 'queue/jobs' }]);
});

test.each([
  [0, true],
  [400, false],
])('a run matches a measured backlog of %d: %s', (depth, matches) => {
  const levels = [
    arrivals,
    twoSeconds,
    level('queue:jobs', 'queue.dequeued', 1.5),
    level('queue:jobs', 'queue.depth', depth),
  ];
  expect(checkFidelity(taskQueue({ levels, runtimes: poolOfTwo }).scenario)).toMatchObject({ matches, sloMsLost: 0 });
});

test.each([{ watchedMs: 9_000 }, { incidentIds: ['INC-0001'] }, { silentSources: ['docker'] }, { slos: [] }])(
  'warns of %j, in the file too',
  (more) => {
    const { warnings, scenario } = taskQueue(more);
    expect(warnings).toHaveLength(1);
    expect(scenario.about).toContain(warnings[0]);
  },
);

test('load enters a chain once, and each service gets its own part of the latency', () => {
  const { scenario } = captureScenario(
    measuredCluster(
      [{ id: 'db', isDataStore: true }, { id: 'api' }, { id: 'proxy' }],
      { edges: [edge('proxy', 'depends-on', 'api'), edge('api', 'connects-to', 'db')] },
      {
        levels: [
          level('api', 'call.rate', 10),
          level('api', 'call.duration', 50),
          level('instance:api-0', 'cpu.utilization', 0.08),
          level('db', 'call.rate', 30),
          level('db', 'call.duration', 10),
        ],
      },
    ),
  );
  const { workloads } = scenario.cluster;
  expect(workloads.map(({ requestsPerS }) => requestsPerS)).toEqual([10, undefined, undefined]);
  expect(workloads[1]).toMatchObject({ id: 'api', serviceMs: 20, cpuMs: 8, calls: [{ to: 'db', perItem: 3 }] });
});

test('aliases, requests, restarts, the rollout and the autoscaler are those of the platform', () => {
  const { scenario } = captureScenario(
    measuredCluster(
      [
        {
          id: 'shop/api',
          desired: 4,
          autoscaler: { floor: 2, ceiling: 9, cpuTarget: 0.6, limitedSinceMs: null },
          pace: { atOnce: 1, slowest: 0, setting: 'maxUnavailable: 25%' },
          each: { placement: { namespace: 'shop', requests: { cpu: 0.25 } } },
        },
      ],
      { aliases: [{ name: 'front', entity: ref('shop/api') }] },
      {
        levels: [level('instance:shop/api-0', 'cpu.utilization', 0.1)],
        runtimes: [{ workloadId: 'shop/api', restartsOnFailure: true, restartsHungAfterMs: 30_000 }],
      },
    ),
  );
  const inventory = readSimInventory(createSimWorld({ scenario, seed: 1 }).state);
  expect(idNamed([inventory], 'workload', 'front')).toBe('shop/api');
  expect(scenario.cluster.workloads).toMatchObject([
    {
      cpuRequest: 0.25,
      restart: 'always',
      restartHungAfterMs: 30_000,
      rollout: { maxSurge: 1, maxUnavailable: 1 },
      minReplicas: 2,
      maxReplicas: 9,
      scaleOn: { cpu: 0.6 },
    },
  ]);
});

test('assumed CPU use does not overload a crowded node', () => {
  const levels = [level('api', 'call.rate', 5_000), level('api', 'call.duration', 50)];
  const { scenario } = captureScenario(measuredCluster([{ id: 'api', desired: 500 }], {}, { levels }));
  expect(checkFidelity({ ...scenario, durationMs: 60_000 }).matches).toBe(true);
});

test('labels are kept unless they may be secret', () => {
  const labels = {
    tier: 'web',
    'db.password': 'hunter',
    url: 'postgres://app:hunter@db',
    'traefik.basicauth.users': 'me:hunter',
    ping: '0123456789abcdef0123456789abcdef',
  };
  const { scenario, yaml } = captureScenario(measuredCluster([{ id: 'api', labels: { team: 'a' }, each: { labels } }]));
  expect(scenario.cluster.workloads[0]?.labels).toEqual({ tier: 'web', team: 'a' });
  expect(yaml).not.toMatch(/hunter|abcdef/);
});

test.each([
  ['celery -A tasks worker --concurrency 2', [], { count: 2, isDefault: false }],
  ['celery worker --autoscale=10,3', [], { count: 10, isDefault: false }],
  ['celery worker', [], { count: 4, isDefault: true }],
  ['gunicorn --threads=8 api:app', ['WEB_CONCURRENCY=3'], { count: 24, isDefault: false }],
  ['gunicorn -w2 api:app', ['WEB_CONCURRENCY=3'], { count: 2, isDefault: false }],
  ['python app.py -w 2', [], undefined],
])('the profiles read the pool of `%s` with %j', (line, variables, expected) => {
  const clues = { programs: programsInCommand([line]), ...countsIn([line], variables) };
  const pools = recognize(usableProfiles([]), clues).map(({ concurrency }) =>
    configuredConcurrency(concurrency, clues, 4),
  );
  expect(pools.find(Boolean)).toEqual(expected);
});

test('numbers that may be secret are not read', () => {
  expect(countsIn(['app', '--password', '123', '--pin=1234'], ['API_TOKEN=7'])).toEqual({});
});

test('the copy offers only the built-in actions that the real platform has', () => {
  const { scenario } = taskQueue({ levels: [arrivals], actions: ['instance.restart', 'custom.reload'] });
  expect(scenario.actions).toEqual(['instance.restart']);
});

test('ordinary automation does not scale in workers that wait', () => {
  const { scenario } = taskQueue({ levels: [arrivals, twoSeconds], runtimes: poolOfTwo });
  const world = createSimWorld({ scenario, seed: 1 });
  attachConventionalAutomation(world);
  world.runUntilMs(world.endMs);
  expect(world.truth.sloMsLost).toBe(0);
});

test('an even split between producers, and activity without a request rate, are marked as guesses', () => {
  const { scenario } = captureScenario(schedulerStack());
  const paths = scenario.assumed?.map(({ path }) =>
    path.replace(/^cluster\.workloads\[(\d+)\]/, (_, index) => scenario.cluster.workloads[index]?.id ?? ''),
  );
  const guesses = ['web.produces', 'web.requestsPerS', 'scheduler.produces', 'db.serviceMs', 'exporter.serviceMs'];
  expect(paths).toEqual(expect.arrayContaining(guesses));
  expect(paths).not.toContain('worker.serviceMs');
  expect(scenario.unmodelled).toMatchObject([{ target: 'slo/flow', of: 'workload/worker' }]);
});

test.each([
  [2_400, true],
  [3_000, false],
])('under an SLO of 25 s, a run without a wait matches a measured one of %d ms: %s', (ageMs, matches) => {
  const levels = [
    level('queue:jobs', 'queue.enqueued', 0.5),
    level('queue:jobs', 'queue.oldest_age', ageMs),
    twoSeconds,
  ];
  expect(checkFidelity(taskQueue({ levels, runtimes: poolOfTwo }).scenario).matches).toBe(matches);
});
