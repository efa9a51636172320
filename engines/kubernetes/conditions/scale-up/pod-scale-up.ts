import type { Instance } from '../../../../model/inventory.ts';
import { minuteMs } from '../../../../model/time.ts';
import { type KubeEvent, objectRefOf, type Pod, statusConditionOf } from '../../objects.ts';
import { formatObjectRef, sanitizeKubeMessage } from '../cause.ts';
import { type DiagnosisGraph, kubeEventLastSeenAtMs } from '../graph.ts';
import { isLargeEnough, usableNodes } from '../node-fit.ts';
import type { PodSpec } from '../shapes.ts';
import { type DiagnosedWorkload, declaredPodSpecOf } from '../workloads.ts';
import { nodeStartMaxMs, unschedulableSinceMs } from './scale-up-reader.ts';
import type { StartingMachine } from './starting-machines.ts';

/** What a node autoscaler does about one unschedulable pod. */
interface PodScaleUp {
  /** `late` also covers a launch that has failed. */
  readonly state: 'starting' | 'late' | 'refused';
  /** The machine's name, or the autoscaler's own words. */
  readonly detail: string;
  readonly machine?: StartingMachine | undefined;
}

/** An autoscaler answers a pod within this time. Later machines are taken to be for other pods, unless an event says otherwise. */
const answerWithinMs = 2 * minuteMs;

const isRefusal = ({ reason = '', message = '' }: KubeEvent): boolean =>
  /^(NotTriggerScaleUp|FailedScaleUp)$/.test(reason) ||
  (reason === 'FailedScheduling' && message.startsWith('Failed to schedule pod'));

const isKarpenters = ({ reason = '' }: KubeEvent): boolean => !reason.endsWith('ScaleUp');

function isOrder(graph: DiagnosisGraph, { reason, message = '' }: KubeEvent): boolean {
  if (reason !== 'Nominated') return reason === 'TriggeredScaleUp';
  // Karpenter also nominates nodes that have long been there, when it disagrees with the scheduler.
  const node = graph.find({ kind: 'Node', namespace: null, name: /\bnode\/([\w.-]+)/.exec(message)?.[1] ?? '' });
  return graph.ageMs(node?.metadata.creationTimestamp) < nodeStartMaxMs;
}

function eventsOf(graph: DiagnosisGraph, pod: Pod): KubeEvent[] {
  const byUid = graph.once('scale-up events', () =>
    Map.groupBy(graph.snapshot.scaleUp?.events ?? [], ({ involvedObject }) => involvedObject.uid),
  );
  return [...graph.events('Pod', pod), ...(byUid.get(pod.metadata.uid) ?? [])].sort(
    (a, b) => kubeEventLastSeenAtMs(b) - kubeEventLastSeenAtMs(a),
  );
}

const orderOf = (graph: DiagnosisGraph, pod: Pod) => eventsOf(graph, pod).find((one) => isOrder(graph, one));

const placementOf = ({ nodeSelector, affinity, tolerations }: PodSpec): string =>
  JSON.stringify([nodeSelector, affinity?.nodeAffinity, tolerations]);

/** Karpenter limits the rate of its events, and the Cluster Autoscaler sends none to a pod that fits on a node already ordered. */
function ordersByPlacement(graph: DiagnosisGraph): ReadonlyMap<string, KubeEvent> {
  const entriesOf = (workload: DiagnosedWorkload) =>
    workload.pods.flatMap((pod) => {
      const order = graph.nowMs - unschedulableSinceMs(pod) < nodeStartMaxMs && orderOf(graph, pod);
      return order ? [[placementOf(declaredPodSpecOf(workload, pod).spec), order] as const] : [];
    });
  return graph.once('scale-up orders', () => new Map([...graph.workloads.values()].flatMap(entriesOf)));
}

function wouldFit(graph: DiagnosisGraph, spec: PodSpec, { node }: StartingMachine): boolean {
  return usableNodes(graph, spec, [node]).length > 0 && isLargeEnough(node, spec);
}

/** Null if nothing shows that an autoscaler has taken up the pod. */
export function podScaleUpOf(graph: DiagnosisGraph, workload: DiagnosedWorkload, pod: Pod): PodScaleUp | null {
  const sinceMs = unschedulableSinceMs(pod);
  const message = statusConditionOf(pod.status.conditions, 'PodScheduled')?.message ?? '';
  // No node helps a pod whose claim is missing or unbound.
  if (Number.isNaN(sinceMs) || /persistentvolumeclaim/i.test(message)) return null;
  const isAnswer = (at: string) => Date.parse(at) - sinceMs < answerWithinMs;
  const { spec } = declaredPodSpecOf(workload, pod);
  const [own, shared] = [orderOf(graph, pod), ordersByPlacement(graph).get(placementOf(spec))];
  const order = own ?? (shared && isAnswer(shared.metadata.creationTimestamp) ? shared : undefined);
  const machines = graph.snapshot.scaleUp?.machines ?? [];
  const named = /\bnodeclaim\/([\w.-]+)/.exec(order?.message ?? '')?.[1];
  const machine =
    machines.find(({ node }) => node.metadata.name === named) ??
    machines.find((one) => {
      const createdAt = one.node.metadata.creationTimestamp;
      return isAnswer(createdAt) && sinceMs - Date.parse(createdAt) < nodeStartMaxMs && wouldFit(graph, spec, one);
    });
  // Where both autoscalers run, each refuses the other's pods.
  const isByKarpenter = order ? isKarpenters(order) : machine && machine.kind === 'NodeClaim';
  const refusal = eventsOf(graph, pod).find(
    (one) => isRefusal(one) && (isByKarpenter === undefined || isByKarpenter === isKarpenters(one)),
  );
  // An early refusal may be revised. Later ones alternate with orders while launches fail, and must not end the incident.
  if (refusal && kubeEventLastSeenAtMs(refusal) >= Math.min(own ? kubeEventLastSeenAtMs(own) : 0, sinceMs + minuteMs))
    return { state: 'refused', detail: refusal.message ?? '' };
  if (order === undefined && machine === undefined) return null;
  // A first failure of a launch is often a throttled call, which the next attempt cures.
  const isLate = graph.nowMs - sinceMs >= (machine?.hasFailed ? answerWithinMs : nodeStartMaxMs);
  const detail = machine
    ? formatObjectRef(objectRefOf(machine.kind, machine.node))
    : sanitizeKubeMessage(order!.message);
  return { state: isLate ? 'late' : 'starting', detail, machine };
}

export interface AwaitedNode {
  readonly workload: string;
  readonly detail: string;
}

/** The pods for which a node is starting, by UID. */
export function podsAwaitingNodes(graph: DiagnosisGraph): ReadonlyMap<string, AwaitedNode> {
  return graph.once('awaited nodes', () => {
    const found = new Map<string, AwaitedNode>();
    const { events = [], machines = [] } = graph.snapshot.scaleUp ?? {};
    if (events.length + machines.length === 0) return found;
    for (const workload of graph.workloads.values())
      for (const pod of workload.pods) {
        const scaleUp = podScaleUpOf(graph, workload, pod);
        if (scaleUp?.state === 'starting')
          found.set(pod.metadata.uid, { workload: formatObjectRef(workload.ref), detail: scaleUp.detail });
      }
    return found;
  });
}

/** Such an instance stays pending, so that the planner and the guard still count it. */
export function withAwaitedNodes(
  instances: readonly Instance[],
  awaited: ReadonlyMap<string, AwaitedNode>,
): readonly Instance[] {
  if (awaited.size === 0) return instances;
  return instances.map((one) => {
    const node = awaited.get(one.generation);
    return node && one.pending ? { ...one, pending: { ...one.pending, awaitedNode: node.detail } } : one;
  });
}
