import type { LlmServerConfig } from './model-server.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface LlmProvider {
  readonly baseUrl: string;
  readonly api?: 'anthropic' | 'responses';
  readonly model?: string;
  /** The variables that the provider's own SDK reads. Absent if its server takes no key. */
  readonly variables?: {
    readonly key: string;
    /** If this one is set, the key belongs to the gateway that it names, and not to the provider. */
    readonly gateway: string;
    /** What the SDK appends to the gateway's URL to reach the API that we use. */
    readonly gatewayPath?: string;
  };
}

export const llmProviders: ReadonlyMap<string, LlmProvider> = new Map<string, LlmProvider>([
  [
    'anthropic',
    {
      baseUrl: 'https://api.anthropic.com',
      api: 'anthropic',
      model: 'claude-sonnet-5-6',
      variables: { key: 'ANTHROPIC_API_KEY', gateway: 'ANTHROPIC_BASE_URL' },
    },
  ],
  [
    'openai',
    {
      baseUrl: 'https://api.openai.com/v1',
      api: 'responses',
      model: 'gpt-5.6-sol',
      variables: { key: 'OPENAI_API_KEY', gateway: 'OPENAI_BASE_URL' },
    },
  ],
  [
    'gemini',
    {
      baseUrl: 'https://generativelanguage.googleapis.com/v1beta/openai',
      variables: { key: 'GEMINI_API_KEY', gateway: 'GOOGLE_GEMINI_BASE_URL', gatewayPath: '/v1beta/openai' },
    },
  ],
  ['ollama', { baseUrl: 'http://localhost:11434/v1' }],
]);

/** Holds the key of a server that belongs to no provider. No other program sets it. */
const ownKeyVariable = 'HOMEOSTAT_LLM_API_KEY';

/** The server that a provider's key belongs to: the gateway that is set beside the key, or else the provider's own. */
export function providerBaseUrl({ baseUrl, variables }: LlmProvider, env: Environment): string {
  const gateway = variables && env[variables.gateway]?.replace(/\/+$/, '');
  return gateway ? `${gateway}${variables.gatewayPath ?? ''}` : baseUrl;
}

/**
 * The one environment variable whose value may be sent to a server as its key; null if the server takes none. The
 * address decides, and not the API, because many servers speak another provider's API.
 */
export function keyVariableOf(
  server: Pick<LlmServerConfig, 'baseUrl' | 'api' | 'apiKeyEnv'>,
  env: Environment,
): string | null {
  if (server.apiKeyEnv !== undefined) return server.apiKeyEnv;
  const owners = [...llmProviders.values()].filter((one) => isSameServer(providerBaseUrl(one, env), server.baseUrl));
  // One gateway may stand in for several providers.
  const owner = owners.find(({ api }) => (api === 'anthropic') === (server.api === 'anthropic')) ?? owners[0];
  return owner === undefined ? ownKeyVariable : (owner.variables?.key ?? null);
}

/** Paths count, because a gateway may pass each path on to another provider. SDKs differ on whether `/v1` is written. */
function isSameServer(one: string, other: string): boolean {
  const [a, b] = [URL.parse(one), URL.parse(other)];
  const pathOf = ({ pathname }: URL) => pathname.replace(/(\/v1)?\/*$/, '');
  return a !== null && b !== null && a.origin === b.origin && pathOf(a) === pathOf(b);
}

/** The variable to set, if the server has no key and probably needs one. A server without TLS is usually local. */
export function missingKeyVariable(server: LlmServerConfig, env: Environment): string | null {
  const hasOtherCredentials = server.apiKeyFile || server.apiKey || server.headers || server.certFile;
  const variable = keyVariableOf(server, env);
  if (hasOtherCredentials || variable === null || env[variable]?.trim()) return null;
  return variable !== ownKeyVariable || server.baseUrl.startsWith('https:') ? variable : null;
}
