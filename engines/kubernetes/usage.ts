import { totalLimitsOf } from '../../model/cluster/containers.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { ActivityReading, MetricSample, ResourceReading } from '../../model/observation.ts';
import { KubeApiError, type KubernetesApi } from '../shared/kube-api.ts';
import { httpsUrlOf } from '../shared/kube-connect.ts';
import { kubeDeadline } from '../shared/kube-latency.ts';
import { kubeApiPath, kubeCollectionPath } from './collections.ts';
import { podContainersOf } from './containers.ts';
import { type ContainerCpuUse, CpuLimitTracker } from './cpu-limits.ts';
import { isConditionTrue, type KubeNode, type KubernetesObject, kubeIdOf } from './objects.ts';
import type { PodWithReplicaSlot } from './pod-members.ts';
import { parseQuantity } from './quantity.ts';
import { isLayerBare, type LayerUsage, layerKey } from './state/layers.ts';
import { type PodStorageStats, volumeReadingsOf } from './volume-readings.ts';
import type { ClusterMeasurements } from './warnings.ts';

export interface KubeUsageOptions {
  readonly api: KubernetesApi;
  /** Empty means all namespaces. */
  readonly namespaces: readonly string[];
  readonly kubelets: 'proxy' | 'direct' | 'none';
}

/** The resource usage of one node, or of one pod by `namespace/name`. */
interface Use {
  readonly id: string;
  readonly atMs: number;
  readonly bytes: number;
  readonly cores: number;
  readonly containers: readonly (ContainerCpuUse & { readonly bytes: number })[];
}

/** The response of metrics-server: https://github.com/kubernetes/metrics */
interface Metrics extends KubernetesObject {
  readonly timestamp: string;
  readonly usage?: { readonly cpu: string; readonly memory: string };
  readonly containers?: readonly (Pick<Metrics, 'usage'> & { readonly name: string })[];
}

/** The kubelet's summary response: https://kubernetes.io/docs/reference/instrumentation/node-metrics/ */
interface Summary {
  readonly node: Stats & { readonly nodeName: string };
  readonly pods?: readonly (PodStorageStats & {
    readonly podRef: Named & { readonly uid: string };
    readonly network?: { readonly rxBytes?: number; readonly txBytes?: number };
    readonly containers?: readonly Stats[] | null;
  })[];
}
type Named = { readonly name: string; readonly namespace: string };
interface Stats {
  readonly name?: string;
  readonly cpu?: { readonly usageNanoCores?: number };
  readonly memory?: { readonly time: string; readonly workingSetBytes?: number };
  readonly rootfs?: LayerUsage;
}

/** When a kubelet may be queried next, and what it last reported. */
interface Kubelet {
  readonly dueAtMs: number;
  readonly volumes: ClusterMeasurements['volumes'];
  readonly bareLayers?: readonly string[];
}

const requestTimeoutMs = 10_000;
const countersTimeoutMs = 3_000;
/** Maximum number of kubelets queried per poll. In a larger cluster they take turns. */
const kubeletsPerRound = 25;
/** Back-off before an unresponsive kubelet is queried again. */
const kubeletBackOffMs = 60_000;

/**
 * Reads CPU and memory usage from the metrics API, or else from the kubelets. The usage of volumes, layers and
 * the network comes only from the kubelets.
 */
export class KubeUsageReader {
  readonly #options: KubeUsageOptions;
  #kubelets = new Map<string, Kubelet>();
  /** The error if all kubelets failed when they were last queried; otherwise null. */
  kubeletError: string | null = null;
  /** From the last read, the traffic of pods, and the CPU use of those without a limit. */
  activity: readonly ActivityReading[] = [];
  /** From the last read, the usage of the pods' volumes. */
  readings: readonly ResourceReading[] = [];
  readonly cpuLimits = new CpuLimitTracker();
  /** Per node with a busy container: when its throttling counters may be read next. */
  #countersDueAtMs = new Map<string, number>();

  constructor(options: KubeUsageOptions) {
    this.#options = options;
  }

  get volumes(): ClusterMeasurements['volumes'] {
    return new Map(this.#kubelets.values().flatMap(({ volumes }) => volumes));
  }

  get bareLayers(): ReadonlySet<string> {
    return new Set(this.#kubelets.values().flatMap(({ bareLayers = [] }) => bareLayers));
  }

  async read(
    nodes: readonly KubeNode[],
    members: readonly PodWithReplicaSlot[],
    nowMs: number,
  ): Promise<MetricSample[]> {
    const fromMetricsApi = await this.#queryMetricsApi();
    const nodesWithVolumes = new Set(members.flatMap(({ pod }) => (hasLimitedStorage(pod) ? pod.spec.nodeName : [])));
    const summaries = await this.#queryKubelets(
      fromMetricsApi === null ? nodes : nodes.filter((one) => nodesWithVolumes.has(kubeIdOf(one))),
      nowMs,
    );
    const uses = fromMetricsApi ?? summaries.flatMap(usesIn);
    this.readings = readingsIn(summaries, members);
    await this.#trackCpuLimits(uses, members, nowMs);
    if (fromMetricsApi === null && summaries.length === 0) return [];
    const known = new Map<string, readonly [EntityRef, cores: number | null]>();
    for (const { id, pod } of members)
      known.set(kubeIdOf(pod), [{ kind: 'instance', id }, totalLimitsOf(podContainersOf(pod)).cpuLimitCores]);
    for (const node of nodes)
      known.set(kubeIdOf(node), [{ kind: 'node', id: kubeIdOf(node) }, parseQuantity(node.status.capacity?.cpu)]);
    const traffic = new Map(summaries.flatMap(trafficIn));
    this.activity = uses.flatMap(({ id, atMs: observedAtMs, cores: cpuCores }): ActivityReading[] => {
      const [entity, limit] = known.get(id) ?? [];
      const [isUnlimited, ioBytes] = [!limit && Number.isFinite(cpuCores), traffic.get(id)];
      if (entity?.kind !== 'instance' || Number.isNaN(observedAtMs) || (!isUnlimited && !ioBytes)) return [];
      const measured = { ...(isUnlimited && { cpuCores }), ...(ioBytes && { ioBytes }) };
      return [{ kind: 'activity', source: 'kubernetes', entity, observedAtMs, ...measured }];
    });
    const sample = (
      id: string,
      observedAtMs: number,
      more: Pick<MetricSample, 'name' | 'unit' | 'value' | 'attributes'>,
    ) => {
      const [entity] = known.get(id) ?? [];
      if (entity === undefined || !Number.isFinite(observedAtMs + more.value)) return [];
      return [{ kind: 'metric', source: 'kubernetes', type: 'gauge', entity, observedAtMs, ...more } as const];
    };
    return [
      ...uses.flatMap(({ id, atMs, bytes, cores, containers }) => [
        ...sample(id, atMs, { name: 'memory.usage', unit: 'By', value: bytes }),
        ...sample(id, atMs, { name: 'cpu.utilization', unit: '1', value: cores / (known.get(id)?.[1] ?? 0) }),
        ...(containers.length > 1 ? containers : []).flatMap((use) =>
          sample(id, use.atMs, { name: 'memory.usage', unit: 'By', value: use.bytes, attributes: { part: use.name } }),
        ),
      ]),
      ...summaries
        .flatMap(volumesIn)
        .flatMap(({ podId, claim, atMs, usedBytes }) =>
          sample(podId, atMs, { name: 'disk.usage', unit: 'By', value: usedBytes, attributes: { volume: claim.name } }),
        ),
    ];
  }

  async #trackCpuLimits(uses: readonly Use[], members: readonly PodWithReplicaSlot[], nowMs: number): Promise<void> {
    const { api, kubelets } = this.#options;
    const byId = new Map(uses.map(({ id, containers }) => [id, containers]));
    for (const { pod } of members) for (const use of byId.get(kubeIdOf(pod)) ?? []) this.cpuLimits.recordUse(pod, use);
    this.cpuLimits.expire(nowMs);
    // Reading the counters directly needs `nodes/metrics`, which the chart does not grant.
    if (kubelets !== 'proxy') return;
    this.#countersDueAtMs = new Map(
      this.cpuLimits.busyNodes.values().map((node) => [node, this.#countersDueAtMs.get(node) ?? 0]),
    );
    // One node a round, because the answer has megabytes.
    const [next] = [...this.#countersDueAtMs].sort((a, b) => a[1] - b[1]);
    if (next === undefined || next[1] > nowMs) return;
    this.#countersDueAtMs.set(next[0], nowMs + kubeletBackOffMs);
    const path = `${kubeCollectionPath('nodes', null, next[0])}/proxy/metrics/cadvisor`;
    // Without the counters, throttling is judged from usage.
    const text = await api.text({ path, signal: kubeDeadline(api, countersTimeoutMs) }).catch(() => '');
    this.cpuLimits.recordCounters(text, nowMs);
  }

  /** Null if the cluster has no metrics API, or access is denied. */
  async #queryMetricsApi(): Promise<Use[] | null> {
    const { api, namespaces } = this.#options;
    const list = (plural: string, namespace: string | null) =>
      api
        .request({
          path: kubeApiPath('metrics.k8s.io/v1beta1', plural, namespace),
          signal: kubeDeadline(api, requestTimeoutMs),
        })
        .then((answer) => (answer as { readonly items: readonly Metrics[] }).items.map(toUse))
        .catch((error) => (error instanceof KubeApiError ? null : Promise.reject(error)));
    const lists = await Promise.all([
      list('nodes', null),
      ...(namespaces.length === 0 ? [null] : namespaces).map((one) => list('pods', one)),
    ]);
    return lists.every((one) => one === null) ? null : lists.flatMap((one) => one ?? []);
  }

  async #queryKubelets(nodes: readonly KubeNode[], nowMs: number): Promise<Summary[]> {
    if (this.#options.kubelets === 'none') return [];
    const stateOf = (node: KubeNode) => this.#kubelets.get(kubeIdOf(node)) ?? { dueAtMs: 0, volumes: new Map() };
    this.#kubelets = new Map(nodes.map((node) => [kubeIdOf(node), stateOf(node)]));
    const due = nodes
      .filter((node) => isConditionTrue(node.status.conditions, 'Ready') && stateOf(node).dueAtMs <= nowMs)
      .sort((a, b) => stateOf(a).dueAtMs - stateOf(b).dueAtMs);
    const asked = due.slice(0, kubeletsPerRound).map(async (node) => {
      this.#kubelets.set(kubeIdOf(node), { ...stateOf(node), dueAtMs: nowMs + kubeletBackOffMs });
      const summary = await this.#queryKubelet(node).catch((error) => {
        // What its containers have written since the last answer is unknown.
        this.#kubelets.set(kubeIdOf(node), { ...stateOf(node), bareLayers: [] });
        throw error;
      });
      const volumes = new Map(volumesIn(summary).map((one) => [nameOf(one.claim), one]));
      this.#kubelets.set(kubeIdOf(node), { dueAtMs: nowMs, volumes, bareLayers: bareLayersIn(summary) });
      return summary;
    });
    const answers = await Promise.allSettled(asked);
    const summaries = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []));
    if (summaries.length > 0 || nodes.length === 0) this.kubeletError = null;
    else if (answers[0]?.status === 'rejected') this.kubeletError = answers[0].reason.message;
    return summaries;
  }

  async #queryKubelet({ metadata, status }: KubeNode): Promise<Summary> {
    const { api, kubelets } = this.#options;
    const request = { path: '/stats/summary', signal: kubeDeadline(api, requestTimeoutMs) };
    if (kubelets === 'proxy')
      return (await api.request({
        ...request,
        path: `${kubeCollectionPath('nodes', null, metadata.name)}/proxy${request.path}`,
      })) as Summary;
    const host = status.addresses?.find(({ type }) => type === 'InternalIP')?.address;
    const port = status.daemonEndpoints?.kubeletEndpoint?.Port;
    if (!host || !port) throw new Error(`node ${metadata.name} reports no InternalIP or kubelet port`);
    return (await api.at(httpsUrlOf(host, port)).request(request)) as Summary;
  }
}

const nameOf = ({ namespace, name }: Named): string => `${namespace}/${name}`;
const sum = <Part>(parts: readonly Part[], of: (part: Part) => number | null | undefined): number =>
  parts.reduce((total, part) => total + (of(part) ?? Number.NaN), 0);

function toUse(metrics: Metrics): Use {
  const parts: readonly Pick<Metrics, 'usage'>[] = metrics.containers ?? [metrics];
  return {
    id: kubeIdOf(metrics),
    atMs: Date.parse(metrics.timestamp),
    bytes: sum(parts, ({ usage }) => parseQuantity(usage?.memory)),
    cores: sum(parts, ({ usage }) => parseQuantity(usage?.cpu)),
    containers: (metrics.containers ?? []).map(({ name, usage }) => ({
      name,
      atMs: Date.parse(metrics.timestamp),
      bytes: parseQuantity(usage?.memory) ?? Number.NaN,
      cores: parseQuantity(usage?.cpu) ?? Number.NaN,
    })),
  };
}

function usesIn({ node, pods = [] }: Summary): Use[] {
  const use = (id: string, parts: readonly Stats[]): Use => ({
    id,
    atMs: Date.parse(parts[0]?.memory?.time ?? ''),
    bytes: sum(parts, ({ memory }) => memory?.workingSetBytes),
    cores: sum(parts, ({ cpu }) => cpu?.usageNanoCores) / 1e9,
    containers: parts.map(({ name = '', cpu, memory }) => ({
      name,
      atMs: Date.parse(memory?.time ?? ''),
      bytes: memory?.workingSetBytes ?? Number.NaN,
      cores: (cpu?.usageNanoCores ?? Number.NaN) / 1e9,
    })),
  });
  return [use(node.nodeName, [node]), ...pods.map(({ podRef, containers }) => use(nameOf(podRef), containers ?? []))];
}

const hasLimitedStorage = ({ spec }: PodWithReplicaSlot['pod']): boolean =>
  Boolean(spec.volumes?.length) || spec.containers.some(({ resources }) => resources?.limits?.['ephemeral-storage']);

function readingsIn(summaries: readonly Summary[], members: readonly PodWithReplicaSlot[]): ResourceReading[] {
  const stats = new Map(summaries.flatMap(({ pods = [] }) => pods.map((one) => [nameOf(one.podRef), one] as const)));
  return members.flatMap((member) => {
    const own = stats.get(kubeIdOf(member.pod));
    return own ? volumeReadingsOf(member, own) : [];
  });
}

const trafficIn = ({ pods = [] }: Summary) =>
  pods.map(({ podRef, network }) => [nameOf(podRef), (network?.rxBytes ?? 0) + (network?.txBytes ?? 0)] as const);

const bareLayersIn = ({ pods = [] }: Summary): string[] =>
  pods.flatMap(({ podRef, containers }) =>
    (containers ?? []).flatMap(({ name, rootfs }) => (isLayerBare(rootfs) ? layerKey(podRef.uid, name) : [])),
  );

/**
 * The usage of each PVC in a kubelet summary. Used bytes are capacity minus available, so blocks reserved for root
 * count as used.
 */
function volumesIn({ pods = [] }: Summary) {
  return pods.flatMap(({ podRef, volume = [] }) =>
    volume.flatMap(({ pvcRef: claim, time, capacityBytes, availableBytes }) =>
      claim === undefined || !capacityBytes || availableBytes === undefined
        ? []
        : {
            podId: nameOf(podRef),
            claim,
            atMs: Date.parse(time),
            capacityBytes,
            usedBytes: capacityBytes - availableBytes,
          },
    ),
  );
}
