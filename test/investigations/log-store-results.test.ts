import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { checkLogStore } from '../../daemon/check-log-store.ts';
import { Investigations } from '../../investigate/investigations.ts';
import { recordedCaseAgent } from './fixture.ts';

async function storeAnswering(answer: (response: ServerResponse, request: string) => void) {
  const server = createServer(async (request, response) => answer(response, await readText(request)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/sse`;
  return { url, readOnlyTools: ['search'], proxy: 'none' };
}

/** Calls a tool of a mock MCP server that returns this result. */
async function linesFor(toolResult: object) {
  const logStore = await storeAnswering((response, request) => {
    const { id, method, params } = JSON.parse(request || '{}');
    if (id === undefined) return void response.writeHead(202).end();
    const greeting = { ...params, capabilities: { tools: {} }, serverInfo: { name: 'mock', version: '1' } };
    const result = method === 'initialize' ? greeting : method === 'tools/call' ? toolResult : { tools: [] };
    response.setHeader('content-type', 'application/json').end(JSON.stringify({ jsonrpc: '2.0', id, result }));
  });
  const { facts, note } = await new Investigations(recordedCaseAgent('sim-memory-leak'), { logStore }).callTool(
    { tool: 'log_store', query: 'search {}' },
    { id: 'a', mayRead: () => true, mayInspect: true },
  );
  return { lines: facts.map(({ text }) => text), note };
}

const asText = (value: unknown) => ({ type: 'text', text: typeof value === 'string' ? value : JSON.stringify(value) });

test.each([
  [{ content: [{ type: 'resource', resource: { uri: 'logs://a', text: 'ERROR refused' } }] }, ['ERROR refused']],
  [{ content: [asText('1 hit')], structuredContent: { message: 'refused' } }, ['1 hit', 'message=refused']],
  [{ content: [asText({ message: 'refused' })], structuredContent: { message: 'refused' } }, ['message=refused']],
  [{ content: [asText('a'), asText('b')], structuredContent: { result: ['a', 'b'] } }, ['a', 'b']],
  [{ content: [asText({ data: [], hints: { range: 'widen it' } })] }, ['data=', 'hints.range=widen it']],
])('the result %j is read as %j', async (result, lines) => expect((await linesFor(result)).lines).toEqual(lines));

test('the message of a long record comes first, and the fields of its wrapper have their own lines', async () => {
  const hit = { _source: { agent: { name: 'filebeat '.repeat(80) }, tags: ['a'], message: 'ERROR refused' } };
  const { lines } = await linesFor({ content: [asText({ hits: { hits: [hit], total: 1 }, took: 3 })] });
  expect(lines).toEqual(['hits.total=1', 'took=3', expect.stringMatching(/^hits.hits=_source.message=ERROR refused /)]);
});

test('a part that is no text is named as a gap', async () =>
  expect((await linesFor({ content: [{ type: 'image', data: 'AAAA', mimeType: 'image/png' }] })).note).toContain(
    'not text',
  ));

test.each([
  [404, { 'content-type': 'text/html' }, /\/sse answered HTTP 404.*Streamable HTTP/],
  [502, { 'content-type': 'text/html' }, /\/sse answered HTTP 502$/],
  [307, { location: '/mcp/' }, /redirects to http:\/\/127\.0\.0\.1:\d+\/mcp\//],
])('doctor explains the answer %d', async (status, headers, says) => {
  const logStore = await storeAnswering((response) => response.writeHead(status, headers).end('<html></html>'));
  expect(await checkLogStore({ logStore })).toMatchObject([{ result: 'FAIL', says: expect.stringMatching(says) }]);
});
