import { expect, test } from 'vitest';
import {
  completion,
  contentsOf,
  type FakeLlmResponse,
  type ReceivedLlmRequest,
  refusal,
  serveModel,
  toolCall,
} from '../fixtures/models/model-server.ts';
import { createLlmClients, parseLlmConfig } from './fixture.ts';

const answer = JSON.stringify({ ok: true, claims: [], harmed: true, choices: [], cause: 'ledger moved to port 7455' });

interface Behaviour {
  /** Reasoning tokens in each turn, the last repeated; generated at 60 a second. */
  readonly thinks?: readonly number[];
  readonly rounds?: number;
  readonly calls?: number;
  instead?(request: ReceivedLlmRequest, nowMs: number): FakeLlmResponse | false;
}

async function reasoningModel({ thinks = [20], rounds = 1, calls = 1, instead }: Behaviour, settings: object = {}) {
  const server = await serveModel((request, index): FakeLlmResponse => {
    const { clock } = clients;
    const other = instead?.(request, clock.nowMs());
    if (other) return other;
    const needed = (thinks[index] ?? thinks.at(-1) ?? 0) + 100;
    const output = Math.min(needed, request.body.max_tokens);
    const input = Math.ceil(JSON.stringify(request.body).length / 3.5);
    const usage = { prompt_tokens: input, completion_tokens: output, total_tokens: input + output };
    clock.runUntilMs(clock.nowMs() + 1_000 + Math.round((1_000 * output) / 60));
    if (output < needed) return completion(request, { content: '' }, 'length', usage);
    if (!request.body.tools || contentsOf(request, 'tool').length >= rounds * calls)
      return completion(request, { content: answer }, 'stop', usage);
    const tool_calls = Array.from({ length: calls }, (_, at) =>
      toolCall({ tool: 'logs', entity: 'ledger' }, { id: `call_${index}_${at}`, index: at }),
    );
    return completion(request, { tool_calls }, 'tool_calls', usage);
  });
  const clients = createLlmClients(server.baseUrl, { investigate: true, contextTokens: 32_768, ...settings }, 12_001);
  return { ...clients, requests: server.requests };
}

test.each<[string, Behaviour, object?]>([
  ['five rounds of 800 thinking tokens', { thinks: [800], rounds: 5 }],
  ['two rounds of 2,000 thinking tokens', { thinks: [2_000], rounds: 2 }],
  ['three turns of 32 s', { thinks: [1_760], rounds: 3 }, { maxOutputTokens: 4_000 }],
  ['a turn that stalls', { thinks: [20, 4_700, 20], rounds: 3 }, { maxOutputTokens: 6_000 }],
  ['a model that never stops reading', { rounds: 99 }, { ask: { perQuestion: { tokens: 12_000 } } }],
  ['a hundred calls in a turn', { calls: 100 }],
])('%s ends with an answer', async (_name, behaviour, settings) => {
  expect(await (await reasoningModel(behaviour, settings)).investigate()).toMatchObject({ isSolved: true });
  expect((await (await reasoningModel(behaviour, settings)).ask()).model).toMatchObject({ problem: null });
});

test.each([25_000, 32_000])('a reply limit of %i gives way before the tools do', async (maxOutputTokens) => {
  const model = await reasoningModel(
    {},
    { maxOutputTokens, contextTokens: 200_000, ask: { perQuestion: { tokens: 48_000 } } },
  );
  const result = await model.investigate();
  expect(result).toMatchObject({ hasLooked: true, isSolved: true });
  expect(result.loweredLimit).toBeLessThan(24_000);
});

test('of nine calls in a turn, eight are run and the last gets an error', async () => {
  const { investigate, requests } = await reasoningModel({ calls: 9 });
  expect(await investigate()).toMatchObject({ isSolved: true });
  const results = requests.flatMap((request) => contentsOf(request, 'tool'));
  expect(results.map((text) => 'problem' in JSON.parse(text))).toEqual([...Array(8).fill(false), true]);
});

test('advice with 800 thinking tokens takes one request', async () => {
  const { advise, requests } = await reasoningModel({ thinks: [800] });
  expect([(await advise()).ok, requests.length]).toEqual([true, 1]);
});

test('a wait in the body of a 429 is kept', async () => {
  const body = [{ error: { message: 'Quota exceeded.', details: [{ retryDelay: '12s' }] } }];
  const { investigate } = await reasoningModel({ instead: (_, nowMs) => nowMs < 24_000 && { status: 429, body } });
  expect(await investigate()).toMatchObject({ isSolved: true });
});

test('a model that takes tools neither with nor without reasoning is asked through Responses', async () => {
  const content = [{ type: 'output_text', text: answer, annotations: [] }];
  const { investigate, requests } = await reasoningModel({
    instead({ url, body }) {
      if (url.endsWith('/responses'))
        return {
          body: {
            id: 'r',
            object: 'response',
            status: 'completed',
            output: [{ type: 'message', id: 'm', role: 'assistant', content }],
          },
        };
      if (body.max_tokens) return refusal("Use 'max_completion_tokens' instead.", 'max_tokens');
      const why = body.reasoning_effort
        ? "'none' is not supported."
        : "For tools, use /v1/responses or set reasoning_effort to 'none'.";
      return refusal(why, 'reasoning_effort');
    },
  });
  expect(await investigate()).toMatchObject({ isSolved: true });
  expect(requests.at(-1)?.body).toMatchObject({ tools: [{ name: 'look' }] });
});

test('doctor passes a model that solves the built-in case, and fails a budget that allows no request', async () => {
  const results = async (settings: object) =>
    (await (await reasoningModel({}, settings)).doctor()).map(({ result }) => result);
  expect(await results({ plans: false })).toEqual(['ok', 'ok']);
  expect(await results({ plans: false, ask: { perQuestion: { tokens: 100 } } })).toEqual(['ok', 'FAIL']);
});

test('doctor says that a model without llm.plans plans nothing, and warns if it was meant to draft', async () => {
  const findings = await (await reasoningModel({}, {})).doctor();
  expect(findings[0]?.says).toContain('plans no repair by itself');
  expect(findings.at(-1)).toMatchObject({ result: 'WARN', fix: expect.stringContaining('llm.plans: true') });
});

test.each(['leads', 'tokensPerIncident', 'tokensPerDay'])('llm.%s is refused as an unknown key', (key) => {
  const parsed = parseLlmConfig('http://127.0.0.1:1/v1', { [key]: 1 });
  expect(parsed).toMatchObject({ ok: false, problems: [{ message: expect.stringContaining(key) }] });
});

test('a written budget binds with investigate: always, even if it equals the old default', () => {
  expect(
    parseLlmConfig('http://127.0.0.1:1/v1', { investigate: 'always', ask: { perQuestion: { steps: 8 } } }),
  ).toMatchObject({
    config: { llm: { ask: { perInvestigation: { steps: 8, timeMs: 600_000 }, perQuestion: { timeMs: 90_000 } } } },
  });
});
