import type { BoughtNodes } from '../../../model/capacity/bought-nodes.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { actionHistory } from '../../knowledge/action-history.ts';
import { isNodeCreatedByAgent } from '../../knowledge/node-history.ts';
import { hostedInstancesOf } from '../../monitor/node-groups.ts';
import { asRequested, type NodeGroupDemand } from './demand.ts';
import { extraNodesNeeded } from './node-scaler.ts';
import type { NodeGroupMachineState, NodeGroupPlanningState } from './survey.ts';

const unusedAfterMs = 3_600_000;

/** Finds machines and reservations that the agent created in one node group and that have been unused for an hour. */
export class UnusedNodeTracker {
  #sinceMs = new Map<string, number>();

  check(survey: NodeGroupPlanningState, demand: NodeGroupDemand, bought: BoughtNodes | undefined): Statement[] {
    const { context, group, settings } = survey;
    const history = actionHistory(context.agent.knowledge, context.nowMs);
    const isReleased = group.control.by === 'headroom' && group.control.reserved === 0;
    const left = isReleased ? (bought?.machines ?? []) : [];
    const idle = survey.machines.filter(
      (one) =>
        isIdleMachine(survey, one) &&
        (left.includes(one.member.id) || isNodeCreatedByAgent(one.member, group, history)),
    );
    // Do not report empty nodes that are needed for the policy's minimum size or spare node count.
    const reserved = Math.max(
      settings.spare,
      settings.floor - survey.serving.filter((one) => !idle.includes(one)).length,
    );
    const wanted = idle.filter((one) => survey.serving.includes(one)).slice(0, reserved);
    const ids = idle.filter((one) => !wanted.includes(one)).map(({ member }) => member.id);
    this.#sinceMs = new Map(ids.map((id) => [id, this.#sinceMs.get(id) ?? context.nowMs]));
    const template = phrase('the agent created machine {0} in node group {1}, and nothing has run on it for over 1 h');
    const unused = ids.filter((id) => context.nowMs - this.#sinceMs.get(id)! >= unusedAfterMs);
    return [
      ...unused.map((id) => templated(template, id, group.id)),
      ...leftoverReservations(survey),
      ...stayedLarge(survey, demand, bought),
    ];
  }
}

/** Reports a group that has not shrunk since its minimum was given back, although its replicas fit on fewer nodes. */
function stayedLarge(
  { context, group }: NodeGroupPlanningState,
  demand: NodeGroupDemand,
  bought: BoughtNodes | undefined,
): Statement[] {
  const released = bought?.released;
  if (released === undefined || group.desired < released.nodes || context.nowMs - released.atMs < unusedAfterMs)
    return [];
  const running = demand.occupied.flatMap(({ instances }) => instances.filter(({ perNode }) => !perNode));
  const replicas = [...running.map(asRequested), ...demand.later];
  const needed = Math.max(group.min, extraNodesNeeded({ ...demand, occupied: [], shared: [] }, replicas));
  const template = phrase(
    'node group {0} still has {1} nodes over 1 h after its minimum was given back, and needs {2}; check what scales it in',
  );
  return needed < group.desired ? [templated(template, group.id, group.desired, needed)] : [];
}

export function isIdleMachine({ context, serving }: NodeGroupPlanningState, machine: NodeGroupMachineState): boolean {
  const { member, phase } = machine;
  if (phase === 'parked' || phase === 'terminating' || member.engineMembers !== undefined) return false;
  if (phase === 'unmatched') return !serving.includes(machine) && machine.replaceReason === null;
  return hostedInstancesOf(member, context.topology.inventory).length === 0;
}

/**
 * Reports a minimum size or node reservation that the agent raised but cannot lower again, because the policy no longer
 * lets it change the group.
 */
function leftoverReservations({ group: { id, control, min }, settings }: NodeGroupPlanningState): Statement[] {
  if (settings.acts) return [];
  if (control.by === 'floor' && min > control.ownerFloor) {
    const template = phrase('the minimum of node group {0} is still raised to {1}; set it back to {2}');
    return [templated(template, id, min, control.ownerFloor)];
  }
  if (control.by !== 'headroom' || control.reserved === 0) return [];
  return [
    templated(phrase('node group {0} still has {1} nodes reserved; delete the placeholders'), id, control.reserved),
  ];
}
