import type { NodeGroup, NodeGroupMember } from '../../../model/capacity/node-group.ts';
import type { ClusterNode } from '../../../model/inventory.ts';
import type { FailurePrediction } from '../../../model/prediction/forecast.ts';
import type { TrustLevel } from '../../../model/telemetry/trust.ts';
import { suspectNodesOf, widespreadFaultIn } from '../../guard/faulty-nodes.ts';
import { nodePoolsOf } from '../../guard/node-pools.ts';
import { actionHistory } from '../../knowledge/action-history.ts';
import { actionsOnNodeGroup } from '../../knowledge/node-history.ts';
import { isMachineFault, standingNodePredictions } from '../../knowledge/predictions.ts';
import type { ActionHistoryEntry } from '../../knowledge/track-record.ts';
import { type NodeGroupMemberPhase, nodeGroupMemberPhase } from '../../monitor/node-groups.ts';
import { type NodeGroupSettings, nodeGroupSettings } from '../../policy/node-settings.ts';
import { isSchedulableNode } from '../bin-packing.ts';
import type { CapacityContext } from '../capacity-context.ts';
import { trustOfPrediction } from '../planned-change.ts';

/** One machine of a node group, with its cluster node, lifecycle phase and failure risk. */
export interface NodeGroupMachineState {
  readonly member: NodeGroupMember;
  readonly node: ClusterNode | undefined;
  readonly phase: NodeGroupMemberPhase;
  /** The highest predicted failure probability of the machine or any of its disks. */
  readonly risk: number;
  /** Why the machine must be replaced; null if it need not be. */
  readonly replaceReason: 'spot' | 'failure' | null;
  /** The trust in the data that says that the machine is failing. */
  readonly trust: TrustLevel;
  /** The latest action by the agent or an operator on this machine. */
  readonly last: ActionHistoryEntry | undefined;
  /** Whether the agent cordoned the node. Nodes cordoned by others are left alone. */
  readonly isCordonedByAgent: boolean;
}

export interface NodeGroupPlanningState {
  readonly context: CapacityContext;
  readonly group: NodeGroup;
  readonly settings: NodeGroupSettings;
  /** The lower of the policy's ceiling and the provider's maximum. */
  readonly ceiling: number;
  readonly history: readonly ActionHistoryEntry[];
  readonly machines: readonly NodeGroupMachineState[];
  /** Machines that accept work and are not being replaced. */
  readonly serving: readonly NodeGroupMachineState[];
  /** Number of requested machines that are not ready yet, whether or not the provider lists them. */
  readonly starting: number;
}

const cordoningPlaybooks = /^capacity-(drain|replace|park|wake)-node$/;

export function nodeGroupPlanningStateOf(context: CapacityContext, group: NodeGroup): NodeGroupPlanningState {
  const settings = nodeGroupSettings(group, context.policy);
  const history = actionHistory(context.agent.knowledge, context.nowMs);
  const last = new Map<string, ActionHistoryEntry>();
  const onGroup = new Set(actionsOnNodeGroup(history, group));
  const ofNodes = new Map(group.members.map(({ id, nodeId }) => [nodeId, id]));
  for (const entry of history) {
    const id =
      entry.target.kind === 'node' ? ofNodes.get(entry.target.id) : onGroup.has(entry) ? entry.member : undefined;
    if (id !== undefined) last.set(id, entry);
  }
  const predictions = crediblePredictions(context, group);
  const machines = group.members.map((member) =>
    machineOf(context, settings, member, last.get(member.id), predictions),
  );
  // A machine that matches no cluster node counts as serving only if no machine of its group matches one.
  const hasNodes = machines.some(({ node }) => node !== undefined);
  const serving = machines.filter(
    ({ phase, node, replaceReason }) =>
      replaceReason === null && (phase === 'joined' ? isSchedulableNode(node!) : phase === 'unmatched' && !hasNodes),
  );
  const listed = machines.filter(({ phase }) => phase !== 'terminating').length;
  const joining = machines.filter(({ phase, replaceReason }) => phase === 'joining' && replaceReason === null).length;
  const starting = joining + Math.max(0, group.desired - listed);
  const ceiling = Math.min(settings.ceiling, group.max ?? Number.POSITIVE_INFINITY);
  return { context, group, settings, ceiling, history, machines, serving, starting };
}

/** None while much of the group looks faulty, so that no replacements are ordered for drains that the guard denies. */
function crediblePredictions(
  { agent: { knowledge, guard }, topology: { inventory }, nowMs }: CapacityContext,
  { id }: NodeGroup,
): FailurePrediction[] {
  const predictions = standingNodePredictions(knowledge, nowMs);
  if (predictions.length === 0) return [];
  const pool = nodePoolsOf(inventory).find(({ entity }) => entity.id === id)!;
  const suspects = suspectNodesOf(knowledge, guard.policy, inventory, nowMs);
  return widespreadFaultIn(pool, suspects, guard.policy, inventory) === null ? predictions : [];
}

function machineOf(
  context: CapacityContext,
  settings: NodeGroupSettings,
  member: NodeGroupMember,
  last: ActionHistoryEntry | undefined,
  predictions: readonly FailurePrediction[],
): NodeGroupMachineState {
  const { topology, agent, nowMs } = context;
  const node = topology.nodes.get(member.nodeId ?? '');
  const predicted = predictions.filter(({ entity }) => entity.id === node?.id);
  const fault = predicted.find((one) => isMachineFault(one) && one.probability >= settings.replaceAbove);
  const isFailing = fault !== undefined && node?.protectedBy === undefined;
  const isCordoned = node?.cordoned === true && last?.by === 'agent';
  const wasMarkedForReplacement = isCordoned && last.planKind === 'node-replacement';
  const replaceReason =
    member.interruptionAtMs !== undefined ? 'spot' : isFailing || wasMarkedForReplacement ? 'failure' : null;
  return {
    member,
    node,
    phase: nodeGroupMemberPhase(member, topology.inventory, settings, nowMs),
    risk: Math.max(0, ...predicted.map(({ probability }) => probability)),
    replaceReason,
    // A prediction may expire between the drain and the removal, which then rests on what the drain rested on.
    trust: fault
      ? trustOfPrediction(context, fault)
      : (agent.knowledge.decisions.get(last?.decisionId ?? 'D-0')?.plan.trust ?? 'engine'),
    last,
    isCordonedByAgent:
      isCordoned &&
      (cordoningPlaybooks.test(last.playbook ?? '') || (replaceReason !== null && last.cause !== 'planned-patch')),
  };
}
