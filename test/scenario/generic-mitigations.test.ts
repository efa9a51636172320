import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { simulate } from '../../chaos/run.ts';
import { isHarmful } from '../../chaos/suite/harm.ts';
import { loadAgentFiles } from '../../daemon/files.ts';
import { parseScenario } from '../../sim/scenario.ts';

const loaded = loadAgentFiles({ policy: new URL('../../sim/policy.yaml', import.meta.url).pathname, playbooks: [] });
if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
const { files } = loaded;

function play(faults: object[], { optIn = true, duration = '14m', scrapeInterval = '5s' } = {}) {
  const cluster = {
    sites: [{ id: 'site', kind: 'core' }],
    zones: [{ id: 'zone', site: 'site' }],
    nodes: [1, 2, 3, 4].map((n) => ({ id: `node-${n}`, zone: 'zone', cpuCores: 8 })),
    workloads: [
      { id: 'enrich', role: 'worker', replicas: 4, serviceMs: 11, consumes: 'in' },
      { id: 'gateway', role: 'gateway', replicas: 1, serviceMs: 0.2, produces: 'in' },
    ],
    queues: [{ id: 'in', partitions: 16, messagesPerS: 240 }],
    slos: [{ id: 'fresh', queue: 'in', below: 60_000 }],
  };
  const parsed = parseScenario(
    stringify({ version: 1, name: 'test', duration, scrapeInterval, cluster, faults }),
    'test',
  );
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const { world, rows } = simulate(parsed.scenario, 1, {
    ...files,
    policy: { ...files.policy, genericMitigations: optIn },
  });
  const actions = world.truth.actions.filter(({ byPerson, spec }) => !byPerson && spec.name !== 'person.page');
  expect(actions.filter((action) => isHarmful(action, world))).toEqual([]);
  return {
    actions: actions.map(({ spec }) => `${spec.name} ${spec.target.id}`),
    plans: rows.flatMap(({ record }) => (record.type === 'plan' ? [record] : [])),
    lostMs: world.truth.sloMsLost,
    version: world.state.workloads.get('enrich')!.version,
  };
}

const slower = { at: '4m', kind: 'bad-deploy', target: 'enrich', errorRatio: '0%', factor: 2.2 };

test.each(['5s', '30s'])(
  'a version that is only slower is rolled back, with a scrape interval of %s',
  (scrapeInterval) => {
    const run = play([slower], { scrapeInterval });
    expect(run.actions).toEqual(['workload.rollback enrich']);
    expect(run.lostMs).toBeLessThan(120_000);
  },
);

test('a policy that does not opt in gets no generic mitigation', () => {
  const run = play([slower], { optIn: false });
  expect(run.plans.filter(({ cause }) => cause.kind.startsWith('suspected-'))).toEqual([]);
});

test('a second bad rollout within the hour is rolled back too, and never to the first bad version', () => {
  const run = play([slower, { ...slower, at: '13m', version: 'v3' }], { duration: '22m' });
  expect(run.actions).toEqual(['workload.rollback enrich', 'workload.rollback enrich']);
  expect(run.version).toBe('v1');
});

test('a harmless rollout is not rolled back for a surge that follows it', () => {
  const run = play([
    { ...slower, factor: 1 },
    { at: '6m', kind: 'load-surge', target: 'in', factor: 2 },
  ]);
  expect(run.version).toBe('v2');
  expect(run.actions[0]).toBe('workload.scale enrich');
  expect(run.lostMs).toBeLessThan(120_000);
});

test('a singleton on a slow node gets a second replica before the node is drained', () => {
  const { actions } = play([{ at: '4m', kind: 'slow-node', target: 'node-1', factor: 8 }]);
  expect(actions).toContain('node.drain node-1');
  expect(actions.indexOf('workload.scale gateway')).toBeGreaterThanOrEqual(0);
  expect(actions.indexOf('workload.scale gateway')).toBeLessThan(actions.indexOf('node.drain node-1'));
});

test('nothing is done while no SLO is at risk', () => {
  expect(play([{ ...slower, factor: 1.15 }]).actions).toEqual([]);
});
