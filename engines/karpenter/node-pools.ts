import { z } from 'zod';
import type { NodeGroup, NodeGroupMember } from '../../model/capacity/node-group.ts';
import { type NodeGroupPlacement, taintsShape } from '../shared/kube-headroom.ts';
import {
  classifyLaunchFailure,
  findKubeCondition,
  kubeConditionsShape,
  kubeQuantitiesShape,
  medianNodeSize,
  medianStartMs,
  parseKubeTimeMs,
} from '../shared/kube-node-groups.ts';
import { parseQuantity } from '../shared/kube-quantity.ts';
import { kubeObjectMetaShape } from '../shared/kube-resources.ts';

const requirements = z
  .array(z.object({ key: z.string(), operator: z.string(), values: z.array(z.string()).default([]) }))
  .default([]);

export const nodePoolShape = z.object({
  metadata: kubeObjectMetaShape,
  spec: z.object({
    limits: kubeQuantitiesShape,
    /** Set only for a static pool, which does not grow for pending pods. */
    replicas: z.number().optional(),
    template: z.object({ spec: z.object({ taints: taintsShape, requirements }).prefault({}) }).prefault({}),
  }),
  status: z.object({ resources: kubeQuantitiesShape, conditions: kubeConditionsShape }).prefault({}),
});

export const nodeClaimShape = z.object({
  metadata: kubeObjectMetaShape,
  status: z
    .object({
      nodeName: z.string().optional(),
      providerID: z.string().optional(),
      allocatable: kubeQuantitiesShape,
      capacity: kubeQuantitiesShape,
      conditions: kubeConditionsShape,
    })
    .prefault({}),
});

export const nodeClaimEventShape = z.object({
  metadata: z.object({ creationTimestamp: z.string().optional() }),
  involvedObject: z.object({ name: z.string().default('') }),
  reason: z.string().default(''),
  message: z.string().default(''),
  firstTimestamp: z.string().nullish(),
});

type Pool = z.output<typeof nodePoolShape>;
type NodeClaim = z.output<typeof nodeClaimShape>;
type Warning = z.output<typeof nodeClaimEventShape>;

interface KarpenterSnapshot {
  readonly claims: readonly NodeClaim[];
  readonly events: readonly Warning[];
  readonly nowMs: number;
}

const [poolLabel, zoneLabel] = ['karpenter.sh/nodepool', 'topology.kubernetes.io/zone'];
/**
 * Assumed time from a Spot interruption notice to the interruption. Karpenter's event does not state it, so EC2's two
 * minutes are used.
 */
const spotNoticeMs = 120_000;
/**
 * Launch failures older than this are ignored. Karpenter retries within minutes while pods are pending, so an older
 * failure means that the demand is gone.
 */
const failureMaxAgeMs = 15 * 60_000;

const atMsOf = ({ firstTimestamp, metadata }: Warning): number =>
  parseKubeTimeMs(firstTimestamp ?? metadata.creationTimestamp) ?? 0;

export function nodePoolPlacement(
  pool: Pool,
  size: Record<string, string | number> | undefined,
  seen: KarpenterSnapshot,
): NodeGroupPlacement {
  const { name } = pool.metadata;
  const claims = seen.claims.filter(({ metadata }) => metadata.labels[poolLabel] === name);
  const members = claims.map((claim) => memberOf(claim, seen.events));
  const desired = members.filter(({ state }) => state !== 'terminating').length;
  const nodeSize = medianNodeSize(size ? [size] : claims.map(({ status }) => status.allocatable));
  const left = nodesLeft(pool, nodeSize, members.length);
  const { taints, requirements } = pool.spec.template.spec;
  const allowed = requirements.find(({ key, operator }) => key === zoneLabel && operator === 'In')?.values;
  const failure = failureOf(pool, claims, seen);
  const starts = claims.map(({ metadata, status }) => {
    const ready = findKubeCondition(status.conditions, 'Initialized');
    return [metadata.creationTimestamp, ready?.status === 'True' ? ready.lastTransitionTime : undefined] as const;
  });
  return {
    nodeSelector: { [poolLabel]: name },
    taints,
    group: {
      id: name,
      desired,
      min: 0,
      max: Number.isFinite(left) ? desired + left : null,
      nodeSize,
      zones: allowed ?? [...new Set(members.flatMap(({ zone }) => zone ?? []))],
      quotaLeft: null,
      pricePerHour: null,
      startMs: medianStartMs(starts),
      canPark: false,
      ...(failure && { failure }),
      members,
    },
  };
}

/**
 * How many more nodes the NodePool's `spec.limits` allow. For resources other than CPU and memory, a new node is
 * assumed to be as large as the average current node.
 */
function nodesLeft({ metadata, spec, status }: Pool, size: NodeGroup['nodeSize'], nodes: number): number {
  if (spec.replicas !== undefined || metadata.deletionTimestamp !== undefined) return 0;
  const known: Record<string, number | undefined> = { cpu: size?.cpuCores, memory: size?.memoryBytes, nodes: 1 };
  const each = Object.entries(spec.limits).map(([resource, limit]) => {
    const used = resource === 'nodes' ? nodes : (parseQuantity(status.resources[resource]) ?? 0);
    const [left, ofOne] = [(parseQuantity(limit) ?? 0) - used, known[resource] ?? used / nodes];
    if (ofOne > 0) return Math.max(0, Math.floor(left / ofOne));
    return Number.POSITIVE_INFINITY;
  });
  return Math.min(...each);
}

function memberOf({ metadata, status }: NodeClaim, events: readonly Warning[]): NodeGroupMember {
  const launched = findKubeCondition(status.conditions, 'Launched');
  // `Launched` is Unknown with the reason AwaitingReconciliation until the first launch attempt. That is not a failure.
  const hasFailed =
    launched !== undefined && launched.status !== 'True' && !/^(AwaitingReconciliation)?$/.test(launched.reason);
  const notice = events.find(
    ({ reason, involvedObject }) => reason === 'SpotInterrupted' && involvedObject.name === metadata.name,
  );
  const size = medianNodeSize([{ ...status.allocatable, ...status.capacity }]);
  const live = hasFailed ? 'failed' : launched?.status === 'True' ? 'running' : 'starting';
  const state = metadata.deletionTimestamp === undefined ? live : 'terminating';
  return {
    id: metadata.name,
    names: status.nodeName ? [status.nodeName] : [],
    ...(status.providerID && { providerId: status.providerID }),
    zone: metadata.labels[zoneLabel] ?? null,
    state,
    createdAtMs: parseKubeTimeMs(metadata.creationTimestamp),
    ...(size && { size }),
    ...(notice && { interruptionAtMs: atMsOf(notice) + spotNoticeMs }),
    ...(state === 'failed' && { failure: classifyLaunchFailure(`${launched!.reason}: ${launched!.message}`) }),
  };
}

/**
 * The NodePool's current launch failure, if any. Also checks events, because Karpenter deletes a NodeClaim when the
 * cloud has no capacity. Such events are matched by the NodeClaim name `POOL-xxxxx`.
 */
function failureOf(
  { metadata, status }: Pool,
  claims: readonly NodeClaim[],
  { events, nowMs }: KarpenterSnapshot,
): NodeGroup['failure'] {
  const ready = findKubeCondition(status.conditions, 'Ready');
  if (ready?.status === 'False')
    return {
      ...classifyLaunchFailure(`${ready.reason}: ${ready.message}`),
      // Unlike a failed launch, this does not age: it holds for as long as the condition does.
      atMs: nowMs,
    };
  const launchedAtMs = claims.flatMap(({ status }) => {
    const launched = findKubeCondition(status.conditions, 'Launched');
    return launched?.status === 'True' ? (parseKubeTimeMs(launched.lastTransitionTime) ?? []) : [];
  });
  const sinceMs = Math.max(nowMs - failureMaxAgeMs, ...launchedAtMs);
  const [last] = events
    .filter(({ reason }) => reason === 'InsufficientCapacityError' || reason === 'NodeClassNotReady')
    .filter((event) => event.involvedObject.name.slice(0, -6) === metadata.name && atMsOf(event) > sinceMs)
    .sort((a, b) => atMsOf(b) - atMsOf(a));
  return last && { ...classifyLaunchFailure(`${last.reason}: ${last.message}`), atMs: atMsOf(last) };
}
