import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { ContainerInspectInfo } from 'dockerode';
import { expect, it, onTestFinished } from 'vitest';
import { ingestObservations } from '../../agent/monitor/ingest.ts';
import { createMonitor } from '../../agent/monitor/monitor.ts';
import { checkScrapeTargets } from '../../collectors/prometheus/check.ts';
import { sampleEndpoints } from '../../collectors/prometheus/scan/sample-workloads.ts';
import { createDirectScrapeReader } from '../../collectors/prometheus/scrape-reader.ts';
import { parseConfig } from '../../config/config.ts';
import { probeSchema } from '../../config/sli.ts';
import { Looks } from '../../daemon/looks/looks.ts';
import { Prober } from '../../daemon/probes/prober.ts';
import { sendProbe } from '../../daemon/probes/send-probe.ts';
import { isUnboundAddress } from '../../daemon/probes/unbound-ports.ts';
import { withProbes } from '../../daemon/probes/with-probes.ts';
import { containerHistory } from '../../engines/docker/history.ts';
import { dockerIntegration } from '../../engines/docker/integration.ts';
import { toDockerInventory } from '../../engines/docker/inventory.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { type ContainerOptions, composeContainer } from '../engines/docker/container.ts';

async function serve(answer: (response: ServerResponse) => void) {
  const paths: unknown[] = [];
  const server = createServer(({ url }, response) => {
    paths.push(url);
    answer(response);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  const hostConfig = { PortBindings: { '80/tcp': [{ HostPort: String(port) }] } };
  const container = (options: ContainerOptions = {}) => composeContainer('web', { hostConfig, ...options });
  return { server, paths, container, url: new URL(`http://127.0.0.1:${port}/`) };
}

const answering = (status: number) => serve((response) => response.writeHead(status, { location: '/other' }).end());

function probing(port = 80, path = '/orders', isUnreviewed?: true) {
  const time = new SimulationKernel(60_000);
  const { trust, owns } = dockerIntegration;
  const monitor = createMonitor({ clusterId: 'shop', integrations: [{ name: 'docker', trust, owns, actions: [] }] });
  const problems: string[] = [];
  const counted: string[] = [];
  const prober = new Prober(
    { ...probeSchema.parse({ port, path }), workload: 'web', name: 'orders', ...(isUnreviewed && { isUnreviewed }) },
    {
      clock: time,
      timer: time,
      report: (problem) => problems.push(problem),
      emit(batch) {
        counted.push(...batch.map(({ entity, good }) => `${entity.id} ${good ? 'good' : 'bad'}`));
        ingestObservations(monitor, time.nowMs(), batch, 'queried');
      },
    },
  );
  async function round(...containers: ContainerInspectInfo[]) {
    time.runUntilMs(time.nowMs() + 2_000);
    const info = { name: 'host', cpuCores: 1, memoryBytes: 1e9, labels: {}, upSinceMs: null };
    const part = toDockerInventory({ info, containers }, containerHistory());
    if (containers.length > 0)
      ingestObservations(monitor, time.nowMs(), [
        { kind: 'inventory', source: 'docker', observedAtMs: time.nowMs(), part },
      ]);
    await prober.round(monitor);
    return counted.splice(0).sort();
  }
  return { time, monitor, problems, round };
}

it('counts each replica as trusted work, and follows it to a new port', async () => {
  const [good, bad, { monitor, round }] = [await answering(200), await answering(502), probing()];
  expect(await round(good.container(), bad.container({ name: 'shop-web-2' }))).toEqual([
    'shop-web-1 good',
    'shop-web-2 bad',
  ]);
  expect(await round(bad.container())).toEqual(['shop-web-1 bad']);
  expect(monitor.work.list()).toMatchObject([{ application: 'shop', source: 'probe', isTrusted: true }]);
  expect(monitor.work.count('shop-web:orders', { fromMs: 0, toMs: Infinity })).toMatchObject({ good: 1, bad: 2 });
});

it.each([302, 401, 404])('counts nothing at an address that has only ever answered %d, and says so', async (status) => {
  const [{ container, paths }, { round, problems }] = [await answering(status), probing()];
  expect(await round(container())).toEqual([]);
  expect([paths, problems]).toEqual([['/orders'], [expect.stringContaining(String(status))]]);
});

it('counts a broken connection and a stopped service as bad, once it has been reached', async () => {
  const [good, broken, { round }] = [await answering(200), await serve((response) => response.destroy()), probing()];
  expect(await round(broken.container())).toEqual([]);
  await round(good.container());
  expect(await round(broken.container())).toEqual(['shop-web-1 bad']);
  expect(await round(good.container({ status: 'exited' }))).toEqual(['shop-web bad']);
  expect(good.paths).toHaveLength(1);
});

it('takes no good work from a replica to which no user is routed', async () => {
  const { round } = probing(Number((await answering(200)).url.port));
  const networks = { 'orders-net': { IPAddress: '127.0.0.1' } };
  expect(await round(composeContainer('web', { networks }))).toEqual(['shop-web-1 good']);
  expect(await round(composeContainer('web', { networks, health: 'unhealthy' }))).toEqual([]);
});

it('sends nothing while the engine is silent, since the port may have moved', async () => {
  const [{ container }, { round, time }] = [await answering(200), probing()];
  await round(container());
  expect(await round()).toHaveLength(1);
  time.runUntilMs(time.nowMs() + 60_000);
  expect(await round()).toEqual([]);
});

it.each([
  [5_000, 'missing'],
  [9_000, 'unknown'],
])('a deadline of 5 s that the agent notices after %d ms is %s', async (afterMs, result) => {
  const time = new SimulationKernel(0);
  const { url } = await serve(() => time.runUntilMs(afterMs));
  expect(await sendProbe(url, { timeout: 5_000 }, { clock: time, timer: time })).toMatchObject({ result });
});

it('counts a response with large headers, and a stream that still sends, but not a body that has stalled', async () => {
  const resultOf = async (answer: (response: ServerResponse, time: SimulationKernel) => void) => {
    const time = new SimulationKernel(0);
    const { url } = await serve((response) => answer(response, time));
    return (await sendProbe(url, { timeout: 5_000 }, { clock: time, timer: time })).result;
  };
  expect(await resultOf((response) => response.setHeader('set-cookie', 'a'.repeat(40_000)).end())).toBe('good');
  expect(await resultOf((response) => response.setHeader('content-type', 'text/event-stream').write(':\n'))).toBe(
    'good',
  );
  const streaming = await resultOf((response, time) => {
    time.runUntilMs(3_000);
    response.write('a');
  });
  expect(streaming).toBe('good');
  expect(await resultOf((response, time) => response.write('a', () => time.runUntilMs(5_000)))).toBe('missing');
});

it('encodes a path in another script', async () => {
  const [{ container, paths }, { round }] = [await answering(200), probing(80, '/주문')];
  expect(await round(container())).toEqual(['shop-web-1 good']);
  expect(paths).toEqual([encodeURI('/주문')]);
});

it('reads only the beginning of a body, and does not blame the service for a missing secret', async () => {
  const kernel = new SimulationKernel(0);
  const time = { clock: kernel, timer: kernel };
  const { url } = await serve((response) => response.write('x'.repeat(100_000)));
  expect((await sendProbe(url, { timeout: 5_000 }, time)).result).toBe('good');
  const headers = { authorization: { file: '/missing/token' } };
  expect((await sendProbe(url, { timeout: 5_000, headers }, time)).result).toBe('unknown');
});

it.each([
  ['probe: { port: 5432 }', '.probe.port'],
  ['probe: { port: 80, path: /healthz }', '.probe.path'],
  ['probe: { port: 80, path: "@other.invalid" }', '.probe.path'],
  ['probe: { url: "http://me:secret@web.invalid/" }', '.probe.url'],
  ['probe: { port: 80, every: 10ms }', '.probe.every'],
  ['probe: { path: /orders }', '.probe'],
  ['metric: "rate(jobs[1m])"', '.metric'],
  ['metric: jobs_total, label: result, bad: "("', '.bad'],
  ['metric: jobs_total, bad: failed', ''],
  ['enabled: false', ''],
])('refuses %s with its place and a next step', (entry, field) => {
  const text = `version: 1\ncluster: { id: shop }\npolicy: p.yaml\nintegrations: [{ kind: docker }]\nslis: [{ workload: web, ${entry} }]`;
  const parsed = parseConfig(text, 'homeostat.yaml', { kinds: [dockerIntegration] });
  expect(parsed).toMatchObject({
    problems: [{ where: expect.stringContaining('homeostat.yaml:5'), hint: expect.any(String) }],
  });
  expect(JSON.stringify(parsed)).toContain(`slis[0]${field}`);
});

it('neither probes nor scrapes a host port while its container does not hold it', async () => {
  const [{ container, paths, url }, { time, monitor, round }] = [await answering(200), probing()];
  const reader = createDirectScrapeReader({
    scrape: { web: [`${url}metrics`] },
    access: { headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null },
    clock: time,
    isUnboundAddress: (name, address) => isUnboundAddress(monitor, name, address),
  });
  async function observe(...containers: ContainerInspectInfo[]) {
    const counted = await round(...containers);
    await reader.readInventory(new AbortController().signal);
    return [counted, paths.splice(0)];
  }
  const held = [['shop-web-1 good'], ['/orders', '/metrics']];
  const lacking = [['shop-web bad'], []];
  const disconnected = container();
  disconnected.NetworkSettings.Ports = {};
  const other = composeContainer('blog', { hostConfig: container().HostConfig });
  expect(await observe(container())).toEqual(held);
  expect(await observe(container({ status: 'restarting' }))).toEqual(lacking);
  expect(await observe(container({ status: 'exited' }), other)).toEqual(lacking);
  expect(await observe(disconnected)).toEqual(lacking);
  expect(await observe(container(), container({ name: 'shop-web-2', status: 'exited' }))).toEqual(held);
});

it('sends an unreviewed probe only if the health check makes the same request', async () => {
  const [{ container, paths }, { round }] = [await answering(200), probing(80, '/orders', true)];
  expect([await round(container()), paths]).toEqual([[], []]);
  const Healthcheck = { Test: ['CMD', 'curl', '-f', 'http://localhost/orders'] };
  expect(await round(container({ config: { Healthcheck } }))).toEqual(['shop-web-1 good']);
});

it('neither probes, scrapes nor inspects under the emergency stop, and goes on after it', async () => {
  const [{ container, paths, url }, { time, monitor, round }] = [await answering(200), probing()];
  await round(container());
  paths.length = 0;
  let isEngaged = true;
  const ports = { clock: time, timer: time, isStopped: () => isEngaged };
  const probe = { ...probeSchema.parse({ port: 80, path: '/orders' }), workload: 'web', name: 'orders' };
  const { collectors } = withProbes(
    { roles: [], collectors: [] } as never,
    () => [probe],
    ports,
    () => monitor,
  );
  const counted = Promise.withResolvers();
  collectors[0]?.start(counted.resolve, expect.unreachable);
  onTestFinished(() => collectors[0]?.stop());
  const access = { headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };
  const reader = createDirectScrapeReader({ scrape: { web: [`${url}metrics`] }, access, ...ports });
  async function requestedInNextRound() {
    await reader.readInventory(new AbortController().signal);
    time.runUntilMs(time.nowMs() + 2_000);
    if (!isEngaged) await counted.promise;
    return paths.splice(0);
  }
  expect(await requestedInNextRound()).toEqual([]);
  const [settings, signal] = [{ scrape: { web: [`${url}metrics`] }, access }, new AbortController().signal];
  expect(await checkScrapeTargets({ ...settings, ...ports }, signal)).toMatchObject([{ fix: 'homeostat resume' }]);
  const sampled = sampleEndpoints(settings, { ...ports, signal }, () => true);
  time.runUntilMs(time.nowMs() + 1);
  expect(await sampled).toMatchObject({ failures: [{ why: expect.stringContaining('emergency stop') }] });
  expect(paths).toEqual([]);
  const looks = new Looks(
    () => expect.unreachable(),
    ports,
    () => ({ monitor }) as never,
  );
  expect(await looks.take('space', 'shop-web-1', 'test')).toMatchObject({ problem: expect.stringContaining('stop') });
  isEngaged = false;
  expect(await requestedInNextRound()).toEqual(['/metrics', '/orders']);
});
