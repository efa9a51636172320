import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { lightFetch } from '../../net/light-fetch.ts';

let aborter: AbortController;
const servers: Record<string, RequestListener> = {
  echoes: (request, response) => request.pipe(response),
  refuses: (_, response) => response.writeHead(403).end('no'),
  redirects: (_, response) => response.writeHead(307, { location: '/other' }).end(),
  'hangs up': (request) => request.socket.end(),
  'hangs up within the body': (request, response) => response.write('half', () => request.socket.end()),
  'is too slow': () => aborter.abort(new Error('too slow')),
};

test.each(Object.entries(servers))('the result is that of fetch if the server %s', async (_, listener) => {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const resultOf = (send: typeof lightFetch) => {
    aborter = new AbortController();
    const request = { method: 'POST', headers: {}, body: '한글', signal: aborter.signal };
    return send(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, request)
      .then(async (response) => [response.ok, response.status, await response.text()])
      .catch((error) => (error.cause ?? error).message);
  };
  const expected = await resultOf((url, request) => fetch(url, { ...request, redirect: 'error' }));
  expect(await resultOf(lightFetch)).toEqual(expected);
});
