import { minuteMs, secondMs } from '../../../../model/time.ts';
import { KubeApiError, type KubernetesApi } from '../../../shared/kube-api.ts';
import type { KubeObjects } from '../../cluster-cache.ts';
import { kubeCollectionPath } from '../../collections.ts';
import { isIntentionallyPending, type KubeEvent, type Pod, statusConditionOf } from '../../objects.ts';
import {
  type MachineObject,
  type StartingMachine,
  startingClusterApiMachines,
  startingNodeClaims,
} from './starting-machines.ts';

/** What node autoscalers are doing about the pods that fit on no node. */
export interface ScaleUpActivity {
  /** The normal events of those pods. Warnings are watched anyway. */
  readonly events: readonly KubeEvent[];
  readonly machines: readonly StartingMachine[];
}

/** Karpenter and the Cluster Autoscaler both give up on a node after this time. */
export const nodeStartMaxMs = 15 * minuteMs;

/** Since when the scheduler has found no node for a pod; NaN if it is not waiting for one. */
export function unschedulableSinceMs(pod: Pod): number {
  if (pod.spec.nodeName !== undefined || pod.metadata.deletionTimestamp || isIntentionallyPending(pod))
    return Number.NaN;
  const scheduled = statusConditionOf(pod.status.conditions, 'PodScheduled');
  return scheduled ? Date.parse(scheduled.lastTransitionTime ?? pod.metadata.creationTimestamp) : Number.NaN;
}

const routine = ['Scheduled', 'Pulling', 'Pulled', 'Created', 'Started', 'Killing', 'AddedInterface'];
const eventQuery = new URLSearchParams({
  fieldSelector: ['involvedObject.kind=Pod', 'type=Normal', ...routine.map((reason) => `reason!=${reason}`)].join(),
  limit: '5000',
});
const none: ScaleUpActivity = { events: [], machines: [] };
/** With pending pods in more namespaces than this, one list of all events is cheaper. */
const namespacesMax = 5;

/** Reads only while a pod is unschedulable, since normal events are too many to watch. */
export class ScaleUpReader {
  readonly #api: KubernetesApi;
  readonly #isClusterWide: boolean;
  readonly #refusedAtMs = new Map<string, number>();
  #readAtMs = Number.NEGATIVE_INFINITY;
  activity = none;

  constructor(api: KubernetesApi, namespaces: readonly string[]) {
    this.#api = api;
    this.#isClusterWide = namespaces.length === 0;
  }

  /** After an error the previous reading stays. It excuses no pod for longer than `nodeStartMaxMs`. */
  async read(cluster: KubeObjects, nowMs: number, signal: AbortSignal): Promise<void> {
    const pods = cluster.all('pods').filter((pod) => unschedulableSinceMs(pod) > 0);
    if (pods.length === 0) {
      this.activity = none;
      return;
    }
    const answered = new Set(this.activity.events.map(({ involvedObject }) => involvedObject.uid));
    const isNew = (pod: Pod) => nowMs - unschedulableSinceMs(pod) < minuteMs && !answered.has(pod.metadata.uid);
    const isAnyInTime = pods.some((pod) => nowMs - unschedulableSinceMs(pod) < nodeStartMaxMs);
    const everyS = pods.some(isNew) ? 0 : isAnyInTime ? 30 : 120;
    if (Math.abs(nowMs - this.#readAtMs) < everyS * secondMs) return;
    this.#readAtMs = nowMs;
    const [events, machines] = await Promise.all([
      this.#events(pods, signal).catch(() => this.activity.events),
      this.#machines(cluster, signal).catch(() => this.activity.machines),
    ]);
    this.activity = { events, machines };
  }

  async #events(pods: readonly Pod[], signal: AbortSignal): Promise<KubeEvent[]> {
    const uids = new Set(pods.map(({ metadata }) => metadata.uid));
    const namespaces = [...new Set(pods.map(({ metadata }) => metadata.namespace!))];
    const lists = (this.#isClusterWide && namespaces.length > namespacesMax ? [null] : namespaces).map((namespace) =>
      this.#list<KubeEvent>(`${kubeCollectionPath('events', namespace)}?${eventQuery}`, signal),
    );
    return (await Promise.all(lists))
      .flatMap((all) => all ?? [])
      .filter(({ involvedObject }) => uids.has(involvedObject.uid ?? ''));
  }

  async #machines(cluster: KubeObjects, signal: AbortSignal): Promise<StartingMachine[]> {
    if (!this.#isClusterWide) return [];
    const list = (path: string) => this.#list<MachineObject>(`/apis/${path}?resourceVersion=0`, signal);
    const claims = await list('karpenter.sh/v1/nodeclaims');
    const machines =
      (await list('cluster.x-k8s.io/v1beta2/machines')) ?? (await list('cluster.x-k8s.io/v1beta1/machines'));
    return [
      ...startingNodeClaims(claims ?? []),
      ...startingClusterApiMachines(machines ?? [], cluster, this.#readAtMs),
    ];
  }

  /** Null for a kind that is not installed or may not be listed. */
  async #list<Item>(path: string, signal: AbortSignal): Promise<Item[] | null> {
    if (this.#readAtMs - (this.#refusedAtMs.get(path) ?? Number.NEGATIVE_INFINITY) < 5 * minuteMs) return null;
    try {
      return ((await this.#api.request({ path, signal })) as { items: Item[] }).items;
    } catch (error) {
      if (!(error instanceof KubeApiError) || (error.status !== 403 && error.status !== 404)) throw error;
      this.#refusedAtMs.set(path, this.#readAtMs);
      return null;
    }
  }
}
