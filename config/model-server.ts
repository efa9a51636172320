import { z } from 'zod';
import { phrase } from '../model/messages/language.ts';
import { environmentVariableSchema, httpHeaderNameSchema, outboundSettings } from './outbound.ts';

/** Request fields that Homeostat's prompts and budgets depend on, which `extraBody` may not override. */
const reservedFields = /^(model|messages|input|system|tools|stream|max_(completion_|output_)?tokens)$/;

/** The optional keys of `llm:` that describe the LLM server. Options that the user omits are not sent in requests. */
export const llmServerSettings = {
  api: z
    .enum(['chat', 'responses', 'anthropic'])
    .optional()
    .describe('OpenAI Chat Completions, OpenAI Responses or Anthropic Messages; `chat` unless the server refuses it'),
  apiKeyEnv: environmentVariableSchema
    .optional()
    .describe(
      'environment variable that holds the API key; default: the provider’s own for its server, and `HOMEOSTAT_LLM_API_KEY` for any other',
    ),
  apiKeyHeader: httpHeaderNameSchema
    .optional()
    .describe('header that carries the API key without a prefix, such as `api-key`'),
  temperature: z.number().min(0).max(2).optional().describe('sampling temperature; sent only if set'),
  reasoningEffort: z
    .string()
    .regex(/^[a-z]+$/, phrase('is not a reasoning effort such as none, low, medium or high'))
    .optional()
    .describe('such as `none`, `low` or `high`; sent only if set'),
  maxOutputTokens: z
    .int()
    .min(16)
    .optional()
    .describe('token limit of one reply, including reasoning; by default it grows when the model needs more'),
  contextTokens: z
    .int()
    .min(2_048)
    .optional()
    .describe(
      'context window that prompts must fit; 4096 for an `http` address, 32768 for `https`, and for a brief or with `investigate: always` for any port but Ollama’s',
    ),
  tools: z.boolean().optional().describe('`false` for a model without tool calling'),
  promptCache: z
    .boolean()
    .optional()
    .describe('with `api: anthropic`, asks the provider to cache the prompt between the steps of a conversation'),
  extraBody: z
    .record(z.string(), z.unknown())
    .refine((body) => !Object.keys(body).some((field) => reservedFields.test(field)), {
      error: phrase('may not set the model, the messages, tools, streaming or the token limit'),
      params: { hint: 'llm.model, llm.tools, llm.maxOutputTokens' },
    })
    .optional()
    .describe('further fields of every request, such as `chat_template_kwargs`'),
  ...outboundSettings,
};

/** All that a client needs to reach a language model. */
export interface LlmServerConfig extends Readonly<z.output<z.ZodObject<typeof llmServerSettings>>> {
  readonly baseUrl: string;
  readonly model: string;
  /**
   * File that holds the API key, read for each request. If unset, `apiKey` or the variable that `keyVariableOf`
   * names is used.
   */
  readonly apiKeyFile?: string | null;
  readonly apiKey?: string;
  readonly investigate?: boolean | 'always';
}
