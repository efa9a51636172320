import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { chooseLlm } from '../../cli/llm-providers.ts';
import { missingKeyVariable } from '../../config/llm-providers.ts';
import { setLlmAuthHeaders } from '../../investigate/llm/providers.ts';
import { refusal, serveModel } from '../fixtures/models/model-server.ts';
import { createLlmClients } from './fixture.ts';

const secrets = {
  ANTHROPIC_API_KEY: 'secret-of-anthropic',
  OPENAI_API_KEY: 'secret-of-openai',
  GEMINI_API_KEY: 'secret-of-gemini',
  HOMEOSTAT_LLM_API_KEY: 'secret-of-another',
  ANTHROPIC_AUTH_TOKEN: 'secret-token',
  ANTHROPIC_CUSTOM_HEADERS: 'x-gateway-key: secret-anthropic-header',
  OPENAI_CUSTOM_HEADERS: 'x-gateway-key: secret-openai-header',
  OPENAI_ORG_ID: 'secret-organization',
};
const gateways = { anthropic: 'ANTHROPIC_BASE_URL', openai: 'OPENAI_BASE_URL', gemini: 'GOOGLE_GEMINI_BASE_URL' };

beforeEach(() => {
  for (const [name, value] of Object.entries(secrets)) vi.stubEnv(name, value);
  for (const name of Object.values(gateways)) vi.stubEnv(name, undefined);
});
afterEach(() => vi.unstubAllEnvs());

const secretsIn = (sent: unknown) => [...new Set(JSON.stringify(sent).match(/secret-[a-z-]+/g))];
/** The refusal makes the client ask for the list of models too. */
const serve = () => serveModel(() => refusal('No such model.', null, 404));

test('each server that --llm can name receives only its own key', async () => {
  const servers = { anthropic: await serve(), openai: await serve(), gemini: await serve(), another: await serve() };
  for (const [name, variable] of Object.entries(gateways))
    vi.stubEnv(variable, servers[name as keyof typeof gateways].origin);
  for (const name of [...Object.keys(gateways), servers.another.baseUrl]) {
    const { baseUrl, ...settings } = chooseLlm(name, 'm', process.env);
    await createLlmClients(baseUrl, settings).advise();
  }
  for (const [name, { requests }] of Object.entries(servers))
    expect(secretsIn(requests)).toEqual([`secret-of-${name}`]);
});

test.each(['chat', 'responses', 'anthropic'])(
  'a server that only speaks the API %s gets no provider’s key',
  async (api) => {
    vi.stubEnv('HOMEOSTAT_LLM_API_KEY', undefined);
    const { baseUrl, requests } = await serve();
    await createLlmClients(baseUrl, { api }).advise();
    expect([requests.length > 0, secretsIn(requests)]).toEqual([true, []]);
  },
);

async function keysFor(server: Parameters<typeof setLlmAuthHeaders>[1]) {
  const headers = new Headers();
  await setLlmAuthHeaders(headers, server, server.api ?? 'chat');
  return secretsIn([...headers]);
}

test.each([
  ['anthropic', ['secret-of-anthropic']],
  ['openai', ['secret-of-openai']],
  ['gemini', ['secret-of-gemini']],
  ['ollama', []],
  ['http://api.openai.com/v1', ['secret-of-another']],
  ['https://api.openai.com.invalid/v1', ['secret-of-another']],
])('the headers for --llm %s hold %j', async (name, keys) => {
  expect(await keysFor(chooseLlm(name, 'm', process.env))).toEqual(keys);
});

test('a gateway’s key goes to the gateway’s own path, and never past the gateway', async () => {
  const direct = chooseLlm('anthropic', 'm', process.env);
  vi.stubEnv('HOMEOSTAT_LLM_API_KEY', undefined);
  vi.stubEnv('ANTHROPIC_BASE_URL', 'https://gate.invalid/anthropic/');
  expect(await keysFor(direct)).toEqual([]);
  expect(await keysFor({ ...direct, baseUrl: 'https://gate.invalid/other' })).toEqual([]);
  expect(await keysFor({ ...direct, baseUrl: 'https://gate.invalid/anthropic/v1' })).toEqual(['secret-of-anthropic']);

  const written = chooseLlm('anthropic', 'm', process.env);
  vi.stubEnv('ANTHROPIC_BASE_URL', undefined);
  expect([written.baseUrl, await keysFor(written)]).toEqual([
    'https://gate.invalid/anthropic',
    ['secret-of-anthropic'],
  ]);
});

test.each([
  [{ baseUrl: 'https://api.openai.com/v1' }, 'OPENAI_API_KEY'],
  [{ baseUrl: 'https://llm.invalid/v1' }, 'HOMEOSTAT_LLM_API_KEY'],
  [{ baseUrl: 'https://llm.invalid/v1', apiKeyEnv: 'GEMINI_API_KEY' }, null],
  [{ baseUrl: 'https://llm.invalid/v1', apiKeyFile: 'key' }, null],
  [{ baseUrl: 'http://localhost:8000/v1' }, null],
])('the server %j lacks the variable %s', (server, variable) => {
  expect(missingKeyVariable({ ...server, model: 'm' }, { GEMINI_API_KEY: 'k' })).toBe(variable);
});
