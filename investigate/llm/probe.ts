import { type BaseMessage, HumanMessage, SystemMessage, ToolMessage } from '@langchain/core/messages';
import type { LlmConfig } from '../../config/config.ts';
import { extractJsonFromLlmReply } from '../../model/investigation/reply-json.ts';
import { type CompletionRequest, requestCompletion } from './complete.ts';
import { type ClockAndTimer, type FailedLlmAttempt, LlmClient } from './llm-client.ts';
import type { LlmServerCompatibility } from './server-compatibility.ts';

export type LlmProbeStep = 'reply' | 'tools' | 'context';

/** The result of a few small test requests to the LLM server. The requests contain no cluster data. */
export interface LlmProbeResult {
  /** The first step that failed; the later ones were not tried. */
  readonly failure: (FailedLlmAttempt & { readonly step: LlmProbeStep }) | null;
  readonly followsSchema: boolean;
  readonly calledTool: boolean;
  /** How many tokens the server read, if it silently truncated a longer prompt; otherwise null. */
  readonly truncatedTo: number | null;
  readonly dialect: LlmServerCompatibility;
}

const schema = {
  type: 'object',
  additionalProperties: false,
  required: ['ok'],
  properties: { ok: { type: 'boolean' } },
};
const ping = {
  type: 'function',
  function: {
    name: 'ping',
    description: 'Checks a host',
    parameters: { type: 'object', properties: { host: { type: 'string' } } },
  },
};
const system = new SystemMessage('This is a connection test. Be brief.');
const wantsJson = 'Answer with the JSON object {"ok": true}.';
/**
 * Size of the test prompt, in tokens. It is large enough to detect a 4k context window, and small enough to be cheap.
 */
const promptTokensMax = 6_000;

/** Tests the LLM server with a structured reply, a tool call with its result, and a long prompt. */
export async function probeLlm(llm: LlmConfig, time: ClockAndTimer): Promise<LlmProbeResult> {
  const client = new LlmClient(llm, time);
  const dialect = client.compatibility();
  const found = { failure: null, followsSchema: false, calledTool: false, truncatedTo: null, dialect };
  const ask = (messages: readonly BaseMessage[], more: Partial<CompletionRequest>) =>
    requestCompletion(client, {
      messages: [system, ...messages],
      outputTokens: 400,
      timeoutMs: llm.timeoutMs,
      repeatsMax: 1,
      ...more,
    });

  const reply = await ask([new HumanMessage(wantsJson)], { schema });
  if (!reply.ok) return { ...found, failure: { ...reply, step: 'reply' } };
  found.followsSchema = extractJsonFromLlmReply(reply.text) !== undefined;

  const asQuestion = { streams: true, timeoutMs: llm.ask.perQuestion.timeMs || llm.timeoutMs };
  if (dialect.callsTools) {
    const question = new HumanMessage('Call the tool ping for the host web-1, then say what it returned.');
    let turn = await ask([question], { ...asQuestion, tools: [ping] });
    const calls = turn.ok ? (turn.message.tool_calls ?? []) : [];
    const results = calls.map(({ id = '', name }) => new ToolMessage({ tool_call_id: id, name, content: 'up' }));
    if (turn.ok && calls.length > 0)
      turn = await ask([question, turn.message, ...results], { ...asQuestion, tools: [ping] });
    // A truncated reply does not fail the probe. The model wrote text instead of calling the tool, so it just counts as
    // unable to call tools.
    if (!turn.ok && turn.code !== 'REPLY_TRUNCATED') return { ...found, failure: { ...turn, step: 'tools' } };
    found.calledTool = calls.length > 0;
  }

  // " the" is one token in every tokenizer.
  const contextTokens = llm.plans ? dialect.briefContextTokens : dialect.contextTokens;
  const fillerTokens = Math.min(promptTokensMax, Math.floor(0.75 * contextTokens));
  const long = await ask([new HumanMessage(`${' the'.repeat(fillerTokens)}\n${wantsJson}`)], {
    ...asQuestion,
    schema,
    measuresContext: true,
  });
  // A context overflow that the server reports is not a failure, because later requests adapt to it.
  if (!long.ok) return dialect.has('context') ? found : { ...found, failure: { ...long, step: 'context' } };
  const read = long.usage?.inputTokens ?? 0;
  // Ignore a token count that barely grew with the prompt: the server is not really counting.
  const isCounted = read > 1_000 && read > 2 * (reply.usage?.inputTokens ?? 0);
  return { ...found, truncatedTo: isCounted && read < 0.9 * fillerTokens ? read : null };
}
