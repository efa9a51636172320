import { t } from '../model/messages/language.ts';
import { type CliIo, type CliOptions, textOption, usageError } from './io.ts';

interface Provider {
  readonly baseUrl: string;
  readonly api?: 'anthropic' | 'responses';
  readonly model?: string;
}

const providers = new Map<string, Provider>([
  ['anthropic', { baseUrl: 'https://api.anthropic.com', api: 'anthropic', model: 'claude-sonnet-5-6' }],
  ['openai', { baseUrl: 'https://api.openai.com/v1', api: 'responses', model: 'gpt-5.6-sol' }],
  ['gemini', { baseUrl: 'https://generativelanguage.googleapis.com/v1beta/openai' }],
  ['ollama', { baseUrl: 'http://localhost:11434/v1' }],
]);

export const llmProviderNames = [...providers.keys()].join(', ');

/** The keys of `llm:` that name a server and its model. */
export interface LlmChoice extends Provider {
  readonly model: string;
}

export const keyVariableOf = ({ api }: { readonly api?: string | undefined }): string =>
  api === 'anthropic' ? 'ANTHROPIC_API_KEY' : 'OPENAI_API_KEY';

/** @param name a provider, or the URL of a server with OpenAI's API */
export function chooseLlm(name: string, chosenModel: string | null): LlmChoice {
  const isUrl = /^https?:\/\/[^@\s]+$/.test(name) && URL.canParse(name);
  const provider = providers.get(name) ?? (isUrl ? { baseUrl: name } : undefined);
  if (provider === undefined) {
    const hint = t`choose one of ${llmProviderNames}, or give the URL of an OpenAI-compatible server, without credentials`;
    throw usageError('--llm', t`unknown model provider`, hint);
  }
  const model = chosenModel ?? provider.model;
  if (model === undefined) throw usageError('--model', t`${name} has no default model`, t`add --${'model'}`);
  return { ...provider, model };
}

/** What `--llm` and `--model` choose; null without `--llm`. */
export function llmFromFlags(options: CliOptions): LlmChoice | null {
  const name = textOption(options, 'llm');
  return name === null ? null : chooseLlm(name, textOption(options, 'model'));
}

/** The provider whose variables are set. A key goes to the base URL that is set beside it, never past it. */
export function llmFromEnvironment({ env }: Pick<CliIo, 'env'>, model: string | null): LlmChoice | null {
  const openAi = () => chooseLlm(env.OPENAI_BASE_URL || 'openai', model ?? (env.OPENAI_MODEL || null));
  if (env.OPENAI_BASE_URL) return openAi();
  if (!env.ANTHROPIC_API_KEY) return env.OPENAI_API_KEY ? openAi() : null;
  const anthropic = chooseLlm('anthropic', model ?? (env.ANTHROPIC_MODEL || null));
  return { ...anthropic, baseUrl: env.ANTHROPIC_BASE_URL || anthropic.baseUrl };
}

export function llmDisclosure({ baseUrl, model }: Pick<LlmChoice, 'baseUrl' | 'model'>): string {
  return t`To investigate, ${model} at ${new URL(baseUrl).origin} is sent names, metrics, and redacted logs, events, settings and ConfigMaps. Secret objects are never sent.`;
}
