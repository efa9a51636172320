import { AIMessage, type BaseMessage } from '@langchain/core/messages';
import type { LlmServerConfig } from '../../config/model-server.ts';
import type { RawAssistantMessage } from './chat-completion.ts';
import type { LlmApi, LlmServerCompatibility } from './server-compatibility.ts';

export type JsonSchema = Readonly<Record<string, unknown>>;
type Body = Readonly<Record<string, unknown>>;

/** One request to a model. */
export interface LlmCall {
  readonly messages: readonly BaseMessage[];
  /** The JSON Schema of the reply. */
  readonly schema?: JsonSchema;
  readonly outputTokens: number;
  /** Stream the reply, so that a proxy does not close the connection as idle during a long reply. */
  readonly streams?: boolean;
  /** The prompt may be too long on purpose, so a reply to a part of it is returned too. */
  readonly measuresContext?: boolean;
  readonly signal: AbortSignal;
}

/**
 * Builds the request body. Only the messages and tools are taken from LangChain's request. LangChain guesses the other
 * parameters from the model name, which fails for Azure deployment names and gateway aliases.
 */
export function llmRequestBody(
  written: Body,
  call: LlmCall,
  server: LlmServerConfig,
  dialect: LlmServerCompatibility,
): Body {
  const { tools } = written;
  const offersTools = Array.isArray(tools) && tools.length > 0;
  const configured = dialect.has('no-effort') ? undefined : server.reasoningEffort;
  const effort = offersTools && dialect.api === 'chat' && dialect.has('no-reasoning') ? 'none' : configured;
  const keepsBounds = dialect.api !== 'anthropic' && !dialect.has('no-bounds');
  const schema = call.schema && !dialect.has('no-schema') ? portableSchema(call.schema, keepsBounds) : undefined;
  // Writing to the cache costs more, so it pays only where a tool's result will continue the prompt.
  const isCached = server.promptCache && dialect.api === 'anthropic' && offersTools && !dialect.has('no-cache');
  return {
    model: server.model,
    tools: offersTools ? tools : undefined,
    temperature: dialect.has('no-temperature') ? undefined : server.temperature,
    ...fieldsOf[dialect.api]({ written, call, dialect, effort, schema }),
    cache_control: isCached ? { type: 'ephemeral' } : undefined,
    ...server.extraBody,
  };
}

interface Parts {
  readonly written: Body;
  readonly call: LlmCall;
  readonly dialect: LlmServerCompatibility;
  readonly effort: string | undefined;
  readonly schema: unknown;
}

const fieldsOf: Readonly<Record<LlmApi, (parts: Parts) => Body>> = {
  chat({ written, call, dialect, effort, schema }) {
    const stream = call.streams === true && !dialect.has('no-stream');
    // Ollama ignores `max_completion_tokens`, so `max_tokens` is tried first unless LangChain chose otherwise from the
    // model name.
    const usesMaxCompletionTokens = 'max_completion_tokens' in written !== dialect.has('limit-renamed');
    return {
      messages: restoreRawReplies(written.messages as Body[], call.messages, dialect),
      stream,
      stream_options: stream && !dialect.has('no-stream-usage') ? { include_usage: true } : undefined,
      [usesMaxCompletionTokens ? 'max_completion_tokens' : 'max_tokens']: call.outputTokens,
      reasoning_effort: effort,
      response_format: schema && { type: 'json_schema', json_schema: { name: 'reply', strict: true, schema } },
    };
  },
  // OpenAI Responses API. With `store: false` the provider keeps no state, so request the encrypted reasoning to send
  // it back in later turns.
  responses: ({ written, call, dialect, effort, schema }) => ({
    input: written.input,
    store: false,
    include: dialect.has('no-include') ? undefined : ['reasoning.encrypted_content'],
    max_output_tokens: call.outputTokens,
    reasoning: effort && { effort },
    text: schema && { format: { type: 'json_schema', name: 'reply', strict: true, schema } },
  }),
  anthropic: ({ written, call, effort, schema }) => ({
    system: written.system,
    messages: written.messages,
    max_tokens: call.outputTokens,
    output_config: (effort ?? schema) && { effort, format: schema && { type: 'json_schema', schema } },
  }),
};

/** Sends each assistant message back exactly as it was received, including provider-specific state. */
function restoreRawReplies(
  written: readonly Body[],
  messages: readonly BaseMessage[],
  dialect: LlmServerCompatibility,
): Body[] {
  const replies = messages.filter((one) => AIMessage.isInstance(one)).values();
  return written.map((message) => {
    const reply = message.role === 'assistant' ? replies.next().value : undefined;
    const received = reply?.additional_kwargs.received as RawAssistantMessage | undefined;
    if (received === undefined) return message;
    const entries = Object.entries(received).filter(
      ([name]) => !(name.startsWith('reasoning') && dialect.has('no-reasoning-returned')),
    );
    return Object.fromEntries(entries);
  });
}

const bounds = /^(minimum|maximum|multipleOf|minLength|maxLength|minItems|maxItems)$/;

/**
 * Adapts a JSON Schema to provider limits. Adds a type to each `enum`, as OpenAI's strict mode requires. Anthropic
 * rejects bounds, and Gemini too many of them; the caller checks them in the reply.
 */
function portableSchema(schema: unknown, keepsBounds: boolean): unknown {
  if (Array.isArray(schema)) return schema.map((one) => portableSchema(one, keepsBounds));
  if (typeof schema !== 'object' || schema === null) return schema;
  const { enum: values } = schema as JsonSchema;
  const isText = Array.isArray(values) && values.every((one) => typeof one === 'string');
  const entries = Object.entries(schema).filter(
    ([key, value]) => keepsBounds || typeof value !== 'number' || !bounds.test(key),
  );
  return {
    ...(isText && { type: 'string' }),
    ...Object.fromEntries(entries.map(([key, value]) => [key, portableSchema(value, keepsBounds)])),
  };
}
