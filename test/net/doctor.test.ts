import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import { checkHeartbeat } from '../../daemon/check-services/receivers.ts';
import { createCliTestBench } from '../cli/fixture.ts';
import { canRun } from '../servers/availability.ts';
import { withoutProxyVariables } from './corporate-network.ts';
import { startFakeServices } from './services.ts';

describe.runIf(canRun('openssl'))('doctor, behind a proxy and with a private CA', () => {
  let services: Awaited<ReturnType<typeof startFakeServices>>;
  beforeAll(async () => {
    // Preload the Kubernetes client: importing it would use much of an integration check's 5 s timeout.
    await Promise.all([import('@kubernetes/client-node'), import('../../engines/kubernetes/check.ts')]);
    services = await startFakeServices();
    services.company.write('wrong', 'wrong-secret');
  });
  afterAll(async () => {
    vi.unstubAllEnvs();
    await services.close();
  });
  beforeEach(() => {
    withoutProxyVariables();
    vi.stubEnv('HTTPS_PROXY', services.company.proxyUrl);
    services.got.length = 0;
  });

  async function run(line: string, settings: object) {
    const bench = createCliTestBench();
    onTestFinished(() => bench.remove());
    const { api, ...rest } = settings as { api?: object };
    const own = { version: 1, cluster: { id: 'lab' }, api: { ...api, port: services.company.closedPort } };
    bench.write('homeostat.yaml', JSON.stringify({ ...own, integrations: [{ kind: 'sim' }], ...rest }));
    bench.write('policy.yaml', 'version: 1\nname: t\nmode: observe\ntimezone: UTC\nrules: []\n');
    return bench.run(line);
  }
  async function problems(settings: object, flags = ''): Promise<IntegrationCheckFinding[]> {
    const { stdout, stderr } = await run(`doctor -o json${flags}`, settings);
    expect(stderr).toBe('');
    expect(stdout).not.toMatch(/wrong-secret|secret-path|ss-of-proxy|agent:right|xoxb-test/);
    return (JSON.parse(stdout).findings as IntegrationCheckFinding[]).filter(
      ({ result, what }) => result !== 'ok' && !/daemon|kubeconfig|paging/.test(what),
    );
  }
  const paged = () =>
    services.got
      .filter(({ body }) => body.includes('Test page'))
      .map(({ host }) => host)
      .toSorted();

  test('reaches every service without sending a page', async () => {
    expect(await problems(services.settings)).toEqual([]);
    const hosts = 'am1 am2 beat discord git hook id jsm llm login ntfy otel pagerduty slack teams telegram wss';
    expect([...services.company.proxied].toSorted()).toEqual(hosts.split(' ').map((name) => `${name}.corp.test`));
    const posted = services.got.filter(({ host }) => !['llm', 'login'].includes(host));
    for (const { path, body } of posted)
      expect(`${path} ${body}`).toMatch(/"resolve"|getChat|\/close | \[\]$|"resourceSpans":\[\]/);
    expect([services.slack.messages, services.slack.connections]).toEqual([[], 0]);
  });

  test('sends a test page to the platform’s receivers, or to one team’s', async () => {
    const { notify, chatops } = services.settings;
    expect(await problems({ notify, chatops }, ' --test-page')).toEqual([]);
    expect(paged()).toEqual(['am1', 'am2', 'hook', 'jsm', 'ntfy', 'pagerduty', 'teams', 'telegram']);
    expect(services.slack.messages).toMatchObject([
      { text: expect.stringContaining('Test page from Homeostat on lab') },
    ]);
    services.got.length = 0;
    expect(await problems({ notify }, ' --test-page --pager db')).toEqual([]);
    expect(paged()).toEqual(['pagerduty']);
    expect(await run('doctor --test-page --pager web', { notify })).toMatchObject({ exitCode: 2 });
    expect(await problems({}, ' --test-page')).toMatchObject([{ result: 'FAIL', says: 'no receiver is configured' }]);
  });

  /**
   * Each row: the setting, its wrong value (`@NAME` is a file in the test network's folder; undefined omits the key),
   * and the expected cause.
   */
  const misconfigurations: readonly [key: string, value: unknown, cause: string][] = [
    ['notify.pagerduty.routingKeyFile', '@wrong', 'answered 400'],
    ['notify.pagerduty.routingKeyFile', '@missing', 'ENOENT'],
    ['notify.pagerduty.apiTokenFile', '@wrong', 'answered 401'],
    ['notify.pagerduty.eventsUrl', 'https://pagerduty.corp.test/moved', 'redirect 301 to https://hook.corp.test,'],
    ['notify.pagerduty.apiUrl', 'https://pagerduty.corp.test/v9', 'answered 404'],
    ['notify.pagerduty.caFile', undefined, 'certificate is not trusted'],
    ['notify.pagerduty.caFile', '@other-ca.pem', 'certificate is not trusted'],
    ['notify.pagerduty.caFile', '@wrong', 'holds no PEM certificate'],
    ['notify.pagerduty.proxy', 'http://agent:wrong-secret@127.0.0.1:PROXY', 'answered with 407'],
    ['notify.pagerduty.proxy', 'http://127.0.0.1:CLOSED', 'refused the connection'],
    ['notify.pagers.db.pagerduty.routingKeyFile', '@wrong', 'answered 400'],
    ['notify.ntfy.caFile', undefined, 'certificate is not trusted'],
    ['notify.telegram.caFile', undefined, 'certificate is not trusted'],
    ['notify.teams.caFile', undefined, 'certificate is not trusted'],
    ['notify.jsm.apiKeyFile', '@wrong', 'answered 401'],
    ['notify.jsm.account.apiTokenFile', '@wrong', 'answered 401'],
    ['notify.jsm.account.cloudId', 'other', 'answered 404'],
    ['notify.webhook.url', 'https://agent:wrong-secret@hook.corp.test/hooks/secret-path', 'answered 401'],
    ['notify.webhook.keyFile', '@server.key', 'no unencrypted PEM key that matches'],
    ['notify.webhook.certFile', '@missing', 'ENOENT'],
    ['notify.alertmanager.url', ['https://am1.corp.test', 'http://127.0.0.1:CLOSED'], 'ECONNREFUSED'],
    ['notify.alertmanager.tokenFile', '@wrong', 'answered 401'],
    ['notify.heartbeat.url', 'http://127.0.0.1:CLOSED/secret-path', 'ECONNREFUSED'],
    ['notify.heartbeat.tokenFile', '@missing', 'ENOENT'],
    ['chatops.slack.botTokenFile', '@wrong', 'invalid_auth'],
    ['chatops.slack.botTokenFile', '@missing', 'ENOENT'],
    ['chatops.slack.appTokenFile', '@bot', 'invalid_auth'],
    ['chatops.slack.channel', '#ops', 'channel_not_found'],
    ['chatops.slack.writeChannels', ['C0OTHER'], 'not_in_channel'],
    ['chatops.slack.caFile', undefined, 'certificate is not trusted'],
    ['chatops.slack.slackApiUrl', 'https://otel.corp.test/api/', 'HTTP 404'],
    ['chatops.discord.botTokenFile', '@wrong', 'answered 401'],
    ['chatops.discord.channel', '3', 'code 10003'],
    ['chatops.discord.server', '7', 'belongs to server 1'],
    ['api.oidc.issuer', 'https://id.corp.test/realms/none', '404'],
    ['api.oidc.clientSecretFile', '@wrong', 'invalid_client: Unknown client'],
    ['api.oidc.clientAuth', 'basic', 'invalid_client'],
    ['api.oidc.caFile', undefined, 'certificate is not trusted'],
    ['otel.endpoint', 'https://otel.corp.test/v1/traces', 'answered 404'],
    ['otel.headers', { authorization: 'wrong-secret' }, 'answered 401'],
    ['llm.apiKeyFile', '@wrong', 'HTTP_401'],
    ['llm.proxy', 'http://127.0.0.1:CLOSED', 'refused the connection'],
    ['integrations.0.repositories.0.tokenFile', '@wrong', 'answered 401'],
    ['integrations.0.repositories.0.project', 'acme/none', 'answered 404'],
    ['integrations.0.repositories.0.branch', 'master', 'answered 404'],
    ['integrations.0.repositories.0.path', 'none', '0 manifests'],
    ['integrations.0.repositories.0.caFile', undefined, 'certificate is not trusted'],
    ['integrations.1.oauth2.clientSecretFile', '@missing', 'ENOENT'],
    ['integrations.1.oauth2.tokenUrl', 'http://127.0.0.1:CLOSED', 'no OAuth 2.0 token'],
    ['integrations.1.proxy', 'http://127.0.0.1:PROXY', 'answered with 407'],
  ];

  /** Only the block that holds the key, with the key changed. */
  function settingsWith(key: string, value: unknown): object {
    const { company, settings } = services;
    const path = key.split('.');
    const copy = structuredClone(settings) as never;
    const holder = path.slice(0, -1).reduce<Record<string, unknown>>((inner, name) => inner[name] as never, copy);
    holder[path.at(-1)!] = value;
    const [top = '', second = ''] = path;
    const inner = ['notify', 'chatops'].includes(top) ? { [second]: copy[top]![second] } : copy[top];
    const text = JSON.stringify({ [top]: top === 'integrations' ? [copy[top]![second]] : inner });
    const ports = text.replaceAll('CLOSED', String(company.closedPort)).replace('PROXY', String(company.proxyPort));
    return JSON.parse(ports.replaceAll('"@', `"${company.folder}/`));
  }

  test.each(misconfigurations)('fails on %s: %j, and names the key and the cause', async (key, value, cause) => {
    const found = await problems(settingsWith(key, value));
    const name = key.replace(/^integrations\.\d\./, '').replace('.0.', '[0].');
    const named = { result: 'FAIL', says: expect.stringContaining(cause), fix: expect.stringContaining(name) };
    expect(found.length).toBeGreaterThan(0);
    for (const finding of found) expect(finding).toMatchObject(named);
  });

  test('names a missing scope, permission, proxy route or client certificate', async () => {
    const { slack, forge, settings } = services;
    const { scopes, socketUrl } = slack;
    onTestFinished(() => void Object.assign(slack, { scopes, socketUrl }));
    Object.assign(slack, { scopes: ['chat:write'], socketUrl: 'wss://blocked.corp.test/' });
    forge.project.mayPush = false;
    const webhook = { url: settings.notify.webhook.url, caFile: settings.notify.webhook.caFile };
    const found = await problems({
      integrations: settings.integrations,
      notify: { webhook },
      chatops: settings.chatops,
    });
    forge.project.mayPush = true;
    expect(found.map(({ result, says, fix }) => `${result} ${says}; ${fix}`)).toEqual([
      'FAIL the token may not push to acme/deploy; correct repositories[0].tokenFile',
      expect.stringMatching(/^FAIL hook.corp.test requires a client certificate.*notify.webhook.certFile/),
      expect.stringMatching(/^FAIL the bot lacks the scopes app_mentions:read;/),
      expect.stringMatching(/^FAIL proxy .*\(HTTPS_PROXY\): CONNECT to blocked.corp.test:443 was answered with 502/),
    ]);
  });

  test('with a running daemon, sends a real heartbeat to check the URL', async () => {
    const heartbeat = { ...services.settings.notify.heartbeat, timeout: 30_000, everyMs: 30_000 };
    expect(await checkHeartbeat(heartbeat, 'lab', true)).toMatchObject([{ result: 'ok' }]);
    expect(await checkHeartbeat({ ...heartbeat, url: `${heartbeat.url}s` }, 'lab', true)).toMatchObject([
      { result: 'FAIL', fix: 'correct notify.heartbeat.url' },
    ]);
  });

  test('config show hides the password and the path of a webhook, and setting both webhook and webhookUrl is rejected', async () => {
    const { webhook } = services.settings.notify;
    expect((await run('config show', { notify: { webhook } })).stdout).toContain('"https://hook.corp.test/[secret]"');
    const both = await run('doctor', { notify: { webhook, webhookUrl: webhook.url } });
    expect(both).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('notify.webhookUrl') });
  });
});
