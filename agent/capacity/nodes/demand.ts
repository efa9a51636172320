import {
  maxResources,
  noResources,
  type Resources,
  resourcesLeft,
  scaleResources,
  sumResources,
} from '../../../model/cluster/resources.ts';
import type { ClusterNode, Instance } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { isUnschedulable } from '../../monitor/node-groups.ts';
import { allocatableOf, holdsRoom, requestedBy } from '../../monitor/node-sizes.ts';
import { matchesNamePattern } from '../../policy/capacity-schema.ts';
import { nodeGroupSettings } from '../../policy/node-settings.ts';
import {
  type BinPackingNode,
  type HostedInstance,
  instancesOnNode,
  isSchedulableNode,
  nodeBinOf,
} from '../bin-packing.ts';
import type { CapacityContext } from '../capacity-context.ts';
import { loadForecastIntervalMs } from '../load-forecast.ts';
import { announcedLoadEventWithin, type WorkloadPlanningResult } from '../workload-planner.ts';
import { forecastReplicas, type NodeDemand, nodeLookaheadMs } from './node-scaler.ts';
import type { NodeGroupPlanningState } from './survey.ts';

export interface NodeGroupDemand extends NodeDemand {
  /** The nodes that run workload instances, by node id. */
  readonly bins: ReadonlyMap<string, BinPackingNode>;
  /** Planning results of the workloads whose replicas run in this node group. */
  readonly outlooks: readonly WorkloadPlanningResult[];
  /** Number of replicas that these workloads are expected to add. */
  readonly expected: number;
  /** The cores and bytes of the replicas that they have now. */
  readonly present: Resources;
}

/**
 * Picks the node group to scale for a workload. Prefers the group that lists the workload, then the group that runs
 * most of its replicas, then the first planned group.
 */
function nodeGroupForWorkload(
  { topology, policy }: CapacityContext,
  groupOfNode: ReadonlyMap<string, string>,
  id: string,
): string | undefined {
  const groups = (topology.inventory.nodeGroups ?? []).map((group) => ({
    id: group.id,
    ...nodeGroupSettings(group, policy),
  }));
  const named = groups.find(({ workloads }) => workloads?.some((name) => matchesNamePattern(id, name)));
  if (named !== undefined) return named.id;
  const homes = (topology.instancesOfWorkload.get(id) ?? []).flatMap(
    ({ nodeId }) => groupOfNode.get(nodeId ?? '') ?? [],
  );
  const [most] = [...Map.groupBy(homes, String).values()].sort((a, b) => b.length - a.length);
  const home = groups.find((group) =>
    most === undefined ? group.isPlanned && !group.workloads : group.id === most[0],
  );
  return home?.workloads === undefined ? home?.id : undefined;
}

/** @param startMs how long a new node takes to become ready */
export function nodeGroupDemand(
  survey: NodeGroupPlanningState,
  all: readonly WorkloadPlanningResult[],
  startMs: number,
): NodeGroupDemand {
  const { context, group, settings, machines, serving } = survey;
  const { inventory } = context.topology;
  const groupOfNode = new Map(
    (inventory.nodeGroups ?? []).flatMap(({ id, members }) => members.map(({ nodeId }) => [nodeId ?? '', id] as const)),
  );
  groupOfNode.delete('');
  const own = new Set(
    inventory.workloads.map(({ id }) => id).filter((id) => nodeGroupForWorkload(context, groupOfNode, id) === group.id),
  );
  const isOwn = ({ workloadId, pinned }: Instance) => own.has(workloadId) && !pinned;
  const outlooks = all.filter(({ entity }) => entity.kind === 'workload' && own.has(entity.id));
  const open = serving.flatMap(({ node }) => node ?? []);
  const isOccupied = (node: ClusterNode) => instancesOnNode(context, node).some(({ perNode }) => !perNode);
  const bins = new Map(open.filter(isOccupied).map((node) => [node.id, binOf(survey, node)]));
  const displaced = machines
    .filter(
      ({ node, replaceReason, isCordonedByAgent }) =>
        replaceReason !== null || isCordonedByAgent || node?.state === 'not-ready',
    )
    .flatMap(({ node }) => (node === undefined ? [] : instancesOnNode(context, node)))
    .filter(({ pinned, state }) => !pinned && state !== 'terminating');
  const aheadMs = startMs + context.policy.period;
  const soon = outlooks.flatMap((outlook) => expectedReplicas(survey, outlook, aheadMs));
  // Instances that wait for a node or must leave theirs count as demand only if the agent sizes the group. Otherwise
  // the node autoscaler provides for them.
  const reacts = group.control.by === 'agent';
  const moving = reacts ? displaced : [];
  return {
    bins,
    outlooks,
    expected: soon.length,
    present: sumResources(
      outlooks.map((one) => scaleResources(requestedBy(replicaOf(survey, one)), one.reading.members)),
    ),
    occupied: [...bins.values()],
    shared: inventory.nodes
      .filter(
        (node) => isSchedulableNode(node) && !groupOfNode.has(node.id) && instancesOnNode(context, node).some(isOwn),
      )
      .map((node) => binOf(survey, node)),
    empty: reservesBySize(survey) ? emptyNodeFor(survey, soon) : emptyNode(survey),
    pending: reacts ? inventory.instances.filter((one) => isUnschedulable(one) && isOwn(one)) : [],
    soon: [...soon, ...moving],
    later: [...outlooks.flatMap((outlook) => expectedReplicas(survey, outlook, aheadMs + nodeLookaheadMs)), ...moving],
    spare: settings.spare,
  };
}

export function whyNodesNeeded({ pending, expected, soon }: NodeGroupDemand, nodes: number): Statement {
  if (pending.length + soon.length === 0) return templated(phrase('the current replicas use {0} nodes'), nodes);
  const template = phrase(
    '{0} nodes are needed for the current replicas, plus {1} forecast, {2} pending and {3} to be moved',
  );
  return templated(template, nodes, expected, pending.length, soon.length - expected);
}

/** Replicas that a workload is expected to add within `withinMs`. */
function expectedReplicas(
  survey: NodeGroupPlanningState,
  outlook: WorkloadPlanningResult,
  withinMs: number,
): HostedInstance[] {
  const { entity, wanted, situation, count, reading } = outlook;
  const { context, settings } = survey;
  // Expect no new replicas if neither the agent nor an autoscaler scales the workload.
  if (settings.acts && !wanted.acts && reading.autoscaler === undefined) return [];
  const event = announcedLoadEventWithin(context, entity, 0, withinMs + situation.startUpMs + loadForecastIntervalMs);
  const isTrusted = count.basis === 'forecast' || event !== undefined;
  const ahead = isTrusted ? forecastReplicas({ ...situation, event }, wanted.cover, withinMs) : 0;
  const instance = replicaOf(survey, outlook);
  return new Array<HostedInstance>(Math.max(0, Math.max(ahead, count.members) - reading.members)).fill(instance);
}

/** Whether headroom is reserved in cores and bytes. `spare` is a number of nodes, so it takes whole ones. */
export const reservesBySize = ({ group, settings }: NodeGroupPlanningState): boolean =>
  group.control.by === 'headroom' && group.headroom !== undefined && settings.spare === 0;

/** Placeholders compete with pods in the scheduler, so headroom is planned by requests. */
export function asRequested(instance: HostedInstance): HostedInstance {
  const { cpuCores, memoryBytes } = requestedBy(instance);
  return { ...instance, cpuLimitCores: cpuCores, memoryLimitBytes: memoryBytes };
}

function binOf(survey: NodeGroupPlanningState, node: ClusterNode): BinPackingNode {
  if (!reservesBySize(survey)) return nodeBinOf(survey.context, node);
  const instances = instancesOnNode(survey.context, node).filter(holdsRoom);
  return { ...allocatableOf(node), instances: instances.map(asRequested) };
}

function replicaOf(survey: NodeGroupPlanningState, { entity, learned }: WorkloadPlanningResult): HostedInstance {
  const one = reservesBySize(survey) && survey.context.topology.instancesOfWorkload.get(entity.id)?.find(holdsRoom);
  return one ? asRequested(one) : { cpuLimitCores: learned.size.cpuCores, memoryLimitBytes: learned.size.memoryBytes };
}

/** A new node of the group's usual size, or as large as the largest replica needs. */
function emptyNodeFor(survey: NodeGroupPlanningState, replicas: readonly HostedInstance[]): BinPackingNode {
  const usual = emptyNode(survey) ?? { ...noResources, instances: [] };
  const free = resourcesLeft(usual, sumResources(usual.instances.map(requestedBy)));
  return { ...maxResources([free, ...replicas.map(requestedBy)]), instances: [] };
}

/**
 * Models a newly added node, which runs only per-node daemons. Copies an existing node if possible, because that shows
 * the capacity left after system overhead.
 */
function emptyNode({ context, group, machines }: NodeGroupPlanningState): BinPackingNode | null {
  const node = machines.find((one) => one.node?.state === 'ready')?.node;
  if (node === undefined) return group.nodeSize && { ...group.nodeSize, instances: [] };
  // The provider sizes a reservation by its own `nodeSize`, whatever sizes the group mixes.
  const size = (group.control.by === 'headroom' && group.nodeSize) || nodeBinOf(context, node);
  return { ...size, instances: instancesOnNode(context, node).filter(({ perNode }) => perNode) };
}
