import { createServer, type Server as HttpServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { ask, type Server } from '../../../collectors/prometheus/client.ts';
import { lookNow } from '../../../collectors/prometheus/look.ts';
import { rules } from '../../../collectors/prometheus/rules.ts';

const names = { hosts: new Map(), shared: new Set<string>(), pods: new Map() };
const open: HttpServer[] = [];
afterEach(() => {
  for (const server of open.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

/** A server that answers every call in one way. */
async function answering(answer: RequestListener): Promise<Server> {
  const server = createServer(answer);
  open.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/prometheus/`;
  return { url, headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };
}

const says =
  (statusCode: number, body: string, headers = {}): RequestListener =>
  (_request, reply) =>
    reply.writeHead(statusCode, headers).end(body);

const failures: readonly [name: string, answer: RequestListener, why: string, fix: string][] = [
  ['refuses us', says(401, 'Unauthorized'), 'access denied (401)', 'tokenFile'],
  ['sends us elsewhere', says(302, '', { location: 'http://evil/' }), 'redirects to http://evil/', 'url'],
  ['is a web page', says(200, '<html>'), 'not from a Prometheus API (200)', 'url'],
  ['answers null', says(200, 'null'), 'not from a Prometheus API (200)', 'url'],
  [
    'is too busy',
    says(503, '{"status":"error","error":"too many queries"}'),
    'the server returned: too many queries',
    'only',
  ],
  ['answers at length', says(200, ' '.repeat(70_000)), 'larger than 0.0625 MiB', 'only'],
  [
    'breaks off',
    (_request, reply) => {
      reply.writeHead(200, { 'content-length': 100 }).write('{"status":"succ', () => reply.destroy());
    },
    'is unreachable: aborted',
    'start the server',
  ],
];

test.each(failures)('a server that %s is told in a sentence with its remedy', async (_name, answer, why, fix) => {
  const signal = AbortSignal.timeout(10_000);
  const answered = await ask(await answering(answer), { path: 'query', signal, bytesMax: 65_536 });
  expect(answered).toMatchObject({ ok: false, why: expect.stringContaining(why), fix: expect.stringContaining(fix) });
});

test('a server that never answers is given up', async () => {
  const asked = await ask(await answering(() => {}), { path: 'query', signal: AbortSignal.timeout(50), bytesMax: 9 });
  expect(asked).toMatchObject({ ok: false, why: 'the request timed out' });
});

test.each([
  { result: 7 },
  { result: [null] },
  { result: [{ metric: { a: 1 }, values: [] }] },
  { result: [{ metric: {}, values: [7] }] },
])('an answer of another shape holds no series: %j', async (data) => {
  const server = await answering(says(200, JSON.stringify({ status: 'success', data })));
  const look = await lookNow({ server, only: {} }, rules[0]!, names, AbortSignal.timeout(10_000));
  expect(look).toMatchObject({ ok: false, why: 'the response contains no series' });
});

test('headers, path and query arrive; a file that is not there is named', async () => {
  const server = await answering((request, reply) => {
    const { url, headers } = request;
    reply.end(JSON.stringify({ status: 'success', data: [url, headers['x-scope-orgid'], headers.authorization] }));
  });
  const call = { path: 'query', parameters: { query: 'a+b' }, signal: AbortSignal.timeout(10_000), bytesMax: 1_000 };
  const known = { ...server, headers: { 'X-Scope-OrgID': 'shop' }, user: 'maria' };
  expect(await ask(known, call)).toEqual({
    ok: true,
    data: ['/prometheus/api/v1/query?query=a%2Bb', 'shop', `Basic ${btoa('maria:')}`],
  });
  const missing = await ask({ ...server, tokenFile: '/nowhere/token' }, call);
  expect(missing).toMatchObject({ ok: false, why: expect.stringContaining('/nowhere/token') });
});
