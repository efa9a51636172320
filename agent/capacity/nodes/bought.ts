import { addBoughtTallies, type BoughtNodes, type BoughtNodesTally } from '../../../model/capacity/bought-nodes.ts';
import type { CapacityRecord } from '../../../model/capacity/capacity.ts';
import { addCosts, scaleCost } from '../../../model/capacity/cost.ts';
import type { NodeGroupMember } from '../../../model/capacity/node-group.ts';
import { noResources, sumResources } from '../../../model/cluster/resources.ts';
import { hourMs } from '../../../model/time.ts';
import { actionsOnNodeGroup, isNodeCreatedByAgent } from '../../knowledge/node-history.ts';
import { machineSizeOf } from '../../monitor/node-sizes.ts';
import { isBilledMember } from '../../policy/node-prices.ts';
import { nodeCostPerHour } from '../prices.ts';
import { pricesOf } from './node-changes.ts';
import type { NodeGroupPlanningState } from './survey.ts';
import { isIdleMachine } from './unused.ts';

/** How far the provider's clock may be behind the agent's. */
const skewMs = 30_000;

/** Follows the machines that appeared for the agent's orders in one group. It resumes from the group's last record. */
export class BoughtNodeTracker {
  #bought: BoughtNodes | undefined;
  #countedAtMs: number | undefined;
  #known: ReadonlySet<string> | undefined;

  constructor(last: CapacityRecord | undefined) {
    this.#bought = last?.nodeGroup?.bought;
    this.#countedAtMs = last?.atMs;
  }

  /** @returns the machines, and what they have cost since the previous call or record */
  update(survey: NodeGroupPlanningState): { bought?: BoughtNodes; tally?: BoughtNodesTally | undefined } {
    const { context, group } = survey;
    const { nowMs, topology } = context;
    const [before, sinceMs] = [this.#bought, this.#countedAtMs ?? nowMs];
    const isNew = ({ id, createdAtMs }: NodeGroupMember) =>
      this.#known === undefined ? (createdAtMs ?? 0) > sinceMs : !this.#known.has(id);
    const own = survey.machines.filter(
      ({ member }) =>
        before?.machines.includes(member.id) ||
        member.createdBy !== undefined ||
        (isNew(member) && wasOrdered(survey, member)),
    );
    this.#known = new Set(group.members.map(({ id }) => id));
    this.#countedAtMs = nowMs;
    this.#bought = undefined;
    if (own.length === 0) return {};
    const usualSize = before?.usualSize ?? group.nodeSize;
    const prices = pricesOf(context, { ...group, nodeSize: usualSize });
    const billed = own
      .filter(({ member }) => isBilledMember(member) && member.state !== 'failed')
      .map((machine) => ({
        size: machineSizeOf(machine.member, topology.inventory) ?? group.nodeSize ?? noResources,
        cost: nodeCostPerHour(context, prices?.ofMember(machine.member) ?? null),
        hours: Math.max(0, nowMs - Math.max(sinceMs, machine.member.createdAtMs ?? 0)) / hourMs,
        isIdle: isIdleMachine(survey, machine),
      }));
    const isReleased =
      group.control.by === 'floor' && group.min <= Math.max(group.control.ownerFloor, survey.settings.floor);
    this.#bought = {
      machines: own.map(({ member }) => member.id),
      ...sumResources(billed.map(({ size }) => size)),
      costPerHour: billed.map(({ cost }) => cost).reduce(addCosts, nodeCostPerHour(context, prices && 0, 0)),
      usualSize,
      ...(isReleased && { released: before?.released ?? { atMs: nowMs, nodes: group.desired } }),
    };
    const tallies = billed.map(({ size, cost, hours, isIdle }) => ({
      nodeHours: hours,
      coreHours: hours * size.cpuCores,
      gibHours: (hours * size.memoryBytes) / 2 ** 30,
      cost: scaleCost(cost, hours),
      idleCost: scaleCost(cost, isIdle ? hours : 0),
    }));
    return { bought: this.#bought, tally: tallies.reduce<BoughtNodesTally | undefined>(addBoughtTallies, undefined) };
  }
}

/** An autoscaler does not say what a machine is for, so each one that it starts while an order is open counts. */
function wasOrdered({ context, group, history, settings }: NodeGroupPlanningState, member: NodeGroupMember): boolean {
  const createdAtMs = member.createdAtMs ?? context.nowMs;
  if (group.control.by === 'agent') return isNodeCreatedByAgent({ ...member, createdAtMs }, group, history);
  return actionsOnNodeGroup(history, group).some(({ playbook, atMs, decisionId }) => {
    const outcome = context.agent.knowledge.decisions.get(decisionId ?? 'D-0')?.outcome;
    const endsAtMs = outcome?.atMs ?? atMs + settings.joinWithinMs;
    return playbook === 'capacity-reserve-nodes' && createdAtMs > atMs - skewMs && createdAtMs <= endsAtMs;
  });
}
