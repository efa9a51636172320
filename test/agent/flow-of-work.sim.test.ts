import { expect, test } from 'vitest';
import { poolsOf } from '../../agent/analyze/services/pools.ts';
import { workloadRef } from '../../agent/analyze/services/service-graph.ts';
import { startingPolicyText } from '../../cli/commands/init/starting-policy.ts';
import type { RecordedChange } from '../../model/changes/recorded-change.ts';
import type { Observation } from '../../model/observation.ts';
import { type StackSetup, WatchedStack } from '../fixtures/task-stack/watch.ts';

/** By `ENTITY METRIC`. They replace the stack's own. */
type Gauges = Record<string, number>;

const units: Record<string, string> = { 'call.rate': '1/s', 'call.duration': 'ms' };

/** The task stack under `ask@2`, with more workloads and other samples. */
class Flow {
  readonly watched: WatchedStack;
  readonly stack;
  gauges: () => Gauges = () => ({});
  readonly #calls: (readonly [string, string])[] = [];
  readonly #changes: RecordedChange[] = [];

  constructor(setup: StackSetup = {}) {
    const policy = startingPolicyText('ask', 'stack', 'UTC');
    this.watched = new WatchedStack({ ...setup, policy, tamper: (...poll) => this.#tamper(...poll) });
    this.stack = this.watched.stack;
  }

  add(id: string, desired: number, ...callees: string[]): this {
    const { workloads, instances } = this.stack;
    workloads.set(id, { ...workloads.get('tax')!, id, desired });
    for (let n = 1; n <= desired; n += 1)
      instances.set(`${id}-${n}`, { ...instances.get('tax-1')!, id: `${id}-${n}`, name: `${id}-${n}`, workloadId: id });
    this.#calls.push(...callees.map((callee) => [id, callee] as const));
    return this;
  }

  /** Adds a workload that the engine records as new. */
  create(id: string, ...callees: string[]): void {
    this.add(id, 1, ...callees).#changes.push({
      ...{
        id: 'C-1',
        setId: 'C-1',
        atMs: this.watched.kernel.nowMs(),
        by: null,
        fields: [],
        loads: [],
        workloadIds: [id],
      },
      verb: 'created',
      traits: ['adds'],
      entity: workloadRef(id),
      object: { kind: 'Service', namespace: null, name: id },
    });
  }

  run = (seconds: number) => this.watched.run(seconds).summary();

  #tamper(source: string, sent: Observation[], observedAtMs: number): Observation[] {
    const gauges = this.gauges();
    const added = Object.entries(gauges).flatMap(([key, value]): Observation[] => {
      const [id = '', name = ''] = key.split(' ');
      const isCpu = name === 'cpu.utilization';
      const entity = { kind: isCpu ? 'instance' : 'workload', id } as const;
      // Samples that never vary count as frozen telemetry.
      const sample = {
        entity,
        name,
        unit: units[name] ?? '1',
        type: 'gauge',
        value: value * (1 + Math.sin(observedAtMs) / 100),
      } as const;
      return source === (isCpu ? 'docker' : 'prometheus') ? [{ kind: 'metric', source, observedAtMs, ...sample }] : [];
    });
    const edges = this.#calls.map(
      ([from, to]) => ({ kind: 'connects-to', from: workloadRef(from), to: workloadRef(to) }) as const,
    );
    const kept = sent.flatMap((seen): Observation[] => {
      if (seen.kind === 'metric' && `${seen.entity.id} ${seen.name}` in gauges) return [];
      if (seen.kind !== 'inventory' || source !== 'docker') return [seen];
      return [
        {
          ...seen,
          part: { ...seen.part, edges: [...(seen.part.edges ?? []), ...edges], recordedChanges: [...this.#changes] },
        },
      ];
    });
    return [...kept, ...added];
  }
}

const counting = (perS: number): Gauges => ({ 'pool counter.ticks.rate': 6, 'pool counter.tasks.rate': perS });
const using = (...ratios: number[]): Gauges =>
  Object.fromEntries(ratios.map((ratio, i) => [`pool-${i + 1} cpu.utilization`, ratio]));

/** `worker` hands its tasks to `tax`, which the three replicas of `pool` dial. */
function withPool(usual: Gauges = {}): Flow {
  const flow = new Flow({ without: /tax call|work.duration/ }).add('pool', 3, 'tax');
  flow.gauges = () => usual;
  flow.run(240);
  return flow;
}

test('only replicas that dial nothing but a coordinator with another client are its pool', () => {
  const flow = new Flow({ without: /tax call/ })
    .add('pool', 3, 'tax')
    .add('cron', 1, 'tax')
    .add('shop', 2, 'tax', 'db');
  flow.add('front', 2, 'tax').add('tester', 2, 'api').add('lonely', 1).add('visitor', 2, 'lonely');
  flow.gauges = () => ({ 'front call.rate': 5 });
  flow.run(30);
  const scope = flow.watched.shell.agent.analysis.context!;
  expect(['tax', 'api', 'lonely'].map((id) => poolsOf(scope, id))).toEqual([['pool'], [], []]);
});

test('a pool that stops while its work waits is restarted, and not its coordinator', () => {
  const flow = withPool(counting(1.5));
  flow.gauges = () => {
    const isPaused = flow.watched.actions.length === 0;
    flow.stack.taxMs = isPaused ? 1e6 : 20;
    return counting(isPaused ? 0 : 1.5);
  };
  const { causes, actions, incidents } = flow.run(200);
  expect([incidents.length, causes[0], actions[0]]).toEqual([
    1,
    'unresponsive-service pool',
    'instance.restart pool-1',
  ]);
  expect(actions.join()).not.toContain('tax');
});

test.each([
  ['its producer fails', { isApiBroken: true }, ['failing-service api']],
  ['its client waits for a lock', { isLocked: true }, ['slow-service db']],
  ['its client takes no tasks', { deaf: new Set(['worker-1', 'worker-2', 'worker-3']) }, ['idle-consumers worker']],
  ['nobody sends work', { jobsPerS: 0 }, []],
])('a pool that rests because %s is left alone', (_, fault, expected) => {
  const flow = withPool(counting(1.5));
  Object.assign(flow.stack, fault);
  flow.gauges = () => counting(flow.watched.actions.includes('instance.restart worker-1') ? 1.5 : 0);
  const { causes, actions } = flow.run(130);
  expect(causes).toEqual(expected);
  expect(actions.join()).not.toContain('pool');
});

test.each([
  ['one replica of the pool rests', using(0.1, 0.01, 0.1), 'instance.restart pool-2'],
  ['the whole pool is busier', using(0.1, 0.1, 0.1), 'workload.scale pool'],
  ['the pool is no busier', using(0.03, 0.03, 0.03), 'workload.scale worker'],
])('in a surge in which %s, the move that ends it is verified', (_, cpu, action) => {
  const flow = withPool();
  flow.gauges = () => {
    flow.stack.jobsPerS = flow.watched.actions.length === 0 ? 4.5 : 1.5;
    return flow.watched.actions.length === 0 ? cpu : {};
  };
  const { actions, outcomes } = flow.run(300);
  // Added replicas are given back by the same action.
  expect([[...new Set(actions)], outcomes[0]]).toEqual([[action], 'succeeded']);
});

test('a consumer that rests beside busy peers is found without a counter of its own', () => {
  const flow = new Flow({ without: /worker-. work/ });
  flow.stack.jobsPerS = 3;
  flow.run(240);
  flow.stack.deaf.add('worker-2');
  flow.gauges = (): Gauges => (flow.stack.deaf.size > 0 ? { 'worker-2 cpu.utilization': 0.004 } : {});
  expect(flow.run(240).actions).toEqual(['instance.restart worker-2']);
});

function withFailingCaller(ofBackend: Gauges): Flow {
  const flow = new Flow({ approvesAfterMs: 1e9 }).add('backend', 2).add('front', 1, 'backend');
  const usual = { 'front call.rate': 10, 'front call.failures': 0, 'backend counter.errors.failure_rate': 0 };
  flow.gauges = () => usual;
  flow.run(240);
  flow.gauges = () => ({ ...usual, 'front call.failures': 0.4, ...ofBackend });
  return flow;
}

test('a failing caller is the victim of a dependency that counts failures', () => {
  const { causes } = withFailingCaller({ 'backend counter.errors.failure_rate': 4 }).run(150);
  expect(causes).toEqual(['failing-service backend']);
});

test('a failing caller is the victim of a dependency that has lost a replica', () => {
  const flow = withFailingCaller({});
  flow.stack.set('backend-2', { ready: false });
  flow.run(200);
  const causes = [...flow.watched.shell.agent.knowledge.diagnoses.values()].flatMap((found) => found.causes);
  expect(causes.map(({ entity }) => entity.id)).toEqual(['backend-2']);
});

test.each([
  ['concurrent_requests_limit_reached_total', true],
  ['parse_errors_total', false],
])('a gateway that counts %s says that it lacks edges, and its client is tried first: %s', (counter, isTried) => {
  const flow = new Flow().add('gateway', 1).add('dashboard', 1, 'gateway');
  for (const [perS, seconds] of [
    [0, 240],
    [3, 480],
  ] as const) {
    flow.gauges = () => ({ [`gateway counter.${counter}.failure_rate`]: perS });
    flow.run(seconds);
  }
  const { actions, records } = flow.watched;
  expect(actions.indexOf('instance.restart dashboard-1')).toBe(isTried ? 0 : -1);
  expect(JSON.stringify(records.map((record) => record.type === 'diagnosis' && record.notSeen))).toContain(
    '`dependencies`',
  );
});

const flooded = { 'tax call.rate': 40, 'tax call.duration': 500 };
const slowed = { 'tax call.duration': 500 };
const release = ({ stack }: Flow) => stack.deploy('worker', 'v2');

test.each<[string, string, (flow: Flow) => void, Gauges]>([
  ['a release that floods it', 'bad-deploy worker', release, flooded],
  ['a release that does not', 'slow-service tax', release, slowed],
  ['a new client that floods it', 'bad-deploy batch', (flow) => flow.create('batch', 'tax'), flooded],
  [
    'a new workload that fills its node',
    'bad-deploy batch',
    (flow) => flow.create('batch'),
    { ...slowed, 'batch-1 cpu.utilization': 14 },
  ],
  ['a new client that takes nothing', 'slow-service tax', (flow) => flow.create('batch', 'tax'), slowed],
])('a service is slow after %s: %s', (_, cause, change, gauges) => {
  const flow = new Flow({ approvesAfterMs: 1e9 });
  flow.run(240);
  change(flow);
  flow.gauges = () => gauges;
  expect(flow.run(180).causes).toEqual([cause]);
});
