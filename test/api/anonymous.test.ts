import { afterAll, beforeAll, expect, test } from 'vitest';
import { apiEndpoints } from '../../api/endpoints.ts';
import type { ApiToken } from '../../api/tokens.ts';
import { recordedChange } from '../agent/recorded-change.ts';
import { inventory } from '../views/records.ts';
import { type ServedApi, serveApi } from './fixture.ts';

const tokenWith = (scope: 'read' | 'logs'): ApiToken => ({ id: scope, scopes: [scope], secret: scope.repeat(8) });
const headersOf = (scope: 'read' | 'logs') => ({ authorization: `Bearer ${tokenWith(scope).secret}` });

const logLine = 'order 4711 failed';

let api: ServedApi;
beforeAll(async () => {
  api = await serveApi({ tokens: [tokenWith('read'), tokenWith('logs')] });
  const lines = [{ entity: 'worker-3', atMs: 0, isError: true, text: logLine }];
  api.agent.newLogLines = (_, reader) => (reader.mayRead(null) ? lines : []);
  api.agent.setInventory({ ...inventory, recordedChanges: [recordedChange('worker')] });
});
afterAll(() => api.close());

/** The event stream never ends, and the metrics of the process differ between two requests. */
const reads = Object.values(apiEndpoints).filter(
  ({ method, path }) => method === 'get' && path !== '/v1/events' && path !== '/metrics',
);

/** These suggest commands, and leave out those that a token may not run. A caller without one may well have one. */
const withCommands = ['/v1/status', '/v1/status.txt', '/v1/incidents/:id', '/v1/decisions/:id', '/v1/approvals'];

test.each(reads)('a caller without a token gets no more of $path than the scope read', async ({ path, scope }) => {
  const url = path.replace(':id', path.includes('incidents') ? 'INC-0001' : 'D-1');
  const [anonymous, reader] = [await api.get(url), await api.get(url, headersOf('read'))];
  const text = await anonymous.text();
  expect(text).not.toContain(logLine);
  if (scope !== 'read') expect([anonymous.status, reader.status]).toEqual([401, 403]);
  else if (!withCommands.includes(path)) expect(text).toBe(await reader.text());
});

test('the log lines of an incident need the scope logs', async () => {
  expect(await (await api.get('/v1/incidents/INC-0001', headersOf('logs'))).text()).toContain(logLine);
});

test('the values of a change need the scope logs', async () => {
  expect(await (await api.get('/v1/changes')).text()).not.toContain('8026');
  expect(await (await api.get('/v1/changes', headersOf('logs'))).text()).toContain('8026');
});
