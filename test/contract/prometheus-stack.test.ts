import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { ingestObservations } from '../../agent/monitor/ingest.ts';
import { entityOfAlertLabels } from '../../agent/monitor/labelled-entity.ts';
import { createMonitor } from '../../agent/monitor/monitor.ts';
import { findSeries, lastSampleValue } from '../../agent/monitor/series-store.ts';
import { readAlertmanagerState } from '../../collectors/alertmanager/client.ts';
import { checkPrometheus } from '../../collectors/prometheus/check.ts';
import { prometheusHistory } from '../../collectors/prometheus/history.ts';
import { prometheusCollector } from '../../collectors/prometheus/prometheus-collector.ts';
import { metricMappingRules } from '../../collectors/prometheus/rules.ts';
import { createPrometheusServerReader, type PrometheusSource } from '../../collectors/prometheus/server-reader.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import { until } from '../e2e/fixture/until.ts';
import { stackAlerts } from '../fixtures/kube-stack/alerts.ts';
import { mebibyte, podBytes } from '../fixtures/kube-stack/exporters.ts';
import { historyHours, type KubeStack, startStack } from '../fixtures/kube-stack/stack.ts';
import { canRun } from '../servers/availability.ts';
import { systemClock, systemTimer } from './docker-cluster.ts';
import { watchCollector } from './watch-collector.ts';

const access = { headers: {}, user: null, passwordFile: null, tokenFile: null, caFile: null };
const sourceAt = (url: string): PrometheusSource => ({ server: { url, ...access }, only: {} });
const signal = () => AbortSignal.timeout(50_000);
const subjects = Object.fromEntries(stackAlerts.map(([name, , subject]) => [name, subject]));
const role = { name: 'prometheus', trust: 'queried', owns: [], actions: [] } as const;

interface Body {
  readonly data?: { readonly result?: readonly { readonly values?: readonly unknown[] }[] };
}
type Rewrite = (query: string, body: Body) => readonly [status: number, body: object] | null;
const refusal = (status: number, error: string) => [status, { status: 'error', error }] as const;

describe.runIf(canRun('prometheus', 'alertmanager'))('kube-prometheus-stack as an HA pair', () => {
  let stack: KubeStack;
  beforeAll(async () => {
    // The exporters share this process. On a busy machine it can be blocked for longer than a scrape of 1 s may take.
    stack = await startStack({ pods: 30, interval: '4s', replicas: [{ twin: 'a' }, { twin: 'b' }] });
  }, 60_000);
  afterAll(() => stack?.stop());

  /** Puts the real server behind a gateway that rewrites some responses, to imitate other servers. */
  async function behindGateway(rewrite: Rewrite) {
    const statuses: number[] = [];
    const gateway = createServer(async ({ url = '' }, reply) => {
      const real = await fetch(`${stack.url}${url}`);
      const body = (await real.json()) as Body;
      const query = new URL(url, stack.url).searchParams.get('query') ?? '';
      const [status, sent] = rewrite(query, body) ?? [real.status, body];
      statuses.push(status);
      reply.writeHead(status).end(JSON.stringify(sent));
    });
    await once(gateway.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void gateway.close().closeAllConnections());
    return { statuses, source: sourceAt(`http://127.0.0.1:${(gateway.address() as AddressInfo).port}`) };
  }

  async function inventory(source = sourceAt(stack.url)) {
    const answer = await createPrometheusServerReader(source).readInventory(signal());
    if (!answer.ok) throw new Error(answer.why);
    return answer.found!;
  }

  test('on a server that requires one exact metric name, nothing is counted twice, CPU is relative to the limit, and history is stored', async () => {
    const { source } = await behindGateway((query) =>
      query.includes('__name__') || query.split(/\w\{/).length > 2 ? refusal(400, 'one metric name is required') : null,
    );
    const monitor = createMonitor({ clusterId: 'c', integrations: [role] });
    const collector = prometheusCollector({
      reader: createPrometheusServerReader(source),
      clock: systemClock,
      timer: systemTimer,
      intervalMs: 500,
    });
    onTestFinished(() => collector.stop());
    const { observations, problems, until: untilSeen } = watchCollector(collector, null);
    await untilSeen(
      () => problems.length > 0 || observations.some((one) => one.kind === 'metric' && one.name === 'network.errors'),
    );
    expect(problems).toEqual([]);
    for (const one of observations) ingestObservations(monitor, Date.now(), [one], 'queried');
    const { series } = monitor;
    const last = (entity: EntityRef, metric: string) => lastSampleValue(series, findSeries(series, entity, metric)!);
    expect(monitor.observedInventory!.nodes.map(({ id }) => id)).toEqual(stack.cluster.nodes.map(({ name }) => name));
    for (const { namespace, pod, node } of stack.cluster.pods) {
      const entity = { kind: 'instance', id: `${namespace}/${pod}` } as const;
      const facts = { nodeId: node.name, restarts: 7, memoryLimitBytes: 512 * mebibyte };
      expect(monitor.observedInventory!.instances.find(({ id }) => id === entity.id)).toMatchObject(facts);
      expect(last(entity, 'cpu.utilization')).toBeCloseTo(0.99, 2);
      const { means } = series.hourly.read(findSeries(series, entity, 'memory.usage')!);
      expect(means.length).toBeGreaterThan(historyHours - 8);
      expect(new Set(means)).toEqual(new Set([Number(podBytes.toPrecision(3))]));
    }
    const node = { kind: 'node', id: stack.cluster.nodes[0]!.name } as const;
    expect(last(node, 'cpu.utilization')).toBeCloseTo(0.3, 2);
    expect([last(node, 'memory.usage'), last(node, 'disk.usage')]).toEqual([40e9, 100e9]);
  });

  test("each alert maps to its object, live and in a replay; inhibited alerts are marked, and the agent's own are omitted", async () => {
    const own = [{ labels: { alertname: 'Homeostat', incident: 'INC-0001' } }];
    const headers = { 'content-type': 'application/json' };
    await fetch(`${stack.alertmanagerUrl}/api/v2/alerts`, { method: 'POST', headers, body: JSON.stringify(own) });
    const alerts = await until('all alerts', 40_000, async () => {
      const known = await readAlertmanagerState({ url: stack.alertmanagerUrl, ...access }, signal());
      const isFiring = (name: string) => known.ok && known.alerts.some(({ labels }) => labels.alertname === name);
      return (
        known.ok &&
        Object.keys(subjects).every(isFiring) &&
        known.alerts.some((one) => one.isSuppressed) &&
        known.alerts
      );
    });
    const monitor = createMonitor({ clusterId: 'c', integrations: [role] });
    const { part } = await inventory();
    ingestObservations(monitor, 0, [{ kind: 'inventory', source: 'prometheus', observedAtMs: 0, part }], 'queried');
    const found = alerts.map(
      ({ labels }) => `${labels.alertname} ${entityKey(entityOfAlertLabels(monitor, labels).entity)}`,
    );
    expect(new Set(found)).toEqual(new Set(Object.entries(subjects).map((pair) => pair.join(' '))));
    expect(new Set(alerts.flatMap((one) => (one.isSuppressed ? one.labels.alertname : [])))).toEqual(
      new Set(['KubeHpaMaxedOut']),
    );
    const range = { fromMs: Date.now(), toMs: Date.now() + 1, stepMs: 60_000 };
    const history = await prometheusHistory(sourceAt(stack.url)).alerts(range, signal());
    const replayed = history.ok ? history.found.map(({ name, entity }) => [name, entity && entityKey(entity)]) : [];
    const listed = Object.entries(subjects).map(([name, key]) => [name, key.startsWith('resource/') ? null : key]);
    expect(Object.fromEntries(replayed)).toEqual(Object.fromEntries(listed));
  });

  test('a query over the series limit is split, and the split is remembered', async () => {
    const { source, statuses } = await behindGateway((_, { data }) =>
      (data?.result?.length ?? 0) > 20 ? refusal(422, 'the query exceeded the maximum number of series') : null,
    );
    const ids = ({ part }: Awaited<ReturnType<typeof inventory>>) =>
      part.instances!.map(({ id, restarts, cpuLimitCores }) => `${id} ${restarts} ${cpuLimitCores}`).sort();
    expect(ids(await inventory(source))).toEqual(ids(await inventory()));
    expect(statuses.splice(0)).toContain(422);
    await inventory(source);
    expect(new Set(statuses)).toEqual(new Set([200]));
  });

  test('history over the sample limit is split by time and by series, and is complete', async () => {
    const { source } = await behindGateway((_, { data }) =>
      (data?.result ?? []).flatMap(({ values = [] }) => values).length > 300 ? refusal(400, 'too many samples') : null,
    );
    const toMs = Math.floor(Date.now() / 3_600_000 - 2) * 3_600_000;
    const call = { range: { fromMs: toMs - 47 * 3_600_000, toMs, stepMs: 3_600_000 }, signal: signal() };
    const answer = await createPrometheusServerReader(source).queryHistory!(
      metricMappingRules[0]!,
      (await inventory()).names,
      call,
    );
    expect(answer.ok && answer.found.map(({ value }) => value)).toEqual(Array(48 * 30).fill(podBytes));
  });

  const empty = { status: 'success', data: { result: [] } };
  test.each([
    ['a warning of a missing store', [200, { ...empty, warnings: ['receive series from 10.0.0.1: EOF'] }], 'partial'],
    ['isPartial', [200, { ...empty, isPartial: true }], 'partial'],
    ['a limit that no split meets', refusal(422, 'too many samples'), 'too many samples'],
  ] as const)('%s gives no inventory and fails doctor', async (_, answer, message) => {
    const { source } = await behindGateway((query) => (query.includes('kube_node_info') ? answer : null));
    await expect(inventory(source)).rejects.toThrow(message);
    const failure = { result: 'FAIL', what: 'inventory', says: expect.stringContaining(message) };
    expect(await checkPrometheus(source, signal())).toContainEqual(expect.objectContaining(failure));
  });

  test('a PromQL annotation is not treated as a partial response', async () => {
    const { source } = await behindGateway((_, body) => [
      200,
      { ...body, warnings: ['PromQL info: might not be a counter'] },
    ]);
    expect((await inventory(source)).part.nodes).toHaveLength(2);
  });

  test('one replica of kube-state-metrics may be down; without both there is no inventory', async () => {
    stack.down.add('/ksm/0');
    await stack.untilResult('count(up == 0) == 2');
    expect((await inventory()).part.instances!.filter(({ restarts }) => restarts === 7)).toHaveLength(30);
    stack.down.add('/ksm/1');
    await stack.untilResult('absent(kube_pod_info)');
    await expect(inventory()).rejects.toThrow(/kube-state-metrics at .* is down, and 30 pods are missing/);
  });
});
