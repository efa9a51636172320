import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { exportTraces } from '../../api/traces.ts';
import { startSlackBot } from '../../chatops/slack/slack-bot.ts';
import { callPrometheusApi } from '../../collectors/prometheus/client.ts';
import { silentReason } from '../../engines/shared/kube-api.ts';
import { connectToKubernetes } from '../../engines/shared/kube-connect.ts';
import { resolveHttpAccess } from '../../net/access.ts';
import { OutboundHttp } from '../../net/http-client.ts';
import { RestClient } from '../../net/rest-client.ts';
import { alertmanagerNotifier } from '../../notifiers/http-notifiers.ts';
import { startChat } from '../chatops/fixture.ts';
import { sendNote } from '../fixtures/notifiers/notify.ts';
import { canRun } from '../servers/availability.ts';
import { withoutProxyVariables } from './corporate-network.ts';
import { startFakeServices } from './services.ts';

/* Covers the connections for which `doctor.test.ts` does not exercise the daemon's own code. */

describe.runIf(canRun('openssl'))('behind a proxy and with a private CA', () => {
  let services: Awaited<ReturnType<typeof startFakeServices>>;
  let own: { caFile: string; tokenFile: string };
  beforeAll(async () => {
    services = await startFakeServices();
    own = { caFile: services.company.path('ca.pem'), tokenFile: services.company.path('right') };
  });
  afterAll(async () => {
    vi.unstubAllEnvs();
    await services.close();
  });
  beforeEach(() => {
    withoutProxyVariables();
    for (const name of ['https_proxy', 'http_proxy']) vi.stubEnv(name, services.company.proxyUrl);
    services.company.proxied.clear();
  });

  test.each(['https', 'http'])('Prometheus and an engine’s REST API are read over %s', async (scheme) => {
    const [access, signal] = [resolveHttpAccess(own, String), new AbortController().signal];
    const server = { url: `${scheme}://prometheus.corp.test`, ...access };
    expect(await callPrometheusApi(server, { path: 'query', signal, bytesMax: 999 })).toEqual({
      ok: true,
      data: { result: [] },
    });
    const rest = new RestClient(`${scheme}://kube.corp.test`, {
      what: 'an engine',
      access,
      calls: { take: () => true } as never,
    });
    expect(await rest.get('/version', z.object({ gitVersion: z.string() }), signal)).toEqual({ gitVersion: 'v1.37.2' });
  });

  test('Slack’s Socket Mode connects, a blocked socket is named, and traces are exported', async () => {
    const chat = await startChat();
    onTestFinished(() => chat.stop());
    const { agentApi, world } = chat.parts;
    const options = {
      ...{ api: agentApi, clock: world.clock, timer: world.timer, userGroups: () => [], onProblem: () => {} },
      ...{ stateDir: services.company.folder, clusterId: 'lab', language: 'en' as const, names: undefined },
      config: { ...services.settings.chatops.slack, timeout: 30_000, http: null, writeChannels: [] },
    };
    const bot = await startSlackBot(options);
    await services.slack.mention({ user: 'U0MARIA' }, 'impact `<http://db.example.com|db.example.com>`&amp;', {
      atMs: world.clock.nowMs(),
    });
    await vi.waitFor(
      () => expect(services.slack.messages[0]?.text).toContain('db.example.com&amp; is not in the inventory'),
      60_000,
    );
    await bot.stop();
    expect([...services.company.proxied]).toEqual(['slack.corp.test', 'wss.corp.test']);
    services.slack.socketUrl = 'wss://blocked.corp.test/';
    await expect(startSlackBot(options)).rejects.toThrow(/Socket Mode: proxy .* CONNECT to blocked.corp.test:443/);

    for (const scheme of ['https', 'http']) {
      services.got.length = 0;
      const traces = exportTraces({ endpoint: `${scheme}://otel.corp.test`, ...own }, 'lab', agentApi, 60_000);
      for (const { record } of endedIncident(chat)) traces.exportRow({ record } as never);
      await traces.close();
      expect(services.got).toMatchObject([{ host: 'otel', body: expect.stringContaining('decision D-') }]);
    }
  });

  test('the Kubernetes client uses the proxy variables, and proxy-url overrides them', async () => {
    const { company } = services;
    const versionWith = async (more: object) => {
      const kubeconfig = {
        clusters: [
          { name: 'c', cluster: { server: 'https://kube.corp.test', 'certificate-authority': own.caFile, ...more } },
        ],
        users: [{ name: 'u', user: { token: 'right' } }],
        contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
      };
      const api = await connectToKubernetes({
        kubeconfig: company.write('kubeconfig', JSON.stringify(kubeconfig)),
        context: 'x',
      });
      return api.request({ path: '/version' });
    };
    expect(await versionWith({})).toEqual({ gitVersion: 'v1.37.2' });
    vi.stubEnv('https_proxy', `http://127.0.0.1:${company.closedPort}`);
    expect(await versionWith({ 'proxy-url': company.proxyUrl })).toEqual({ gitVersion: 'v1.37.2' });
  });

  test('the Kubernetes client keeps its connection, repeats only a read if that was closed, and names a silent stream', async () => {
    const { company } = services;
    const seen = new Set<unknown>();
    const local = await company.serve(({ socket, url }, response) => {
      if (url === '/closes' && seen.has(socket)) return void socket.end();
      if (url === '/silent') return response.flushHeaders();
      seen.add(socket);
      response.end('{}');
    });
    const { direct: server } = await company.publish('kept', local);
    const kubeconfig = {
      clusters: [{ name: 'c', cluster: { server, 'certificate-authority': own.caFile } }],
      users: [{ name: 'u', user: { token: 'right' } }],
      contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    };
    const api = await connectToKubernetes({
      kubeconfig: company.write('kept', JSON.stringify(kubeconfig)),
      context: 'x',
    });
    for (const path of ['/version', '/api', '/apis']) await api.request({ path });
    expect(seen.size).toBe(1);
    expect(await api.request({ path: '/closes' })).toEqual({});
    await expect(api.request({ path: '/closes', method: 'POST', body: {} })).rejects.toThrow('socket hang up');
    expect(seen.size).toBe(2);
    // On a busy machine, the time may run out before the headers have come.
    const endOfSilentStream = () => api.follow({ path: '/silent' }, 200, () => {}).catch(({ reason }) => reason);
    await expect.poll(endOfSilentStream, { timeout: 20_000 }).toBe(silentReason);
  });

  test('a page succeeds if one Alertmanager is down, and fails if all of them fail', async () => {
    const [clock, down] = [{ nowMs: () => 0 }, `http://127.0.0.1:${services.company.closedPort}`];
    expect(await sendNote(alertmanagerNotifier([down, 'https://am2.corp.test'], clock, own))).toEqual([
      true,
      'am2.corp.test answered 200',
    ]);
    const [delivered, detail] = await sendNote(alertmanagerNotifier([down, 'https://am2.corp.test/x'], clock, own));
    expect([delivered, detail]).toEqual([false, expect.stringMatching(/ECONNREFUSED.*; am2.corp.test answered 404/)]);
  });

  test('the proxy itself may speak TLS, and a replaced CA file applies to the next request', async () => {
    const { company } = services;
    const { direct } = await company.publish('proxy', company.proxyUrl);
    const caFile = company.write('rotated.pem', readFileSync(own.caFile, 'utf8'));
    const http = new OutboundHttp({ ...own, caFile, proxy: direct.replace('//', '//agent:p%40ss-of-proxy@') });
    expect((await http.fetch('https://kube.corp.test/version')).status).toBe(200);
    company.write('rotated.pem', readFileSync(company.path('other-ca.pem'), 'utf8'));
    await expect(http.fetch('https://kube.corp.test/version')).rejects.toThrow('certificate is not trusted');
  });

  test('a certificate for another name is refused, also through the proxy', async () => {
    const { company } = services;
    const { url } = await company.publish('two.levels', await company.serve((_, response) => response.end()));
    await expect(new OutboundHttp(own).fetch(url)).rejects.toMatchObject({
      details: { code: 'ERR_TLS_CERT_ALTNAME_INVALID' },
    });
  });
});

/** Lets the crashed worker's approval request expire, which ends its decision. */
function endedIncident({ parts: { world, rows } }: Awaited<ReturnType<typeof startChat>>) {
  world.runUntilMs(world.clock.nowMs() + (rows.some(({ record }) => record.type === 'approval') ? 0 : 8 * 60_000));
  return rows;
}
