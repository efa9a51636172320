import { readyLostAt, type WorkloadPace } from '../../model/cluster/rollout-pace.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { Instance, Inventory, Workload } from '../../model/inventory.ts';
import { owningTeamOf } from '../monitor/domains.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import type { Policy } from '../policy/policy.ts';
import { limitValuesFor } from '../policy/workload-limits.ts';
import { rolloutPaceOf } from './disruption.ts';
import { buildGuardContext, type GuardContext } from './guard-input.ts';
import { replicasAddedBeforeDrain } from './limits/surge.ts';
import { onlyIsolatesNonServingWorkload } from './limits/unserved.ts';
import { mustRunOnce } from './run-once.ts';
import { hasRoomForAnother } from './state-after/stranded.ts';

export interface WorkloadLoss {
  readonly workload: Workload;
  /** Healthy replicas that this plan disrupts at once. */
  readonly lost: number;
  /** Further healthy replicas that plans in flight disrupt. */
  readonly inFlight: number;
  readonly remaining: number;
  /** Set if a rollout replaces healthy replicas. */
  readonly rollout?: {
    readonly pace: WorkloadPace;
    /** The highest pace that holds the limits; if none does, the lowest that can be set. */
    readonly atOnce: number;
    /** Its part of `lost`. */
    readonly lost: number;
    /** Its part of the disruptions that the budget allows. */
    readonly allowed: number;
    /** It would take no instance if there were room for one more. */
    readonly lacksRoom: boolean;
  };
}

/** For a role that the policy does not list, half of the replicas must stay healthy. */
const keepShareDefault = 0.5;

export function leastHealthy({ id, role, desired }: Workload, { limits }: Policy, inventory: Inventory | null): number {
  const general = limits.keepHealthy[role] ?? { share: keepShareDefault };
  const values = limitValuesFor({ kind: 'workload', id }, 'keepHealthy', general, limits, inventory);
  return Math.max(...values.map((keep) => ('members' in keep ? keep.members : Math.ceil(keep.share * desired))));
}

/** The size below which `keepHealthy` lets no workload shrink. A share sets none. */
export function leastSize(workload: Workload, policy: Policy, inventory: Inventory | null): number {
  return leastHealthy({ ...workload, desired: 0 }, policy, inventory);
}

export function disruptedRatioMax({ id }: Workload, { limits }: Policy, inventory: Inventory): number {
  return Math.min(
    ...limitValuesFor({ kind: 'workload', id }, 'capacityAtOnce', limits.capacityAtOnce, limits, inventory),
  );
}

/** What each workload loses at the worst moment of a plan. An instance that is down already does not count. */
export const lossesOf = memoizeWeak((context: GuardContext): readonly WorkloadLoss[] => {
  const { instances } = indexInventory(context.facts.inventory);
  return [...new Set(context.blast.healthyInstances.flatMap((id) => instances.get(id)?.workloadId ?? []))]
    .filter((id) => !onlyIsolatesNonServingWorkload(context, id))
    .map((id) => lossOf(id, context));
});

/**
 * Instances that look unhealthy but are reported ready may in fact still serve. These are the losses with them counted
 * as healthy, except for the plan's own targets; empty if there is no such instance.
 */
export const lossesIfStalledServe = memoizeWeak((context: GuardContext): readonly WorkloadLoss[] => {
  const { facts, actions } = context;
  const diagnosed = new Set(actions.flatMap(({ target }) => (target.kind === 'instance' ? target.id : [])));
  const mayServe = facts.stalledInstances?.difference(diagnosed);
  if (!mayServe?.size) return [];
  const unhealthyInstances = facts.unhealthyInstances.difference(mayServe);
  return lossesOf(buildGuardContext({ ...context, facts: { ...facts, unhealthyInstances } }));
});

function lossOf(id: string, context: GuardContext): WorkloadLoss {
  const { actions, blast, facts, takenInFlight, oneByOne } = context;
  const index = indexInventory(facts.inventory);
  const members = index.instancesOfWorkload.get(id) ?? [];
  const together = new Set(blast.healthyInstances).difference(oneByOne);
  const spared = members.filter((member) => !facts.unhealthyInstances.has(member.id) && !together.has(member.id));
  const left = spared.filter((member) => !takenInFlight.has(member.id));
  const serving = left.filter(isServing);
  const workload = index.workloads.get(id) ?? unknownWorkload(id, members.length);
  const surge = replicasAddedBeforeDrain(id, context);
  const loss = {
    workload: { ...workload, desired: workload.desired + surge },
    lost: members.filter((member) => together.has(member.id)).length,
    inFlight: spared.length - left.length,
    remaining: serving.length + surge,
  };
  const rolled = left.filter((member) => oneByOne.has(member.id));
  if (rolled.length === 0) return loss;
  const pace = rolloutPaceOf(id, actions, facts.inventory);
  const unready = workload.desired - members.filter(isServing).length;
  const lostAt = (atOnce: number) => Math.min(rolled.length, readyLostAt({ ...pace, atOnce }, unready));
  const allowed = shareOfBudget(pace, context);
  const room = Math.max(
    0,
    Math.min(allowed, ...policiesFor(id, context).map((policy) => roomUnder(policy, loss, facts.inventory))),
  );
  let { atOnce } = pace;
  // At 0 the old replica keeps its volume or its lock until the new one is ready, which then may never be.
  const slowest = Math.max(pace.slowest, mustRunOnce(workload, facts) ? 1 : 0);
  while (atOnce > slowest && lostAt(atOnce) > room) atOnce -= 1;
  // A rollout that may take no instance never ends if the first new one finds no room.
  const lacksRoom =
    atOnce === 0 &&
    pace.atOnce > 0 &&
    members.every(isServing) &&
    (pace.isQuotaFull ?? !members.slice(0, 1).some((member) => hasRoomForAnother(member, facts.inventory)));
  if (lacksRoom) atOnce = 1;
  const lost = lostAt(atOnce);
  const remaining = loss.remaining - Math.min(lost, rolled.filter(isServing).length);
  return { ...loss, lost: loss.lost + lost, remaining, rollout: { pace, atOnce, lost, allowed, lacksRoom } };
}

function roomUnder(
  policy: Policy,
  { workload, lost, inFlight, remaining }: WorkloadLoss,
  inventory: Inventory,
): number {
  const share = Math.floor(disruptedRatioMax(workload, policy, inventory) * workload.desired);
  return Math.min(remaining - leastHealthy(workload, policy, inventory), share - lost - inFlight);
}

/** One pace must hold the limits of the cluster, of the platform and of the workload's team. */
function policiesFor(id: string, { policy, platform, narrowed, facts }: GuardContext): Policy[] {
  const team = owningTeamOf({ kind: 'workload', id }, facts.inventory);
  return [policy, platform, team && narrowed?.(team)].flatMap((found) => (found && !('code' in found) ? found : []));
}

/** Workloads that one plan rolls out together may share a budget. */
function shareOfBudget({ budget }: WorkloadPace, { oneByOne, facts }: GuardContext): number {
  if (budget === undefined) return Number.POSITIVE_INFINITY;
  const { instances, workloads } = indexInventory(facts.inventory);
  const rolledIds = new Set([...oneByOne].flatMap((id) => instances.get(id)?.workloadId ?? []));
  const sharing = [...rolledIds].filter((id) => workloads.get(id)?.pace?.budget?.name === budget.name);
  return Math.floor(budget.allows / sharing.length);
}

function isServing(instance: Instance): boolean {
  return instance.state === 'running' && instance.ready !== false;
}

/** Placeholder for a workload that no source declares; all its observed instances count as needed. */
function unknownWorkload(id: string, members: number): Workload {
  return { id, role: 'storage', desired: members, version: null, previousVersion: null, labels: {} };
}
