import { scaleCost } from '../../../model/capacity/cost.ts';
import { type ClusterNode, isInstanceReady } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import { nodeGroupContaining } from '../../monitor/node-groups.ts';
import { executingIntegrationOf } from '../../monitor/owners.ts';
import { matchesNamePattern } from '../../policy/capacity-schema.ts';
import { fitsOnNodes, type HostedInstance, instancesOnNode, isSchedulableNode, nodeRefOf } from '../bin-packing.ts';
import type { CapacityContext } from '../capacity-context.ts';
import { loadForecastIntervalMs } from '../load-forecast.ts';
import { type PlannedCapacityChange, pastActionsOn } from '../planned-change.ts';
import { nodeCostPerHour } from '../prices.ts';
import { clampReplicas, replicasForLoad } from '../replica-count.ts';
import type { WorkloadPlanningResult } from '../workload-planner.ts';
import { canDrainAsSpare, spareDrainChanges } from './drains.ts';

/** Upper bound on a machine's boot time. */
const wakeAheadMs = 15 * 60_000;
/**
 * A node is parked (powered off) only if it will not be needed for this long. It also stays on for this long after any
 * action on it.
 */
const parkForMs = 60 * 60_000;

/**
 * Proposes powering a parked node on if capacity is short, or else draining a spare node and powering it off. Returns
 * alternatives, best first.
 */
export function nodePowerSavingChanges(
  context: CapacityContext,
  outlooks: readonly WorkloadPlanningResult[],
): PlannedCapacityChange[] {
  const {
    policy: { park },
    topology: { inventory },
    agent,
  } = context;
  if (park === undefined) return [];
  const { spare } = park;
  const parkOf = (node: ClusterNode) => ({ name: 'node.park', target: nodeRefOf(node), params: {} }) as const;
  const parkable = inventory.nodes.filter(
    (node) =>
      park.nodes.some((name) => matchesNamePattern(node.id, name)) &&
      executingIntegrationOf(agent.monitor, parkOf(node)) !== null &&
      nodeGroupContaining(inventory, node.id) === undefined,
  );
  const open = inventory.nodes.filter(isSchedulableNode);
  const closed = parkable.filter((node) => !isSchedulableNode(node) && isCordonedByAgent(context, node));
  if (!fitsOnNodes(context, open, instancesToPlace(context, outlooks, wakeAheadMs), spare))
    return closed.map((node) => unparkChange(context, node, spare));
  const isSteady = outlooks.every(
    ({ count, situation }) => count.basis !== 'hold' && situation.scaleDownBlocker === undefined,
  );
  if (!isSteady || !inventory.instances.every(isInstanceReady)) return [];
  const why = statement('node-spare', { spare });
  const emptied = closed.filter(
    (node) => node.state === 'ready' && instancesOnNode(context, node).every(({ pinned }) => pinned),
  );
  const costPerHour = scaleCost(nodeCostPerHour(context), -1);
  if (emptied.length > 0)
    return emptied.map((node) => ({
      name: 'park-node',
      actions: [parkOf(node)],
      why,
      expect: ['!node.ready(target)'],
      costPerHour,
    }));
  const later = instancesToPlace(context, outlooks, parkForMs);
  return parkable
    .filter((node) => isSchedulableNode(node) && canDrain(context, node, outlooks))
    .sort((a, b) => instancesOnNode(context, a).length - instancesOnNode(context, b).length)
    .slice(0, 5)
    .filter((node) =>
      fitsOnNodes(
        context,
        open.filter((other) => other !== node),
        [...later, ...instancesOnNode(context, node)],
        spare,
      ),
    )
    .flatMap((node) => spareDrainChanges(context, node, { name: 'empty-node', why }));
}

/**
 * Whether the agent itself cordoned or powered off the node; other nodes are left alone. If the history has no action
 * on a powered-off node, the agent is assumed to have done it.
 */
function isCordonedByAgent(context: CapacityContext, node: ClusterNode): boolean {
  const last = pastActionsOn(context, nodeRefOf(node)).at(-1);
  return last === undefined ? node.state === 'parked' : /^capacity-(empty|park|wake)-node$/.test(last.playbook ?? '');
}

function unparkChange(context: CapacityContext, node: ClusterNode, spare: number): PlannedCapacityChange {
  const [unpark, uncordon] = [
    { name: 'node.unpark', target: nodeRefOf(node), params: {} },
    { name: 'node.uncordon', target: nodeRefOf(node), params: {} },
  ] as const;
  const isParked = node.state === 'parked';
  return {
    name: 'wake-node',
    actions: isParked ? [unpark, uncordon] : [uncordon],
    why: statement('node-needed', { spare }),
    expect: ['node.ready(target)', '!node.cordoned(target)'],
    costPerHour: scaleCost(nodeCostPerHour(context), Number(isParked)),
  };
}

/** Instances that will need a node: planned replicas, and existing ones that are unscheduled or on a failed node. */
function instancesToPlace(
  context: CapacityContext,
  outlooks: readonly WorkloadPlanningResult[],
  withinMs: number,
): HostedInstance[] {
  const { inventory, nodes } = context.topology;
  const planned = outlooks.flatMap(({ day, count, reading, learned: { size }, situation: { sizing } }) => {
    const ahead = clampReplicas(
      replicasForLoad(Math.max(0, ...day.slice(0, 1 + withinMs / loadForecastIntervalMs)), sizing),
      sizing,
    );
    const length = Math.max(ahead, count.members) - reading.members;
    return Array.from({ length }, () => ({ cpuLimitCores: size.cpuCores, memoryLimitBytes: size.memoryBytes }));
  });
  return [...planned, ...inventory.instances.filter(({ nodeId }) => nodes.get(nodeId ?? '')?.state !== 'ready')];
}

/**
 * Whether the node can be drained in order to power it off. It must not be its zone's last node, and no stateful
 * instance may have to move. Replicas on other nodes must be able to carry the load.
 */
function canDrain(context: CapacityContext, node: ClusterNode, outlooks: readonly WorkloadPlanningResult[]): boolean {
  const { workloads, nodesOfZone } = context.topology;
  if (!nodesOfZone.get(node.zoneId)?.some((other) => other !== node && isSchedulableNode(other))) return false;
  if (pastActionsOn(context, nodeRefOf(node)).some(({ atMs }) => context.nowMs - atMs < parkForMs)) return false;
  const isStateless = instancesOnNode(context, node).every(
    ({ workloadId, pinned }) => pinned || ['worker', 'gateway'].includes(workloads.get(workloadId)?.role ?? ''),
  );
  return isStateless && canDrainAsSpare(context, node, outlooks);
}
