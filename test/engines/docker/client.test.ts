import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { createLazyDockerClient } from '../../../engines/docker/client.ts';

const folder = mkdtempSync(join(tmpdir(), 'homeostat-engine-'));
const servers: Server[] = [];
afterEach(() => {
  vi.unstubAllEnvs();
  for (const server of servers) server.close();
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Starts a fake engine that responds only with its name. */
async function engine(name: string, at: string | number): Promise<Server> {
  const server = createServer((_request, response) => response.end(JSON.stringify({ Name: name })));
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(at as number, resolve));
  return server;
}

test('uses the configured socket and ignores DOCKER_HOST', async () => {
  const socketPath = join(folder, 'docker.sock');
  await engine('configured', socketPath);
  const { port } = (await engine('of somebody else', 0)).address() as AddressInfo;
  vi.stubEnv('DOCKER_HOST', `tcp://127.0.0.1:${port}`);
  const docker = await createLazyDockerClient({ socketPath })();
  expect(await docker.info()).toMatchObject({ Name: 'configured' });
});

test.each([
  ['Docker 29', { ApiVersion: '1.52', MinAPIVersion: '1.44' }, '/v1.51'],
  ['Docker 20.10', { ApiVersion: '1.41', MinAPIVersion: '1.12' }, ''],
  ['an engine that has dropped API 1.51', { ApiVersion: '1.60', MinAPIVersion: '1.52' }, ''],
  ['a proxy that denies the version', null, ''],
])(
  'on %s, containers are read and created through the API that best keeps a MAC address',
  async (_, version, prefix) => {
    const paths: string[] = [];
    const server = createServer(({ url = '' }, response) => {
      paths.push(url.replace(/\?.*/, ''));
      response.writeHead(url === '/version' && version === null ? 403 : 200);
      response.end(JSON.stringify(url === '/version' ? (version ?? {}) : { Id: 'web' }));
    });
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const docker = await createLazyDockerClient({ host: '127.0.0.1', port: (server.address() as AddressInfo).port })();
    await docker.getContainer('web').inspect();
    await docker.createContainer({ name: 'web' });
    await docker.info();
    expect(paths).toEqual(['/version', `${prefix}/containers/web/json`, `${prefix}/containers/create`, '/info']);
  },
);

test('the environment of a new container travels in the body, and not in the URL', async () => {
  const received: [url: string, body: string][] = [];
  const server = createServer(async (request, response) => {
    received.push([request.url ?? '', await text(request)]);
    response.end('{"Id":"web"}');
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const docker = await createLazyDockerClient({ host: '127.0.0.1', port: (server.address() as AddressInfo).port })();
  const settings = { Image: 'web:2', Env: ['DATABASE_URL=postgres://app:hunter22@db'] };
  await docker.createContainer({ ...settings, name: 'web', abortSignal: new AbortController().signal });
  expect(received.at(-1)).toEqual(['/containers/create?name=web', JSON.stringify(settings)]);
});
