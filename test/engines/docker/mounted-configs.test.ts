import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import type { ContainerInspectInfo } from 'dockerode';
import { expect, test } from 'vitest';
import { redactText } from '../../../agent/knowledge/redact.ts';
import { mountedConfigPaths } from '../../../engines/docker/config-paths.ts';
import { MountedConfigs } from '../../../engines/docker/mounted-configs.ts';
import { containerEdges } from '../../../engines/docker/services.ts';
import { type ContainerOptions, composeContainer } from './container.ts';

const mounting = (paths: readonly string[], options: ContainerOptions = {}) =>
  ({
    ...composeContainer('proxy', options),
    Mounts: paths.map((path) => ({ Type: 'bind', Source: import.meta.filename, Destination: path })),
  }) as ContainerInspectInfo;

function archiveOf(files: Readonly<Record<string, string>>): Readable {
  const blocks = Object.entries(files).flatMap(([name, text]) => {
    const [header, content] = [Buffer.alloc(512), Buffer.alloc(Math.ceil(text.length / 512) * 512)];
    header.write(name);
    header.write(text.length.toString(8).padStart(11, '0'), 124);
    header.write('0', 156);
    content.write(text);
    return [header, content];
  });
  return Readable.from([...blocks, Buffer.alloc(1_024)]);
}

function engine(proxy: ContainerInspectInfo, answer: () => Readable) {
  const asked: string[] = [];
  const getArchive = async ({ path }: { path: string }) => {
    asked.push(path);
    return answer();
  };
  const configs = new MountedConfigs(async () => ({ getContainer: () => ({ getArchive }) }) as unknown as Docker, {
    nowMs: () => Date.parse(proxy.State.StartedAt),
  });
  const containers = [proxy, composeContainer('api'), composeContainer('db')];
  const poll = async (signal = new AbortController().signal) => {
    await configs.read(containers, 4, signal);
    return containerEdges(containers, (one) => configs.hostDigestsOf(one)).map(({ kind, to }) => `${kind} ${to.id}`);
  };
  return { asked, configs, poll };
}

const nginx = mounting(['/etc/nginx/nginx.conf']);

test('a mounted file is read once, gives an edge, and leaves only digests', async () => {
  const { asked, configs, poll } = engine(nginx, () => archiveOf({ 'nginx.conf': 'proxy_pass http://api:8000;' }));
  await poll();
  expect(await poll()).toEqual(['connects-to shop-api']);
  expect(asked).toEqual(['/etc/nginx/nginx.conf']);
  expect(configs.hostDigestsOf(nginx)).toEqual([expect.stringMatching(/^[0-9a-f]{8}$/)]);
  configs.retainOnly([]);
  expect(configs.hostDigestsOf(nginx)).toEqual([]);
});

test.each([
  ['a source that exists', import.meta.filename, [], 1],
  ['a deleted source', '/srv/gone.conf', [], 0],
  ['an unseen source that Docker never creates', '/srv/gone.conf', [{}], 1],
  ['an unseen source that Docker would create', '/srv/gone.conf', [{ BindOptions: { CreateMountpoint: true } }], 0],
])('a container that has just started, with %s, is read as often as is safe', async (_, Source, declared, reads) => {
  const Target = '/etc/nginx/nginx.conf';
  const container = mounting([Target], { hostConfig: { Mounts: declared.map((more) => ({ Target, ...more })) } });
  const Mounts = container.Mounts.map((mount) => ({ ...mount, Source }));
  const { asked, poll } = engine({ ...container, Mounts }, () => archiveOf({}));
  await poll();
  expect(asked).toHaveLength(reads);
});

test('of a conf.d, only small text files of configuration count', async () => {
  const files = { 'a.key': 'db:80', 'b.conf': '\0 db:80', 'c.conf': 'api:80', 'd.conf': 'db:80\n'.repeat(50_000) };
  expect(await engine(mounting(['/etc/nginx/conf.d']), () => archiveOf(files)).poll()).toEqual([
    'connects-to shop-api',
  ]);
});

test('secrets, sockets and the unnamed files of a directory are not among the files that a container uses', () => {
  const paths = [
    '/run/secrets/db.yaml',
    '/root/.docker/config.json',
    '/run/docker.sock',
    '/tls.key',
    '/data',
    '/etc/x',
  ];
  const config = { Cmd: ['--config=/etc/x/own.yml', '/etc/x/../y.yml', '/in-image.yml'], Env: ['C=/data/app.cfg'] };
  expect(mountedConfigPaths(mounting(paths, { config }))).toEqual(['/data/app.cfg', '/etc/x/own.yml']);
});

test('reads are limited per poll and per container, and a stopped container is not read', async () => {
  const paths = Array.from({ length: 20 }, (_, i) => `/etc/${i}.conf`);
  const { asked, poll } = engine(mounting(paths), () => archiveOf({}));
  for (const count of [4, 8, 8]) {
    await poll();
    expect(asked).toHaveLength(count);
  }
  const stopped = engine(mounting(paths, { status: 'exited' }), () => archiveOf({}));
  await stopped.poll();
  expect(stopped.asked).toEqual([]);
});

test.each([
  [{ statusCode: 403 }, 1],
  [{}, 3],
])('a read that fails with %j costs only the edges, after %i attempts', async (failure, attempts) => {
  const { asked, poll } = engine(nginx, () => {
    throw Object.assign(new Error('failed'), failure);
  });
  for (let i = 0; i < 5; i++) expect(await poll()).toEqual([]);
  expect(asked).toHaveLength(attempts);
});

test('a stream that hangs ends with the deadline', async () => {
  const deadline = new AbortController();
  const { poll } = engine(nginx, () => new Readable({ read: () => deadline.abort() }));
  expect(await poll(deadline.signal)).toEqual([]);
});

test('a password in a mounted file is masked wherever it is printed, and the other values are not', async () => {
  const files = { 'app.yaml': 'db:\n  pool: primary-pool7\n  password: mounted-phrase7\n' };
  await engine(mounting(['/etc/app.yaml']), () => archiveOf(files)).poll();
  expect(redactText('primary-pool7 refused mounted-phrase7')).toBe('primary-pool7 refused [secret]');
});

test('a mounted .env file gives its secrets to the redactor, and no edge', async () => {
  const files = { '.env': 'export SMTP_PASSWORD="Dot9Known pw" # mail\nAPI=http://api:8000\n' };
  expect(await engine(mounting(['/app/.env']), () => archiveOf(files)).poll()).toEqual([]);
  expect(redactText('cannot use Dot9Known pw here')).toBe('cannot use [secret] here');
});
