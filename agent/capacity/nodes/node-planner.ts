import type { StepLog } from '../../step-log.ts';
import type { CapacityContext } from '../capacity-context.ts';
import type { PlannedCapacityChange } from '../planned-change.ts';
import type { WorkloadPlanningResult } from '../workload-planner.ts';
import { failingNodeChanges } from './failing-nodes.ts';
import { NodeGroupPlanner, nodeStartTimesKey } from './group-planner.ts';
import { nodePowerSavingChanges } from './parking.ts';
import { nodeGroupPlanningStateOf } from './survey.ts';

/**
 * Plans every change of nodes, inside and outside node groups. A node is drained for one reason at a time: replacing
 * it comes before moving work off it, and that before giving it up as spare.
 */
export class NodePlanner {
  readonly #groups = new Map<string, NodeGroupPlanner>();

  /** @returns lists of alternative changes; at most one of each list is applied */
  plan(
    context: CapacityContext,
    outlooks: readonly WorkloadPlanningResult[],
    learned: ReadonlyMap<string, string>,
    log: StepLog,
  ): PlannedCapacityChange[][] {
    const surveys = (context.topology.inventory.nodeGroups ?? []).map((one) => nodeGroupPlanningStateOf(context, one));
    const replaced = surveys
      .filter(({ settings, group }) => settings.acts && group.control.by === 'agent')
      .flatMap(({ machines }) => machines.filter(({ replaceReason }) => replaceReason !== null))
      .map(({ node }) => node?.id);
    const leaving = failingNodeChanges(context, outlooks).filter((change) => !replaced.includes(targetIdOf(change)));
    const ofGroups = surveys.flatMap((survey) => {
      const { id } = survey.group;
      const last = context.agent.knowledge.capacity.get(`node-group/${id}`)?.last;
      const planner = this.#groups.get(id) ?? new NodeGroupPlanner(learned.get(nodeStartTimesKey(id)), last);
      this.#groups.set(id, planner);
      return planner.plan(survey, outlooks, log);
    });
    const left = new Set(leaving.map(targetIdOf));
    const others = [nodePowerSavingChanges(context, outlooks), ...ofGroups];
    return [leaving, ...others.map((changes) => changes.filter((change) => !left.has(targetIdOf(change))))];
  }
}

const targetIdOf = ({ actions: [{ target }] }: PlannedCapacityChange): string => target.id;
