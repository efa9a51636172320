import type { ContainerInspectInfo } from 'dockerode';
import { expect, test } from 'vitest';
import { generationOf, toInstance } from '../../../engines/docker/container.ts';
import { containerHistory } from '../../../engines/docker/history.ts';
import { toInventory } from '../../../engines/docker/inventory.ts';
import { container } from './container.ts';

const fresh = { exits: [] };
const info = { name: 'host-1', cpuCores: 2, memoryBytes: 1e9, labels: {}, upSinceMs: null };
const inventoryOf = (...containers: ContainerInspectInfo[]) => toInventory({ info, containers }, containerHistory());

test('keeps the generation over a restart and moves it with the limits and with every new container', () => {
  const before = generationOf(container());
  expect(generationOf(container({ startedAt: '2026-01-05T09:00:00Z', status: 'exited' }))).toBe(before);
  expect(generationOf(container({ memory: 1e8 }))).not.toBe(before);
  expect(generationOf(container({ id: 'other' }))).not.toBe(before);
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
  const shown = toInstance(container({ status, ...(health === undefined ? {} : { health }) }), 'host-1', fresh);
  expect(shown).toMatchObject({ state, ready });
});

test('misses the network that the container was created with', () => {
  expect(toInstance(container(), 'n', fresh).networkAttached).toBe(true);
  expect(toInstance(container({ networks: {} }), 'n', fresh).networkAttached).toBe(false);
});

test('calls a container that the engine starts again and again crash-looping, not the one that it starts once', () => {
  expect(toInstance(container({ status: 'restarting', restarts: 1 }), 'n', fresh)).toMatchObject({ state: 'starting' });
  const looping = toInstance(container({ status: 'restarting', restarts: 4 }), 'n', fresh);
  expect(looping).toMatchObject({ state: 'crash-looping', restarts: 4 });
});

test('wants as many instances as exist, or as the newest container says', () => {
  const said = container({ name: 'worker-2', labels: { 'homeostat.desired': '6' } });
  expect(inventoryOf(container(), container({ name: 'worker-2' })).workloads?.[0]?.desired).toBe(2);
  expect(inventoryOf(container(), said).workloads?.[0]?.desired).toBe(6);
});

test('a service of Compose is a workload, what it has started once is not, and the own label goes before', () => {
  const compose = { 'com.docker.compose.project': 'shop', 'com.docker.compose.service': 'worker' };
  const bare = (name: string, labels: Record<string, string>) => {
    const one = container({ name, labels });
    return { ...one, Config: { ...one.Config, Labels: labels } };
  };
  const inventory = inventoryOf(
    bare('shop-worker-1', compose),
    bare('shop-worker-run-1', { ...compose, 'com.docker.compose.oneoff': 'True' }),
    bare('shop-worker-2', { ...compose, 'homeostat.workload': 'orders' }),
  );
  expect(inventory.workloads?.map(({ id }) => id)).toEqual(['shop-worker', 'shop-worker-run-1', 'orders']);
});

test('draws the edges to queues once per workload', () => {
  const labels = { 'homeostat.consumes-from': 'orders' };
  const edges = inventoryOf(container({ labels }), container({ name: 'worker-2', labels })).edges ?? [];
  expect(edges.filter(({ kind }) => kind === 'consumes-from')).toEqual([
    { kind: 'consumes-from', from: { kind: 'workload', id: 'worker' }, to: { kind: 'queue', id: 'orders' } },
  ]);
});

test('remembers how each run ended, and blames the lack of memory of one run on no other', () => {
  const history = containerHistory();
  expect(history.see(container()).exits).toEqual([]);
  history.note({ Type: 'container', Action: 'oom', Actor: { ID: 'worker-1' }, timeNano: 1 });
  const first = { atMs: Date.parse('2026-01-05T08:30:00Z'), code: 137, reason: 'out-of-memory' };
  expect(history.see(container({ status: 'exited' })).exits).toEqual([first]);
  const again = { startedAt: '2026-01-05T09:00:00Z', finishedAt: '2026-01-05T09:00:02Z' };
  expect(history.see(container({ ...again, finishedAt: '2026-01-05T08:30:00Z' })).exits).toEqual([first]);
  const second = { atMs: Date.parse(again.finishedAt), code: 137, reason: 'exited' };
  expect(history.see(container({ ...again, status: 'restarting' })).exits).toEqual([first, second]);
});

test('takes the network events of a stop and a start for a part of them', () => {
  const history = containerHistory();
  const note = (Type: string, Action: string) => {
    const Actor = Type === 'network' ? { ID: 'net', Attributes: { container: 'worker-1' } } : { ID: 'worker-1' };
    return history.note({ Type, Action, Actor, timeNano: 1 });
  };
  history.see(container());
  expect(note('network', 'disconnect')).toBe('told');
  note('container', 'die');
  expect(note('network', 'disconnect')).toBe('implied');
  expect(note('network', 'connect')).toBe('implied');
  note('container', 'start');
  expect(note('network', 'disconnect')).toBe('told');
});

test('a node says since when its engine has run, where that is known', () => {
  const nodeOf = (upSinceMs: number | null) =>
    toInventory({ info: { ...info, upSinceMs }, containers: [] }, containerHistory()).nodes![0];
  expect(nodeOf(1_000)).toMatchObject({ upSinceMs: 1_000 });
  expect(nodeOf(null)).not.toHaveProperty('upSinceMs');
});
