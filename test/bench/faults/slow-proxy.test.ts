import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { seededDelays, serveSlowly } from '../../../bench/faults/slow-proxy.ts';

test('each call waits 5 to 30 s, the same for the same seed', async () => {
  const totalsOf = (seed: number) => {
    const calls = Array.from(
      { length: 200 },
      seededDelays(seed, async (ms) => ms),
    );
    return Promise.all(calls.map(async (call) => Number(await call.request()) + Number(await call.answer())));
  };
  const totals = await totalsOf(1);
  expect([Math.floor(Math.min(...totals) / 1_000), Math.ceil(Math.max(...totals) / 1_000)]).toEqual([5, 30]);
  expect(await totalsOf(1)).toEqual(totals);
  expect(await totalsOf(2)).not.toEqual(totals);
});

test('the proxy waits before and after the engine, and changes nothing', async () => {
  const [host, order] = ['127.0.0.1', [] as string[]];
  await using engine = createServer((asked, answer) => {
    order.push(`${asked.method} ${asked.url}`);
    asked.pipe(answer.writeHead(201));
  });
  await once(engine.listen(0, host), 'listening');
  const { port } = engine.address() as AddressInfo;
  const server = createServer();
  const delays = seededDelays(1, async () => order.push('wait'));
  using _proxy = await serveSlowly(server, { host, port: 0 }, (options) => request({ ...options, host, port }), delays);
  const response = await fetch(`http://${host}:${(server.address() as AddressInfo).port}/a?b`, {
    method: 'POST',
    body: 'c',
  });
  expect([response.status, await response.text(), order]).toEqual([201, 'c', ['wait', 'POST /a?b', 'wait']]);
});
