import type { ContainerInspectInfo } from 'dockerode';
import { expect, test } from 'vitest';
import { DockerChangeHistory } from '../../../engines/docker/changes/change-history.ts';
import { containerWorkloadIdOf } from '../../../engines/docker/container.ts';
import type { Workload } from '../../../model/inventory.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';
import { type ContainerOptions, composeContainer } from './container.ts';

const startMs = Date.parse('2026-01-05T09:00:00Z');
const host = { cpuCores: 4, memoryBytes: 2 ** 33 };

const web = (options: ContainerOptions = {}, Mounts: object[] = []) =>
  ({ ...composeContainer('web', options), Image: 'sha256:1', Mounts }) as ContainerInspectInfo;
const deployed = (afterS: number, Env: string[], options: ContainerOptions = {}) =>
  web({ id: `at-${afterS}`, created: new Date(startMs + afterS * 1_000).toISOString(), config: { Env }, ...options });

function watch(first: ContainerInspectInfo[], mayRecreate = true) {
  const written = ['null'];
  const store = {
    read: () => JSON.parse(written.at(-1)!),
    write: (value: unknown) => written.push(JSON.stringify(value)),
  };
  const state = { history: new DockerChangeHistory(store, mayRecreate) };
  const see = (afterS: number, ...containers: ContainerInspectInfo[]) => {
    const workloads = [...Map.groupBy(containers, containerWorkloadIdOf)].map(
      ([id, own]) => ({ id, desired: own.length }) as Workload,
    );
    state.history.recordSnapshot(containers, workloads, host, startMs + afterS * 1_000);
    return renderForDisplay(state.history.list());
  };
  expect(see(0, ...first)).toEqual([]);
  return { see, state, restart: () => Object.assign(state, { history: new DockerChangeHistory(store, mayRecreate) }) };
}

test('a new limit is undone in place, and a limit of the whole host counts as none', () => {
  const { see } = watch([web()]);
  expect(see(60, web({ hostConfig: { NanoCpus: 1e7 } }))).toMatchObject([
    {
      by: 'docker update',
      traits: ['takes-away'],
      fields: [{ path: 'cpus', before: null, after: '0.01' }],
      undo: { rolledIds: [] },
    },
  ]);
  expect(see(90, web({ hostConfig: { NanoCpus: 4e9 } }))).toMatchObject([
    { traits: ['adds', 'takes-back'] },
    { ended: { how: 'taken-back' } },
  ]);
});

test('replicas that are deployed one by one are one change, which names the setting and its source', () => {
  const replica = (number: number, afterS: number, port: number) =>
    deployed(afterS, [`MAILER_URL=http://user:hunter2@mailer:${port}`], { name: `shop-web-${number}` });
  const { see } = watch([replica(1, -900, 8025), replica(2, -899, 8025)]);
  see(60, replica(2, -899, 8025), replica(1, 60, 8026));
  see(62, replica(1, 60, 8026));
  const changes = see(64, replica(1, 60, 8026), replica(2, 64, 8026));
  expect(changes).toMatchObject([
    {
      fields: [{ path: 'environment.MAILER_URL' }],
      undo: { rolledIds: ['shop-web'], source: { field: 'services.web.environment.MAILER_URL' } },
    },
  ]);
  expect(JSON.stringify(changes)).toMatch(/8025.*8026/);
  expect(JSON.stringify(changes)).not.toContain('hunter2');
});

test('the history survives a restart, and has what changed meanwhile', () => {
  const { see, restart } = watch([deployed(-900, [])]);
  see(60, deployed(60, ['A=1']));
  restart();
  expect(see(600, deployed(300, ['A=1', 'B=2']))).toMatchObject([
    { atMs: startMs + 300_000, fields: [{ path: 'environment.B' }] },
    { fields: [{ path: 'environment.A', before: null }] },
  ]);
  expect(see(2 * 86_400, deployed(300, ['A=1', 'B=2']))).toEqual([]);
});

test('a deletion is recorded once it has lasted, and is taken back by the return of the service', () => {
  const { see } = watch([web()]);
  expect(see(60)).toEqual([]);
  expect(see(75)).toMatchObject([{ verb: 'deleted', atMs: startMs + 60_000, entity: { kind: 'resource' }, undo: {} }]);
  expect(see(90, deployed(90, [])).at(-1)).toMatchObject({ ended: { how: 'taken-back' } });
});

test('what follows a write of the agent is its own', () => {
  const { see, state } = watch([web()]);
  state.history.noteOwn('limits', 'shop-web', startMs + 58_000)(startMs + 200_000);
  expect(see(320, web({ memory: 2 ** 28 }))).toMatchObject([
    { isOwn: true, whyNot: expect.stringContaining('outstanding ls') },
  ]);
  expect(see(400, web({ memory: 2 ** 27 }))[0]).toMatchObject({ by: 'docker update' });
});

test('a mounted file that differs at a later start is explained, and not undone', () => {
  const { see, state } = watch([web()]);
  const file = { source: '/srv/nginx.conf', contentDigest: '', writtenAtMs: startMs + 30_000 };
  const read = { container: web(), folder: null, startedAtMs: startMs + 600_000, nowMs: startMs + 601_000 };
  for (const digest of ['a', 'a', 'b']) state.history.recordFiles({ ...read, files: [{ ...file, digest }] });
  expect(see(601, web())).toMatchObject([
    {
      atMs: file.writtenAtMs,
      loads: [{ atMs: read.startedAtMs }],
      whyNot: expect.stringContaining('restore /srv/nginx.conf'),
    },
  ]);
});

test.each([
  ['a password', deployed(60, ['DB_PASSWORD=second']), true, 'credential'],
  [
    'a volume',
    { ...deployed(60, ['DB_PASSWORD=first']), Mounts: [{ Type: 'volume', Name: 'data', Destination: '/d' }] },
    true,
    'volumes',
  ],
  ['a setting, without `rollback`,', deployed(60, ['DB_PASSWORD=first', 'A=1']), false, 'rollback: true'],
])('the change of %s is not undone', (_, after, mayRecreate, why) => {
  const changes = watch([deployed(-900, ['DB_PASSWORD=first'])], mayRecreate).see(60, after as ContainerInspectInfo);
  expect(changes).toMatchObject([{ whyNot: expect.stringContaining(why) }]);
  expect(JSON.stringify(changes)).not.toMatch(/first|second/);
});

test.each<ContainerOptions>([{ hostConfig: { ReadonlyRootfs: true } }, { config: { Env: ['SSL_MODE=require'] } }])(
  '%j is a protection',
  (options) => {
    expect(watch([deployed(-900, [])]).see(60, deployed(60, [], options))).toMatchObject([
      { protection: expect.any(String) },
    ]);
  },
);

test.each<[string, ContainerOptions]>([
  ['networks.orders-net', { networks: { 'orders-net': { Aliases: ['web', 'api'] } } }],
  ['labels.proxy.port', { labels: { 'proxy.port': '8002' } }],
  ['restart', { hostConfig: { RestartPolicy: { Name: 'always' } } }],
  ['HostConfig.Novel', { hostConfig: { Novel: 1 } }],
  ['config hash', { labels: { 'com.docker.compose.config-hash': 'abc' } }],
])('a difference in %s is a change', (path, options) => {
  expect(watch([deployed(-900, [])]).see(60, deployed(60, [], options))).toMatchObject([{ fields: [{ path }] }]);
});

test.each([
  ['one slow deploy is one set', 200, 190, 1],
  ['two deploys within seconds are two sets', 61, 63, 2],
])('%s', (_, firstStartS, secondCreationS, sets) => {
  const service = (name: string, createdS: number, startedS: number) =>
    deployed(createdS, [`AT=${createdS}`], {
      name,
      labels: { 'homeostat.workload': name },
      startedAt: new Date(startMs + startedS * 1_000).toISOString(),
    });
  const { see } = watch([service('a', -900, -899), service('b', -901, -899)]);
  const changes = see(300, service('a', 60, firstStartS), service('b', secondCreationS, 201));
  expect(changes.map(({ deploy }) => deploy?.name)).toEqual(['Compose project shop', 'Compose project shop']);
  expect(new Set(changes.map(({ setId }) => setId)).size).toBe(sets);
});
