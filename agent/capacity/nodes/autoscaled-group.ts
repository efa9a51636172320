import type { BoughtNodes } from '../../../model/capacity/bought-nodes.ts';
import type { NodeGroupStatus } from '../../../model/capacity/capacity.ts';
import { headroomOf, noResources } from '../../../model/cluster/resources.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { hourMs } from '../../../model/time.ts';
import { nodeGroupPrices } from '../../policy/node-prices.ts';
import { sumBy } from '../capacity-context.ts';
import type { PlannedCapacityChange } from '../planned-change.ts';
import { type NodeGroupDemand, reservesBySize, whyNodesNeeded } from './demand.ts';
import { HeadroomPlanner } from './headroom.ts';
import { headroomChange, nodeReservationChanges } from './node-changes.ts';
import { extraNodesNeeded, SlidingWindowMaximum } from './node-scaler.ts';
import type { NodeGroupPlanningState } from './survey.ts';
import { isIdleMachine } from './unused.ts';

export interface GroupPlan extends Pick<NodeGroupStatus, 'planned' | 'why' | 'heldBy' | 'overspent'> {
  /** Each inner list holds alternative changes, of which at most one is applied. */
  readonly changes: PlannedCapacityChange[][];
}

/**
 * Plans a node group that an autoscaler controls. The agent only adjusts the minimum size or the headroom, to make room
 * for forecast replicas.
 */
export class AutoscaledGroupPlanner {
  readonly #held = new SlidingWindowMaximum();
  readonly #headroom = new HeadroomPlanner();
  #overspent: NodeGroupStatus['overspent'];

  constructor(last: NodeGroupStatus | undefined) {
    this.#overspent = last?.overspent;
  }

  plan(seen: NodeGroupPlanningState, demand: NodeGroupDemand, bought: BoughtNodes | undefined): GroupPlan {
    const { group, ceiling } = seen;
    const { control, desired, lacksScaleIn } = group;
    const stopped = control.by === 'headroom' && this.#stopOverspending(seen, control.reserved, bought);
    if (stopped) return stopped;
    const beyond = extraNodesNeeded(demand, demand.soon);
    const total = beyond > 0 ? demand.occupied.length + beyond : 0;
    const needed =
      beyond > 0 ? whyNodesNeeded(demand, total) : templated(phrase('no further node is expected to be needed'));
    const why = lacksScaleIn ? statement('each', { all: [needed, templated(notRaised)] }) : needed;
    const ordered = lacksScaleIn ? 0 : total;
    const changes =
      control.by === 'headroom' && reservesBySize(seen) && !(group.nodeSize && isSizeUnknown(demand))
        ? this.#headroom.plan(seen, demand, control.reserved, why)
        : this.#inWholeNodes(seen, demand, control.by === 'headroom' ? beyond : ordered, why);
    const planned = Math.max(desired, Math.min(ceiling, ordered));
    return { planned, why, heldBy: ordered > ceiling ? 'ceiling' : null, changes: [changes] };
  }

  /** @param nodes the spare nodes, or the minimum size, that the forecast calls for */
  #inWholeNodes(seen: NodeGroupPlanningState, demand: NodeGroupDemand, nodes: number, why: Statement) {
    const { context, group, settings, ceiling } = seen;
    const { control, desired } = group;
    const ownerFloor = control.by === 'floor' ? control.ownerFloor : 0;
    const [from, wanted] =
      control.by === 'headroom'
        ? [control.reserved, Math.min(nodes, control.reserved + Math.max(0, ceiling - desired))]
        : [group.min, Math.max(ownerFloor, Math.min(ceiling, Math.max(nodes, settings.floor)))];
    // What is held is the total, so that a reserved node is released once it is used and not ordered a second time.
    const used = control.by === 'headroom' ? occupiedNodeUnits(demand) : 0;
    const held = this.#held.next(used + wanted, used + from, context.nowMs, settings.downAfterMs) - used;
    return nodeReservationChanges(seen, from, Math.max(wanted, Math.min(from, held)), why);
  }

  /**
   * The autoscaler may deliver dearer machines than the guard priced. The reservation is then released, and not repeated
   * for an hour unless the ceiling is raised, because it would bring the same machines.
   */
  #stopOverspending(seen: NodeGroupPlanningState, reserved: number, bought: BoughtNodes | undefined): GroupPlan | null {
    const { context, group, machines } = seen;
    const { policy, nowMs, topology } = context;
    const max = policy.nodes?.spendPerHour;
    if (max === undefined) return null;
    const holdsMachine = machines.some((one) => bought?.machines.includes(one.member.id) && isIdleMachine(seen, one));
    if (reserved > 0 && holdsMachine) {
      const { inventory } = topology;
      const perHour = sumBy(inventory.nodeGroups!, (one) => nodeGroupPrices(one, policy, inventory)?.billed ?? 0);
      if (perHour > max + 1e-9) this.#overspent = { atMs: nowMs, perHour };
    }
    const overspent = this.#overspent;
    if (overspent === undefined || overspent.perHour <= max || Math.abs(nowMs - overspent.atMs) >= hourMs) return null;
    const why = templated(tooDear, Number(overspent.perHour.toFixed(2)), policy.prices.currency, max);
    const changes =
      reserved > 0 && reservesBySize(seen)
        ? [headroomChange(seen, reserved, 0, headroomOf(noResources, 0), why)]
        : nodeReservationChanges(seen, reserved, 0, why);
    return { planned: group.desired, why, heldBy: 'back-off', overspent, changes: [changes] };
  }
}

/** As for a workload without limits that is scaled to zero. */
const isSizeUnknown = ({ soon }: NodeGroupDemand): boolean =>
  soon.length > 0 && soon.every(({ cpuLimitCores, memoryLimitBytes }) => !cpuLimitCores && !memoryLimitBytes);

const notRaised = phrase(
  'its minimum is not raised for forecasts, because nothing is known to scale it in; set `autoscaled` for the group',
);
const tooDear = phrase(
  'with the machines that came, node groups cost {0} {1} an hour; `spendPerHour` is {2}, so nothing is reserved for 1 h',
);

/** The occupied cores in nodes of the reserved size, since an autoscaler may deliver several of those as one machine. */
function occupiedNodeUnits({ occupied, empty }: NodeGroupDemand): number {
  return empty?.cpuCores ? Math.round(sumBy(occupied, ({ cpuCores }) => cpuCores) / empty.cpuCores) : occupied.length;
}
