import { actionInstanceCountMax } from '../../../model/actions/parameters.ts';
import {
  fitsWithin,
  type Headroom,
  headroomOf,
  maxResources,
  noResources,
  placeholderSizeOf,
  type Resources,
  resourcesFrom,
  resourcesLeft,
  sumResources,
  unitsToCover,
} from '../../../model/cluster/resources.ts';
import { bisect } from '../../../model/collections/bisect.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { nodesToMeetHeadroom, requestedBy } from '../../monitor/node-sizes.ts';
import type { HostedInstance } from '../bin-packing.ts';
import type { PlannedCapacityChange } from '../planned-change.ts';
import type { NodeGroupDemand } from './demand.ts';
import { decreasingSteps, headroomChange } from './node-changes.ts';
import { extraNodesNeeded, SlidingWindowMaximum } from './node-scaler.ts';
import type { NodeGroupPlanningState } from './survey.ts';

/**
 * Reserves the cores and bytes of the expected replicas. That includes the replicas that fit on the present nodes,
 * because placeholders fill that room before the autoscaler adds any.
 */
export class HeadroomPlanner {
  readonly #held = { cpuCores: new SlidingWindowMaximum(), memoryBytes: new SlidingWindowMaximum() };

  /** @param reserved the number of nodes that the standing reservation counts as */
  plan(
    seen: NodeGroupPlanningState,
    demand: NodeGroupDemand,
    reserved: number,
    why: Statement,
  ): PlannedCapacityChange[] {
    const { context, group, settings, ceiling } = seen;
    const standing = group.headroom!;
    const replicas = notFittingElsewhere(demand).slice(0, actionInstanceCountMax);
    const nodesFor = (count: number) => extraNodesNeeded({ ...demand, shared: [] }, replicas.slice(0, count));
    const sizesOf = (count: number) => replicas.slice(0, count).map(requestedBy);
    const most = (isOk: (count: number) => boolean) => largestCount(replicas.length, isOk);
    const wanted = nodesFor(replicas.length) > 0 ? sumResources(sizesOf(replicas.length)) : noResources;
    // What is held is the total with the present replicas, so that room is released as soon as they use it.
    const held = resourcesFrom((key) => {
      const used = demand.present[key];
      return this.#held[key].next(used + wanted[key], used + standing[key], context.nowMs, settings.downAfterMs) - used;
    });
    if (!fitsWithin(wanted, standing)) {
      const covered = most((count) => fitsWithin(sumResources(sizesOf(count)), standing) || nodesFor(count) === 0);
      const awaited = nodesToMeetHeadroom(standing, group, context.topology.inventory);
      const allowed = most((count) => nodesFor(count) <= reserved + Math.max(0, ceiling - group.desired - awaited));
      const unplaced = requestedByUnplaced(seen, demand);
      return decreasingSteps(allowed - covered).map((step) => {
        const room = splitIntoPods(sizesOf(covered + step), demand.empty!);
        return headroomChange(seen, reserved, Math.max(reserved, nodesFor(covered + step)), room, why, unplaced);
      });
    }
    const pod = placeholderSizeOf(standing);
    const pods = unitsToCover(held, pod);
    if (pods >= standing.pods) return [];
    const spare = templated(phrase('{0} of {1} placeholders are still needed'), pods, standing.pods);
    return [headroomChange(seen, reserved, Math.ceil((reserved * pods) / standing.pods), headroomOf(pod, pods), spare)];
  }
}

function requestedByUnplaced({ context }: NodeGroupPlanningState, { outlooks }: NodeGroupDemand): Resources {
  const replicas = outlooks.flatMap(({ entity }) => context.topology.instancesOfWorkload.get(entity.id) ?? []);
  return sumResources(replicas.filter(({ nodeId, state }) => !nodeId && state === 'pending').map(requestedBy));
}

/** The expected replicas, without those that fit on nodes outside the group. */
function notFittingElsewhere({ soon, shared }: NodeGroupDemand): HostedInstance[] {
  const free = shared.map((bin) => resourcesLeft(bin, sumResources(bin.instances.map(requestedBy))));
  return soon.filter((replica) => {
    const at = free.findIndex((room) => fitsWithin(requestedBy(replica), room));
    if (at >= 0) free[at] = resourcesLeft(free[at]!, requestedBy(replica));
    return at < 0;
  });
}

/** The largest count up to `max` that is ok, given that all below an ok one are ok too. */
function largestCount(max: number, isOk: (count: number) => boolean): number {
  return bisect(1, max + 1, (count) => !isOk(count)) - 1;
}

/**
 * Splits the replicas' total into equal placeholders: one for each, if they are alike. Otherwise a placeholder is about
 * as large as the largest replica, so that the room does not come in pieces that are too small for it.
 */
function splitIntoPods(replicas: readonly Resources[], node: Resources): Headroom {
  const [total, largest] = [sumResources(replicas), maxResources(replicas)];
  const times = (key: keyof Resources) => (largest[key] > 0 ? total[key] / largest[key] : replicas.length);
  const schedulable = resourcesFrom((key) => Math.max(largest[key], node[key] / 2));
  const pods = Math.max(
    Math.floor(Math.min(times('cpuCores'), times('memoryBytes')) + 1e-9),
    unitsToCover(total, schedulable),
  );
  const cpuCores = Math.ceil(Math.round(1_000 * total.cpuCores) / pods) / 1_000;
  return headroomOf({ cpuCores, memoryBytes: Math.ceil(total.memoryBytes / pods) }, pods);
}
