import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { answerParts } from '../../views/answers/answer-parts.ts';
import {
  completion,
  contentsOf,
  events,
  type ReceivedLlmRequest,
  refusal,
  serveModel,
  toolCall,
  usage,
} from '../fixtures/models/model-server.ts';
import { canRun } from '../servers/availability.ts';
import {
  configDir,
  createLlmClients,
  expectLlmAnswered,
  hasToolResult,
  parseLlmConfig,
  rejectingProvider,
  seriesToolInput,
  toolCallingProvider,
  validReplyJson,
} from './fixture.ts';

/*
 * Contract tests: the real LLM client against loopback servers that mimic each provider as the cited source describes
 * it.
 */

afterAll(() => rmSync(configDir, { recursive: true }));
beforeEach(() => {
  for (const name of Object.keys(process.env))
    if (/_proxy$|^(OPENAI|ANTHROPIC)_/i.test(name)) vi.stubEnv(name, undefined);
});
afterEach(() => void vi.unstubAllEnvs());

describe('OpenAI', () => {
  // https://github.com/Azure/agentic-cli-for-aks/issues/8
  test('sends the configured parameters and no others', async () => {
    const { baseUrl, requests } = await serveModel(toolCallingProvider);
    expectLlmAnswered(await createLlmClients(baseUrl).ask());
    expect(Object.keys(requests[0]!.body).join()).toBe('model,tools,messages,stream,stream_options,max_tokens');
    const settings = { temperature: 0.2, reasoningEffort: 'low', maxOutputTokens: 900, extraBody: { seed: 1 } };
    await createLlmClients(baseUrl, { ...settings, model: 'gpt-5' }).advise();
    const { body } = requests.at(-1)!;
    expect(body).toMatchObject({ temperature: 0.2, reasoning_effort: 'low', max_completion_tokens: 900, seed: 1 });
    expect(body.response_format.json_schema.schema.properties.plan).toEqual({ type: 'string', enum: ['P1'] });
  });

  // https://github.com/BerriAI/litellm/pull/34569
  const noToolsInChat =
    "Function tools with reasoning_effort are not supported for gpt-5.6 in /v1/chat/completions. To use function tools, use /v1/responses or set reasoning_effort to 'none'.";

  test('turns reasoning off if the model rejects tools with it, and doctor suggests the Responses API', async () => {
    const provider = rejectingProvider(
      (body) => body.tools && body.reasoning_effort !== 'none',
      noToolsInChat,
      'reasoning_effort',
    );
    const { baseUrl, requests } = await serveModel(provider);
    expectLlmAnswered(await createLlmClients(baseUrl).ask());
    expect(hasToolResult(requests.at(-1)!)).toBe(true);
    expect((await createLlmClients(baseUrl).doctor())[1]).toMatchObject({
      result: 'WARN',
      fix: expect.stringContaining('llm.api: responses'),
    });
  });

  // https://cookbook.openai.com/examples/responses_api/reasoning_items
  test.each([{ api: 'responses' }, {}])('sends encrypted reasoning back to the Responses API (%j)', async (api) => {
    const reasoning = { type: 'reasoning', id: 'rs_1', summary: [], encrypted_content: 'opaque' };
    const call = {
      type: 'function_call',
      id: 'fc_1',
      call_id: 'c1',
      name: 'look',
      arguments: JSON.stringify(seriesToolInput),
    };
    const text = {
      type: 'message',
      role: 'assistant',
      content: [{ type: 'output_text', text: validReplyJson, annotations: [] }],
    };
    const { baseUrl, requests } = await serveModel(({ url, body }, index) => {
      if (url !== '/v1/responses') return refusal(noToolsInChat, 'reasoning_effort');
      const output = body.tools && body.input.length === 2 ? [reasoning, call] : [text];
      const counted = { input_tokens: 100, output_tokens: 10, total_tokens: 110 };
      return { body: { id: `resp_${index}`, object: 'response', status: 'completed', output, usage: counted } };
    });
    const client = createLlmClients(baseUrl, { ...api, reasoningEffort: 'high' });
    const answer = await client.ask();
    expectLlmAnswered(answer);
    expect(answer.tokens).toBe(220);
    const { body } = requests.at(-1)!;
    expect(body).toMatchObject({
      store: false,
      include: ['reasoning.encrypted_content'],
      reasoning: { effort: 'high' },
    });
    expect(body.input.slice(2)).toMatchObject([reasoning, call, { type: 'function_call_output', call_id: 'c1' }]);
    expect(await client.advise()).toMatchObject({ ok: true, reply: validReplyJson });
    expect(requests.at(-1)!.body.text.format).toMatchObject({ type: 'json_schema', strict: true });
  });

  // https://www.rfc-editor.org/rfc/rfc9110#name-retry-after
  test('honors Retry-After; a delay beyond the time budget fails this question and blocks the next', async () => {
    const limited = (seconds: number) => ({
      ...refusal('slow down', null, 429),
      headers: { 'retry-after': `${seconds}` },
    });
    const atMs: number[] = [];
    const { baseUrl } = await serveModel((request, index) => {
      atMs.push(client.clock.nowMs());
      return index === 0 || index === 3 ? limited(20) : index === 5 ? limited(600) : toolCallingProvider(request);
    });
    const client = createLlmClients(baseUrl);
    expectLlmAnswered(await client.ask());
    expect(await client.advise()).toMatchObject({ ok: true });
    for (const _ of ['refused', 'not sent'])
      expect((await client.ask()).model).toMatchObject({ problem: 'HTTP_429', reason: 'slow down' });
    expect(atMs).toEqual([0, 20_000, 20_000, 20_000, 40_000, 40_000]);
  });
});

describe('Azure OpenAI', () => {
  // https://github.com/rcourtman/Pulse/pull/1867
  test('switches to max_completion_tokens after a renamed reasoning model rejects max_tokens once', async () => {
    const message =
      "Unsupported parameter: 'max_tokens' is not supported with this model. Use 'max_completion_tokens' instead.";
    const { baseUrl, requests } = await serveModel(rejectingProvider((body) => body.max_tokens, message, 'max_tokens'));
    const client = createLlmClients(baseUrl);
    for (const _ of [1, 2]) expectLlmAnswered(await client.ask());
    expect(requests.map(({ body }) => 'max_tokens' in body)).toEqual([true, false, false, false, false]);
    expect(await client.advise()).toMatchObject({ ok: true });
  });

  // https://learn.microsoft.com/azure/foundry/openai/api-version-lifecycle
  test('sends api-version and api-key to a dated API, and accepts a first chunk without choices', async () => {
    const { origin, requests } = await serveModel(() =>
      events({ id: '', choices: [], prompt_filter_results: [] }, { choices: [{ delta: { content: validReplyJson } }] }),
    );
    writeFileSync(join(configDir, 'azure'), 'abc123\n');
    const baseUrl = `${origin}/openai/deployments/d?api-version=2024-10-21`;
    expectLlmAnswered(await createLlmClients(baseUrl, { apiKeyFile: 'azure' }).ask());
    const url = '/openai/deployments/d/chat/completions?api-version=2024-10-21';
    expect(requests).toMatchObject([{ url, headers: { 'api-key': 'abc123' } }]);
  });
});

describe('Anthropic', () => {
  // https://platform.claude.com/docs/en/build-with-claude/thinking/reference/blocks
  test('sends the Messages API its signed thinking blocks, a schema without bounds, and no OpenAI key', async () => {
    vi.stubEnv('OPENAI_API_KEY', 'for-openai');
    vi.stubEnv('ANTHROPIC_API_KEY', 'for-anthropic');
    const content = [
      { type: 'thinking', thinking: '', signature: 'signed' },
      { type: 'tool_use', id: 'toolu_1', name: 'look', input: seriesToolInput },
    ];
    const { baseUrl, requests } = await serveModel(({ body }, index) => ({
      body: {
        id: `msg_${index}`,
        role: 'assistant',
        content: body.tools && body.messages.length === 1 ? content : [{ type: 'text', text: validReplyJson }],
        usage: { input_tokens: 100, output_tokens: 10 },
      },
    }));
    const client = createLlmClients(baseUrl, { api: 'anthropic', apiKeyEnv: 'ANTHROPIC_API_KEY' });
    expectLlmAnswered(await client.ask());
    const { url, headers, body } = requests[1]!;
    expect([url, headers['x-api-key'], headers.authorization]).toEqual(['/v1/messages', 'for-anthropic', undefined]);
    expect(headers['anthropic-version']).toBeDefined();
    expect(Object.keys(body).join()).toBe('model,tools,system,messages,max_tokens');
    expect(body.messages.slice(1)).toMatchObject([{ content }, { content: [{ tool_use_id: 'toolu_1' }] }]);
    expect(await client.advise()).toMatchObject({ ok: true, reply: validReplyJson, promptTokens: 100 });
    expect(requests[2]!.body.output_config.format.schema.properties.why).toEqual({ type: 'string' });
  });

  test('with promptCache, only a conversation is cached, and cached tokens have their own prices', async () => {
    const counted = { input_tokens: 100, cache_read_input_tokens: 2_000, cache_creation_input_tokens: 400 };
    const content = [{ type: 'text', text: validReplyJson }];
    const { baseUrl, requests } = await serveModel(() => ({
      body: { id: 'msg', role: 'assistant', content, usage: { ...counted, output_tokens: 10 } },
    }));
    const price = { input: 4, output: 10, cacheRead: 0.5 };
    const client = createLlmClients(baseUrl, { api: 'anthropic', promptCache: true, ask: { price } });
    const answer = await client.ask();
    expect(requests[0]?.body.cache_control).toEqual({ type: 'ephemeral' });
    expect(answer).toMatchObject({ tokens: 2_510, cost: (400 + 1_000 + 2_000 + 100) / 1e6 });
    await client.advise();
    expect(requests.at(-1)?.body).not.toHaveProperty('cache_control');
  });

  test('a gateway that rejects cache_control is asked again without it', async () => {
    const provider = rejectingProvider(
      (body) => 'cache_control' in body,
      'cache_control: Extra inputs are not permitted',
    );
    const { baseUrl, requests } = await serveModel(provider);
    await createLlmClients(baseUrl, { api: 'anthropic', promptCache: true }).ask();
    expect(requests.slice(0, 2).map(({ body }) => 'cache_control' in body)).toEqual([true, false]);
  });

  // https://github.com/RooCodeInc/Roo-Code/issues/12162
  test('omits a configured temperature that the model rejects, and doctor warns about it', async () => {
    const { baseUrl } = await serveModel(
      rejectingProvider((body) => 'temperature' in body, '`temperature` is deprecated for this model.'),
    );
    const client = createLlmClients(baseUrl, { temperature: 0 });
    expect(await client.advise()).toMatchObject({ ok: true });
    expect((await client.doctor())[1]).toMatchObject({ result: 'WARN', fix: 'remove llm.temperature' });
  });
});

describe('Gemini', () => {
  // https://ai.google.dev/gemini-api/docs/thought-signatures, as reported in https://github.com/kagent-dev/kagent/pull/1631
  test('sends thought signatures back, even with parallel tool calls that lack an index and id', async () => {
    const extra_content = { google: { thought_signature: 'signed' } };
    const calls = [toolCall(seriesToolInput, { id: '', extra_content }), toolCall({ tool: 'inventory' }, { id: '' })];
    const { baseUrl, requests } = await serveModel((request, index) =>
      index < 2 ? completion(request, { reasoning_content: 'hm', tool_calls: calls }) : toolCallingProvider(request),
    );
    expectLlmAnswered(await createLlmClients(baseUrl, { contextTokens: 32_768 }).ask());
    const [, , first, ...rest] = requests[2]!.body.messages;
    expect(first).toMatchObject({ reasoning_content: 'hm', tool_calls: [{ extra_content }, {}] });
    expect(new Set(rest.flatMap(({ tool_call_id }: ReceivedLlmRequest['body']) => tool_call_id ?? [])).size).toBe(4);
  });

  // https://github.com/Gitlawb/openclaude/issues/583
  test('shows an error wrapped in an array, and keeps tools enabled if the error only mentions them', async () => {
    const message = 'Function call is missing a thought_signature. This is required for tools to work correctly.';
    const { baseUrl, requests } = await serveModel(() => ({ status: 400, body: [{ error: { code: 400, message } }] }));
    expect(JSON.stringify(answerParts(await createLlmClients(baseUrl).ask()))).toContain(`HTTP_400: ${message}`);
    expect(requests).toHaveLength(1);
  });
});

describe('Ollama, vLLM and llama.cpp', () => {
  test.each([
    // https://github.com/ollama/ollama/issues/11131
    [400, 'registry.ollama.ai/library/deepseek-r1:14b does not support tools'],
    // https://github.com/QwenLM/Qwen-Agent/issues/344
    [400, '"auto" tool choice requires --enable-auto-tool-choice and --tool-call-parser to be set'],
  ])('retries without tools if the server rejects them with %i: %s', async (status, message) => {
    const { baseUrl, requests } = await serveModel(rejectingProvider((body) => body.tools, message, null, status));
    const client = createLlmClients(baseUrl);
    expectLlmAnswered(await client.ask());
    expect(requests[1]!.body.response_format.type).toBe('json_schema');
    expect((await client.doctor())[1]).toMatchObject({ says: expect.stringContaining(message) });
    const before = requests.length;
    expectLlmAnswered(await createLlmClients(baseUrl, { tools: false }).ask());
    expect(requests).toHaveLength(before + 1);
  });

  // https://docs.ollama.com/api/openai-compatibility; https://github.com/HolmesGPT/holmesgpt/issues/1079
  test('forces an answer in the last turn from a model that always calls tools, within 4k tokens per request', async () => {
    const calls = ['series', 'logs', 'inventory'].map((tool) => toolCall({ tool, entity: 'worker-3' }, { id: tool }));
    const { baseUrl, requests } = await serveModel((request) =>
      completion(request, request.body.tools ? { tool_calls: calls } : { content: validReplyJson }),
    );
    expectLlmAnswered(await createLlmClients(baseUrl).ask());
    expect(requests).toHaveLength(8);
    for (const request of requests) {
      expect(JSON.stringify(request.body).length / 3.5 + request.body.max_tokens).toBeLessThan(4_096);
      expect(contentsOf(request, 'user')[0]).toContain('why is worker-3 ill?');
    }
    expect(JSON.stringify(requests[7]!.body.messages)).toMatch(/your last turn.*looked.*series:instance\/worker-3/);
  });

  test.each([
    // https://github.com/vllm-project/vllm/issues/20409
    "This model's maximum context length is 4096 tokens. However, you requested 5000 tokens.",
    // llama.cpp's wording; test/e2e/llama-cpp.nightly.test.ts triggers this error on a real server.
    'request (5000 tokens) exceeds the available context size (4096 tokens), try increasing it',
  ])('a prompt is shortened after "%s"', async (message) => {
    const tokensOf = (body: ReceivedLlmRequest['body']) => JSON.stringify(body.messages).length / 1.6 + body.max_tokens;
    const { baseUrl, requests } = await serveModel(rejectingProvider((body) => tokensOf(body) > 4_096, message));
    const client = createLlmClients(baseUrl, { contextTokens: 32_768 });
    expectLlmAnswered(await client.ask());
    expect(tokensOf(requests[0]!.body)).toBeGreaterThan(4_096);
  });

  // https://github.com/ollama/ollama/blob/main/server/prompt.go
  test('doctor detects a silently truncated prompt', async () => {
    const { baseUrl } = await serveModel((request) => {
      const prompt_tokens = Math.min(4_096, Math.ceil(JSON.stringify(request.body.messages).length / 4));
      return completion(request, { content: '{"ok":true}' }, 'stop', { ...usage, prompt_tokens });
    });
    expect(await createLlmClients(baseUrl).doctor()).toMatchObject([{ result: 'ok' }]);
    const [, truncated] = await createLlmClients(baseUrl, { contextTokens: 32_768 }).doctor();
    expect(truncated!.fix).toMatch(/llm.contextTokens: 4096.*OLLAMA_CONTEXT_LENGTH/);
  });

  // https://github.com/ollama/ollama/blob/main/server/routes.go: thinking is on by default.
  test('raises the output limit for a model cut off while reasoning, unless a setting or the budget forbids it', async () => {
    const { baseUrl } = await serveModel((request) =>
      request.body.max_tokens < 3_000
        ? completion(request, { content: '<think>Well, {' }, 'length')
        : completion(request, { content: `<think>Well, {</think>${validReplyJson}` }),
    );
    expectLlmAnswered(await createLlmClients(baseUrl).ask());
    expect(await createLlmClients(baseUrl).advise()).toMatchObject({
      ok: true,
      reply: validReplyJson,
      promptTokens: 200,
    });
    for (const settings of [{ maxOutputTokens: 500 }, { ask: { perQuestion: { tokens: 500 } } }])
      expect(await createLlmClients(baseUrl, settings).advise()).toMatchObject({
        code: 'REPLY_TRUNCATED',
        promptTokens: 100,
      });
  });
});

describe('any server', () => {
  test('counts usage once if every chunk repeats it', async () => {
    const chunks = validReplyJson.match(/.{1,20}/g)!.map((content) => ({ choices: [{ delta: { content } }], usage }));
    const { baseUrl } = await serveModel(() => events(...chunks));
    expect((await createLlmClients(baseUrl).ask()).tokens).toBe(110);
  });

  test('puts the schema in the prompt if the server rejects response_format', async () => {
    const provider = rejectingProvider((body) => body.response_format, 'This response_format type is unavailable now');
    const { baseUrl, requests } = await serveModel(provider);
    expect(await createLlmClients(baseUrl).advise()).toMatchObject({ ok: true });
    expect(contentsOf(requests[1]!, 'system')[0]).toContain('"enum":["P1"]');
  });

  test('asks once, with a schema, for a corrected reply if the model writes prose', async () => {
    const { baseUrl, requests } = await serveModel((request) =>
      completion(request, { content: request.body.response_format ? validReplyJson : 'It leaks, I think.' }),
    );
    expectLlmAnswered(await createLlmClients(baseUrl).ask());
    expect(contentsOf(requests[1]!, 'user')[0]).toContain('It leaks, I think.');
  });

  test('charges no tokens if the server is down, and doctor fails', async () => {
    const server = await serveModel(toolCallingProvider);
    await server.close();
    const client = createLlmClients(server.baseUrl, { ask: { price: { input: 5, output: 5 } } });
    const model = { problem: 'NO_ANSWER', reason: expect.stringContaining('ECONNREFUSED') };
    expect(await client.ask()).toMatchObject({ model, tokens: 0, cost: 0 });
    expect(await client.doctor()).toMatchObject([{ result: 'FAIL', fix: expect.stringContaining('llm.baseUrl') }]);
  });

  test('rereads the key and header files for each request, and redacts them from error messages', async () => {
    const { baseUrl, requests } = await serveModel(({ headers }) =>
      refusal(`${headers['api-key']} and ${headers['x-team']} are unknown\u001b[2J${'!'.repeat(500)}`, null, 401),
    );
    const headers = { 'x-tenant': 'ops', 'x-team': { file: 'team' } };
    const client = createLlmClients(baseUrl, { apiKeyFile: 'key', apiKeyHeader: 'api-key', headers });
    expect(await client.advise()).toMatchObject({ code: 'FILE_UNUSABLE', message: expect.stringContaining('key') });
    for (const age of ['old', 'new']) {
      for (const name of ['key', 'team']) writeFileSync(join(configDir, name), `${age}-${name}\n`);
      expect((await client.ask()).model?.reason).toMatch(/^\[secret\] and \[secret\] are unknown \[2J!{100,170}$/);
      expect(requests.at(-1)!.headers).toMatchObject({
        'api-key': `${age}-key`,
        'x-team': `${age}-team`,
        'x-tenant': 'ops',
      });
    }
    expect(requests[0]!.headers.authorization).toBeUndefined();
  });

  test.each([
    { extraBody: { max_tokens: 1 } },
    { proxy: 'proxy:3128' },
    { headers: { 'a b': 'c' } },
    { api: 'gemini' },
  ])('rejects the invalid setting %j', (settings) =>
    expect(JSON.stringify(parseLlmConfig('http://127.0.0.1:1', settings))).toContain(`llm.${Object.keys(settings)}`),
  );
});

test.runIf(canRun('openssl'))(
  'a private CA is trusted through caFile, and the proxy settings are honored',
  async () => {
    const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=model';
    const names = '-addext subjectAltName=IP:127.0.0.1 -keyout tls.key -out tls.pem';
    execFileSync('openssl', `${request} ${names}`.split(' '), { cwd: configDir, stdio: 'pipe' });
    const tls = { key: readFileSync(join(configDir, 'tls.key')), cert: readFileSync(join(configDir, 'tls.pem')) };
    const [{ baseUrl }, plain] = [await serveModel(toolCallingProvider, tls), await serveModel(toolCallingProvider)];
    let proxied = 0;
    const proxy = createServer().on('connect', (_request, socket) => {
      proxied += 1;
      const upstream = connect(Number(new URL(baseUrl).port), '127.0.0.1', () =>
        socket.write('HTTP/1.1 200 OK\r\n\r\n'),
      );
      for (const end of [socket, upstream]) end.on('error', () => end.destroy());
      socket.pipe(upstream).pipe(socket);
    });
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void proxy.close());
    const address = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const proxiedWith = async (settings: object, url = baseUrl) => {
      proxied = 0;
      expect(await createLlmClients(url, { caFile: 'tls.pem', ...settings }).advise()).toMatchObject({ ok: true });
      return proxied > 0;
    };
    expect(await createLlmClients(baseUrl).doctor()).toMatchObject([
      { result: 'FAIL', fix: expect.stringContaining('llm.caFile') },
    ]);
    expect([await proxiedWith({}), await proxiedWith({ proxy: address })]).toEqual([false, true]);
    for (const name of ['HTTPS_PROXY', 'HTTP_PROXY']) vi.stubEnv(name, address);
    expect([await proxiedWith({}), await proxiedWith({ proxy: 'none' }), await proxiedWith({}, plain.baseUrl)]).toEqual(
      [true, false, false],
    );
    vi.stubEnv('NO_PROXY', '127.0.0.1');
    expect(await proxiedWith({})).toBe(false);
  },
);

describe('an unknown model', () => {
  const data = [...Array.from({ length: 50 }, (_, index) => `other-${index}`), 'big-2'].map((id) => ({ id }));

  test.each([
    ['anthropic', 'model: big-1', 'x-api-key'],
    ['responses', 'The model `big-1` does not exist or you do not have access to it.', 'authorization'],
    ['chat', 'model "big-1" not found, try pulling it first', 'authorization'],
  ])('of the API %s is reported with those that the server offers, the nearest first', async (api, message, header) => {
    const { baseUrl, requests } = await serveModel(({ url }) =>
      url.startsWith('/v1/models') ? { body: { data } } : refusal(message, null, 404),
    );
    const clients = createLlmClients(baseUrl, { api, model: 'big-1' });
    const listed = expect.stringMatching(/big-1.*offers big-2, other-0.* and \d+ more$/);
    expect(await clients.doctor()).toMatchObject([{ result: 'FAIL', says: listed }]);
    expect(requests.at(-1)?.headers).toHaveProperty(header);
    expect((await clients.ask()).model).toMatchObject({ problem: 'HTTP_404', reason: listed });
  });

  test('is reported as the server put it, if that lists none', async () => {
    const { baseUrl } = await serveModel(() => refusal('unknown model', null, 404));
    expect(await createLlmClients(baseUrl).advise()).toMatchObject({ code: 'HTTP_404', message: 'unknown model' });
  });
});
