import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import { expect, onTestFinished, test } from 'vitest';
import { DockerChangeHistory } from '../../../engines/docker/changes/change-history.ts';
import { configPlacesOf, sourceOfPath } from '../../../engines/docker/config-paths.ts';
import { containerWorkloadIdOf } from '../../../engines/docker/container.ts';
import { MountedConfigs } from '../../../engines/docker/mounted-configs.ts';
import type { Workload } from '../../../model/inventory.ts';
import { type ContainerOptions, composeContainer } from './container.ts';

const mounting = (service: string, Source: string, Destination: string, options: ContainerOptions = {}) =>
  ({
    ...composeContainer(service, options),
    Id: service,
    Mounts: [{ Type: 'bind', Source, Destination }],
  }) as ContainerInspectInfo;

/** Containers that mount one real folder. The engine's archives come from `tar`. */
async function watch(files: Record<string, string>, containersOf: (folder: string) => ContainerInspectInfo[]) {
  const folder = mkdtempSync(join(tmpdir(), 'mounted-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const write = (name: string, text: string) => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  };
  for (const [name, text] of Object.entries(files)) write(name, text);
  const containers = containersOf(folder);
  const asked: string[] = [];
  const getContainer = (id: string) => ({
    async getArchive({ path }: { path: string }) {
      asked.push(path);
      const { source } = sourceOfPath(containers.find(({ Id }) => Id === id)!, path);
      return Readable.from([execFileSync('tar', ['-c', '-C', dirname(source), basename(source)])]);
    },
  });
  const clock = { atMs: Date.now(), nowMs: () => clock.atMs };
  const history = new DockerChangeHistory(null, false);
  const workloads = containers.map((one) => ({ id: containerWorkloadIdOf(one), desired: 1 }) as Workload);
  for (const { State } of containers) State.StartedAt = new Date(clock.atMs - 60_000).toISOString();
  history.recordSnapshot(containers, workloads, { cpuCores: 1, memoryBytes: 2 ** 30 }, clock.atMs);
  const docker = async () => ({ getContainer }) as unknown as Docker;
  const configs = new MountedConfigs(docker, clock, (read) => history.recordFiles(read));
  const poll = async (afterMs = 6_000) => {
    clock.atMs += afterMs;
    await configs.read(containers, 100, new AbortController().signal);
    return history.list();
  };
  await poll();
  return { folder, write, containers, asked, history, clock, configs, poll };
}

const both = (folder: string) => ['api', 'worker'].map((name) => mounting(name, folder, '/etc/app'));

test('an edit in a folder that nothing names is one change for all that mount it, without a restart', async () => {
  const { folder, write, poll, containers, clock, configs } = await watch({ 'app.conf': 'host=db:5432\n' }, both);
  expect(await poll()).toEqual([]);
  write('app.conf', 'host=db:15432\n');
  const [change, ...others] = await poll();
  expect(others).toEqual([]);
  expect(change).toMatchObject({
    verb: 'updated',
    object: { kind: 'File', name: `${folder}/app.conf` },
    workloadIds: ['shop-api', 'shop-worker'],
    loads: [],
  });
  expect(JSON.stringify(change)).not.toContain('5432');
  expect(configs.hostDigestsOf(containers[0]!)).toEqual([]);
  containers[1]!.State.StartedAt = new Date(clock.atMs + 1_000).toISOString();
  expect(await poll(20_000)).toMatchObject([{ loads: [{ workloadId: 'shop-worker' }] }]);
});

test('at rest the engine is not asked again, and never for keys, links or data', async () => {
  const files = { 'app.conf': 'a=1', 'hooks/end.sh': 'true', 'tls.key': 'k', 'db-password.conf': 'p', 'app.log': '' };
  const { folder, asked, poll } = await watch(files, (source) => [mounting('api', source, '/etc/app')]);
  symlinkSync(import.meta.filename, join(folder, 'link.conf'));
  for (let round = 0; round < 50; round++) await poll();
  expect(asked).toEqual(['/etc/app/app.conf', '/etc/app/hooks/end.sh']);
});

test('files that are added or removed are changes, also while the container is down', async () => {
  const { folder, write, poll, containers } = await watch({ 'a.conf': 'a=1' }, both);
  for (const { State } of containers) Object.assign(State, { Status: 'restarting', ExitCode: 78 });
  write('b.conf', 'b=1');
  await poll();
  rmSync(join(folder, 'a.conf'));
  const changes = (await poll()).map(({ verb, object }) => `${verb} ${basename(object.name)}`);
  expect(changes).toEqual(['deleted a.conf', 'created b.conf']);
});

test('the agent’s own edit is recorded as its own, and the same mistake made again takes nothing back', async () => {
  const { write, poll, history, clock } = await watch({ 'app.conf': 'size=20' }, both);
  write('app.conf', 'size=2');
  await poll();
  history.noteOwnFile('size=20', clock.atMs);
  write('app.conf', 'size=20');
  expect(await poll()).toMatchObject([{ isOwn: true }, { by: null, ended: { how: 'taken-back' } }]);
  write('app.conf', 'size=2');
  expect((await poll())[0]).toMatchObject({ by: null, traits: ['setting'] });
});

test('where each container names a file of a shared folder, an edit belongs to the one that names it', async () => {
  const { write, poll } = await watch({ 'api.conf': 'a', 'worker.conf': 'w' }, (folder) =>
    ['api', 'worker'].map((name) => mounting(name, folder, '/conf', { config: { Cmd: [`/conf/${name}.conf`] } })),
  );
  write('worker.conf', 'w2');
  expect(await poll()).toMatchObject([{ workloadIds: ['shop-worker'] }]);
});

test('in a folder of data, only settings at the top count, and a file that keeps changing is given up', async () => {
  const files = { 'state.ini': '0', 'export.json': '0', 'jobs/1.yaml': '0' };
  const { write, poll, history } = await watch(files, (folder) => [mounting('api', folder, '/data')]);
  for (let round = 1; round <= 30; round++) {
    for (const name of Object.keys(files)) write(name, 'x'.repeat(round));
    await poll();
  }
  expect(history.list().map(({ object }) => basename(object.name))).toEqual(Array(9).fill('state.ini'));
});

test.each(['/', '/etc', '/usr', '/proc/1', '/srv/secrets'])('the host’s %s is not searched', (source) => {
  expect(configPlacesOf(mounting('monitor', source, '/host/etc'), [], ['/host/etc/app.conf'])).toEqual([]);
});

test('a path in a log is read only if it is a mounted file of settings', () => {
  const mentioned = [
    '/data/conf/app.ini',
    '/data/users/1.json',
    '/data/../etc/x.conf',
    '/etc/y.conf',
    '/data/token.ini',
  ];
  const places = configPlacesOf(mounting('api', '/srv/app/data', '/data'), [], mentioned);
  expect(places.flatMap(({ kind, path }) => (kind === 'named' ? path : []))).toEqual(['/data/conf/app.ini']);
});
