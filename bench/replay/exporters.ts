import type { ClusterNode, Instance } from '../../model/inventory.ts';
import type { MetricName } from '../../model/telemetry/metrics.ts';
import { readSimInventory } from '../../sim/adapters/inventory.ts';
import { SimSensors } from '../../sim/adapters/sensors.ts';
import type { SimWorld } from '../../sim/world.ts';

/** One series at one moment. */
export interface ExposedSample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

const namespace = 'shop';
const podName = ({ workloadId, id }: Instance) => `${workloadId}-${id.split('-').at(-1)}`;

/** Produces the metrics of node-exporter, cAdvisor and kube-state-metrics for a simulated cluster. */
export class SimulatedExporters {
  readonly #world: SimWorld;
  readonly #sensors: SimSensors;
  /** Running totals by series, for counters that the simulator provides only as rates. */
  readonly #totals = new Map<string, number>();
  readonly #intervalS: number;

  constructor(world: SimWorld, intervalMs: number) {
    this.#world = world;
    this.#sensors = new SimSensors(world, 'exporters', 'exporters');
    this.#intervalS = intervalMs / 1_000;
  }

  scrape(): ExposedSample[] {
    const { nodes, instances, workloads } = readSimInventory(this.#world.state);
    const addresses = new Map(nodes.map(({ id }) => [id, `10.0.0.${id.split('-').at(-1)}`]));
    const up = (job: string, instance: string, answers: boolean): ExposedSample[] => [
      { name: 'up', labels: { job, instance }, value: answers ? 1 : 0 },
      { name: 'scrape_duration_seconds', labels: { job, instance }, value: answers ? 0.02 : 10 },
    ];
    return [
      ...nodes.flatMap((node) => {
        const address = addresses.get(node.id)!;
        const answers = node.state === 'ready';
        const targets = [
          ...up('node-exporter', `${address}:9100`, answers),
          ...up('kubelet', `${address}:10250`, answers),
        ];
        const own = instances.filter(({ nodeId, state }) => nodeId === node.id && state === 'running');
        const samples = answers ? [...this.#host(node, address), ...own.flatMap((one) => this.#pod(one, address))] : [];
        return [...targets, ...samples, ...kubeNode(node)];
      }),
      ...up('kube-state-metrics', '10.0.1.1:8080', true),
      ...instances.flatMap((one) => kubePod(one, addresses.get(one.nodeId ?? '') ?? '', this.#world.startMs)),
      ...workloads.map(({ id, desired }) => {
        return { name: 'kube_statefulset_replicas', labels: { ...ofKube, namespace, statefulset: id }, value: desired };
      }),
    ];
  }

  #host(node: ClusterNode, address: string): ExposedSample[] {
    const labels = { job: 'node-exporter', instance: `${address}:9100` };
    const read = (metric: MetricName) => this.#sensors.read({ kind: 'node', id: node.id }, metric)?.value ?? 0;
    const idle = this.#grow(`${node.id} idle`, 1 - Math.min(1, read('cpu.utilization')));
    const disk = { ...labels, mountpoint: '/', fstype: 'ext4', device: '/dev/sda1' };
    const size = node.diskBytes ?? 0;
    return [
      { name: 'node_uname_info', labels: { ...labels, nodename: node.id }, value: 1 },
      { name: 'node_memory_MemTotal_bytes', labels, value: node.memoryBytes },
      { name: 'node_memory_MemAvailable_bytes', labels, value: node.memoryBytes - read('memory.usage') },
      ...['0', '1'].map((cpu) => ({
        name: 'node_cpu_seconds_total',
        labels: { ...labels, cpu, mode: 'idle' },
        value: idle,
      })),
      { name: 'node_filesystem_size_bytes', labels: disk, value: size },
      { name: 'node_filesystem_avail_bytes', labels: disk, value: size - read('disk.usage') },
      ...networkTotals.map((what, index) => ({
        name: `node_network_${what}_total`,
        labels: { ...labels, device: 'eth0' },
        value: index === 0 ? read('network.errors') : 0,
      })),
      { name: 'node_timex_offset_seconds', labels, value: read('clock.offset') / 1_000 },
    ];
  }

  /** Pod-level metrics, which the kubelet reports in addition to those per container. */
  #pod(instance: Instance, address: string): ExposedSample[] {
    const ref = { kind: 'instance', id: instance.id } as const;
    const read = (metric: MetricName) => this.#sensors.read(ref, metric)?.value ?? 0;
    const labels = {
      job: 'kubelet',
      instance: `${address}:10250`,
      id: `/kubepods/burstable/pod${uidOf(instance)}`,
      namespace,
      pod: podName(instance),
    };
    const cores = instance.cpuLimitCores ?? 1;
    const used = this.#grow(`${labels.id} cpu`, cores * read('cpu.utilization'));
    return [
      { name: 'container_start_time_seconds', labels, value: Math.round((instance.startedAtMs ?? 0) / 1_000) },
      { name: 'container_memory_working_set_bytes', labels, value: read('memory.usage') },
      { name: 'container_cpu_usage_seconds_total', labels, value: used },
      { name: 'container_spec_cpu_quota', labels, value: 100_000 * cores },
      { name: 'container_spec_cpu_period', labels, value: 100_000 },
    ];
  }

  #grow(key: string, perS: number): number {
    const total = (this.#totals.get(key) ?? 0) + perS * this.#intervalS;
    this.#totals.set(key, total);
    return total;
  }
}

const networkTotals = ['receive_errs', 'transmit_errs', 'receive_drop', 'transmit_drop'];
const ofKube = { job: 'kube-state-metrics', instance: '10.0.1.1:8080' };

function kubeNode({ id: node, state, cordoned, zoneId: zone }: ClusterNode): ExposedSample[] {
  const labels = { ...ofKube, node, zone };
  const status = state === 'ready' ? 'true' : 'unknown';
  return [
    { name: 'kube_node_info', labels, value: 1 },
    { name: 'kube_node_status_condition', labels: { ...labels, condition: 'Ready', status }, value: 1 },
    { name: 'kube_node_spec_unschedulable', labels, value: cordoned ? 1 : 0 },
  ];
}

/** A pod keeps its UID when its container restarts. */
function uidOf({ id }: Instance): string {
  const digits = Buffer.from(id.padEnd(16, '.').slice(-16)).toString('hex');
  return [digits.slice(0, 8), digits.slice(8, 12), digits.slice(12, 16), digits.slice(16, 20), digits.slice(20)].join(
    '-',
  );
}

/** A container that exits is restarted with backoff, and is reported as waiting until then. */
function kubePod(instance: Instance, host: string, sinceMs: number): ExposedSample[] {
  const pod = podName(instance);
  const labels = { ...ofKube, namespace, pod };
  const { state, pending, ready, exits, restarts, memoryLimitBytes, nodeId } = instance;
  const info = { ...labels, uid: uidOf(instance), node: nodeId ?? '', host_ip: host };
  const phase = state === 'pending' ? 'Pending' : state === 'unknown' ? 'Unknown' : 'Running';
  const waits = state === 'stopped' || state === 'crash-looping' ? 'CrashLoopBackOff' : waitingFor(pending?.reason);
  const last = exits.at(-1);
  const container = { ...labels, container: 'main' };
  const isReady = state === 'running' && ready === true;
  const lines: (ExposedSample | false)[] = [
    {
      name: 'kube_pod_info',
      labels: { ...info, created_by_kind: 'StatefulSet', created_by_name: instance.workloadId },
      value: 1,
    },
    { name: 'kube_pod_status_phase', labels: { ...labels, phase }, value: 1 },
    { name: 'kube_pod_status_ready', labels: { ...labels, condition: 'true' }, value: isReady ? 1 : 0 },
    { name: 'kube_pod_start_time', labels, value: sinceMs / 1_000 },
    { name: 'kube_pod_container_status_restarts_total', labels: container, value: restarts },
    state === 'running' && {
      name: 'kube_pod_container_state_started',
      labels: container,
      value: Math.round((instance.startedAtMs ?? 0) / 1_000),
    },
    {
      name: 'kube_pod_container_resource_limits',
      labels: { ...container, resource: 'memory', unit: 'byte' },
      value: memoryLimitBytes ?? 0,
    },
    waits !== null && {
      name: 'kube_pod_container_status_waiting_reason',
      labels: { ...container, reason: waits },
      value: 1,
    },
    last !== undefined && {
      name: 'kube_pod_container_status_last_terminated_reason',
      labels: { ...container, reason: last.reason === 'out-of-memory' ? 'OOMKilled' : 'Error' },
      value: 1,
    },
  ];
  return lines.filter((line) => line !== false);
}

function waitingFor(reason: NonNullable<Instance['pending']>['reason'] | undefined): string | null {
  if (reason === undefined || reason === 'unschedulable') return null;
  return reason === 'image' ? 'ImagePullBackOff' : 'CreateContainerConfigError';
}
