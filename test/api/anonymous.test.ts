import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { apiEndpoints } from '../../api/endpoints.ts';
import type { ApiToken } from '../../api/tokens.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { recordedChange } from '../agent/recorded-change.ts';
import { incident, inventory, startMs } from '../views/records.ts';
import { fakeAgent, type ServedApi, serveApi } from './fixture.ts';

const tokenWith = (scope: 'read' | 'logs' | 'answer'): ApiToken => ({
  id: scope,
  scopes: [scope],
  secret: scope.repeat(8),
});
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

test.each(reads)('a caller without a token gets no more of $path than the scope read', async ({ path, scope }) => {
  const url = path.replace(':id', path.includes('incidents') ? 'INC-0001' : 'D-1');
  const [anonymous, reader] = [await api.get(url), await api.get(url, headersOf('read'))];
  const text = await anonymous.text();
  expect(text).not.toContain(logLine);
  if (scope !== 'read') expect([anonymous.status, reader.status]).toEqual([401, 403]);
  else expect(text).toBe(await reader.text());
});

test('the log lines of an incident need the scope logs', async () => {
  expect(await (await api.get('/v1/incidents/INC-0001', headersOf('logs'))).text()).toContain(logLine);
});

test('the values of a change need the scope logs', async () => {
  expect(await (await api.get('/v1/changes')).text()).not.toContain('8026');
  expect(await (await api.get('/v1/changes', headersOf('logs'))).text()).toContain('8026');
});

test('only a caller who may approve is offered the command', async () => {
  const withToken = { authorization: `Bearer ${tokenWith('answer').secret}` };
  api.writeTokens((['read', 'logs', 'answer'] as const).map(tokenWith));
  expect(await (await api.get('/v1/status.txt')).text()).not.toContain('homeostat approve');
  expect(await (await api.get('/v1/status.txt', withToken)).text()).toContain('homeostat approve');
});

test.each([
  '/v1/status',
  '/v1/status.txt',
  '/v1/incidents/INC-0001',
  '/v1/changes',
  '/v1/look?tool=changes',
  '/v1/events?from=1',
  '/v1/events?from=1&backlog=1',
  '/stories/INC-0001',
])('the values of a reported change need the scope logs in %s', async (path) => {
  const agent = fakeAgent();
  const reported = { id: 'ci 1', source: 'ci', kind: 'flag', from: 'quota-small', to: 'quota-large' } as const;
  const unknown = { by: null, commit: null, link: null };
  agent.append(
    {
      ...reported,
      ...unknown,
      type: 'change',
      atMs: startMs - 9_000,
      entity: incident.entity,
      what: verbatimStatement('new quota'),
      trust: 'pushed',
    },
    {
      type: 'context',
      incidentId: incident.id,
      atMs: startMs,
      changes: [{ id: reported.id, nearness: 'here' }],
      alertIds: [],
      lossSinceMs: null,
      silence: null,
    },
  );
  const served = await serveApi({ agent, tokens: [tokenWith('read'), tokenWith('logs')] });
  onTestFinished(served.close);
  const textFor = async (headers = {}) => {
    let text = '';
    // The event stream never ends.
    for await (const chunk of (await served.get(path, headers)).body?.pipeThrough(new TextDecoderStream()) ?? []) {
      text += chunk;
      if (/new quota.*\nid: /s.test(text)) break;
    }
    return text;
  };
  expect(await textFor(headersOf('logs'))).toContain('quota-large');
  for (const text of [await textFor(), await textFor(headersOf('read'))])
    expect([text.includes('new quota'), /quota-(small|large)/.test(text)]).toEqual([true, false]);
});
