import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { createLazyDockerClient } from '../../../engines/docker/client.ts';
import { processesOfContainer } from '../../../engines/docker/container-processes.ts';
import { runInContainer } from '../../../engines/shared/run-in-container.ts';

test.each([
  [1, { end: 'exited', code: 3 }],
  [2, { end: 'lost' }],
])('a command whose exit code is asked for on %i closed connections ends as %o', async (closings, expected) => {
  const paths: string[] = [];
  await using engine = createServer(({ url = '', socket }, response) => {
    paths.push(url);
    if (url.endsWith('/json') && paths.filter((path) => path === url).length <= closings) socket.destroy();
    else response.end(url.includes('/start') ? '' : JSON.stringify({ Id: 'e1', Running: false, ExitCode: 3 }));
  });
  await once(engine.listen(0, '127.0.0.1'), 'listening');
  const docker = await createLazyDockerClient({ host: '127.0.0.1', port: (engine.address() as AddressInfo).port })();
  const command = { exec: ['true'], timeoutMs: 60_000, bytesMax: 1_000 };
  const run = await runInContainer(
    processesOfContainer(docker.getContainer('c1')),
    command,
    new AbortController().signal,
  );
  expect(run).toMatchObject(expected);
  expect(paths.filter((path) => path.includes('/start'))).toHaveLength(1);
});
