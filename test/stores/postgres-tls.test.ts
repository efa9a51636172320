import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { openPostgresDatabase } from '../../stores/postgres/database.ts';
import { postgresTlsAttempts, postgresTlsOptions } from '../../stores/postgres/tls.ts';

test.each([
  ['db.example.org', '', 'verified'],
  ['10.0.0.7', '', 'verified'],
  ['127.0.0.1.example.org', '', 'verified'],
  ['db.example.org', 'ssl=true', 'verified'],
  ['db.example.org', 'sslmode=require', 'encrypted'],
  ['db.example.org', 'sslmode=prefer', 'may be plain'],
  ['localhost', '', 'may be plain'],
  ['127.0.0.1', '', 'may be plain'],
  ['::1', '', 'may be plain'],
  ['/var/run/postgresql', '', 'may be plain'],
])('the connection to %s with "%s" is %s', (host, query, expected) => {
  const parameters = new Map(new URLSearchParams(query));
  const { rejectUnauthorized, checkServerIdentity } = postgresTlsOptions(parameters, host);
  const withTls = rejectUnauthorized && checkServerIdentity === undefined ? 'verified' : 'encrypted';
  expect(postgresTlsAttempts(parameters, host).includes(false) ? 'may be plain' : withTls).toBe(expected);
});

test('a server without TLS is refused with the next step', async () => {
  // `N` is PostgreSQL's answer that it has no TLS.
  const server = createServer((socket) => socket.once('data', () => socket.end('N'))).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `postgres://agent@127.0.0.1:${(server.address() as AddressInfo).port}/db?sslmode=verify-full`;
  const database = openPostgresDatabase({ url, passwordFile: null });
  onTestFinished(() => database.close().then(() => void server.close()));
  await expect(database.query('SELECT 1')).rejects.toThrow(/^STORE_REFUSED.*sslrootcert=FILE.*sslmode=prefer/);
});
