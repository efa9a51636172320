import { type ActionSpec, actionDoes, settingsOf } from '../../../model/actions.ts';
import type { NodeGroup } from '../../../model/capacity/node-group.ts';
import { fitsWithin, noResources } from '../../../model/cluster/resources.ts';
import type { DecisionId } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan } from '../../../model/plan.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import { findNodeGroupById, nodeGroupContaining, nodeGroupMemberPhase } from '../../monitor/node-groups.ts';
import { nodesToMeetHeadroom } from '../../monitor/node-sizes.ts';
import type { InventorySources } from '../../monitor/owners.ts';
import { nodeGroupPrices } from '../../policy/node-prices.ts';
import { billedNodes, nodeGroupSettings } from '../../policy/node-settings.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { affectedIds } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';
import { whyMachineNotRemovable, whyNodeMustStay } from '../node-removal.ts';

/* Limits on node groups. They apply to every action, including undo, and no approval or override lifts them. */

export function checkNodeGroups(context: GuardContext): GuardCheck[] {
  return [
    ...checkRemovals(context),
    ...checkNodesMayGo(context),
    ...checkNodeBounds(context),
    ...checkSpending(context),
  ];
}

export function nodeSourceFacts({ integrations, parts }: InventorySources, unreachable: readonly string[]) {
  const engines = integrations.filter(({ trust }) => trust === 'engine');
  const seesNodes = engines.filter(({ owns, server }) => server || owns.includes('node') || owns.includes('instance'));
  const providers = engines.filter(({ owns }) => owns.includes('node-group'));
  return {
    silentNodeSources: seesNodes.map(({ name }) => name).filter((name) => unreachable.includes(name)),
    unseenProviders: providers.map(({ name }) => name).filter((name) => !parts.has(name)),
  };
}

export function nodeGroupOfAction({ target }: ActionSpec, inventory: Inventory): NodeGroup | undefined {
  if (target.kind === 'node') return nodeGroupContaining(inventory, target.id);
  return target.kind === 'node-group' ? findNodeGroupById(inventory, target.id) : undefined;
}

/** The number of billed nodes that an action adds. */
export function nodesAddedByAction(action: ActionSpec, inventory: Inventory): number {
  const group = nodeGroupOfAction(action, inventory);
  if (group === undefined) return 0;
  const { nodes, nodeFloor, reservedNodes, headroom, machine } = settingsOf(action);
  if (nodes !== undefined) return Math.max(0, nodes - group.desired);
  if (nodeFloor !== undefined) return Math.max(0, nodeFloor - Math.max(group.desired, group.min));
  if (reservedNodes !== undefined) {
    // The stated count is not trusted to cover the cores and bytes.
    const bySize =
      nodesToMeetHeadroom(headroom, group, inventory) - nodesToMeetHeadroom(group.headroom, group, inventory);
    return Math.max(0, bySize, reservedNodes - (group.control.by === 'headroom' ? group.control.reserved : 0));
  }
  const member = group.members.find(({ id, nodeId }) => (machine ? id === machine.id : nodeId === action.target.id));
  return Number(member?.state === 'parked' && actionDoes(action.name, 'node', 'starts'));
}

/** More headroom can cost more without adding to the count, since the autoscaler may choose a larger machine. */
function ordersCapacity(action: ActionSpec, inventory: Inventory): boolean {
  const group = nodeGroupOfAction(action, inventory);
  if (group === undefined) return false;
  const { headroom = noResources } = settingsOf(action);
  return nodesAddedByAction(action, inventory) > 0 || !fitsWithin(headroom, group.headroom ?? noResources);
}

/**
 * Whether a running plan only waits for its nodes. Until the inventory shows its order, the plan counts as in flight,
 * or the spending limit would miss it. An order that was lowered again never shows, hence the time limit.
 */
export function onlyAwaitsNodes(
  { verification, steps, decisionId }: Plan,
  { executions, knowledge }: { executions: { isVerifying(id: DecisionId): boolean }; knowledge: Knowledge },
  inventory: Inventory,
  nowMs: number,
): boolean {
  if (!verification.background || !executions.isVerifying(decisionId)) return false;
  const orderedAtMs = Math.max(...knowledge.decisions.get(decisionId)!.intendedAtMs.values());
  return nowMs - orderedAtMs >= orderShowsWithinMs || steps.every(({ action }) => !ordersCapacity(action, inventory));
}

const orderShowsWithinMs = 60_000;

/** The member of a node group that an action terminates or powers off. */
function removedMemberOf(action: ActionSpec): string | undefined {
  const { machine } = settingsOf(action);
  return machine?.state === 'running' ? undefined : machine?.id;
}

/** For nodes that are powered off without their provider, which includes those in no group. */
function checkNodesMayGo({ targets, facts }: GuardContext): GuardCheck[] {
  return affectedIds(targets, 'node', 'stops').flatMap((id) => {
    const node = facts.inventory.nodes.find((one) => one.id === id);
    const why = node && whyNodeMustStay(node);
    return why ? failedCheck('nodeRemoval', 'deny', 'GUARD_NODE_REMOVAL', why) : [];
  });
}

function checkRemovals(context: GuardContext): GuardCheck[] {
  const { actions, facts, policy, nowMs } = context;
  const { inventory, history, silentNodeSources: [silent] = [] } = facts;
  return actions.flatMap((action) => {
    const memberId = removedMemberOf(action);
    const group = findNodeGroupById(inventory, action.target.id);
    if (memberId === undefined || group === undefined) return [];
    const deny = (why: Statement) => failedCheck('nodeRemoval', 'deny', 'GUARD_NODE_REMOVAL', why);
    if (silent !== undefined) return deny(templated(phrase('{0} is not reporting'), silent));
    const member = group.members.find(({ id }) => id === memberId);
    if (member === undefined) return deny(templated(phrase('{0} is not a member of {1}'), memberId, group.id));
    const settings = nodeGroupSettings(group, policy.capacity);
    const why = whyMachineNotRemovable({ group, member, settings, inventory, history, nowMs });
    return why === null
      ? passedCheck('nodeRemoval', templated(phrase('{0} can be removed without losing instances or data'), member.id))
      : deny(why);
  });
}

function checkNodeBounds(context: GuardContext): GuardCheck[] {
  return context.actions.flatMap((action) => {
    const group = action.target.kind === 'node-group' && findNodeGroupById(context.facts.inventory, action.target.id);
    const why = group ? (wrongControl(action, group) ?? outOfBounds(action, group, context)) : null;
    return why === null ? [] : failedCheck('capacity.nodes', 'deny', 'GUARD_CAPACITY_PLAN', why);
  });
}

/**
 * Rejects actions that would conflict with a node autoscaler. The agent may not set the node count of an autoscaled
 * group, or lower its minimum below the owner's value.
 */
function wrongControl(action: ActionSpec, { id, control }: NodeGroup): Statement | null {
  const { nodeFloor, reservedNodes } = settingsOf(action);
  const needs = nodeFloor !== undefined ? 'floor' : reservedNodes !== undefined ? 'headroom' : 'agent';
  if (control.by !== needs)
    return templated(phrase('{0} does not apply to {1}, which is controlled by `{2}`'), action.name, id, control.by);
  if (control.by === 'floor' && nodeFloor! < control.ownerFloor)
    return statement('below-floor', { to: nodeFloor!, floor: control.ownerFloor });
  return null;
}

function outOfBounds(
  action: ActionSpec,
  group: NodeGroup,
  { facts, policy, plan, nowMs }: GuardContext,
): Statement | null {
  const settings = nodeGroupSettings(group, policy.capacity);
  const removed = removedMemberOf(action);
  if (removed === undefined) {
    const added = settingsOf(action).machine ? 0 : nodesAddedByAction(action, facts.inventory);
    const [to, ceiling] = [Math.max(group.desired, group.min) + added, Math.min(settings.ceiling, group.max ?? 1e9)];
    return added > 0 && to > ceiling ? statement('above-ceiling', { to, ceiling }) : null;
  }
  // A failing node is removed even at the floor, because the ceiling may prevent adding its replacement first.
  if (plan.kind === 'node-replacement') return null;
  const working = group.members.filter((member) =>
    ['joining', 'joined', 'unmatched'].includes(nodeGroupMemberPhase(member, facts.inventory, settings, nowMs)),
  );
  const to = working.filter(({ id }) => id !== removed).length;
  return to < working.length && to < settings.floor ? statement('below-floor', { to, floor: settings.floor }) : null;
}

const cents = (amount: number): number => Math.round(100 * amount) / 100;

function checkSpending({ actions, facts, policy: { capacity } }: GuardContext): GuardCheck[] {
  const { inventory, inFlight, unseenProviders: [unseen] = [] } = facts;
  const max = capacity?.nodes?.spendPerHour;
  if (max === undefined || !actions.some((action) => ordersCapacity(action, inventory))) return [];
  const name = 'capacity.nodes.spendPerHour';
  const deny = (why: Statement) => [failedCheck(name, 'deny', 'GUARD_SPENDING', why)];
  if (unseen !== undefined) return deny(templated(phrase('{0} is not reporting'), unseen));
  const coming = [...actions, ...inFlight.flatMap(({ steps }) => steps.map(({ action }) => action))];
  let total = 0;
  for (const group of inventory.nodeGroups!) {
    const orders = coming.filter(
      (one) => nodeGroupOfAction(one, inventory) === group && ordersCapacity(one, inventory),
    );
    const prices = nodeGroupPrices(group, capacity, inventory);
    if (prices === null && billedNodes(group) + orders.length === 0) continue;
    if (prices === null)
      return deny(templated(phrase('the price of {0} is unknown; set its `nodeHour` in the policy'), group.id));
    total += prices.billed + prices.awaited;
    for (const one of orders) total += prices.ofOrder(nodesAddedByAction(one, inventory), settingsOf(one).headroom);
  }
  const template = phrase('node groups would cost {0} {1} an hour; `spendPerHour` is {2}');
  const numbers = templated(template, cents(total), capacity!.prices.currency, max);
  // Allow for floating-point error in the sum of prices.
  return total <= max + 1e-9 ? [passedCheck(name, numbers)] : deny(numbers);
}
