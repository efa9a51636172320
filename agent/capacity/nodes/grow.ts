import type { NodeGroupStatus } from '../../../model/capacity/capacity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { PlannedCapacityChange } from '../planned-change.ts';
import { failedNodeLaunches, launchRetryAtMs } from './launch-failures.ts';
import { addNodeChanges, plannedMachineChange, uncordonChange } from './node-changes.ts';
import type { NodeGroupPlanningState } from './survey.ts';

export interface ScaleOutPlan extends Pick<NodeGroupStatus, 'why' | 'heldBy'> {
  readonly changes: PlannedCapacityChange[][];
}

/** Launches stop while this many failed machines remain in the group, to avoid wasting money and quota. */
const brokenMax = 3;

/**
 * Plans how to get the missing nodes: first uncordon drained nodes, then power on parked (shut down) ones, then request
 * new ones.
 */
export function planNodeGroupScaleOut(survey: NodeGroupPlanningState, missing: number, why: Statement): ScaleOutPlan {
  const { machines, group } = survey;
  const staying = machines.filter(({ replaceReason }) => replaceReason === null);
  const drained = staying.filter(
    (one) => one.isCordonedByAgent && one.phase === 'joined' && one.node!.state === 'ready',
  );
  // Power on parked (shut down) machines only if the agent parks this group's machines itself. Otherwise an operator
  // shut them down on purpose.
  const parked = group.canPark && survey.settings.parks ? staying.filter(({ phase }) => phase === 'parked') : [];
  const reused = [
    ...drained.map((one) => uncordonChange(one, why)),
    ...parked.map((one) => plannedMachineChange(survey, 'wake-node', 'node-group.unpark-node', one, why)),
  ].slice(0, missing);
  const { add, heldBy, because } = allowedIncrease(survey, missing - reused.length);
  const whole = because === null ? why : statement('each', { all: [why, because] });
  return { why: whole, heldBy, changes: [...reused.map((change) => [change]), addNodeChanges(survey, add, whole)] };
}

function allowedIncrease(
  { context: { agent, topology, nowMs }, group, settings, ceiling }: NodeGroupPlanningState,
  wanted: number,
): { add: number; heldBy: ScaleOutPlan['heldBy']; because: Statement | null } {
  if (wanted <= 0) return { add: 0, heldBy: null, because: null };
  const add = Math.max(0, Math.min(wanted, ceiling - group.desired));
  const quota = Math.max(0, Math.floor(group.quotaLeft ?? Number.POSITIVE_INFINITY));
  const failed = failedNodeLaunches(group, settings, {
    knowledge: agent.knowledge,
    inventory: topology.inventory,
    nowMs,
  });
  const broken = failed.filter(({ member }) => member !== undefined).length;
  if (add > 0 && broken >= brokenMax) {
    const because = templated(phrase('{0} failed machines must be removed first'), broken);
    return { add: 0, heldBy: 'back-off', because };
  }
  if (add > 0 && nowMs < launchRetryAtMs(failed)) {
    const because = templated(phrase('backing off after {0} failed launches'), failed.length);
    return { add: 0, heldBy: 'back-off', because };
  }
  if (quota < add)
    return { add: quota, heldBy: 'quota', because: templated(phrase('the quota allows {0} more'), quota) };
  return add < wanted
    ? { add, heldBy: 'ceiling', because: statement('held-at-ceiling', { ceiling }) }
    : { add, heldBy: null, because: null };
}
