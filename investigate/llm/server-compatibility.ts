import type { LlmServerConfig } from '../../config/model-server.ts';
import type { LlmHttpError } from './failure.ts';

export type LlmApi = NonNullable<LlmServerConfig['api']>;

/** A workaround that is applied to requests after the LLM server has rejected one of their features. */
export type LlmRequestAdaptation =
  | 'context'
  | 'no-tools'
  | 'no-reasoning'
  | 'responses-api'
  | 'limit-renamed'
  | 'limit-raised'
  | 'limit-lowered'
  | 'no-bounds'
  | 'no-schema'
  | 'no-temperature'
  | 'no-effort'
  | 'no-stream'
  | 'no-stream-usage'
  | 'no-include'
  | 'no-cache'
  | 'no-reasoning-returned';

const overflowPattern =
  /context[ _](size|length|window|limit)|prompt is too long|too many (input )?tokens|exceeds the maximum number of tokens/i;
const contextSizePattern =
  /context[ _](?:size|length|window|limit)\D{1,12}(\d{3,})|> (\d{3,}) maximum|allowed \((\d{3,})\)/i;
/** How OpenAI, Anthropic and DeepSeek name the largest limit that a reply may have. */
const outputCapPattern =
  /supports at most (\d{3,}) completion|> (\d{3,}), which is the maximum allowed number of output|max_tokens is \[1, (\d{3,})\]/;
/** Gemini says no more than this about a schema that is too complex for it. */
const unnamedArgumentPattern = /^Request contains an invalid argument|"status": ?"INVALID_ARGUMENT"/;
const toolsRefusedPattern =
  /support (for )?(tool|function)|\b(tools?|function)( calling| calls| use)?['"`]? (is |are )?(not (supported|enabled|allowed)|unsupported)|(unsupported|unknown|unrecognized)[\w ]*:? ['"`]?tools\b|enable-auto-tool-choice|tools param requires/i;

/** Optional request features, each with a pattern for the server's error and a pattern for the request body. */
const optionalFeatures: readonly (readonly [LlmRequestAdaptation, named: RegExp, sent: RegExp])[] = [
  ['no-temperature', /\btemperature\b/, /"temperature":/],
  ['limit-renamed', /\bmax_(completion_)?tokens\b/, /"max_(completion_)?tokens":/],
  ['no-stream-usage', /\b(stream_options|include_usage)\b/, /"stream_options":/],
  ['no-schema', /response_format|schema|\b(text|output_config)\.format|structured output/i, /"json_schema"/],
  ['no-reasoning-returned', /reasoning_(content|details)|property 'reasoning'/, /"reasoning\w*":["[]/],
  ['no-effort', /effort|support thinking/, /"(reasoning_)?effort":/],
  ['no-include', /^include\b|encrypted.content/i, /"include":/],
  ['no-cache', /\bcache_control\b/, /"cache_control":/],
  ['no-stream', /^stream\b|\bto stream\b|\bstream(ing)?['"`]? is not supported/i, /"stream":true/],
];

const hostedContextTokens = 32_768;
const ollamaPort = '11434';
/** Room for reasoning in the first request: a reply that is cut off and repeated rarely fits the timeout. */
const reasoningTokens = 4_096;
/** No reply fits into less. */
const replyTokensMin = 256;
/** Larger reply limits, in tokens. They are tried in order when a model uses up its limit on reasoning. */
const raisedLimits = [4_096, 16_384];
/**
 * Lower bound of the bytes-per-token estimate. After a context overflow the request is retried with a lower estimate,
 * until this bound is reached.
 */
const bytesPerTokenMin = 1.6;
/** No tokenizer takes a prompt of ours at `rate` bytes a token. A count below `tokensMin` may be a gateway's placeholder. */
const cutPrompt = { tokensMin: 1_000, slackTokens: 8, rate: 6.5, rateIfRound: 4.4 };

/**
 * Learns which request features an LLM server accepts. "OpenAI-compatible" servers differ, so when a server rejects a
 * feature, later requests avoid it.
 */
export class LlmServerCompatibility {
  /** The adaptations in effect, each with the server's error message. */
  readonly adaptations = new Map<LlmRequestAdaptation, string>();
  readonly #server: LlmServerConfig;
  #knownContextTokens: number | undefined;
  /** JSON with ids and numbers takes about 3 bytes per token. Lowered if the server counts more tokens. */
  #bytesPerToken = 3;
  #raisedLimit = 0;
  #outputCap = Number.POSITIVE_INFINITY;

  constructor(server: LlmServerConfig) {
    this.#server = server;
    this.#knownContextTokens = server.contextTokens;
  }

  has(adaptation: LlmRequestAdaptation): boolean {
    return this.adaptations.has(adaptation);
  }

  get api(): LlmApi {
    return this.#server.api ?? (this.has('responses-api') ? 'responses' : 'chat');
  }

  /** A small local model is left out, because one that repeats itself fills any limit. */
  get #mayReason(): boolean {
    const { reasoningEffort } = this.#server;
    return reasoningEffort === undefined ? this.contextTokens >= hostedContextTokens : reasoningEffort !== 'none';
  }

  get callsTools(): boolean {
    return this.#server.tools !== false && !this.has('no-tools');
  }

  /**
   * The context window in tokens. If unknown, assume only 4k for a plain HTTP URL: that is probably a local Ollama,
   * which silently truncates longer prompts. The tools of `investigate: always` do not fit that, so it goes by the port.
   */
  get contextTokens(): number {
    const { protocol, port } = new URL(this.#server.baseUrl);
    const isLarge = protocol === 'https:' || (this.#server.investigate === 'always' && port !== ollamaPort);
    return this.#knownContextTokens ?? (isLarge ? hostedContextTokens : 4_096);
  }

  /** 70 % of the context window; the rest is left for the reply and the chat template. */
  get promptBytesMax(): number {
    return Math.floor(0.7 * this.contextTokens * this.#bytesPerToken);
  }

  /**
   * The same for a brief, which loses much by being shortened. Only Ollama is assumed to be small: other servers refuse a
   * prompt that is too long, and a reply to a cut prompt is discarded.
   */
  get briefContextTokens(): number {
    const isOllama = new URL(this.#server.baseUrl).port === ollamaPort;
    return this.#knownContextTokens ?? (isOllama ? this.contextTokens : hostedContextTokens);
  }

  /** The room for a brief with its instructions. The reply gets up to a quarter of the context. */
  briefBytesMax(replyTokens: number): number {
    const { briefContextTokens: tokens } = this;
    return Math.floor(
      (tokens - Math.min(this.#server.maxOutputTokens ?? replyTokens, tokens / 4)) * this.#bytesPerToken,
    );
  }

  /** Whether a prompt is known to leave no room for a reply. */
  overflows(promptBytes: number): boolean {
    return promptBytes / this.#bytesPerToken + replyTokensMin > (this.#knownContextTokens ?? Number.POSITIVE_INFINITY);
  }

  /** The first limit of a reply that is expected to have `wanted` tokens. Anthropic advises twice that, beside the reasoning. */
  firstLimit(wanted: number): number {
    return this.#mayReason ? 2 * wanted + reasoningTokens : wanted;
  }

  /** The token limit for a reply whose visible text needs `wanted` tokens. */
  outputTokens(wanted: number, promptBytes: number): number {
    const limit = this.#server.maxOutputTokens ?? Math.max(wanted, this.#raisedLimit);
    // vLLM refuses a request whose prompt and limit together exceed the context.
    const availableTokens =
      (this.#knownContextTokens ?? Number.POSITIVE_INFINITY) - Math.ceil(promptBytes / this.#bytesPerToken);
    return Math.min(limit, this.#outputCap, Math.max(availableTokens, replyTokensMin));
  }

  /** Raises the reply limit after reasoning has used up `limit`. Returns whether the next request gets more tokens. */
  raiseLimit(limit: number, promptBytes: number): boolean {
    this.#raisedLimit = Math.max(this.#raisedLimit, raisedLimits.find((one) => one > limit) ?? 0);
    if (this.outputTokens(0, promptBytes) <= limit) return false;
    this.adaptations.set('limit-raised', String(this.#raisedLimit));
    return true;
  }

  /**
   * Adapts later requests to an HTTP error, and returns whether a retry may succeed. 500 and 404 count too, because
   * llama.cpp and OpenRouter reject tools with them.
   */
  learn({ status, parameter, message }: LlmHttpError, sent: string, reason: string): boolean {
    if (![400, 404, 413, 422, 500, 501].includes(status)) return false;
    const numberIn = (pattern: RegExp) => Number(pattern.exec(message)?.slice(1).find(Boolean) ?? Number.NaN);
    if (numberIn(outputCapPattern) < this.#outputCap) {
      this.#outputCap = numberIn(outputCapPattern);
      this.adaptations.set('limit-lowered', reason);
      return true;
    }
    if (overflowPattern.test(message)) return this.shrink(numberIn(contextSizePattern), reason);
    const adaptation = this.#adaptationFor(`${parameter} ${message}`.trim(), sent, status);
    if (adaptation !== undefined) this.adaptations.set(adaptation, reason);
    if (adaptation === 'responses-api') this.adaptations.delete('no-reasoning');
    return adaptation !== undefined;
  }

  #adaptationFor(errorText: string, sent: string, status: number): LlmRequestAdaptation | undefined {
    const { api, reasoningEffort } = this.#server;
    const offersTools = sent.includes('"tools":');
    // Some models refuse tools with reasoning, and also refuse to go without it. Only the Responses API is left then.
    const mustReason = this.has('no-reasoning') && /reasoning_effort/.test(errorText);
    const wantsResponses = this.api === 'chat' && (mustReason || /\/responses\b|Responses API/.test(errorText));
    const mayNotReason = offersTools && /reasoning_effort/.test(errorText) && /\bnone\b/.test(errorText);
    const mayBeSchema = status === 400 && unnamedArgumentPattern.test(errorText) && sent.includes('"json_schema"');
    const candidates: (LlmRequestAdaptation | false)[] = [
      // Try turning off reasoning before switching to the Responses API, because a gateway may serve only the
      // configured endpoint.
      mayNotReason && reasoningEffort === undefined && 'no-reasoning',
      wantsResponses && api === undefined && 'responses-api',
      mayNotReason && 'no-reasoning',
      offersTools && (toolsRefusedPattern.test(errorText) || /^tools /.test(errorText)) && 'no-tools',
      ...optionalFeatures.map(
        ([name, named, field]) => status < 500 && named.test(errorText) && field.test(sent) && name,
      ),
      mayBeSchema && /"max(Items|Length)":/.test(sent) && 'no-bounds',
      mayBeSchema && 'no-schema',
    ];
    return candidates.filter((one) => one !== false).find((one) => !this.has(one));
  }

  /**
   * Whether the server has silently read only a part of a prompt, as Ollama does. Its count is then too low for the text,
   * and mostly a power of two: the size of its context, or half of that. Later requests are shorter.
   */
  learnCutPrompt(promptBytes: number, readTokens: number): boolean {
    if (this.api !== 'chat' || readTokens < cutPrompt.tokensMin) return false;
    const [rate, round] = [promptBytes / readTokens, 2 ** Math.round(Math.log2(readTokens))];
    const isRound = Math.abs(readTokens - round) <= cutPrompt.slackTokens;
    const isCut =
      (isRound && (rate > cutPrompt.rateIfRound || round === this.briefContextTokens)) ||
      (rate > cutPrompt.rate && this.#server.baseUrl.startsWith('http:'));
    if (!isCut) return false;
    const read = isRound ? round : readTokens;
    // A prompt that was not twice as long as what was read cannot have been cut to half of the context.
    const mayBeHalf = rate > 2 * Math.min(this.#bytesPerToken, 2.5);
    this.shrink(
      mayBeHalf ? 2 * read : read,
      `the server read only ${readTokens} tokens of a longer prompt (llm.contextTokens)`,
    );
    return true;
  }

  /**
   * Makes later prompts shorter after one that was too long. Returns false if they cannot become any shorter.
   * @param reportedTokens the size of the context; NaN if it is not known
   */
  shrink(reportedTokens: number, reason: string): boolean {
    const isNewLimit =
      reportedTokens < this.contextTokens ||
      (this.#knownContextTokens === undefined && (this.#raisedLimit > 0 || reportedTokens < this.briefContextTokens));
    this.#knownContextTokens =
      reportedTokens > 0 ? Math.min(reportedTokens, this.#server.contextTokens ?? reportedTokens) : this.contextTokens;
    this.adaptations.set('context', reason);
    if (isNewLimit) return true;
    if (this.#bytesPerToken <= bytesPerTokenMin) return false;
    this.#bytesPerToken *= 0.8;
    return true;
  }
}
