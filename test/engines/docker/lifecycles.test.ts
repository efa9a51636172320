import { expect, test } from 'vitest';
import type { IntegrationStateStore } from '../../../agent/ports.ts';
import { ContainerLifecycles } from '../../../engines/docker/lifecycles.ts';
import { classifyContainerLifecycle, composeWaitingStateOf } from '../../../engines/docker/one-shot.ts';
import { inMemoryIntegrationStore } from '../memory-store.ts';
import { type ContainerOptions, fakeContainer } from './container.ts';

const compose = (service: string, more: Record<string, string> = {}) => ({
  'homeostat.workload': service,
  'com.docker.compose.project': 'shop',
  'com.docker.compose.service': service,
  ...more,
});
const after = (condition: string) => compose('app', { 'com.docker.compose.depends_on': `migrate:${condition}:false` });
const app = fakeContainer({ name: 'app', status: 'created', labels: after('service_completed_successfully') });
/** Returns a container that exited after running for 30 min. */
const exited = (exitCode: number, more: ContainerOptions = {}) =>
  fakeContainer({ name: 'migrate', status: 'exited', exitCode, ...more, labels: compose('migrate', more.labels) });
const restarts = (Name: string) => ({ hostConfig: { RestartPolicy: { Name } } });
const alone = { all: [], wasStopped: false, engineUpSinceMs: null };
const nextDay = { finishedAt: '2026-01-06T08:00:00Z' };
const exposing = { ExposedPorts: { '8000/tcp': {} } };
const service = { 'homeostat.lifecycle': 'service' };

test.each([
  ['exited with 0 by itself', exited(0), {}, 'one-shot'],
  ['exited with 0 under on-failure', exited(0, restarts('on-failure')), {}, 'one-shot'],
  ['never passed the health check of its image', exited(0, { health: 'unhealthy', checks: [1] }), {}, 'one-shot'],
  ['failed and is awaited', exited(1), { all: [app] }, 'one-shot'],
  ['was killed and is awaited', exited(137), { all: [app] }, 'one-shot'],
  ['was killed and is labelled', exited(137, { labels: { 'homeostat.lifecycle': 'one-shot' } }), {}, 'one-shot'],
  [
    'is a one-off of a service',
    exited(1, { labels: { ...service, 'com.docker.compose.oneoff': 'True' } }),
    {},
    'one-shot',
  ],
  ['belongs to Swarm', exited(137, { labels: { 'com.docker.swarm.task.id': 'a' } }), {}, 'swarm-task'],
  ['exited with 0, as did its replica', exited(0), { all: [exited(0), exited(0, { name: 'second' })] }, 'unsure'],
  [
    'exited with 0 and is being replaced',
    exited(0),
    { all: [exited(0), exited(0, { name: 'a7801c4e3f9d_migrate', status: 'created' })] },
    'one-shot',
  ],
  ['failed by itself', exited(1), {}, 'unsure'],
  ['exited with 0 after a day', exited(0, nextDay), {}, 'unsure'],
  ['exited with 0 before a reboot', exited(0), { engineUpSinceMs: Date.parse('2026-01-05T08:33:00Z') }, 'unsure'],
  ['failed after a day', exited(1, nextDay), {}, 'unsure'],
  ['has a port and failed after a day', exited(1, { ...nextDay, config: exposing }), {}, 'service'],
  ['failed beside a running replica', exited(1), { all: [fakeContainer({ labels: compose('migrate') })] }, 'service'],
  ['was killed', exited(137), {}, 'unsure'],
  ['was stopped', exited(0), { wasStopped: true }, 'unsure'],
  ['was killed and has a restart policy', exited(137, restarts('on-failure')), {}, 'service'],
  ['was killed and has a role', exited(137, { labels: { 'homeostat.role': 'worker' } }), {}, 'service'],
  ['was killed and has a health check', exited(137, { config: { Healthcheck: { Test: ['CMD'] } } }), {}, 'service'],
  ['was killed and has a port', exited(137, { config: exposing }), {}, 'service'],
  [
    'was killed and inherits the port of another service',
    exited(137, { config: exposing }),
    { all: [fakeContainer({ config: exposing })] },
    'unsure',
  ],
  [
    'was killed and is called by another service',
    exited(137),
    { all: [fakeContainer({ config: { Env: ['PEER=tcp://migrate:7000'] } })] },
    'service',
  ],
  [
    'was killed beside a running replica',
    exited(137),
    { all: [fakeContainer({ labels: compose('migrate') })] },
    'service',
  ],
  ['is labelled', exited(0, { labels: service }), { all: [app] }, 'service'],
  ['declares a count', exited(0, { labels: { 'homeostat.desired': '1' } }), {}, 'service'],
  ['has a restart policy', exited(0, restarts('unless-stopped')), {}, 'service'],
  ['publishes a port', exited(0, { hostConfig: { PortBindings: { '80/tcp': [] } } }), {}, 'service'],
  ['passed its health check', exited(0, { health: 'unhealthy', checks: [0] }), {}, 'service'],
])('a container that %s', (_, one, evidence, lifecycle) => {
  expect(classifyContainerLifecycle(one, { ...alone, ...evidence })).toBe(lifecycle);
});

test('a container waiting on depends_on is not down, and becomes pending if its dependency fails', () => {
  const laterMs = Date.parse('2026-01-05T08:31:00Z');
  const running = fakeContainer({ labels: compose('migrate'), health: 'starting' });
  expect(composeWaitingStateOf(app, [running], laterMs)).toEqual({ state: 'starting' });
  expect(composeWaitingStateOf(app, [exited(3)], laterMs)?.pending?.detail).toBe(
    'depends_on migrate, which exited with code 3',
  );
  expect(composeWaitingStateOf(app, [exited(0)], laterMs - 1)).toEqual({ state: 'starting' });
  expect(composeWaitingStateOf(app, [exited(0)], laterMs)).toBeNull();
  const waits = (condition: string) =>
    composeWaitingStateOf(fakeContainer({ status: 'created', labels: after(condition) }), [running], laterMs);
  expect([waits('service_healthy'), waits('service_started')]).toEqual([{ state: 'starting' }, null]);
});

const signalledAtMs = Date.parse('2026-01-05T09:00:00Z');
const info = { name: 'host', cpuCores: 1, memoryBytes: 1, labels: {}, upSinceMs: null };

function signalled(signal: number, store: IntegrationStateStore | null = null): ContainerLifecycles {
  const lifecycles = new ContainerLifecycles(store);
  const Actor = { ID: 'worker-1', Attributes: { signal: String(signal) } };
  lifecycles.recordEvent({ Type: 'container', Action: 'kill', Actor, timeNano: signalledAtMs * 1e6 });
  return lifecycles;
}

test.each([
  ['TERM', 15, {}, 599, true],
  ['TERM that it has ignored', 15, {}, 600, false],
  ['TERM, within a longer stop time-out', 15, { config: { StopTimeout: 900 } }, 899, true],
  ['TERM, past a shorter stop time-out', 15, { config: { StopTimeout: 10 } }, 300, true],
  ['TERM in an earlier run', 15, { startedAt: '2026-01-05T09:00:01Z' }, 5, false],
  ['its own stop signal', 3, { config: { StopSignal: 'SIGQUIT' } }, 5, true],
  ['its real-time stop signal', 37, { config: { StopSignal: 'SIGRTMIN+3' } }, 5, true],
  ['HUP', 1, {}, 5, false],
  ['USR2', 12, {}, 5, false],
])('whether a container is terminating after %s', (_, signal, shape, seconds, isTerminating) => {
  const state = signalled(signal).stateOf(fakeContainer(shape), [], signalledAtMs + seconds * 1_000)?.state;
  expect(state).toBe(isTerminating ? 'terminating' : undefined);
});

test('a shutdown survives an agent restart, and so does an address until another container takes it', () => {
  const store = inMemoryIntegrationStore();
  signalled(15, store).recordSnapshot({ info, containers: [fakeContainer()] });
  const next = new ContainerLifecycles(store);
  expect(next.graceEndsAtMs(fakeContainer(), signalledAtMs)).toBe(signalledAtMs + 600_000);
  const dead = fakeContainer({ status: 'exited', networks: {} });
  expect(next.lastAddressOf(dead)).toBe('10.0.0.5');
  next.recordSnapshot({ info, containers: [dead, fakeContainer({ name: 'other' })] });
  expect(next.lastAddressOf(dead)).toBeNull();
});

test("an exit during the agent's own restart is not a crash, but a later one is", async () => {
  const [lifecycles, dead] = [new ContainerLifecycles(), fakeContainer({ status: 'exited' })];
  const stateAt = (nowMs: number) => lifecycles.stateOf(dead, [], nowMs)?.state;
  await lifecycles.whileRestarting(dead, async () => expect(stateAt(Date.now())).toBe('starting'));
  expect(stateAt(Date.now() + 1)).toBeUndefined();
});
