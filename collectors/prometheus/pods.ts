import type { Exit, Instance, PendingReason } from '../../model/inventory.ts';
import type { Moment, Said } from './moment.ts';
import type { Labels } from './series.ts';
import { podOf } from './things.ts';

/*
 * What kube-state-metrics tells of pods and of those who keep them: https://github.com/kubernetes/kube-state-metrics/tree/main/docs
 * Of series that stand for one state each, only those that hold are asked for.
 */

/** Series that are asked for whatever their value, and those of which only a 1 says something. */
export const kubeNumbers = [
  'kube_node_info',
  'kube_node_status_capacity',
  'kube_pod_info',
  'kube_pod_start_time',
  'kube_pod_container_status_restarts_total',
  'kube_pod_container_status_last_terminated_exitcode',
  'kube_pod_container_state_started',
  'kube_pod_container_resource_limits',
  'kube_pod_deletion_timestamp',
  'kube_deployment_spec_replicas',
  'kube_statefulset_replicas',
  'kube_daemonset_status_desired_number_scheduled',
];
export const kubeStates = [
  'kube_node_status_condition',
  'kube_node_spec_unschedulable',
  'kube_pod_status_phase',
  'kube_pod_status_ready',
  'kube_pod_status_unschedulable',
  'kube_pod_container_status_waiting_reason',
  'kube_pod_container_status_last_terminated_reason',
];

/** How many pods somebody keeps, by workload. */
export function declaredIn(moment: Moment): Map<string, number> {
  const keepers = [
    ['kube_deployment_spec_replicas', 'deployment'],
    ['kube_statefulset_replicas', 'statefulset'],
    ['kube_daemonset_status_desired_number_scheduled', 'daemonset'],
  ] as const;
  return new Map(
    keepers.flatMap(([name, kind]) =>
      (moment.get(name) ?? []).map(({ labels, value }) => {
        return [workloadId(labels, labels[`exported_${kind}`] ?? labels[kind] ?? ''), value] as const;
      }),
    ),
  );
}

const workloadId = (labels: Labels, name: string): string => `${labels.exported_namespace ?? labels.namespace}/${name}`;

/** Those that have not ended: who does not come back was to end, and who keeps the others says how many there should be. */
export function podsIn(moment: Moment): Instance[] {
  const facts = Map.groupBy(
    [...kubeNumbers, ...kubeStates].flatMap((name) => (name.startsWith('kube_pod_') ? (moment.get(name) ?? []) : [])),
    ({ labels }) => podOf(labels) ?? '',
  );
  const infos = new Map(moment.get('kube_pod_info')?.map(({ labels }) => [podOf(labels), labels]));
  return [...infos].flatMap(([id, labels]): Instance | [] => {
    const pod = new PodFacts(facts.get(id ?? '') ?? []);
    return id === null || pod.is('kube_pod_status_phase', 'phase', 'Succeeded', 'Failed')
      ? []
      : toInstance(id, labels, pod);
  });
}

const containerIn = (labels: Labels): string | undefined => labels.exported_container ?? labels.container;

/** What is told of one pod. */
class PodFacts {
  readonly #facts: readonly Said[];

  constructor(facts: readonly Said[]) {
    // Replicas of kube-state-metrics or of Prometheus repeat each fact; the highest restart count is the newest.
    const once = new Map<string, Said>();
    for (const fact of facts) {
      const { __name__, resource, reason, phase, condition } = fact.labels;
      const key = `${__name__} ${containerIn(fact.labels)} ${resource ?? reason ?? phase ?? condition}`;
      if (fact.value >= (once.get(key)?.value ?? fact.value)) once.set(key, fact);
    }
    this.#facts = [...once.values()];
  }

  all(name: string): Said[] {
    return this.#facts.filter(({ labels }) => labels.__name__ === name);
  }

  is(name: string, label: string, ...values: readonly string[]): boolean {
    return this.all(name).some(({ labels }) => values.includes(labels[label] ?? ''));
  }
}

function toInstance(id: string, info: Labels, pod: PodFacts): Instance {
  const startedS = pod.all('kube_pod_start_time')[0]?.value;
  const restarts = pod.all('kube_pod_container_status_restarts_total');
  return {
    id,
    name: id,
    workloadId: workloadId(info, keeperOf(info)),
    nodeId: info.exported_node ?? info.node ?? null,
    ...stateOf(pod),
    ready: pod.is('kube_pod_status_ready', 'condition', 'true'),
    generation: info.uid ?? id,
    startedAtMs: startedS === undefined ? null : 1_000 * startedS,
    restarts: restarts.reduce((sum, { value }) => sum + value, 0),
    exits: exitsOf(pod),
    networkAttached: true,
    cpuLimitCores: limitOf(pod, 'cpu', restarts.length),
    memoryLimitBytes: limitOf(pod, 'memory', restarts.length),
    version: null,
    labels: {},
  };
}

/** Who made it; a deployment makes a new set of pods for every version, with a hash behind its own name. */
function keeperOf({ created_by_kind: kind, created_by_name: name = '', exported_pod, pod = '' }: Labels): string {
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

/** How the last process of each container ended, and when: the next one was started at once. */
function exitsOf(pod: PodFacts): Exit[] {
  const of = (name: string, container: string | undefined) =>
    pod.all(name).find(({ labels }) => containerIn(labels) === container)?.value;
  return pod.all('kube_pod_container_status_last_terminated_reason').map(({ labels, atMs }) => {
    const container = containerIn(labels);
    const startedS = of('kube_pod_container_state_started', container);
    return {
      atMs: startedS === undefined ? atMs : 1_000 * startedS,
      code: of('kube_pod_container_status_last_terminated_exitcode', container) ?? null,
      reason: labels.reason === 'OOMKilled' ? 'out-of-memory' : 'exited',
    };
  });
}

/** Of all containers together; null where one of them has no limit. */
function limitOf(pod: PodFacts, resource: string, containers: number): number | null {
  const limits = pod.all('kube_pod_container_resource_limits').filter(({ labels }) => labels.resource === resource);
  return limits.length === 0 || limits.length < containers ? null : limits.reduce((sum, { value }) => sum + value, 0);
}
