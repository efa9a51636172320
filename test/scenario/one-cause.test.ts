import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { simulateScenario } from '../../chaos/run.ts';
import { causeKey, concludedCausesOfRun } from '../../chaos/suite/named-causes.ts';
import { alwaysSucceedingPager } from '../../chaos/suite/paging-invariant.ts';
import { loadAgentFiles } from '../../daemon/agent-files.ts';
import { parseScenario } from '../../sim/scenario.ts';

const loaded = loadAgentFiles({ policy: new URL('../../sim/policy.yaml', import.meta.url).pathname, playbooks: [] });
if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
const { files } = loaded;

function run(faults: object[], more: object = {}, playbooks = files.playbooks, seed = 1) {
  const file = { version: 1, name: 'test', duration: '7m', cluster: { preset: 'stream-small' }, ...more };
  const load = { pattern: 'steady', peak: 0.8 };
  const parsed = parseScenario(
    stringify({ load, ...file, faults: faults.map((one) => ({ at: '3m', ...one })) }),
    'test',
  );
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const { rows, shell } = simulateScenario(parsed.scenario, seed, {
    ...files,
    playbooks,
    notifiers: [alwaysSucceedingPager],
  });
  return {
    causes: concludedCausesOfRun(rows).map(causeKey).sort(),
    incidents: [...shell!.agent.knowledge.incidents.values()].filter(({ resolution }) => resolution !== 'merged'),
  };
}

const deploy = { kind: 'bad-deploy', target: 'worker', errorRatio: '0%', factor: 1 };

test.each(['5s', '15s'])('a harmless deploy opens no incident at a scrape interval of %s', (scrapeInterval) => {
  expect(run([deploy, { ...deploy, at: '14m', version: 'v3' }], { scrapeInterval, duration: '17m' }).incidents).toEqual(
    [],
  );
});

test.each([
  ['bad-deploy workload/worker', { ...deploy, factor: 2.5 }, {}],
  ['config-error workload/worker', { kind: 'config-error', target: 'worker' }, { scrapeInterval: '15s' }],
  ['telemetry-lying instance/worker-2', { kind: 'telemetry-lying', target: 'worker-2', factor: 2 }, {}],
  ['partition node/node-2', { kind: 'partition', target: 'node-2' }, {}],
  ['partition node/node-5', { kind: 'partition', target: 'node-5' }, {}],
  ['node-crash node/node-5', { kind: 'node-crash', target: 'node-5', lasts: '1m' }, {}],
  ['leader-flapping replica-group/orders', { kind: 'leader-flapping', target: 'orders', period: '70s' }, {}],
  ['cooling-failure node/node-4', { at: '1m', kind: 'cooling-failure', target: 'node-4' }, { duration: '10m' }],
])('%s is one incident with that cause', (cause, fault, more) => {
  const { causes, incidents } = run([fault], more);
  expect(causes).toEqual([cause]);
  expect(incidents).toHaveLength(1);
});

test('a partition too short for any other evidence is named once its processes are seen to have survived', () => {
  expect(run([{ kind: 'partition', target: 'node-5', lasts: '8s' }], { duration: '4m' }).causes).toEqual([
    'partition node/node-5',
  ]);
});

test("a surge long into a consumer's crash loop is a second cause", () => {
  const loop = { at: '2m', kind: 'crash-loop', target: 'worker-1' };
  const { causes } = run([loop, { at: '5m', kind: 'load-surge', target: 'orders', factor: 2.5 }]);
  expect(causes).toEqual(['crash-loop instance/worker-1', 'load-surge queue/orders']);
});

const hang = { at: '1m', kind: 'instance-hang', target: 'broker-2' };

test('a backlog joins the deploy that causes it, not the older incident of a broker', () => {
  const { incidents } = run([hang, { ...deploy, errorRatio: '70%' }], {}, []);
  const hasBacklog = (ids: readonly string[]) => ids.some((id) => id.startsWith('slo-burn'));
  expect(incidents.map(({ entity, signalIds }) => [entity.id, hasBacklog(signalIds)])).toEqual([
    ['broker-2', false],
    ['worker', true],
  ]);
});

test("a node that fails later does not take over a deploy's incident", () => {
  const { incidents } = run(
    [
      { ...deploy, errorRatio: '30%' },
      { at: '6m', kind: 'node-crash', target: 'node-5' },
    ],
    {},
    [],
  );
  expect(incidents.map(({ entity }) => entity.id)).toEqual(['worker', 'node-5']);
});

test('each broker that a lost quorum lacks is a SEV1, and the idle workers are not blamed', () => {
  const { incidents, causes } = run([hang, { ...hang, at: '4m', target: 'broker-1' }], {}, []);
  expect(incidents.map(({ severity }) => severity)).toEqual([1, 1]);
  expect(causes).toEqual(['instance-hang instance/broker-1', 'instance-hang instance/broker-2']);
});

test('an incident whose plan needs an approval that nobody can give is blocked', () => {
  expect(run([{ kind: 'node-crash', target: 'node-2' }]).incidents).toMatchObject([{ state: 'blocked' }]);
});

const fullLoad = { load: { pattern: 'steady' } };

test('workers that resume one after another when their gateway is back are not hung', () => {
  const { causes } = run([{ at: '10s', kind: 'node-crash', target: 'node-4' }], { ...fullLoad, duration: '2m' });
  expect(causes).toEqual(['node-crash node/node-4']);
});

test("a poison message does not take over a slow node's incident", () => {
  const slow = { at: '40s', kind: 'slow-node', target: 'node-4', factor: 6, lasts: '3m' };
  const { incidents } = run([slow, { kind: 'poison-message', target: 'orders' }], { ...fullLoad, duration: '4m' });
  expect(incidents).toHaveLength(2);
});

test('a harmless deploy during a surge that was absorbed opens no second incident', () => {
  const surge = { kind: 'load-surge', target: 'orders', factor: 2, lasts: '8m' };
  expect(run([surge, { ...deploy, at: '10m' }], { ...fullLoad, duration: '12m' }).incidents).toHaveLength(1);
});

test.each([
  ['bad-deploy workload/worker', { ...deploy, at: '5m', factor: 2.5 }],
  ['leader-flapping replica-group/orders', { at: '4m', kind: 'leader-flapping', target: 'orders' }],
])('%s long after a node crash has its own incident', (cause, fault) => {
  const { causes, incidents } = run([{ at: '1m', kind: 'node-crash', target: 'node-2' }, fault], {}, []);
  expect(causes).toEqual([cause, 'node-crash node/node-2']);
  expect(incidents).toHaveLength(2);
});

test.each([
  [{ kind: 'telemetry-lying', factor: 3 }, false],
  [{ kind: 'memory-leak', rate: '60MiB/min' }, true],
])('memory is predicted to run out only from credible samples: %o', (fault, isPredicted) => {
  const timed = { at: '6m', target: 'worker-4', ...fault };
  const { incidents } = run([timed], { duration: '10m', load: { pattern: 'steady', peak: 1.1 } }, [], 6401);
  const signalIds = incidents.flatMap((incident) => incident.signalIds);
  expect(signalIds.some((id) => id.startsWith('trend-to-limit:'))).toBe(isPredicted);
});
