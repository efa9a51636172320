import { type InstanceContainer, totalLimitsOf } from '../../model/cluster/containers.ts';
import { isSameData } from '../../model/collections/same-data.ts';
import type { Instance, PendingReason, ProcessExit } from '../../model/inventory.ts';
import type { PrometheusLabels } from './series.ts';
import { podIdOf } from './series-entities.ts';
import type { LabeledPoint, SeriesSnapshot } from './series-snapshot.ts';

/*
 * Builds pods and their controllers from kube-state-metrics series:
 * https://github.com/kubernetes/kube-state-metrics/tree/main/docs
 */

/**
 * The kube-state-metrics metrics for which every series is read. For the status flags in `kubeStatusFlagMetrics`, only
 * series with the value 1 are read.
 */
export const kubeNumericMetrics = [
  'kube_node_info',
  'kube_node_status_capacity',
  'kube_pod_info',
  'kube_pod_start_time',
  'kube_pod_container_status_restarts_total',
  'kube_pod_container_status_last_terminated_exitcode',
  'kube_pod_container_state_started',
  'kube_pod_container_resource_limits',
  'kube_pod_init_container_resource_limits',
  'kube_pod_init_container_status_restarts_total',
  'kube_pod_deletion_timestamp',
  'kube_deployment_spec_replicas',
  'kube_statefulset_replicas',
  'kube_daemonset_status_desired_number_scheduled',
];
export const kubeStatusFlagMetrics = [
  'kube_node_status_condition',
  'kube_node_spec_unschedulable',
  'kube_pod_status_phase',
  'kube_pod_status_ready',
  'kube_pod_status_unschedulable',
  'kube_pod_container_status_waiting_reason',
  'kube_pod_container_status_last_terminated_reason',
  'kube_pod_init_container_status_terminated',
  'kube_pod_init_container_status_waiting_reason',
  'kube_pod_init_container_status_last_terminated_reason',
];

/** Desired replica count, by workload. */
export function desiredReplicasFromSeries(snapshot: SeriesSnapshot): Map<string, number> {
  const controllers = [
    ['kube_deployment_spec_replicas', 'deployment'],
    ['kube_statefulset_replicas', 'statefulset'],
    ['kube_daemonset_status_desired_number_scheduled', 'daemonset'],
  ] as const;
  return new Map(
    controllers.flatMap(([name, kind]) =>
      (snapshot.get(name) ?? []).map(({ labels, value }) => {
        return [workloadId(labels, labels[`exported_${kind}`] ?? labels[kind] ?? ''), value] as const;
      }),
    ),
  );
}

const workloadId = (labels: PrometheusLabels, name: string): string =>
  `${labels.exported_namespace ?? labels.namespace}/${name}`;

/**
 * Builds an instance for each pod, except finished pods (phase Succeeded or Failed). A missing replica is detected from
 * its controller's desired count.
 */
export function podsFromSeries(snapshot: SeriesSnapshot): Instance[] {
  const facts = Map.groupBy(
    [...kubeNumericMetrics, ...kubeStatusFlagMetrics].flatMap((name) =>
      name.startsWith('kube_pod_') ? (snapshot.get(name) ?? []) : [],
    ),
    ({ labels }) => podIdOf(labels) ?? '',
  );
  const infos = new Map(snapshot.get('kube_pod_info')?.map(({ labels }) => [podIdOf(labels), labels]));
  return [...infos].flatMap(([id, labels]) => (id === null ? [] : (podOf(id, labels, facts.get(id) ?? []) ?? [])));
}

/** The instance that was last built from a pod's series, by the labels of one that is kept between polls. */
const podCache = new WeakMap<PrometheusLabels, { facts: readonly LabeledPoint[]; instance: Instance | null }>();

/** An unchanged pod keeps its object, so that nothing derived from it is computed again. Null if it has finished. */
function podOf(id: string, info: PrometheusLabels, facts: readonly LabeledPoint[]): Instance | null {
  const key = facts.at(-1)?.labels ?? info;
  const last = podCache.get(key);
  const isSame = ({ labels, value }: LabeledPoint, index: number) =>
    value === facts[index]?.value && isSameData(labels, facts[index].labels);
  if (last?.facts.length === facts.length && last.facts.every(isSame)) return last.instance;
  const pod = new PodFacts(facts);
  const instance = pod.is('kube_pod_status_phase', 'phase', 'Succeeded', 'Failed') ? null : toInstance(id, info, pod);
  // An exit without a date has the time of the poll.
  if (!instance?.exits.length) podCache.set(key, { facts, instance });
  return instance;
}

const containerIn = (labels: PrometheusLabels): string | undefined => labels.exported_container ?? labels.container;

/** The kube-state-metrics series of one pod. */
class PodFacts {
  readonly #facts: readonly LabeledPoint[];

  constructor(facts: readonly LabeledPoint[]) {
    // Replicas of kube-state-metrics or Prometheus report the same series twice. Keep the highest value, which for a
    // restart count is the newest.
    const once = new Map<string, LabeledPoint>();
    for (const fact of facts) {
      const { __name__, resource, reason, phase, condition } = fact.labels;
      const key = `${__name__} ${containerIn(fact.labels)} ${resource ?? reason ?? phase ?? condition}`;
      if (fact.value >= (once.get(key)?.value ?? fact.value)) once.set(key, fact);
    }
    const ended = facts.filter(({ labels }) => labels.__name__ === 'kube_pod_init_container_status_terminated');
    const finished = new Set(ended.flatMap(({ labels }) => containerIn(labels) ?? []));
    // An init container that has not ended, such as a native sidecar, counts like any other container.
    this.#facts = [...once.values()].filter(({ labels }) => !finished.has(containerIn(labels) ?? ''));
  }

  all(name: string): LabeledPoint[] {
    const ofInit = name.replace('_container_', '_init_container_');
    return this.#facts.filter(({ labels }) => labels.__name__ === name || labels.__name__ === ofInit);
  }

  is(name: string, label: string, ...values: readonly string[]): boolean {
    return this.all(name).some(({ labels }) => values.includes(labels[label] ?? ''));
  }
}

function toInstance(id: string, info: PrometheusLabels, pod: PodFacts): Instance {
  const startedS = pod.all('kube_pod_start_time')[0]?.value;
  const restarts = pod.all('kube_pod_container_status_restarts_total');
  const containers = containersOf(pod);
  return {
    id,
    name: id,
    workloadId: workloadId(info, controllerNameOf(info)),
    nodeId: info.exported_node ?? info.node ?? null,
    ...stateOf(pod),
    ready: pod.is('kube_pod_status_ready', 'condition', 'true'),
    generation: info.uid ?? id,
    startedAtMs: startedS === undefined ? null : 1_000 * startedS,
    restarts: restarts.reduce((sum, { value }) => sum + value, 0),
    exits: exitsOf(pod, containers.length > 1).sort((a, b) => a.atMs - b.atMs),
    networkAttached: true,
    ...totalLimitsOf(containers),
    ...(containers.length > 1 && { containers }),
    version: null,
    labels: {},
  };
}

/** Name of the pod's controller. A ReplicaSet is named after its Deployment plus a hash, which is stripped. */
function controllerNameOf({
  created_by_kind: kind,
  created_by_name: name = '',
  exported_pod,
  pod = '',
}: PrometheusLabels): string {
  if (kind === 'ReplicaSet') return name.replace(/-[a-z0-9]+$/, '');
  return name === '' || name === '<none>' ? (exported_pod ?? pod) : name;
}

const pendingReasons: Readonly<Record<string, PendingReason>> = {
  ErrImagePull: 'image',
  ImagePullBackOff: 'image',
  InvalidImageName: 'image',
  CreateContainerConfigError: 'config',
  CreateContainerError: 'config',
};

function stateOf(pod: PodFacts): Pick<Instance, 'state' | 'pending'> {
  const waits = pod.all('kube_pod_container_status_waiting_reason').map(({ labels }) => labels.reason ?? '');
  const is = (phase: string) => pod.is('kube_pod_status_phase', 'phase', phase);
  if (pod.all('kube_pod_deletion_timestamp').length > 0) return { state: 'terminating' };
  if (waits.includes('CrashLoopBackOff')) return { state: 'crash-looping' };
  const detail = waits.find((reason) => pendingReasons[reason] !== undefined);
  if (detail !== undefined) return { state: 'pending', pending: { reason: pendingReasons[detail]!, detail } };
  if (pod.all('kube_pod_status_unschedulable').length > 0)
    return { state: 'pending', pending: { reason: 'unschedulable', detail: null } };
  if (is('Pending')) return { state: 'starting' };
  return { state: is('Unknown') ? 'unknown' : 'running' };
}

/**
 * The last exit of each container in a pod. The exit time is approximated by the time at which the container started
 * again.
 */
function exitsOf(pod: PodFacts, hasSeveral: boolean): ProcessExit[] {
  const of = (name: string, container: string | undefined) =>
    pod.all(name).find(({ labels }) => containerIn(labels) === container)?.value;
  // Init containers have no start time, so an old exit of a running one would look new at every poll.
  const isDated = ({ labels }: LabeledPoint) =>
    !labels.__name__?.includes('_init_') || of('kube_pod_container_status_waiting_reason', containerIn(labels)) === 1;
  return pod
    .all('kube_pod_container_status_last_terminated_reason')
    .filter(isDated)
    .map(({ labels, atMs }) => {
      const container = containerIn(labels);
      const startedS = of('kube_pod_container_state_started', container);
      return {
        atMs: startedS === undefined ? atMs : 1_000 * startedS,
        code: of('kube_pod_container_status_last_terminated_exitcode', container) ?? null,
        reason: labels.reason === 'OOMKilled' ? 'out-of-memory' : 'exited',
        ...(hasSeveral && container && { container }),
      };
    });
}

function containersOf(pod: PodFacts): InstanceContainer[] {
  const started = 'kube_pod_container_state_started';
  const metrics = ['kube_pod_container_status_restarts_total', 'kube_pod_container_resource_limits', started];
  const facts = metrics.flatMap((metric) => pod.all(metric));
  return [...Map.groupBy(facts, ({ labels }) => containerIn(labels) ?? '')]
    .map(([name, own]) => {
      const limitOf = (resource: string) => own.find(({ labels }) => labels.resource === resource)?.value ?? null;
      const startedS = own.find(({ labels }) => labels.__name__ === started)?.value;
      const startedAtMs = startedS === undefined ? null : 1_000 * startedS;
      return { name, startedAtMs, cpuLimitCores: limitOf('cpu'), memoryLimitBytes: limitOf('memory') };
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}
