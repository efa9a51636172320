import { Readable } from 'node:stream';
import { expect, test, vi } from 'vitest';
import type { LazyDockerClient } from '../../../engines/docker/client.ts';
import { containerLogStreams } from '../../../engines/docker/log-streams.ts';
import type { LogLine } from '../../../model/observation.ts';

test('a container that failed between two polls is read once, and one that failed before the first is not', async () => {
  const logs = async () => Readable.from(['2026-03-03T10:00:00.000000000Z syntax error\n']);
  const docker = vi.fn(async () => ({ getContainer: () => ({ logs }) }));
  const emitted = Promise.withResolvers<readonly LogLine[]>();
  const time = { clock: { nowMs: () => 0 }, timer: { setAt: () => () => {} } };
  const streams = containerLogStreams(docker as unknown as LazyDockerClient, time, emitted.resolve, {});
  const poll = (exitedAt: string) => streams.follow([{ containerId: 'c', instanceId: 'db-1', tty: true, exitedAt }]);
  poll('09:00');
  poll('09:00');
  expect(docker).not.toHaveBeenCalled();
  poll('10:00');
  expect(await emitted.promise).toMatchObject([{ text: 'syntax error' }]);
  poll('10:00');
  streams.end();
  expect(docker).toHaveBeenCalledOnce();
});
