import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { awaitAllCallbacks } from '@langchain/core/callbacks/promises';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import type { LanguageModelRequest, LanguageModelResponse } from '../../agent/ports.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { createChatLanguageModel } from '../../investigate/llm/chat-model.ts';
import { type FakeOpenAi, type FakeOpenAiBehaviour, startFakeOpenAi } from '../fixtures/openai/fake-openai.ts';

let server: FakeOpenAi;
beforeAll(async () => {
  server = await startFakeOpenAi();
});
afterAll(() => server.close());
afterEach(() => void vi.unstubAllEnvs());

const request: LanguageModelRequest = {
  system: 'Choose.',
  user: '{}',
  replySchema: { type: 'object' },
  timeoutMs: 30_000,
  maxCompletionTokens: 100,
};

function ask(behaviour: FakeOpenAiBehaviour, timeoutMs = request.timeoutMs): Promise<LanguageModelResponse> {
  server.behave(behaviour);
  const model = createChatLanguageModel({ baseUrl: server.baseUrl, model: 'fake', apiKey: 'key-1' }, systemTime);
  return new Promise((resolve) => model.ask({ ...request, timeoutMs }, resolve));
}

test('returns the text and token counts of a successful reply', async () => {
  const answer = await ask({ kind: 'reply', text: '{"plan":"P1"}' });
  expect(answer).toEqual({ ok: true, reply: '{"plan":"P1"}', model: 'fake', promptTokens: 321, completionTokens: 45 });
  expect(server.requests.at(-1)).toMatchObject({ authorization: 'Bearer key-1' });
});

test.each([401, 403, 501])('reports HTTP status %i without retrying', async (status) => {
  const before = server.requests.length;
  expect(await ask({ kind: 'status', status })).toMatchObject({ ok: false, code: `HTTP_${status}` });
  expect(server.requests.length).toBe(before + 1);
});

test.each(['html', 'truncated', 'cut'] as const)('returns a failure for a malformed reply (%s)', async (kind) => {
  expect(await ask({ kind })).toMatchObject({ ok: false });
});

test.each(['stall', 'drip'] as const)('times out on a slow server (%s)', async (kind) => {
  expect(await ask({ kind }, 200)).toMatchObject({ ok: false, code: 'TIMEOUT' });
});

test('rejects an endless reply as too large', async () => {
  expect(await ask({ kind: 'endless' })).toMatchObject({ ok: false, code: 'REPLY_TOO_LARGE' });
});

test('does not follow a redirect to another server', async () => {
  const other = await startFakeOpenAi();
  const answer = await ask({ kind: 'redirect', to: `${other.baseUrl}/chat/completions` });
  await other.close();
  expect(answer).toMatchObject({ ok: false });
  expect(other.requests).toEqual([]);
});

test('treats an empty reply as a failure', async () => {
  expect(await ask({ kind: 'reply', text: '' })).toMatchObject({ ok: false });
});

test('neither traces nor logs prompts, even if environment variables enable that', async () => {
  let calls = 0;
  const tracer = createServer((request, response) => {
    calls += 1;
    request.resume().on('end', () => response.writeHead(202, { 'content-type': 'application/json' }).end('{}'));
  });
  await new Promise<void>((resolve) => tracer.listen(0, '127.0.0.1', resolve));
  const endpoint = `http://127.0.0.1:${(tracer.address() as AddressInfo).port}`;
  for (const product of ['LANGSMITH', 'LANGCHAIN']) {
    for (const name of ['TRACING', 'TRACING_V2', 'VERBOSE']) vi.stubEnv(`${product}_${name}`, 'true');
    vi.stubEnv(`${product}_ENDPOINT`, endpoint);
    vi.stubEnv(`${product}_API_KEY`, 'lsv2_0123456789');
    vi.stubEnv(`${product}_CALLBACKS_BACKGROUND`, 'false');
  }
  vi.stubEnv('LANGSMITH_GATEWAY', endpoint);
  vi.stubEnv('OPENAI_LOG', 'debug');
  const printed = ['log', 'info', 'debug', 'warn', 'error'].map((name) =>
    vi.spyOn(console, name as 'log').mockImplementation(() => {}),
  );
  const answer = await ask({ kind: 'reply', text: '{}' });
  await awaitAllCallbacks();
  tracer.close();
  expect(answer).toMatchObject({ ok: true });
  expect(calls).toBe(0);
  for (const spy of printed) expect(spy).not.toHaveBeenCalled();
});

test('a server that has closed an idle connection still gets the next request', async ({ onTestFinished }) => {
  const used = new WeakSet();
  const closing = createServer(({ socket }, response) => {
    if (used.has(socket)) return void socket.destroy();
    used.add(socket);
    response.end(
      JSON.stringify({ choices: [{ finish_reason: 'stop', message: { role: 'assistant', content: '{}' } }] }),
    );
  });
  await new Promise<void>((resolve) => closing.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void closing.close());
  const baseUrl = `http://127.0.0.1:${(closing.address() as AddressInfo).port}/v1`;
  const model = createChatLanguageModel({ baseUrl, model: 'fake', apiKey: 'key-1' }, systemTime);
  for (const _ of [1, 2])
    expect(await new Promise((resolve) => model.ask(request, resolve))).toMatchObject({ ok: true });
});
