import { getRequestListener } from '@hono/node-server';
import { type Context, Hono } from 'hono';
import { FakeDiscord } from '../fixtures/discord/fake-discord.ts';
import { appToken, botToken, channel, FakeSlack } from '../fixtures/slack/fake-slack.ts';
import { startFakeGitHost } from '../servers/fake-git-host.ts';
import { CorporateNetwork } from './corporate-network.ts';
import { fakeIdentityProvider } from './identity-provider.ts';

const hostsOfApi = [
  'pagerduty',
  'jsm',
  'hook',
  'am1',
  'am2',
  'beat',
  'otel',
  'login',
  'prometheus',
  'kube',
  'llm',
  'ntfy',
  'telegram',
  'teams',
];
const reply = { choices: [{ finish_reason: 'stop', message: { role: 'assistant', content: '{}' } }] };

/** Fakes the endpoints that the agent uses on the plain HTTP services. Every valid credential is `right`. */
function api(got: { host: string; path: string; body: string }[]) {
  const as =
    (authorization: string, answer: object = {}) =>
    (c: Context) =>
      c.req.header('authorization') === authorization ? c.json(answer) : c.json({ error: { message: 'denied' } }, 401);
  const basic = `Basic ${btoa('agent:right')}`;
  return new Hono()
    .use(async (c, next) => {
      await next();
      const { hostname, pathname: path } = new URL(c.req.url);
      if (c.req.method === 'POST' && c.res.ok)
        got.push({ host: hostname.split('.')[0]!, path, body: await c.req.text() });
    })
    .post('/v2/enqueue', async (c) => c.json({}, (await c.req.text()).includes('"routing_key":"right"') ? 202 : 400))
    .get('/incidents', as('Token token=right'))
    .post('/jsm/ops/integration/v2/alerts/*', as('GenieKey right'))
    .get('/jsm/ops/api/site/v1/alerts', as(basic))
    .all('/hooks/secret-path', as(basic))
    .post('/api/v2/alerts', as('Bearer right'))
    .get('/api/v2/status', as('Bearer right', { versionInfo: { version: '0.25.0' } }))
    .get('/api/v2/*', as('Bearer right', []))
    .post('/', async (c) =>
      (await c.req.text()).includes('"priority":99') ? c.json({ code: 40007 }, 400) : c.json({}),
    )
    .post('/bot1:right/*', (c) => c.json({ ok: true }))
    .post('/workflows/secret-path', (c) => c.body(null, 202))
    .post('/ping', (c) => c.text('ok'))
    .post('/v1/traces', as('Bearer right'))
    .post('/v1/chat/completions', as('Bearer right', reply))
    .post('/token', async (c) =>
      (await c.req.text()).includes('client_secret=right')
        ? c.json({ access_token: 'right' })
        : c.json({ error: 'invalid_client' }, 401),
    )
    .get('/api/v1/*', as('Bearer right', { status: 'success', data: { result: [] } }))
    .get('/version', as('Bearer right', { gitVersion: 'v1.37.2' }))
    .all('/moved/*', (c) => c.redirect('https://hook.corp.test/hooks/secret-path', 301));
}

/**
 * Starts a fake of every service that the agent connects to, inside a corporate network, and returns a matching
 * configuration.
 */
export async function startFakeServices() {
  const company = await CorporateNetwork.start();
  const got: Parameters<typeof api>[0] = [];
  const local = await company.serve(getRequestListener(api(got).fetch, { overrideGlobalObjects: false }));
  for (const name of hostsOfApi) await company.publish(name, local, { needsCertificate: name === 'hook' });
  const [slack, discord, forge] = [
    await FakeSlack.start(Date.now),
    new FakeDiscord(),
    await startFakeGitHost('github'),
  ];
  await company.publish('slack', slack.url);
  await company.publish('wss', slack.url);
  slack.socketUrl = 'wss://wss.corp.test/link';
  await company.publish('discord', await discord.start());
  await company.publish('git', forge.repository.apiUrl!);
  forge.project.main.set('apps/shop.yaml', 'kind: Deployment');
  const profile = {
    scopes: ['openid', 'profile'],
    methods: ['client_secret_post'],
    accepts: 'post',
    claims: {},
  } as const;
  await company.publish('id', await company.serve(fakeIdentityProvider(() => 'https://id.corp.test', profile)));
  const close = async () => {
    company.close();
    discord.stop();
    forge.close();
    await slack.stop();
  };
  return { company, got, slack, forge, close, settings: settingsIn(company) };
}

function settingsIn(company: CorporateNetwork) {
  const at = (name: string, path = '') => `https://${name}.corp.test${path}`;
  const [caFile, right] = [company.path('ca.pem'), company.write('right', 'right\n')];
  const repository = {
    owns: ['shop'],
    host: 'github',
    apiUrl: at('git'),
    project: 'acme/deploy',
    path: 'apps',
    tokenFile: right,
    caFile,
  };
  const certificate = { certFile: company.path('client.pem'), keyFile: company.path('client.key') };
  const oauth2 = { tokenUrl: at('login', '/token'), clientId: 'agent', clientSecretFile: right };
  const tokens = { botTokenFile: company.write('bot', botToken), appTokenFile: company.write('app', appToken) };
  const slow = { caFile, timeout: '30s' };
  return {
    // No kubeconfig: the RBAC check opens too many connections for a busy machine. The API server is in connections.test.ts.
    integrations: [
      {
        kind: 'kubernetes',
        kubeconfig: company.path('none'),
        repositories: [repository],
      },
      { kind: 'alertmanager', url: at('am1'), oauth2, caFile },
    ],
    notify: {
      pagerduty: {
        routingKeyFile: right,
        apiTokenFile: right,
        eventsUrl: at('pagerduty'),
        apiUrl: at('pagerduty'),
        ...slow,
      },
      jsm: {
        apiKeyFile: right,
        account: { cloudId: 'site', email: 'agent', apiTokenFile: right },
        baseUrl: at('jsm'),
        ...slow,
      },
      ntfy: { url: at('ntfy', '/secret-path'), ...slow },
      telegram: { apiUrl: at('telegram'), botTokenFile: company.write('telegram', '1:right'), chatId: 1, ...slow },
      teams: { url: at('teams', '/workflows/secret-path'), ...slow },
      webhook: { url: 'https://agent:right@hook.corp.test/hooks/secret-path', ...slow, ...certificate },
      alertmanager: { url: [at('am1'), at('am2')], tokenFile: right, ...slow },
      heartbeat: { url: at('beat', '/ping'), ...slow },
      pagers: { db: { pagerduty: { routingKeyFile: right, eventsUrl: at('pagerduty'), ...slow } } },
    },
    chatops: {
      slack: { slackApiUrl: at('slack', '/api/'), ...tokens, channel, ...slow },
      discord: {
        apiUrl: at('discord'),
        botTokenFile: right,
        port: company.closedPort,
        server: '1',
        channel: '2',
        ...slow,
      },
    },
    api: { oidc: { issuer: at('id'), clientId: 'agent', clientSecretFile: right, pageUrl: at('agent'), ...slow } },
    llm: { baseUrl: at('llm', '/v1'), model: 'm', apiKeyFile: right, ...slow },
    otel: {
      endpoint: at('otel'),
      headers: { authorization: { file: company.write('header', 'Bearer right') } },
      ...slow,
    },
  };
}
