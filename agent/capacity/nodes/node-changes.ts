import { type Cost, scaleCost } from '../../../model/capacity/cost.ts';
import type { NodeGroup } from '../../../model/capacity/node-group.ts';
import {
  fitsWithin,
  type Headroom,
  noResources,
  placeholderSizeOf,
  resourcesFrom,
} from '../../../model/cluster/resources.ts';
import type { Statement } from '../../../model/statement.ts';
import { isMemberReady } from '../../monitor/node-groups.ts';
import { requestedInGroup } from '../../monitor/node-sizes.ts';
import { type NodeGroupPrices, nodeGroupPrices } from '../../policy/node-prices.ts';
import { nodePrice } from '../../policy/node-settings.ts';
import { nodeRefOf } from '../bin-packing.ts';
import type { CapacityContext } from '../capacity-context.ts';
import type { PlannedCapacityChange } from '../planned-change.ts';
import { generalNodeRent, nodeCostPerHour } from '../prices.ts';
import type { NodeGroupMachineState, NodeGroupPlanningState } from './survey.ts';

const targetOf = ({ group }: NodeGroupPlanningState) => ({ kind: 'node-group', id: group.id }) as const;

/** Unlike the guard's prices, these may come from a metric. */
export function pricesOf(context: CapacityContext, group: NodeGroup): NodeGroupPrices | null {
  const nodeHour = nodePrice(group, context.policy) ?? generalNodeRent(context);
  return nodeGroupPrices(group, context.policy, context.topology.inventory, nodeHour);
}

/** The hourly cost of `nodes` machines, whose rent is taken from the group's prices. */
export function nodesCostPerHour(
  { context, group }: NodeGroupPlanningState,
  nodes: number,
  rentOf = (prices: NodeGroupPrices) => prices.ofOrder(nodes),
): Cost {
  const prices = pricesOf(context, group);
  return nodeCostPerHour(context, prices && rentOf(prices), nodes);
}

/**
 * Node counts to try adding, from `most` down to 1, in case the spending limit or a policy rule allows only a smaller
 * increase.
 */
export function decreasingSteps(most: number): number[] {
  const all: number[] = [];
  for (let step = most; step > 0; step = Math.trunc(0.75 * step)) all.push(step);
  return all;
}

/** The machines of a `stateless` group need not be nodes of any cluster that the agent sees. */
const readyCount = ({ settings, machines }: NodeGroupPlanningState): string =>
  settings.isStateless && machines.every(({ node }) => node === undefined)
    ? 'pool.running(target)'
    : 'pool.ready(target)';
const hasNodes = (survey: NodeGroupPlanningState, count: number): string => `${readyCount(survey)} >= ${count}.0`;

export function addNodeChanges(survey: NodeGroupPlanningState, add: number, why: Statement): PlannedCapacityChange[] {
  const { machines, context, settings } = survey;
  const ready = machines.filter(
    ({ member, phase }) =>
      phase !== 'joining' &&
      (settings.isStateless ? member.state === 'running' : isMemberReady(member, context.topology.inventory)),
  );
  const staying = ready.filter(({ replaceReason }) => replaceReason === null).length;
  // A machine that is being replaced is ready too, and must not pass for its successor.
  const settled =
    staying < ready.length
      ? [`${readyCount(survey)} >= pool.desired(target) - ${survey.group.desired - ready.length - survey.starting}.0`]
      : [];
  return decreasingSteps(add).map((step) => {
    const to = survey.group.desired + step;
    return {
      name: 'add-nodes',
      nodesAdded: step,
      actions: [{ name: 'node-group.grow', target: targetOf(survey), params: { to } }],
      why,
      expect: [hasNodes(survey, staying + survey.starting + step), ...settled],
      joinWithinMs: survey.settings.joinWithinMs,
      costPerHour: nodesCostPerHour(survey, step),
    };
  });
}

/** Changes an autoscaler's minimum size or its reserved headroom. */
export function nodeReservationChanges(
  survey: NodeGroupPlanningState,
  from: number,
  wanted: number,
  why: Statement,
): PlannedCapacityChange[] {
  const { control, desired } = survey.group;
  const target = targetOf(survey);
  // While the load rises, replicas take the nodes as they come, and the reservation never stands ready.
  const isDelivered = (to: number) =>
    `pool.reservedReady(target) >= ${to}.0 || ${hasNodes(survey, desired + to - from)}`;
  return (wanted < from ? [wanted] : decreasingSteps(wanted - from).map((step) => from + step)).map((to) => ({
    name: to > from ? 'reserve-nodes' : 'release-nodes',
    why,
    ...(to > from && { joinWithinMs: survey.settings.joinWithinMs }),
    ...(control.by === 'floor'
      ? {
          actions: [{ name: 'node-group.set-floor', target, params: { to } }],
          expect:
            to > from ? [`pool.floor(target) > ${from}.0`, hasNodes(survey, to)] : [`pool.floor(target) == ${to}.0`],
          costPerHour: nodesCostPerHour(survey, Math.max(0, to - desired)),
        }
      : {
          actions: [{ name: 'node-group.reserve', target, params: { nodes: to } }],
          expect: [to > from ? isDelivered(to) : `pool.reserved(target) == ${to}.0`],
          costPerHour: nodesCostPerHour(survey, to - from),
        }),
  }));
}

/**
 * Sets the reserved cores and bytes, which count as `nodes` nodes instead of `from`.
 * @param unplaced the requests of the replicas that already wait for a node
 */
export function headroomChange(
  survey: NodeGroupPlanningState,
  from: number,
  nodes: number,
  room: Headroom,
  why: Statement,
  unplaced = noResources,
): PlannedCapacityChange {
  const params = { nodes, ...(nodes > 0 && room) };
  const actions = [{ name: 'node-group.reserve', target: targetOf(survey), params }] as const;
  const ready = (is: '>=' | '<=') => [
    `pool.reservedCoresReady(target) ${is} ${room.cpuCores.toFixed(3)}`,
    `pool.reservedBytesReady(target) ${is} ${room.memoryBytes}.0`,
  ];
  // A release has no price: the nodes stay if replicas use them, and otherwise until the autoscaler removes them.
  if (fitsWithin(room, survey.group.headroom!))
    return { name: 'release-nodes', actions, why, expect: [`pool.reserved(target) == ${nodes}.0`, ...ready('<=')] };
  // On a rising load, replicas take the room as it comes. Those that were already waiting are no part of this order.
  const before = requestedInGroup(survey.group, survey.context.topology.inventory);
  // Placeholders are rounded up, so the replicas may request a little less.
  const total = resourcesFrom((key) => before[key] + unplaced[key] + room[key] - placeholderSizeOf(room)[key] / 2);
  const taken = [
    `pool.reservedCoresReady(target) + pool.requestedCores(target) >= ${total.cpuCores.toFixed(3)}`,
    `pool.reservedBytesReady(target) + pool.requestedBytes(target) >= ${total.memoryBytes.toFixed(1)}`,
  ];
  return {
    name: 'reserve-nodes',
    actions,
    why,
    expect: ready('>=').map((stands, i) => `${stands} || ${taken[i]}`),
    joinWithinMs: survey.settings.joinWithinMs,
    costPerHour: nodesCostPerHour(survey, nodes - from, (prices) => prices.ofOrder(nodes - from, room)),
  };
}

const machineActions = {
  'node-group.remove-node': { is: '== "gone"', nodes: -1 },
  'node-group.park-node': { is: '== "parked"', nodes: -1 },
  'node-group.unpark-node': { is: '!= "parked"', nodes: 1 },
} as const;

export function plannedMachineChange(
  survey: NodeGroupPlanningState,
  name: PlannedCapacityChange['name'],
  action: keyof typeof machineActions,
  { member }: NodeGroupMachineState,
  why: Statement,
): PlannedCapacityChange {
  const { id, state } = member;
  const cost = nodesCostPerHour(survey, 1, (prices) => prices.ofMember(member));
  const { is, nodes } = machineActions[action];
  return {
    name,
    // Key the change by machine, so that its pending approval does not block scaling out the whole group.
    about: { kind: 'resource', id: `${survey.group.id}/${id}` },
    actions: [{ name: action, target: targetOf(survey), params: { member: id } }],
    why,
    expect: [`pool.memberState(target, ${JSON.stringify(id)}) ${is}`],
    costPerHour: scaleCost(cost, state === 'parked' && nodes < 0 ? 0 : nodes),
  };
}

export function uncordonChange({ node }: NodeGroupMachineState, why: Statement): PlannedCapacityChange {
  const actions = [{ name: 'node.uncordon', target: nodeRefOf(node!), params: {} }] as const;
  return { name: 'reopen-node', actions, why, expect: ['!node.cordoned(target)'] };
}
