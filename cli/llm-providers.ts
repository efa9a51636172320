import type { Config } from '../config/config.ts';
import {
  type Environment,
  keyVariableOf,
  llmProviders,
  missingKeyVariable,
  providerBaseUrl,
} from '../config/llm-providers.ts';
import type { LlmServerConfig } from '../config/model-server.ts';
import { t } from '../model/messages/language.ts';
import type { Problem } from '../model/problem.ts';
import { isSecretSetting } from '../model/secrets/names.ts';
import { withoutSecrets } from '../model/secrets/secret-patterns.ts';
import { type CliIo, type CliOptions, textOption, usageError } from './io.ts';

export const llmProviderNames = [...llmProviders.keys()].join(', ');

/** The keys of `llm:` that name a server, its model and its key. */
export type LlmChoice = Pick<LlmServerConfig, 'baseUrl' | 'api' | 'model' | 'apiKeyEnv'>;

/** @param name a provider, or the URL of a server with OpenAI's API */
export function chooseLlm(name: string, chosenModel: string | null, env: Environment): LlmChoice {
  const provider = llmProviders.get(name);
  const baseUrl = provider ? providerBaseUrl(provider, env) : name;
  if (!/^https?:\/\/[^@\s]+$/.test(baseUrl) || !URL.canParse(baseUrl)) {
    const hint = t`choose one of ${llmProviderNames}, or give the URL of an OpenAI-compatible server, without credentials`;
    throw usageError(provider?.variables?.gateway ?? '--llm', t`unknown model provider`, hint);
  }
  const { search, searchParams } = new URL(baseUrl);
  if (searchParams.keys().some(isSecretSetting) || withoutSecrets(search) !== search) {
    const hint = t`remove the key from the URL, put it into an environment variable, and name that in \`llm.apiKeyEnv\``;
    throw usageError(provider?.variables?.gateway ?? '--llm', t`the URL contains a key`, hint);
  }
  const model = chosenModel ?? provider?.model;
  if (model === undefined) throw usageError('--model', t`${name} has no default model`, t`add --${'model'}`);
  const server = { baseUrl, ...(provider?.api && { api: provider.api }), model };
  // The agent may later run without the variable that names the gateway, so the choice names the gateway's key.
  const apiKeyEnv = provider ? provider.variables?.key : keyVariableOf(server, env);
  return apiKeyEnv && apiKeyEnv !== keyVariableOf(server, {}) ? { ...server, apiKeyEnv } : server;
}

/** What `--llm` and `--model` choose; null without `--llm`. */
export function llmFromFlags({ env }: Pick<CliIo, 'env'>, options: CliOptions): LlmChoice | null {
  const name = textOption(options, 'llm');
  return name === null ? null : chooseLlm(name, textOption(options, 'model'), env);
}

/** The provider whose variables are set, for a command that was asked to use a model and was given none. */
export function llmFromEnvironment({ env }: Pick<CliIo, 'env'>, model: string | null): LlmChoice | null {
  const openAi = () => chooseLlm(env.OPENAI_BASE_URL || 'openai', model ?? (env.OPENAI_MODEL || null), env);
  if (env.OPENAI_BASE_URL) return openAi();
  if (env.ANTHROPIC_API_KEY) return chooseLlm('anthropic', model ?? (env.ANTHROPIC_MODEL || null), env);
  if (env.OPENAI_API_KEY) return openAi();
  return env.GEMINI_API_KEY ? chooseLlm('gemini', model, env) : null;
}

export function llmDisclosure({ baseUrl, model }: Pick<LlmChoice, 'baseUrl' | 'model'>): string {
  return t`To investigate, ${model} at ${new URL(baseUrl).origin} is sent names, metrics, and redacted logs, events, settings and ConfigMaps. Secret objects are never sent.`;
}

export function missingKeyWarnings({ env }: Pick<CliIo, 'env'>, { llm, file }: Config): Problem[] {
  const variable = llm && missingKeyVariable(llm, env);
  if (!variable) return [];
  const message = t`${new URL(llm.baseUrl).origin} is sent no API key, because ${variable} is not set`;
  const hint = t`if the server needs a key, set ${variable}, llm.apiKeyEnv or llm.apiKeyFile`;
  return [{ code: 'LLM_KEY_MISSING', message, where: file, hint }];
}
