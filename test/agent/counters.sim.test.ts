import { expect, test } from 'vitest';
import { startingPolicyText } from '../../cli/commands/init/starting-policy.ts';
import type { Observation } from '../../model/observation.ts';
import { watchedCounterName } from '../../model/telemetry/watched-counter.ts';
import type { TaskStack } from '../fixtures/task-stack/stack.ts';
import { type StackSetup, WatchedStack } from '../fixtures/task-stack/watch.ts';

type Rates = (stack: TaskStack) => Record<string, number | undefined>;

const countersOf = (rates: ReturnType<Rates>, observedAtMs: number) =>
  Object.entries(rates).flatMap(([key, value]): Observation[] => {
    const [id = '', metric = ''] = key.split(' ');
    const name = watchedCounterName({ metric, role: metric.includes('fail') ? 'failures' : 'steady' });
    const about = { entity: { kind: 'workload', id }, name, unit: '{event}/s', type: 'gauge' } as const;
    return value === undefined ? [] : [{ kind: 'metric', source: 'prometheus', observedAtMs, ...about, value }];
  });

/** No request, task or queue is measured. `rates` are those of counters, by `WORKLOAD METRIC`. */
function watch(rates: Rates, setup: StackSetup = {}) {
  const tamper: StackSetup['tamper'] = (source, sent, atMs) =>
    source === 'prometheus' ? countersOf(rates(watched.stack), atMs) : sent;
  const watched: WatchedStack = withRelay(new WatchedStack({ tamper, ...setup }));
  return watched.run(140);
}

function withRelay(watched: WatchedStack): WatchedStack {
  const { workloads, instances } = watched.stack;
  workloads.set('statsd', { ...workloads.get('tax')!, id: 'statsd' });
  instances.set('statsd-1', { ...instances.get('tax-1')!, id: 'statsd-1', workloadId: 'statsd' });
  return watched;
}

const unless = (hasStopped: boolean, perS = 0.5) => (hasStopped ? 0 : perS);
const restarted = (id: string) => ({
  incidents: ['recovered'],
  causes: [`unresponsive-service ${id}`],
  actions: [`instance.restart ${id}-1`],
  outcomes: ['succeeded'],
});

function freeze(id: string, rates: Rates) {
  const watched = watch(rates);
  watched.stack.frozen.add(id);
  return watched.run(480).summary();
}

test('a service whose steady counter stops is restarted, and the counter verifies that', () => {
  expect(freeze('tax', ({ frozen }) => ({ 'tax loops': unless(frozen.has('tax')) }))).toMatchObject(restarted('tax'));
});

test('a restart after which the counter stays still is no success', () => {
  let hasStopped = false;
  const watched = watch(() => ({ 'tax loops': unless(hasStopped) }));
  hasStopped = true;
  const { actions, outcomes, incidents } = watched.run(600).summary();
  expect([actions[0], incidents]).toEqual(['instance.restart tax-1', ['open']]);
  expect(outcomes).not.toContain('succeeded');
});

test('counters that stop along a chain are one incident, which blames the first of them', () => {
  const rates: Rates = ({ frozen }) => ({
    'tax quotes': unless(frozen.has('nginx')),
    'worker jobs': unless(frozen.has('nginx')),
  });
  const watched = watch(rates);
  watched.stack.frozen.add('nginx');
  expect(watched.run(120).summary()).toMatchObject({ incidents: ['open'], causes: ['unresponsive-service worker'] });
});

test.each(['db', 'worker'])('%s, which a hung service leaves idle, joins its incident and is not blamed', (id) => {
  let hasHung = false;
  const watched = watch(() => ({ [`${id} rows`]: unless(hasHung), 'db reads': 0.5 }), { approvesAfterMs: 1e9 });
  hasHung = true;
  watched.stack.set('api-1', { ready: false });
  expect(watched.run(200).summary()).toMatchObject({ incidents: ['open'], causes: ['instance-hang api-1'] });
});

/** Under `ask@2`. `faulty` replaces the rates once the fault begins, and `writer` then logs the lines. */
function afterFault(usual: ReturnType<Rates>, faulty: ReturnType<Rates>, writer = '', ...lines: string[]) {
  let isFaulty = false;
  const tamper: StackSetup['tamper'] = (source, sent, observedAtMs) => {
    if (source === 'prometheus') return countersOf({ ...usual, ...(isFaulty && faulty) }, observedAtMs);
    const about = {
      kind: 'log',
      source,
      observedAtMs,
      entity: { kind: 'instance', id: writer },
      severity: 'unknown',
    } as const;
    if (source !== 'docker') return sent;
    return [...sent, ...lines.map((line) => ({ ...about, text: isFaulty ? line : 'INFO ready' }))];
  };
  const watched = new WatchedStack({ tamper, policy: startingPolicyText('ask', 'stack', 'UTC') }).run(260);
  isFaulty = true;
  return watched.run(200).summary();
}

test('a counter of failures is harm enough for a guess, and the retries are no surge', () => {
  expect(afterFault({ 'tax failures': 0, 'tax quotes': 0.5 }, { 'tax failures': 3, 'tax quotes': 3 }).actions).toEqual([
    'instance.restart tax-1',
  ]);
});

const chain = { 'worker jobs': 0.5, 'tax quotes': 0.5, 'db inserts': 0.5, 'db reads': 0.5 };
const stopped = { 'worker jobs': 0, 'tax quotes': 0, 'db inserts': 0 };

test.each([
  ['ERROR no reply from tax:8080', 'tax-1'],
  ['ERROR cannot lock the spool', 'worker-1'],
])('a caller and its dependencies fall silent, and it logs "%s": %s is restarted', (line, id) => {
  const { incidents, actions } = afterFault(chain, stopped, 'worker-1', line, 'ERROR the job is put off');
  expect([incidents, actions[0]]).toEqual([['open'], `instance.restart ${id}`]);
});

test('a dependency that the errors name needs no signal of its own, once a counter has lapsed', () => {
  const { actions } = afterFault(
    chain,
    { ...stopped, 'tax quotes': undefined },
    'worker-1',
    'ERROR no reply from tax:8080',
  );
  expect(actions[0]).toBe('instance.restart tax-1');
});

test('a caller whose counters are no longer exported accounts for the silence of its dependencies', () => {
  const { incidents, causes } = afterFault(chain, { ...stopped, 'worker jobs': undefined });
  expect([incidents, causes[0]]).toEqual([['open'], 'unresponsive-service worker']);
});

test('a dependency that counts failures accounts for the silence of its caller', () => {
  const { causes } = afterFault({ ...chain, 'tax failures': 0 }, { 'worker jobs': 0, 'tax failures': 1 });
  expect(causes.at(-1)).toBe('failing-service tax');
});

test('counters that stop together are one incident, even without an edge', () => {
  const { incidents } = afterFault({ 'nginx hits': 1, 'tax quotes': 1 }, { 'nginx hits': 0, 'tax quotes': 0 });
  expect(incidents).toEqual(['open']);
});

test.each([
  [true, 0],
  [false, 1],
])('a counter pauses while a neighbour without an edge starts (%s): %s incidents', (hasStarted, incidents) => {
  let hasStopped = false;
  const watched = watch(() => ({ 'tax loops': unless(hasStopped) }), { approvesAfterMs: 1e9 });
  hasStopped = true;
  watched.run(25);
  if (hasStarted) watched.stack.set('nginx-1', { startedAtMs: watched.kernel.nowMs() });
  watched.run(40);
  hasStopped = false;
  expect(watched.run(60).summary().incidents).toHaveLength(incidents);
});

test('a store that logs new errors while a counter stops is failing, and not unreached', () => {
  expect(afterFault(chain, { 'db inserts': 0 }, 'db-1', 'ERROR no session is free').causes).toEqual([
    'failing-service db',
  ]);
});

test.each([
  [3, true],
  [0.5, false],
])('a service that logs errors at %s events a second, of usually 0.5, is scaled: %s', (perS, isScaled) => {
  const { actions, outcomes } = afterFault(chain, { 'tax quotes': perS }, 'tax-1', 'ERROR the quote is late');
  expect(actions.includes('workload.scale tax')).toBe(isScaled);
  // The errors go on while the new replica starts.
  expect(outcomes).not.toContain('succeeded');
});

test.each([
  ['some', 0.5, 'traffic-lost db'],
  ['all', 0, 'unresponsive-service db'],
])('a store of whose counters %s stop', (_, left, cause) => {
  let hasStopped = false;
  const watched = watch(() => ({ 'db inserts': unless(hasStopped), 'db reads': hasStopped ? left : 0.5 }));
  hasStopped = true;
  expect(watched.run(150).summary().causes).toEqual([cause]);
});

test("a relay's counter belongs to the service that its name mentions", () => {
  const rates: Rates = ({ frozen }) => ({
    'statsd shop_tax_heartbeat': unless(frozen.has('tax')),
    'statsd shop_orders': unless(frozen.has('tax')),
  });
  expect(freeze('tax', rates)).toMatchObject(restarted('tax'));
});

test('a relay is not blamed for a counter that names nobody', () => {
  const { incidents, causes, actions } = freeze('tax', ({ frozen }) => ({
    'statsd orders': unless(frozen.has('tax')),
  }));
  expect([incidents, causes, actions]).toEqual([['open'], [], []]);
});

test('a relay does not become the subject of the backlog whose work it counts', () => {
  let hasStopped = false;
  const tamper: StackSetup['tamper'] = (source, sent, atMs) =>
    source === 'prometheus' ? [...sent, ...countersOf({ 'statsd orders': unless(hasStopped) }, atMs)] : sent;
  const watched: WatchedStack = withRelay(new WatchedStack({ tamper, approvesAfterMs: 1e9 }));
  watched.run(200);
  for (const id of ['worker-1', 'worker-2', 'worker-3']) watched.stack.deaf.add(id);
  watched.run(120);
  hasStopped = true;
  const [incident] = watched.run(120).shell.agent.knowledge.incidents.values();
  expect(incident?.signalIds.join()).toContain('statsd');
  expect(incident?.entity.id).not.toBe('statsd');
});

test('a relay that fails its own requests is blamed for that', () => {
  const tamper: StackSetup['tamper'] = (source, sent, observedAtMs) => {
    const about = { kind: 'metric', source, observedAtMs, entity: { kind: 'workload', id: 'statsd' } } as const;
    const values = { 'call.rate': 10, 'call.failures': observedAtMs > failsAtMs ? 1 : 0 };
    const own = Object.entries(values).map(([name, value]) => ({
      ...about,
      name,
      value,
      unit: '1',
      type: 'gauge' as const,
    }));
    return source === 'prometheus' ? own : sent;
  };
  const watched = withRelay(new WatchedStack({ tamper }));
  const failsAtMs = watched.kernel.nowMs() + 140_000;
  expect(watched.run(320).summary().causes).toEqual(['failing-service statsd']);
});

test('a counter of failures that first appears after a release gets it rolled back', () => {
  let hasFailed = false;
  const watched = watch(({ workloads }) => {
    const isBad = workloads.get('tax')?.version === 'v2';
    hasFailed ||= isBad;
    return { 'tax failures': hasFailed ? unless(!isBad) : undefined };
  });
  watched.stack.deploy('tax', 'v2');
  expect(watched.run(600).summary()).toMatchObject({ causes: ['bad-deploy tax'], actions: ['workload.rollback tax'] });
});

test.each<[string, string, (seconds: number) => number | undefined]>([
  ['a short pause', 'loops', (seconds) => unless(seconds > 200 && seconds < 220)],
  ['a counter too slow to miss', 'loops', (seconds) => unless(seconds > 200 && seconds < 400, 0.02)],
  ['a batch that ends', 'rows', (seconds) => (seconds < 200 ? undefined : unless(seconds > 400))],
  ['one burst of failures', 'failures', (seconds) => unless(seconds < 300 || seconds > 355)],
  ['failures that it always had', 'failures', () => 0.5],
])('%s opens no incident', (_, metric, rateAt) => {
  let polls = 0;
  expect(
    watch(() => ({ [`tax ${metric}`]: rateAt(15 * ++polls) }))
      .run(500)
      .summary().incidents,
  ).toEqual([]);
});

test('a stopped counter beside a measured symptom does not tie it to an outage elsewhere', () => {
  const tamper: StackSetup['tamper'] = (source, sent, atMs) =>
    source === 'prometheus' ? [...sent, ...countersOf({ 'tax loops': unless(watched.stack.isApiBroken) }, atMs)] : sent;
  const watched: WatchedStack = new WatchedStack({ tamper, approvesAfterMs: 1e9 });
  const { workloads, instances } = watched.stack;
  workloads.set('blog', { ...workloads.get('tax')!, id: 'blog' });
  const blog = { ...instances.get('tax-1')!, id: 'blog-1', workloadId: 'blog' };
  instances.set(blog.id, blog);
  watched.run(240).stack.isApiBroken = true;
  instances.set(blog.id, { ...blog, state: 'crash-looping', ready: false });
  const open = watched
    .run(240)
    .summary()
    .incidents.filter((state) => state === 'open');
  expect(open).toHaveLength(2);
});

test('a counter that stopped for four minutes is found again ten minutes later', () => {
  let hasStopped = false;
  const watched = watch(() => ({ 'tax loops': unless(hasStopped) }), { approvesAfterMs: 1e9 });
  for (const [stops, seconds] of [
    [true, 240],
    [false, 600],
    [true, 90],
  ] as const) {
    hasStopped = stops;
    watched.run(seconds);
  }
  expect(watched.summary().incidents.at(-1)).toBe('open');
  expect([...watched.shell.agent.knowledge.signals.values()]).toMatchObject([
    { kind: 'counter-stopped', clearedAtMs: null },
  ]);
});
