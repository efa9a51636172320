import Docker from 'dockerode';
import { expect, test } from 'vitest';
import type { ActionCall, EngineActionResponse, FreshFactsResponse } from '../../../agent/ports.ts';
import { systemTime } from '../../../daemon/system-clock.ts';
import { dockerActuator } from '../../../engines/docker/docker-actuator.ts';
import { dockerCollector } from '../../../engines/docker/docker-collector.ts';
import type { Instance } from '../../../model/inventory.ts';
import { callBudget } from '../../../net/call-budget.ts';
import { replace } from '../../recordings/harness/replace.ts';
import { VirtualTime } from '../../recordings/harness/virtual-time.ts';
import { CrowdedEngine, crowdLabel as label } from './crowded-engine.ts';

type Dialled = { readonly method: string; readonly path: string; readonly options?: object };

async function watch(count: number, callsPerMinute = 6_000) {
  const opened = new DisposableStack();
  const time = opened.use(new VirtualTime(Date.UTC(2026, 0, 5)));
  const engine = new CrowdedEngine(count);
  const dial = ({ method, path, options }: Dialled, done: (error: Error | null, body?: unknown) => void) => {
    const body = engine.answer(method, path.replace(/\?$/, ''), options);
    queueMicrotask(() => done(body ? null : Object.assign(new Error('not found'), { statusCode: 404 }), body));
  };
  opened.use(replace(Object.getPrototypeOf(new Docker().modem), 'dial', dial));
  const calls = callBudget(callsPerMinute, systemTime.clock);
  const collector = dockerCollector({ label, ...systemTime, calls });
  const problems: string[] = [];
  let instances: readonly Instance[] = [];
  collector.start(
    (batch) => {
      instances = batch.findLast((one) => one.kind === 'inventory')?.part.instances ?? instances;
    },
    (problem) => problems.push(problem),
  );
  opened.defer(() => collector.stop());
  await time.advance(3_000);
  const actuator = dockerActuator({ label, lifecycles: collector.lifecycles, inspections: collector.inspections });
  const instance = (id: string) => instances.find((one) => one.id === id)!;
  const restart = (id: string) =>
    new Promise<EngineActionResponse>((done) => {
      const spec = { name: 'instance.restart', target: { kind: 'instance', id }, params: { graceMs: 1_000 } };
      const call = { actionId: `D-${id}.1`, spec, generation: instance(id).generation, timeoutMs: 10_000 };
      actuator.apply(call as ActionCall, done);
    });
  const readFacts = (id: string) =>
    new Promise<FreshFactsResponse>((done) =>
      collector.readFacts({ entities: [{ kind: 'instance', id }], timeoutMs: 5_000 }, done),
    );
  engine.requests.length = 0;
  return Object.assign(opened, { time, engine, problems, instance, restart, readFacts });
}

test('1,000 healthy containers cost no more calls than 20', async () => {
  const callsOf = async (count: number) => {
    using site = await watch(count);
    await site.time.advance(12_000);
    expect(site.problems).toEqual([]);
    return site.engine.requests.length;
  };
  expect(await callsOf(1_000)).toBeLessThanOrEqual(await callsOf(20));
});

test('50 crashes among 200 containers are seen and repaired with a few calls each', async () => {
  using site = await watch(200);
  const ids = Array.from({ length: 50 }, (_, n) => `app${n}-0`);
  for (const id of ids) site.engine.crash(id);
  await site.time.advance(200);
  expect(ids.filter((id) => site.instance(id).state !== 'stopped')).toEqual([]);
  const facts = Promise.all(ids.map(site.readFacts));
  await site.time.advance(100);
  expect((await facts).filter(({ ok }) => !ok)).toEqual([]);
  for (const id of ids) expect(await site.restart(id)).toMatchObject({ status: 'ok' });
  await site.time.advance(200);
  expect(ids.filter((id) => site.instance(id).state !== 'running')).toEqual([]);
  expect(site.engine.requests.length).toBeLessThan(15 * ids.length);
  expect(site.problems).toEqual([]);
});

test('without events, an exit, a restart and a removal show at the next poll, and a new limit within the recheck', async () => {
  using site = await watch(100);
  site.engine.sendsEvents = false;
  site.engine.crash('app40-0');
  site.engine.start('app41-0');
  const startedAtMs = Date.now();
  site.engine.containers.delete('app42-0');
  site.engine.limitMemory('app49-1', 2 ** 30);
  await site.time.advance(2_000);
  expect(site.instance('app40-0').state).toBe('stopped');
  expect(site.instance('app41-0').startedAtMs).toBe(startedAtMs);
  expect(site.instance('app42-0')).toBeUndefined();
  await site.time.advance(10_000);
  expect(site.instance('app49-1').memoryLimitBytes).toBe(2 ** 30);
});

test('an action and the read before it see a change of their target that no event has reported', async () => {
  using site = await watch(100);
  site.engine.sendsEvents = false;
  for (const id of ['app48-0', 'app49-0']) site.engine.limitMemory(id, 2 ** 30);
  expect(await site.restart('app48-0')).toMatchObject({ status: 'refused', detail: /has changed/ });
  expect(site.engine.requests.filter((one) => one !== 'GET /version')).toEqual([
    'GET /containers/json',
    'GET /containers/app48-0/json',
  ]);
  const facts = site.readFacts('app49-0');
  await site.time.advance(5_000);
  expect(JSON.stringify(await facts)).toMatch(/"id":"app49-0"[^{]*"memoryLimitBytes":1073741824/);
});

test('streams that exceed the call budget leave enough of it for the inventory', async () => {
  using site = await watch(200, 500);
  site.engine.crash('app7-0');
  await site.time.advance(10_000);
  expect(site.instance('app7-0').state).toBe('stopped');
  expect(site.problems).toEqual([]);
});
