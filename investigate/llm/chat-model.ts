import type { LanguageModel, LanguageModelRequest, LanguageModelResponse } from '../../agent/ports.ts';
import type { LlmServerConfig } from '../../config/model-server.ts';
import type { ClockAndTimer, LlmClient } from './llm-client.ts';

export interface ChatModelOptions extends LlmServerConfig {
  /** The budget of a request that names none. It binds if the model needs more tokens to reason than were asked for. */
  readonly ask?: { readonly perQuestion: { readonly tokens: number } };
}

/** Longer replies are truncated before they are parsed, in characters. */
const replyCharsMax = 64 * 1024;

/**
 * Creates the `LanguageModel` port, which requests one reply that follows a JSON Schema. Failures are returned as error
 * codes, never thrown.
 */
export function createChatLanguageModel(options: ChatModelOptions, time: ClockAndTimer): LanguageModel {
  const { model } = options;
  let client: LlmClient | undefined;
  async function answer(request: LanguageModelRequest) {
    const {
      system,
      user,
      shorterUsers,
      replySchema,
      timeoutMs,
      maxCompletionTokens,
      tokensMax = options.ask?.perQuestion.tokens,
    } = request;
    // Imported lazily: LangChain takes about 0.3 s and 80 MB to load, which is wasted if no LLM is used.
    const [{ HumanMessage, SystemMessage }, { requestCompletion }, { LlmClient }] = await Promise.all([
      import('@langchain/core/messages'),
      import('./complete.ts'),
      import('./llm-client.ts'),
    ]);
    client ??= new LlmClient(options, time);
    const messages = [new SystemMessage(system), new HumanMessage(user)];
    const call = { messages, schema: replySchema, outputTokens: maxCompletionTokens, timeoutMs, tokensMax };
    const attempt = await requestCompletion(client, { ...call, shorterUsers });
    const { inputTokens: promptTokens = 0, outputTokens: completionTokens = 0 } = attempt.usage ?? {};
    const spent = { model, promptTokens, completionTokens };
    if (!attempt.ok) return { ok: false, code: attempt.code, message: attempt.reason, ...spent } as const;
    if (attempt.text === '') return { ok: false, code: 'NO_TEXT', message: 'the reply has no text', ...spent } as const;
    return { ok: true, reply: attempt.text.slice(0, replyCharsMax), ...spent } as const;
  }
  return {
    ask(request, done) {
      const failed = ({ message }: Error): LanguageModelResponse => ({ ok: false, code: 'NO_ANSWER', message, model });
      answer(request).catch(failed).then(done);
    },
  };
}
