import { rmSync } from 'node:fs';
import { afterAll, describe, expect, test } from 'vitest';
import { stepsSchema } from '../../agent/plan/model/step-grammar.ts';
import { LlmServerCompatibility } from '../../investigate/llm/server-compatibility.ts';
import { extractJsonFromLlmReply } from '../../model/investigation/reply-json.ts';
import {
  completion,
  contentsOf,
  type FakeLlmProvider,
  type FakeLlmResponse,
  type ReceivedLlmRequest,
  refusal,
  serveModel,
  usage,
} from '../fixtures/models/model-server.ts';
import { configDir, createLlmClients } from './fixture.ts';

afterAll(() => rmSync(configDir, { recursive: true, force: true }));

const reply = '{"plan":"P1"}';
const answering: FakeLlmProvider = (request) => completion(request, { content: reply });
const counted = { input_tokens: 100, output_tokens: 10 };

/** The stop reasons are those of `StopReason` in Anthropic's SDK. */
const anthropic = (stop_reason: string, text = reply): FakeLlmResponse => ({
  body: {
    id: 'm',
    type: 'message',
    role: 'assistant',
    content: text ? [{ type: 'text', text }] : [],
    stop_reason,
    usage: counted,
  },
});
const message = (content: object, more: object = {}) => ({
  type: 'message',
  id: 'm',
  role: 'assistant',
  content: [content],
  ...more,
});
const outputText = (text: string) => ({ type: 'output_text', text, annotations: [] });
/** The fields are those of `Response` in OpenAI's SDK. */
const responses = (output: readonly object[], reason?: string): FakeLlmResponse => ({
  body: {
    id: 'r',
    object: 'response',
    output,
    usage: counted,
    status: reason ? 'incomplete' : 'completed',
    incomplete_details: reason ? { reason } : null,
  },
});

async function advise(provider: FakeLlmProvider, settings: object = {}, more: object = {}) {
  const { baseUrl, requests } = await serveModel(provider);
  // The clock skips the pauses between requests, and not the timeout.
  const client = createLlmClients(baseUrl, settings, 20_000);
  return { answer: await client.advise({ timeoutMs: 60_000, ...more }), requests, client };
}

describe('stop reasons', () => {
  test.each<[string, string, FakeLlmProvider, number]>([
    ['REPLY_OFF_SCHEMA', 'anthropic', () => anthropic('schema_enforcement_failed'), 3],
    ['REPLY_REFUSED', 'anthropic', () => anthropic('refusal', ''), 1],
    ['REPLY_REFUSED', 'anthropic', () => anthropic('refusal'), 1],
    ['REPLY_TRUNCATED', 'anthropic', () => anthropic('model_context_window_exceeded', '{"plan":'), 1],
    ['REPLY_REFUSED', 'chat', (request) => completion(request, { content: null, refusal: 'I cannot help.' }), 1],
    ['REPLY_FILTERED', 'chat', (request) => completion(request, { content: reply }, 'content_filter'), 1],
    ['REPLY_BROKEN_OFF', 'chat', (request) => completion(request, { content: reply }, 'error'), 3],
    ['REPLY_FILTERED', 'responses', () => responses([], 'content_filter'), 1],
    ['REPLY_REFUSED', 'responses', () => responses([message({ type: 'refusal', refusal: 'No.' })]), 1],
    ['REPLY_BROKEN_OFF', 'responses', () => responses([message(outputText(reply))], 'reasoning_deadline_exceeded'), 3],
  ])('%s of the API %s is named, and the reply is discarded', async (code, api, provider, sent) => {
    const { answer, requests } = await advise(provider, { api });
    expect(answer).toMatchObject({ ok: false, code, promptTokens: 100 * sent });
    expect(requests).toHaveLength(sent);
  });

  test('after a reply that broke its schema, the next one is used', async () => {
    const provider: FakeLlmProvider = (_, index) =>
      index === 0 ? anthropic('schema_enforcement_failed', '{}') : anthropic('end_turn');
    expect((await advise(provider, { api: 'anthropic' })).answer).toMatchObject({ ok: true, reply });
  });

  test.each([
    [`${reply}\n\n\n`, true],
    [`A first idea:\n${reply}\nBut on second thoughts: {"plan":`, false],
  ])('%j at the token limit is whole: %s', async (content, ok) => {
    const { answer } = await advise((request) => completion(request, { content }, 'length'), { maxOutputTokens: 20 });
    expect(answer).toMatchObject({ ok });
  });

  // https://github.com/openai/openai-python/pull/3861
  test('only the final answer is read, and not the commentary before it', async () => {
    const output = [
      message(outputText('{"plan":"P2"}'), { phase: 'commentary' }),
      message(outputText(reply), { phase: 'final_answer' }),
    ];
    expect((await advise(() => responses(output), { api: 'responses' })).answer).toMatchObject({ ok: true, reply });
  });
});

test.each([
  [`${reply}\nThen check \${PORT}.`, { plan: 'P1' }],
  [`With \${PORT} unset, I choose ${reply} and not {}.`, { plan: 'P1' }],
  [`Well, {\n${reply}`, { plan: 'P1' }],
  ['```json\n{"why":"a \\" and a }"}\n```', { why: 'a " and a }' }],
  ['{"steps":[{"plan":"P1"},', undefined],
])('the JSON in %j is %j', (text, json) => {
  expect(extractJsonFromLlmReply(text)).toEqual(json);
});

describe('an overloaded provider', () => {
  const failing =
    (status: number, times: number, text = 'Overloaded'): FakeLlmProvider =>
    (request, index) =>
      index < times ? refusal(text, null, status) : answering(request, index);

  // https://github.com/anthropics/anthropic-sdk-typescript/issues/616
  test.each([429, 500, 503, 529])('is asked again after %i without Retry-After', async (status) => {
    const { answer, client } = await advise(failing(status, 2));
    expect(answer).toMatchObject({ ok: true, promptTokens: 100 });
    expect(client.clock.nowMs()).toBe(3_000);
  });

  test('is given up with its own error when the next pause would pass the deadline', async () => {
    const { answer, requests } = await advise(failing(529, 99), {}, { timeoutMs: 25_000 });
    expect(answer).toMatchObject({ ok: false, code: 'HTTP_529' });
    expect(requests).toHaveLength(5);
  });

  test('is not mistaken for an account without credit', async () => {
    const { requests } = await advise(
      failing(429, 99, 'You exceeded your quota, please check your plan and billing details.'),
    );
    expect(requests).toHaveLength(1);
  });
});

describe('limits of a request', () => {
  // https://github.com/vercel/ai/issues/21192
  test.each([
    [/maxLength/, 2],
    [/json_schema/, 3],
  ])('a schema that Gemini refuses without naming it is simplified until %s is gone', async (refused, sent) => {
    const error = { code: 400, message: 'Request contains an invalid argument.', status: 'INVALID_ARGUMENT' };
    const { answer, requests } = await advise((request, index) =>
      refused.test(JSON.stringify(request.body.response_format ?? ''))
        ? { status: 400, body: [{ error }] }
        : answering(request, index),
    );
    expect(answer).toMatchObject({ ok: true });
    expect(requests).toHaveLength(sent);
  });

  test('the schema of written steps keeps to the rules of OpenAI and of Anthropic', async () => {
    const replySchema = stepsSchema(['menu', 'command', 'read', 'variable', 'file']);
    const { requests } = await advise(() => anthropic('end_turn'), { api: 'anthropic' }, { replySchema });
    const { schema } = requests[0]!.body.output_config.format;
    const keys: string[][] = schema.items.anyOf.map(({ properties }: { properties: object }) =>
      Object.keys(properties),
    );
    // OpenAI has refused alternatives with the same first key, and Anthropic's models may end a list after free text.
    expect(new Set(keys.map(([first]) => first)).size).toBe(keys.length);
    expect(new Set(keys.map((names) => names.at(-1)))).toEqual(new Set(['kind']));
    expect(JSON.stringify(schema)).not.toMatch(/"(maxItems|maxLength|oneOf)"/);
  });

  test('a large model gets room to reason, and no more than it says that it can write', async () => {
    const tooLarge = 'max_tokens is too large: 4896. This model supports at most 4096 completion tokens.';
    const { answer, requests } = await advise(
      (request, index) =>
        request.body.max_tokens > 4_096 ? refusal(tooLarge, 'max_tokens') : answering(request, index),
      { contextTokens: 128_000 },
    );
    expect(answer).toMatchObject({ ok: true });
    expect(requests.map(({ body }) => body.max_tokens)).toEqual([4_896, 4_096]);
  });
});

describe('a brief', () => {
  const [user = '', ...shorterUsers] = [17_000, 10_000, 6_000, 3_000].map((chars) => 'x'.repeat(chars));
  const brief = { system: 's'.repeat(3_000), user, shorterUsers, maxCompletionTokens: 800 };
  const sizesOf = (requests: readonly ReceivedLlmRequest[]) =>
    requests.map((one) => contentsOf(one, 'user')[0]!.length);
  const tokensOf = ({ body }: ReceivedLlmRequest) => Math.ceil(JSON.stringify(body.messages).length / 3.3);
  /** Ollama cuts a prompt to its context, or in newer releases to half of that, and says so only in its count. */
  const ollama =
    (cutTo: number): FakeLlmProvider =>
    (request) => {
      const isCut = tokensOf(request) > 4_096;
      const content = isCut ? '{"plan":"a guess"}' : reply;
      return completion(request, { content }, 'stop', { ...usage, prompt_tokens: isCut ? cutTo : tokensOf(request) });
    };

  test('fits contextTokens, with room for its instructions and the reply', async () => {
    const { answer, requests } = await advise(ollama(2_050), { contextTokens: 4_096 }, brief);
    expect(answer).toMatchObject({ ok: true, reply });
    expect(sizesOf(requests)).toEqual([6_000]);
    expect(requests[0]!.body.max_tokens).toBe(800);
  });

  test('is sent whole to a server that reads it, and is taken to be too long only for Ollama’s port', async () => {
    const { answer, requests } = await advise(
      (request) => completion(request, { content: reply }, 'stop', { ...usage, prompt_tokens: tokensOf(request) }),
      {},
      brief,
    );
    expect(answer).toMatchObject({ ok: true });
    expect(sizesOf(requests)).toEqual([17_000]);
    expect(new LlmServerCompatibility({ baseUrl: 'http://localhost:11434/v1', model: 'm' }).briefContextTokens).toBe(
      4_096,
    );
  });

  test.each([2_050, 4_096])('is shortened after the server has silently read only %i tokens', async (cutTo) => {
    const { answer, requests, client } = await advise(ollama(cutTo), {}, brief);
    expect(answer).toMatchObject({ ok: true, reply });
    await client.advise(brief);
    expect(sizesOf(requests)).toEqual([17_000, 6_000, 6_000]);
  });

  test('is shortened after the server has refused it', async () => {
    const tooLong = 'request (6000 tokens) exceeds the available context size (4096 tokens), try increasing it';
    const { requests } = await advise(
      (request, index) => (tokensOf(request) > 4_096 ? refusal(tooLong) : answering(request, index)),
      {},
      brief,
    );
    expect(sizesOf(requests)).toEqual([17_000, 6_000]);
  });

  test('is not sent if even its shortest form does not fit', async () => {
    const { answer, requests } = await advise(
      answering,
      { contextTokens: 2_048 },
      { ...brief, system: 's'.repeat(6_000) },
    );
    expect(answer).toMatchObject({ ok: false, code: 'CONTEXT_TOO_SMALL' });
    expect(requests).toEqual([]);
  });

  test('a reply to another prompt that was cut is discarded, since that has no shorter form', async () => {
    const { answer, requests } = await advise(ollama(2_050), {}, { user });
    expect(answer).toMatchObject({ ok: false, code: 'PROMPT_TRUNCATED' });
    expect(requests).toHaveLength(1);
  });
});
