import type { ContainerInspectInfo } from 'dockerode';
import { expect, test } from 'vitest';
import { containerGenerationOf, containerToInstance } from '../../../engines/docker/container.ts';
import { containerHistory } from '../../../engines/docker/history.ts';
import { toDockerInventory } from '../../../engines/docker/inventory.ts';
import { fakeContainer } from './container.ts';

const fresh = { exits: [] };
const info = { name: 'host-1', cpuCores: 2, memoryBytes: 1e9, labels: {}, upSinceMs: null };
const inventoryOf = (...containers: ContainerInspectInfo[]) =>
  toDockerInventory({ info, containers }, containerHistory());

test('the generation survives a restart, and changes with new limits or a new container', () => {
  const before = containerGenerationOf(fakeContainer());
  expect(containerGenerationOf(fakeContainer({ startedAt: '2026-01-05T09:00:00Z', status: 'exited' }))).toBe(before);
  expect(containerGenerationOf(fakeContainer({ memory: 1e8 }))).not.toBe(before);
  expect(containerGenerationOf(fakeContainer({ id: 'other' }))).not.toBe(before);
});

test.each([
  ['running', undefined, 'running', null],
  ['running', 'healthy', 'running', true],
  ['running', 'unhealthy', 'running', false],
  ['running', 'starting', 'starting', false],
  ['paused', 'healthy', 'paused', true],
  ['exited', 'unhealthy', 'stopped', false],
  ['something-new', undefined, 'unknown', null],
] as const)('shows a container that is %s (%s) as %s, ready %s', (status, health, state, ready) => {
  const shown = containerToInstance(
    fakeContainer({ status, ...(health === undefined ? {} : { health }) }),
    'host-1',
    fresh,
  );
  expect(shown).toMatchObject({ state, ready });
});

test('detects a container that is detached from its original network', () => {
  expect(containerToInstance(fakeContainer(), 'n', fresh).networkAttached).toBe(true);
  expect(containerToInstance(fakeContainer({ networks: {} }), 'n', fresh).networkAttached).toBe(false);
});

test('reports a crash loop after repeated restarts, but not after one', () => {
  expect(containerToInstance(fakeContainer({ status: 'restarting', restarts: 1 }), 'n', fresh)).toMatchObject({
    state: 'starting',
  });
  const looping = containerToInstance(fakeContainer({ status: 'restarting', restarts: 4 }), 'n', fresh);
  expect(looping).toMatchObject({ state: 'crash-looping', restarts: 4 });
});

test("the desired count is the number of containers, or the newest container's label", () => {
  const labelled = fakeContainer({ name: 'worker-2', labels: { 'homeostat.desired': '6' } });
  expect(inventoryOf(fakeContainer(), fakeContainer({ name: 'worker-2' })).workloads?.[0]?.desired).toBe(2);
  expect(inventoryOf(fakeContainer(), labelled).workloads?.[0]?.desired).toBe(6);
});

test('a Compose service is a workload, its one-off containers are separate, and the homeostat label takes precedence', () => {
  const compose = { 'com.docker.compose.project': 'shop', 'com.docker.compose.service': 'worker' };
  const bare = (name: string, labels: Record<string, string>) => {
    const one = fakeContainer({ name, labels });
    return { ...one, Config: { ...one.Config, Labels: labels } };
  };
  const inventory = inventoryOf(
    bare('shop-worker-1', compose),
    bare('shop-worker-run-1', { ...compose, 'com.docker.compose.oneoff': 'True' }),
    bare('shop-worker-2', { ...compose, 'homeostat.workload': 'orders' }),
  );
  expect(inventory.workloads?.map(({ id }) => id)).toEqual(['shop-worker', 'shop-worker-run-1', 'orders']);
});

test('creates one edge per workload and queue', () => {
  const labels = { 'homeostat.consumes-from': 'orders' };
  const edges = inventoryOf(fakeContainer({ labels }), fakeContainer({ name: 'worker-2', labels })).edges ?? [];
  expect(edges.filter(({ kind }) => kind === 'consumes-from')).toEqual([
    {
      kind: 'consumes-from',
      from: { kind: 'workload', id: 'worker' },
      to: { kind: 'queue', id: 'orders' },
      source: 'label',
    },
  ]);
});

test("records each run's exit, and attributes an OOM kill only to its own run", () => {
  const history = containerHistory();
  expect(history.observe(fakeContainer()).exits).toEqual([]);
  history.recordEvent({
    Type: 'container',
    Action: 'oom',
    Actor: { ID: 'worker-1' },
    timeNano: 1e6 * Date.parse('2026-01-05T08:30:00Z'),
  });
  const first = { atMs: Date.parse('2026-01-05T08:30:00Z'), code: 137, reason: 'out-of-memory' };
  expect(history.observe(fakeContainer({ status: 'exited' })).exits).toEqual([first]);
  const again = { startedAt: '2026-01-05T09:00:00Z', finishedAt: '2026-01-05T09:00:02Z' };
  expect(history.observe(fakeContainer({ ...again, finishedAt: '2026-01-05T08:30:00Z' })).exits).toEqual([first]);
  const second = { atMs: Date.parse(again.finishedAt), code: 137, reason: 'exited' };
  expect(history.observe(fakeContainer({ ...again, status: 'restarting' })).exits).toEqual([first, second]);
});

test('treats network events during a stop or start as part of it', () => {
  const history = containerHistory();
  const note = (Type: string, Action: string) => {
    const Actor = Type === 'network' ? { ID: 'net', Attributes: { container: 'worker-1' } } : { ID: 'worker-1' };
    return history.recordEvent({ Type, Action, Actor, timeNano: 1 });
  };
  history.observe(fakeContainer());
  expect(note('network', 'disconnect')).toBe('told');
  note('container', 'die');
  expect(note('network', 'disconnect')).toBe('implied');
  expect(note('network', 'connect')).toBe('implied');
  note('container', 'start');
  expect(note('network', 'disconnect')).toBe('told');
});

test("a node reports its engine's start time if known", () => {
  const nodeOf = (upSinceMs: number | null) =>
    toDockerInventory({ info: { ...info, upSinceMs }, containers: [] }, containerHistory()).nodes![0];
  expect(nodeOf(1_000)).toMatchObject({ upSinceMs: 1_000 });
  expect(nodeOf(null)).not.toHaveProperty('upSinceMs');
});
