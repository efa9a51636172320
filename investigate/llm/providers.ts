import type { BaseChatModel } from '@langchain/core/language_models/chat_models';
import { keyVariableOf } from '../../config/llm-providers.ts';
import type { LlmServerConfig } from '../../config/model-server.ts';
import { readSecretFile } from '../../net/files.ts';
import type { LlmApi } from './server-compatibility.ts';

/**
 * Placeholder API key. It keeps the SDKs from looking for their own credentials, and is sent to servers that need no
 * key.
 */
const noKey = 'none';
/**
 * Requests time out through the caller's abort signal. This value only keeps the SDKs' own timeouts from firing first.
 */
const sdkTimeoutMs = 86_400_000;

/** LangChain's model for an API, loaded on demand. All its requests go through `fetch`. */
export async function langChainModel(
  { baseUrl, model }: LlmServerConfig,
  api: LlmApi,
  fetch: typeof globalThis.fetch,
): Promise<BaseChatModel> {
  disableTracing();
  const fields = { model, apiKey: noKey, maxRetries: 0, maxTokens: 1 };
  const sdk = { baseURL: baseUrl, fetch, logLevel: 'off', timeout: sdkTimeoutMs } as const;
  if (api === 'anthropic') {
    const { ChatAnthropic } = await import('@langchain/anthropic');
    return new ChatAnthropic({ ...fields, clientOptions: { ...sdk, authToken: null } });
  }
  const { ChatOpenAICompletions, ChatOpenAIResponses } = await import('@langchain/openai');
  const options = { ...fields, timeout: sdkTimeoutMs, configuration: sdk };
  return api === 'chat' ? new ChatOpenAICompletions(options) : new ChatOpenAIResponses(options);
}

/**
 * Deletes the environment variables that make LangChain print prompts or send them to LangSmith. Prompts hold cluster
 * data, which may only go to the configured server.
 */
function disableTracing(): void {
  for (const name of Object.keys(process.env)) if (/^(LANGSMITH|LANGCHAIN)_/.test(name)) delete process.env[name];
}

/**
 * Builds the request URL for an LLM API. The query of `baseUrl` is kept, because Azure needs its `api-version`.
 * Anthropic's base URL may include or omit `/v1`.
 */
export function llmEndpoint({ baseUrl }: LlmServerConfig, api: LlmApi): URL {
  const url = new URL(baseUrl);
  const base = url.pathname.replace(/\/+$/, '');
  url.pathname = {
    chat: `${base}/chat/completions`,
    responses: `${base}/responses`,
    anthropic: `${base.replace(/\/v1$/, '')}/v1/messages`,
  }[api];
  return url;
}

/**
 * The headers of an SDK's request that describe the request itself. The SDKs add others from the environment, such as
 * `OPENAI_CUSTOM_HEADERS` and `OPENAI_ORG_ID`, which were meant for another server.
 */
export function protocolHeaders(fromSdk: Headers): Headers {
  return new Headers(
    [...fromSdk].filter(([name]) => /^(accept|content-type|user-agent|anthropic-(version|beta))$/.test(name)),
  );
}

/** Adds the server's current API key. */
export async function setLlmAuthHeaders(headers: Headers, server: LlmServerConfig, api: LlmApi): Promise<void> {
  const variable = keyVariableOf(server, process.env);
  const given = server.apiKeyFile
    ? await readSecretFile(server.apiKeyFile, 'apiKeyFile')
    : (server.apiKey ?? (variable && process.env[variable]));
  const key = given?.trim() || noKey;
  const { apiKeyHeader = api === 'anthropic' ? 'x-api-key' : null } = server;
  // If there is no API key but a custom header carries credentials, send no key. A gateway would reject the placeholder
  // as an invalid token.
  if (key === noKey && Object.keys(server.headers ?? {}).some((name) => /key|token|auth/i.test(name))) return;
  if (apiKeyHeader !== null) return headers.set(apiKeyHeader, key);
  headers.set('authorization', `Bearer ${key}`);
  // Azure's deployment endpoints expect an API key in the `api-key` header. They accept only an Entra token (a JWT) in
  // `Authorization`.
  if (server.baseUrl.includes('/openai/deployments/') && !key.startsWith('eyJ')) headers.set('api-key', key);
}
