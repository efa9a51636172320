import { expect, test } from 'vitest';
import type { PrometheusLabels } from '../../../collectors/prometheus/series.ts';
import { latestSeriesSnapshot } from '../../../collectors/prometheus/series-snapshot.ts';
import { buildPrometheusSnapshot } from '../../../collectors/prometheus/snapshot.ts';

type Row = readonly [name: string, labels: PrometheusLabels, value?: number];

/** Builds the inventory snapshot from these series. */
function snapshotFrom(...rows: readonly Row[]) {
  const series = rows.map(([__name__, labels, value = 1]) => ({
    labels: { __name__, ...labels },
    points: [{ atMs: 0, value }],
  }));
  const { part, rules } = buildPrometheusSnapshot(latestSeriesSnapshot(series));
  return {
    ...part,
    rules,
    states: part.instances!.map(({ id, workloadId, nodeId, state, ready }) => [id, workloadId, nodeId, state, ready]),
    counts: part.workloads!.map(({ id, desired }) => [id, desired]),
  };
}

const c0ffee = 'c0ffee00'.repeat(8);
const uid = '0d1b6c3e-93f1-4c1b-8f2a-5d7e6f708192';
const target = (job: string, instance: string, up: number): Row => ['up', { job, instance }, up];
const host = (instance: string, nodename: string): Row => ['node_uname_info', { job: 'node', instance, nodename }];
const started = (labels: PrometheusLabels): Row => [
  'container_start_time_seconds',
  { instance: '10.0.0.1:8080', ...labels },
  7,
];

test('maps a job to a workload and a target to an instance; a refused scrape means stopped, a timeout means hung', () => {
  const seconds = (instance: string, value: number): Row => [
    'scrape_duration_seconds',
    { job: 'api', instance },
    value,
  ];
  const { states, counts } = snapshotFrom(
    ...[target('api', 'a:80', 1), target('api', 'b:80', 0), target('api', 'c:80', 0)],
    ...[seconds('b:80', 0.001), seconds('c:80', 10)],
  );
  expect(counts).toEqual([['api', 3]]);
  expect(states).toEqual([
    ['a:80', 'api', null, 'running', true],
    ['b:80', 'api', null, 'stopped', false],
    ['c:80', 'api', null, 'running', false],
  ]);
});

test('maps a node-exporter to a node, named by its hostname if that is unique', () => {
  const { nodes, instances, identities } = snapshotFrom(
    ...[host('10.0.0.1:9100', 'node-1'), host('10.0.0.2:9100', 'debian'), host('10.0.0.3:9100', 'debian')],
    ...[target('node', '10.0.0.1:9100', 1), target('node', '10.0.0.4:9100', 1)],
    ['node_cpus', { instance: '10.0.0.1:9100' }, 4],
    ['node_memory_MemTotal_bytes', { instance: '10.0.0.1:9100' }, 8],
    ['node_filesystem_size_bytes', { instance: '10.0.0.1:9100', mountpoint: '/' }, 16],
    ['node_filesystem_size_bytes', { instance: '10.0.0.1:9100', mountpoint: '/data' }, 32],
  );
  expect(nodes!.map(({ id }) => id)).toEqual(['node-1', '10.0.0.2', '10.0.0.3', '10.0.0.4']);
  const size = { cpuCores: 4, memoryBytes: 8, diskBytes: 16, volumes: [{ id: '/data', bytes: 32 }] };
  expect(nodes![0]).toMatchObject(size);
  expect(instances).toEqual([]);
  expect(identities![0]!.attributes).toEqual({ 'host.name': 'node-1', 'server.address': '10.0.0.1' });
});

test('an exporter timeout makes the node and its instances unknown; a refused scrape leaves the node ready', () => {
  const slow = (job: string, instance: string): Row => ['scrape_duration_seconds', { job, instance }, 10];
  const { nodes, states } = snapshotFrom(
    ...[host('10.0.0.1:9100', 'node-1'), host('10.0.0.2:9100', 'node-2')],
    ...[target('node', '10.0.0.1:9100', 0), target('node', '10.0.0.2:9100', 0), target('api', '10.0.0.1:80', 0)],
    ...[slow('node', '10.0.0.1:9100'), slow('api', '10.0.0.1:80')],
    ['scrape_duration_seconds', { job: 'node', instance: '10.0.0.2:9100' }, 0.001],
  );
  expect(nodes!.map(({ id, state }) => [id, state])).toEqual([
    ['node-1', 'unknown'],
    ['node-2', 'ready'],
  ]);
  expect(states).toEqual([['10.0.0.1:80', 'api', 'node-1', 'unknown', false]]);
});

test('groups containers as their engine would, and qualifies duplicate names by host', () => {
  const service = {
    container_label_com_docker_compose_project: 'shop',
    container_label_com_docker_compose_service: 'api',
  };
  const own = { container_label_homeostat_workload: 'worker', container_label_homeostat_desired: '3' };
  const { counts, states, instances, identities } = snapshotFrom(
    started({ id: `/docker/${c0ffee}`, name: 'worker-1', ...own }),
    started({ id: `/docker/${'0'.repeat(64)}`, name: 'shop-api-1', ...service }),
    started({ id: `/docker/${'1'.repeat(64)}`, name: 'agent' }),
    started({ id: `/docker/${'2'.repeat(64)}`, name: 'agent', instance: '10.0.0.2:8080' }),
    started({ id: '/' }),
    ['container_spec_memory_limit_bytes', { id: `/docker/${c0ffee}` }, 64],
  );
  expect(states.map(([id]) => id)).toEqual(['worker-1', 'shop-api-1', '10.0.0.1/agent', '10.0.0.2/agent']);
  expect(counts).toEqual([
    ['worker', 3],
    ['shop-api', 1],
    ['10.0.0.1/agent', 1],
    ['10.0.0.2/agent', 1],
  ]);
  expect(instances![0]).toMatchObject({ startedAtMs: 7_000, memoryLimitBytes: 64 });
  expect(identities![0]!.attributes).toEqual({ 'container.id': c0ffee });
});

test("reads a pod's owner, state and exit reason from kube-state-metrics", () => {
  const pod = { namespace: 'shop', pod: 'cart-7d9f8c6b5-x2x4z' };
  const made = {
    created_by_kind: 'ReplicaSet',
    created_by_name: 'cart-7d9f8c6b5',
    node: 'n1',
    uid,
    pod_ip: '10.1.0.9',
  };
  const done = { namespace: 'shop', pod: 'nightly-1' };
  const { states, counts, instances, identities, nodes } = snapshotFrom(
    ['kube_node_info', { node: 'n1' }],
    ['kube_node_status_condition', { node: 'n1', condition: 'Ready', status: 'true' }],
    ['kube_deployment_spec_replicas', { namespace: 'shop', deployment: 'cart' }, 2],
    ['kube_pod_info', { ...pod, ...made }],
    ['kube_pod_status_phase', { ...pod, phase: 'Running' }],
    ['kube_pod_container_status_waiting_reason', { ...pod, container: 'c', reason: 'CrashLoopBackOff' }],
    ['kube_pod_container_status_restarts_total', { ...pod, container: 'c' }, 5],
    ['kube_pod_container_status_last_terminated_reason', { ...pod, container: 'c', reason: 'OOMKilled' }],
    ['kube_pod_container_status_last_terminated_exitcode', { ...pod, container: 'c' }, 137],
    ['kube_pod_container_state_started', { ...pod, container: 'c' }, 60],
    ['kube_pod_container_resource_limits', { ...pod, container: 'c', resource: 'memory' }, 64],
    ['kube_pod_info', done],
    ['kube_pod_status_phase', { ...done, phase: 'Succeeded' }],
    // The pod is also a scrape target, by address and by name.
    target('cart', '10.1.0.9:8080', 1),
    ['up', { job: 'cart', instance: 'x:9', ...pod }, 0],
    started({ id: `/kubepods/pod${uid}`, ...pod }),
  );
  expect(states).toEqual([['shop/cart-7d9f8c6b5-x2x4z', 'shop/cart', 'n1', 'crash-looping', false]]);
  expect(counts).toEqual([['shop/cart', 2]]);
  const exits = [{ atMs: 60_000, code: 137, reason: 'out-of-memory' }];
  expect(instances![0]).toMatchObject({ restarts: 5, exits, memoryLimitBytes: 64, cpuLimitCores: null });
  expect(identities!.find(({ entity }) => entity.id.startsWith('shop/'))!.attributes).toEqual({ 'k8s.pod.uid': uid });
  expect(nodes).toMatchObject([{ id: 'n1', state: 'ready' }]);
});

const broker = (instance: string, counts: Readonly<Record<string, number>>): Row[] => [
  target('kafka', instance, 1),
  ...Object.entries(counts).map(([name, value]): Row => [`kafka_${name}`, { job: 'kafka', instance }, value]),
];
const led = 'server_replicamanager_leadercount';
const underReplicated = 'server_replicamanager_underreplicatedpartitions';
const controls = 'controller_kafkacontroller_activecontrollercount';

test('Kafka brokers form one group, with summed partition counts and the controller as leader', () => {
  const { replicaGroups } = snapshotFrom(
    ...broker('a:1', { [led]: 4, [underReplicated]: 1, [controls]: 0 }),
    ...broker('b:1', { [led]: 5, [underReplicated]: 2, [controls]: 1 }),
  );
  const partitions = { all: 9, underReplicated: 3, readOnly: 0, offline: 0 };
  expect(replicaGroups).toMatchObject([{ id: 'kafka', leaderId: 'b:1', leaderless: false, quorum: 2, partitions }]);
});

test("ignores the brokers' partition counts if there is no active controller", () => {
  const { replicaGroups } = snapshotFrom(...broker('a:1', { [led]: 4, [underReplicated]: 0, [controls]: 0 }));
  expect(replicaGroups).toMatchObject([{ leaderId: null, leaderless: false }]);
  expect(replicaGroups![0]).not.toHaveProperty('partitions');
});

test('derives consumer groups, topics and jobs from their series', () => {
  const { queues, jobs } = snapshotFrom(
    ['kafka_consumergroup_lag', { consumergroup: 'billing', topic: 'orders' }],
    ['kafka_topic_partition_current_offset', { topic: 'orders' }],
    target('flink', 'm:9250', 1),
    ['flink_jobmanager_job_numRestarts', { job: 'flink', instance: 'm:9250', job_name: 'counts' }, 2],
  );
  expect(queues!.map(({ id, kind }) => [id, kind])).toEqual([
    ['orders', 'topic'],
    ['billing', 'consumer-group'],
  ]);
  expect(jobs).toEqual([{ id: 'counts', workloadId: 'flink', state: 'running', attempts: 3 }]);
});

test('queries a recording rule instead of its raw series if it covers every host', () => {
  const recorded = (instance: string): Row => ['instance:node_cpu_utilisation:rate5m', { job: 'node', instance }, 0.5];
  const hosts = [host('a:9100', 'a'), host('b:9100', 'b')];
  const asked = (...rows: readonly Row[]) =>
    snapshotFrom(...rows).rules.some(({ sum }) => 'instance:node_cpu_utilisation:rate5m' in sum);
  expect(asked(...hosts, recorded('a:9100'))).toBe(false);
  expect(asked(...hosts, recorded('a:9100'), recorded('b:9100'))).toBe(true);
});
