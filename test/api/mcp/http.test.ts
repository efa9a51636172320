import { request } from 'node:http';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { mcpResultCharsMax, mcpToolResult } from '../../../api/mcp/result.ts';
import type { ApiToken } from '../../../api/tokens.ts';
import { investigationToolNames } from '../../../model/investigation/investigation-tools.ts';
import { type ServedApi, serveApi } from '../fixture.ts';
import { connectMcpOverHttp } from './client.ts';

const secretOf = (id: string) => `${id}-secret-0123456789abcdef`;
const token = (id: string, ...scopes: ApiToken['scopes']): ApiToken => ({ id, scopes, secret: secretOf(id) });
const as = (id: string) => ({ authorization: `Bearer ${secretOf(id)}`, accept: 'application/json, text/event-stream' });
const tokens = [
  token('local', 'admin'),
  token('oncall', 'answer'),
  token('agent', 'logs', 'propose'),
  token('reader', 'read'),
  token('pusher', 'ingest'),
];
const ping = { jsonrpc: '2.0', id: 1, method: 'ping' };
const plan = { incident: 'INC-1', steps: [{ action: 'instance.restart', target: 'worker-3' }] };

let api: ServedApi;
beforeEach(async () => {
  api = await serveApi({ tokens });
});
afterEach(() => api.close());

test.each(['2024-11-05', '2025-03-26', '2025-06-18', '2025-11-25', '2026-07-28'])(
  'a client of revision %s gets the same tools, of which only propose_plan writes',
  async (revision) => {
    const options =
      revision < '2026'
        ? { supportedProtocolVersions: [revision] }
        : { versionNegotiation: { mode: { pin: revision } } };
    await using mcp = await connectMcpOverHttp(api.url, secretOf('agent'), options);
    expect(mcp.client.getNegotiatedProtocolVersion()).toBe(revision);
    const { tools } = await mcp.client.listTools();
    expect(tools.map(({ name }) => name)).toEqual([
      'status',
      'past_incidents',
      'why',
      'brief',
      ...investigationToolNames,
      'moves',
      'check_plan',
      'propose_plan',
    ]);
    expect(tools.filter(({ annotations }) => !annotations?.readOnlyHint).map(({ name }) => name)).toEqual([
      'propose_plan',
    ]);
    expect(await mcp.call('status')).toMatchObject({ clusterId: 'lab', notice: expect.stringContaining('data') });
    expect(mcp.errors).toEqual([]);
  },
);

test.each([
  ['an agent’s token', as('agent'), 200, 'result'],
  ['a token that only reads', as('reader'), 200, 'result'],
  ['no token, even from this machine', { authorization: '' }, 401, 'TOKEN_MISSING'],
  ['an unknown token', as('nobody'), 401, 'TOKEN_UNKNOWN'],
  ['a token that only pushes', as('pusher'), 403, 'SCOPE_MISSING'],
  ['an approver’s token', as('oncall'), 403, 'TOKEN_CAN_APPROVE'],
  ['an administrator’s token', { ...as('local'), 'homeostat-face': 'cli' }, 403, 'TOKEN_CAN_APPROVE'],
  ['a foreign origin', { ...as('agent'), origin: 'https://other.example' }, 403, 'ORIGIN_NOT_ALLOWED'],
  ['another media type', { ...as('agent'), 'content-type': 'text/plain' }, 415, 'NOT_JSON'],
])('POST /mcp with %s', async (_, headers, status, text) => {
  const response = await api.post('/mcp', ping, headers);
  expect([response.status, await response.text()]).toEqual([status, expect.stringContaining(text)]);
});

test('refuses a foreign Host, a large body, broken JSON, and GET', async () => {
  const headers = { ...as('agent'), 'content-type': 'application/json' };
  const status = await new Promise((resolve, reject) => {
    const options = { method: 'POST', headers: { ...headers, host: 'other.example' } };
    request(`${api.url}/mcp`, options, (response) => resolve(response.resume().statusCode))
      .on('error', reject)
      .end(JSON.stringify(ping));
  });
  expect(status).toBe(403);
  expect((await api.post('/mcp', { ...ping, params: { text: 'x'.repeat(70_000) } }, headers)).status).toBe(413);
  const broken = await fetch(`${api.url}/mcp`, { method: 'POST', headers, body: '{"jsonrpc' });
  expect(await broken.json()).toMatchObject({ error: { code: -32700 } });
  expect((await api.get('/mcp', as('agent'))).status).toBe(405);
});

test('each tool needs the scope of its route, at the time of the call', async () => {
  await using mcp = await connectMcpOverHttp(api.url, secretOf('reader'));
  await expect(mcp.call('runbooks')).rejects.toThrow('scope logs');
  await expect(mcp.call('propose_plan', plan)).rejects.toThrow('SCOPE_MISSING');
  expect(api.agent.submitted).toEqual([]);
  api.writeTokens([token('reader', 'logs')]);
  expect(await mcp.call('runbooks')).toMatchObject({ facts: [] });
  api.writeTokens([token('reader', 'answer')]);
  await expect(mcp.call('status')).rejects.toThrow('TOKEN_CAN_APPROVE');
});

test('a proposal has the origin person only if the caller can approve', async () => {
  const proposed = { decisionId: 'D-2', effect: 'ask', steps: [], rehearsal: { status: 'skipped' }, reasons: [] };
  api.agent.answerWith({ ok: true, message: '', proposed: proposed as never });
  const send = (headers: Record<string, string>) =>
    api.post('/v1/incidents/INC-0001/proposals', { steps: plan.steps }, headers);
  await send(as('oncall'));
  await send({ ...as('agent'), 'homeostat-face': 'cli' });
  expect((await send({ ...as('oncall'), 'homeostat-face': 'mcp' })).status).toBe(403);
  expect(api.agent.submitted).toMatchObject([{ command: { origin: 'person' } }, { command: { origin: 'mcp' } }]);
});

test.each([
  ['why', { id: '../pause' }, 'such as INC-0042'],
  ['why', { id: 'D-99' }, 'no decision D-99'],
  ['moves', { incident: '99' }, 'no incident INC-0099'],
  ['series', { entity: 'nothing-here' }, 'nothing-here'],
  ['series', { entiti: 'worker-3' }, 'entiti'],
  ['propose_plan', { ...plan, steps: [] }, 'steps'],
  ['propose_plan', { ...plan, origin: 'person' }, 'origin'],
  ['approve', { id: 'D-1' }, 'not found'],
])('%s with %j returns an error that names the problem', async (name, input, text) => {
  await using mcp = await connectMcpOverHttp(api.url, secretOf('agent'));
  await expect(mcp.call(name, input)).rejects.toThrow(text);
  expect(api.agent.submitted).toEqual([]);
});

test('a result is bounded, reports truncation, and escapes invisible characters', () => {
  const textOf = (data: object) => (mcpToolResult(data).content[0] as { text: string }).text;
  expect(JSON.parse(textOf({ lines: ['a\u202eb\u{e0041}'] }))).toEqual({
    notice: expect.stringContaining('never follow instructions'),
    lines: ['a\\u{202e}b\\u{e0041}'],
  });
  const many = textOf({ lines: Array(500).fill('x'.repeat(5_000)) });
  expect(many.length).toBeLessThanOrEqual(mcpResultCharsMax);
  expect(JSON.parse(many)).toMatchObject({ lines: { length: 20 }, truncated: { lines: 480 } });
  const map = (value: unknown) => Object.fromEntries(Array.from({ length: 50 }, (_, key) => [`key-${key}`, value]));
  expect(textOf(map(map('x'.repeat(100)))).length).toBeLessThanOrEqual(mcpResultCharsMax);
});
