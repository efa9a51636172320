import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyWorkloadState, workloadStateKey } from '../../../agent/capacity/workload-state.ts';
import { learnedLoadUntil } from '../../../bench/capacity/fleet.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { startPrometheus } from '../../servers/prometheus.ts';
import { until } from '../fixture/until.ts';
import { appManifest, hpaManifest, jobManifest, serveReadyScript, TestNamespace } from './cluster.ts';
import { startKubernetesAgent } from './start-agent.ts';

const withinMs = 180_000;
const idle = {
  runs: serveReadyScript,
  replicas: 1,
  container: { resources: { requests: { cpu: '50m', memory: '128Mi' }, limits: { memory: '128Mi' } } },
};

/** Starts a real Prometheus and the metrics endpoint from which it scrapes the load. */
export async function startLoad(requests: number | null) {
  const load = { requests };
  const exporter = createServer((_, reply) =>
    reply
      .setHeader('content-type', 'text/plain; version=0.0.4')
      .end(load.requests === null ? '' : `shop_requests ${load.requests}\n`),
  ).listen(0, '127.0.0.1');
  await once(exporter, 'listening');
  const server = await startPrometheus(mkdtempSync(join(tmpdir(), 'load-')), {
    shop: `127.0.0.1:${(exporter.address() as AddressInfo).port}`,
  });
  return Object.assign(load, {
    url: `http://${server.address}`,
    [Symbol.asyncDispose]: () => server.kill().finally(() => exporter.close()),
  });
}

export function capacityTests(): void {
  test('beside an autoscaler, after a wrong forecast, without the autoscaler, and without metrics', {
    timeout: 900_000,
  }, async () => {
    await using space = await TestNamespace.create();
    await using load = await startLoad(300);
    // Without a stabilization window, this autoscaler removes idle pods immediately.
    const eager = hpaManifest('app', 1, 8);
    await space.start(appManifest(idle), {
      ...eager,
      spec: { ...eager.spec, behavior: { scaleDown: { stabilizationWindowSeconds: 0 } } },
    });
    const of = { kind: 'workload', id: `${space.name}/app` } as const;
    await using agent = await startKubernetesAgent(
      { namespaces: [space.name] },
      [
        {
          kind: 'prometheus',
          url: load.url,
          every: '1s',
          series: [{ name: 'requests', of, query: 'sum(shop_requests)' }],
        },
      ],
      {
        capacity: { period: '2s', downAfter: '10s', workloads: { app: { load: 'requests', perMember: 100 } } },
        learned: { [workloadStateKey(of)]: learnedLoadUntil(Date.now(), 'series requests', () => 300) },
      },
    );
    const has = (count: number) =>
      until(
        `${count} pods`,
        withinMs,
        async () => (await space.get('deployment/app', '.status.readyReplicas')) === `${count}`,
        agent.timeline,
      );
    const untilReason = (text: string, sinceMs = Date.now() - 5_000) =>
      agent.untilRecord(
        'capacity',
        withinMs,
        ({ status, atMs }) => atMs >= sinceMs && renderStatement(status!.why).includes(text),
      );

    await has(4);
    await untilReason('the p95 forecast', 0);
    expect(JSON.parse((await agent.cli('forecast', '--load', '2x')).stdout).capacity[0].ahead[0].needed).toBe(8);

    load.requests = 20;
    expect((await untilReason('the forecast was wrong')).status!.basis).toBe('reactive');
    await has(1);
    expect(await space.get('hpa/app', '.spec.minReplicas')).toBe('1');
    expect(new Set(agent.changes().map(({ spec }) => spec.name))).toEqual(new Set(['workload.set-autoscaler']));

    await space.kubectl('delete hpa/app');
    await untilReason('its autoscaler is gone, so the reactive rule decides');
    load.requests = 200;
    await has(3);

    load.requests = null;
    const blind = await untilReason('its load is not being measured');
    const sent = agent.changes().length;
    await until('three times `downAfter`', withinMs, () => Date.now() > blind.atMs + 30_000);
    expect([agent.changes().length, await space.get('deployment/app', '.spec.replicas')]).toEqual([sent, '3']);
    load.requests = 20;
    await has(1);
  });

  test('a suspended job is started, and a request follows its limit down', { timeout: 900_000 }, async () => {
    await using space = await TestNamespace.create();
    await space.start(appManifest({ ...idle, replicas: 2 }), jobManifest({ runs: 'true', spec: { suspend: true } }));
    const today = Math.floor(Date.now() / 86_400_000);
    const peaks = Array.from({ length: 8 }, (_, i) => ({ day: today - 8 + i, cpuCores: 0, memoryBytes: 2 ** 24 }));
    await using agent = await startKubernetesAgent({ namespaces: [space.name] }, [], {
      capacity: {
        period: '2s',
        workloads: { app: { resize: ['memory'] } },
        jobs: { nightly: { within: '1h', takes: '1m' } },
      },
      learned: {
        [workloadStateKey({ kind: 'workload', id: `${space.name}/app` })]: {
          ...emptyWorkloadState('processor'),
          peaks,
        },
      },
    });
    await until('two outcomes', 2 * withinMs, () => agent.records('outcome').length >= 2, agent.timeline);
    expect(
      agent.records('outcome').map(({ result }) => result),
      agent.timeline(),
    ).toEqual(['succeeded', 'succeeded']);
    expect(await space.get('job/nightly', '.status.succeeded')).toBe('1');
    expect(await space.get('deployment/app', '.spec.template.spec.containers[0].resources.*.memory')).toBe('64Mi 64Mi');
  });
}
