import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { createServer, request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { pipeline, Transform } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { isNightly } from '../fixture/nightly.ts';
import { until } from '../fixture/until.ts';
import { adminShell, appManifest, exampleDir, kubeconfigWith, serveReadyScript, TestNamespace } from './cluster.ts';
import { type KubernetesTestAgent, startKubernetesAgent } from './start-agent.ts';

const host = '10.244.0.1';
const pki = (name: string) => readFileSync(`${exampleDir}/.run/pki/${name}`);

/** Starts a proxy in front of the real API server that imitates an overloaded server or a faulty load balancer. */
async function startProxy() {
  const fault = { delayMs: 0, isBusy: false, isMute: false };
  const watches = new Set<ServerResponse>();
  const upstream = { host, port: 6443, ca: pki('ca.crt'), cert: pki('admin.crt'), key: pki('admin.key') };
  const server = createServer({ cert: pki('server.crt'), key: pki('server.key') }, (asked, reply) => {
    const { method, url: path = '', headers } = asked;
    // API Priority and Fairness exempts health probes.
    if (fault.isBusy && path !== '/readyz')
      return void reply.writeHead(429, { 'retry-after': '2' }).end('Too many requests');
    const isWatch = path.includes('watch=1');
    const sent = request({ ...upstream, method, path, headers }, (answer) => {
      reply.writeHead(answer.statusCode!, answer.headers);
      if (isWatch) watches.add(reply);
      const pass = new Transform({
        transform: (part, _, done) => done(null, isWatch && fault.isMute ? undefined : part),
      });
      const forward = () => pipeline(answer, pass, reply, () => watches.delete(reply));
      setTimeout(() => (reply.destroyed ? answer.destroy() : forward()), fault.delayMs);
    });
    asked.pipe(sent.on('error', () => reply.destroy()));
  });
  await once(server.listen(0, host), 'listening');
  return {
    fault,
    kubeconfig: kubeconfigWith({ server: `https://${host}:${(server.address() as AddressInfo).port}` }),
    expireWatches() {
      const gone = { type: 'ERROR', object: { code: 410, reason: 'Expired', message: 'too old resource version' } };
      for (const watch of watches) watch.write(`${JSON.stringify(gone)}\n`);
    },
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}

/** The page about a source that is down, or the notice about one that is only silent. */
const isAboutLostTelemetry = (call: string) => /Cause: example stopped reporting|may go unnoticed/.test(call);

type Proxy = Awaited<ReturnType<typeof startProxy>>;

/** Expects a notice or a page about stale data that resolves with the outage, and no other incident or action. */
async function expectOnlyStaleData(agent: KubernetesTestAgent, recover: (() => unknown) | null): Promise<void> {
  const found = () =>
    agent.records('incident').flatMap(({ signalIds }) => signalIds.filter((id) => !id.startsWith('data-stale:')));
  let duringOutage: string[] = [];
  await until(
    'a call',
    180_000,
    () => agent.calls.some(isAboutLostTelemetry),
    () => [agent.timeline(), ...agent.calls].join('\n'),
    1_000,
  ).finally(() => {
    duringOutage = found();
    return recover?.();
  });
  if (recover !== null) await agent.untilRecord('incident', 180_000, ({ resolvedAtMs }) => resolvedAtMs !== null);
  // Check only the outage itself: afterwards Kubernetes briefly marks nodes as lost, because their leases could not be
  // renewed.
  expect(duringOutage).toEqual([]);
  expect(agent.changes()).toEqual([]);
}

const proxyFaults: Readonly<Record<string, (proxy: Proxy) => (() => unknown) | null>> = {
  'answers 429 for a minute'({ fault, expireWatches }) {
    fault.isBusy = true;
    expireWatches();
    return () => Object.assign(fault, { isBusy: false });
  },
  'is gone for good'(proxy) {
    proxy[Symbol.dispose]();
    return null;
  },
};

export function apiConnectionFaultTests(): void {
  describe.concurrent('on the way', () => {
    test.each(Object.entries(proxyFaults))('it %s', async (_, begin) => {
      using proxy = await startProxy();
      await using agent = await startKubernetesAgent({
        kubeconfig: proxy.kubeconfig,
        namespaces: ['shop'],
        kubelets: 'none',
      });
      await expectOnlyStaleData(agent, begin(proxy));
    });

    test('it is slow, and a fault is still seen', async () => {
      using proxy = await startProxy();
      await using space = await TestNamespace.create();
      await space.start(appManifest({ runs: serveReadyScript, replicas: 1 }));
      await using agent = await startKubernetesAgent({
        kubeconfig: proxy.kubeconfig,
        namespaces: [space.name],
        kubelets: 'none',
      });
      proxy.fault.delayMs = 8_000;
      await space.kubectl('exec deployment/app -- rm /ready');
      await agent.untilRecord('signal', 180_000, ({ kind }) => kind === 'not-ready');
      expect(agent.calls.filter((call) => call.includes('Cause: example stopped reporting'))).toEqual([]);
    });

    test('after 410 Gone it is heard again; behind a silent watch a pod that has recovered is not evicted', async () => {
      using proxy = await startProxy();
      await using space = await TestNamespace.create();
      await space.start(appManifest({ runs: serveReadyScript, replicas: 1 }));
      await using agent = await startKubernetesAgent({
        kubeconfig: proxy.kubeconfig,
        namespaces: [space.name],
        kubelets: 'none',
      });
      proxy.expireWatches();
      await space.kubectl('exec deployment/app -- rm /ready');
      await agent.untilRecord('signal', 120_000, ({ kind }) => kind === 'not-ready');
      proxy.fault.isMute = true;
      await space.kubectl('exec deployment/app -- touch /ready');
      expect(await agent.untilRecord('outcome', 120_000, () => true)).toMatchObject({ result: 'error' });
      expect(agent.changes()).toEqual([]);
    });
  });
}

export function apiServerFaultTests(): void {
  const signal = (name: string, program: string) =>
    adminShell(`kill -${name} $(cat ${exampleDir}/.run/pids/${program})`);
  const outages = [
    [
      'it is killed and started again',
      () => signal('KILL', 'kube-apiserver'),
      () => adminShell(`${exampleDir}/control-plane`),
    ],
    ['etcd has no quorum', () => signal('STOP', 'etcd'), () => signal('CONT', 'etcd')],
  ] as const;
  test.each(isNightly ? outages : outages.slice(0, 1))('%s', async (_, begin, end) => {
    await using agent = await startKubernetesAgent({ namespaces: ['orders'], kubelets: 'none' });
    await begin();
    await expectOnlyStaleData(agent, end);
  });
}
