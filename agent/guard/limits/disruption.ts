import type { ActionSpec } from '../../../model/actions.ts';
import { entityKey } from '../../../model/entity.ts';
import type { Instance, Workload } from '../../../model/inventory.ts';
import { isPageOnlyPlan, isPatchPlan, type Plan } from '../../../model/plan.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { disruptionOf } from '../disruption.ts';
import type { ClusterFacts } from '../facts.ts';
import { buildGuardContext, type GuardContext } from '../guard-input.ts';
import { onlyRestoresCapacity } from '../waivers.ts';
import { inFlightPlansInScope } from './scope.ts';
import { patchKeepsReplicas, replicasAddedBeforeDrain } from './surge.ts';
import { onlyIsolatesNonServingWorkload } from './unserved.ts';

/** Limits how many distinct targets this plan and all running plans may act on together. */
export function checkTargetsAtOnce(context: GuardContext): GuardCheck {
  const { plan, actions, policy, purpose } = context;
  const own = purpose === 'undo' ? actions : plan.steps.map((step) => step.action);
  const isRecovery = onlyRestoresCapacity(context);
  // A plan that only restores lost capacity does not wait for plans that only page on-call.
  const others = inFlightPlansInScope(context).filter((other) => !isRecovery || !isPageOnlyPlan(other));
  // A host being patched counts as one target, including its systemd units and their replica groups.
  const targetsOf = (one: Plan, its: readonly ActionSpec[]) =>
    isPatchPlan(one) ? [one.cause.entity] : its.map(({ target }) => target);
  const inFlight = others.flatMap((other) =>
    targetsOf(
      other,
      other.steps.map((step) => step.action),
    ),
  );
  const targets = new Set([...targetsOf(plan, own), ...inFlight].map(entityKey)).size;
  const max = policy.limits.targetsAtOnce;
  const numbers = statement('targets-at-once', { targets, max });
  if (targets <= max) return passedCheck('limits.targetsAtOnce', numbers);
  const canRetry = isRecovery && new Set(own.map(({ target }) => entityKey(target))).size <= max;
  return failedCheck(
    'limits.targetsAtOnce',
    'deny',
    'GUARD_TARGETS_AT_ONCE',
    numbers,
    canRetry ? inFlightRetryMs : null,
  );
}

/** Retry interval while other plans are in flight. */
const inFlightRetryMs = 2_000;

/** Limits the share of any one workload's healthy replicas that is disrupted, including by plans in flight. */
export function checkCapacityAtOnce(context: GuardContext): GuardCheck {
  const maxRatio = context.policy.limits.capacityAtOnce;
  let largest = 0;
  for (const { workload, lost, inFlight } of lostByWorkload(context)) {
    largest = Math.max(largest, (lost + inFlight) / Math.max(1, workload.desired));
  }
  const numbers = statement('capacity-at-once', { ratio: largest, maxRatio });
  if (largest <= maxRatio) return passedCheck('limits.capacityAtOnce', numbers);
  return failedCheck('limits.capacityAtOnce', 'deny', 'GUARD_CAPACITY', numbers);
}

/** For a role that the policy does not list, half of the replicas must stay healthy. */
const keepShareDefault = 0.5;

/**
 * Requires enough healthy replicas to remain after this plan and those in flight. Disrupting an instance that is
 * already down does not count.
 */
export function checkKeepHealthy(context: GuardContext): GuardCheck {
  const check = keepHealthy(context);
  const { facts, actions } = context;
  // Instances that look unhealthy but are reported ready may in fact still serve. Repeat the check with them counted as
  // healthy, except for the plan's own targets.
  const diagnosed = new Set(actions.flatMap(({ target }) => (target.kind === 'instance' ? target.id : [])));
  const mayServe = facts.stalledInstances?.difference(diagnosed);
  if (!check.ok || !mayServe?.size) return check;
  const unhealthyInstances = facts.unhealthyInstances.difference(mayServe);
  const ifServing = keepHealthy(buildGuardContext({ ...context, facts: { ...facts, unhealthyInstances } }));
  return ifServing.ok ? check : ifServing;
}

function keepHealthy(context: GuardContext): GuardCheck {
  const reasons: Statement[] = [];
  for (const { workload, remaining } of lostByWorkload(context)) {
    const min = leastHealthy(workload, context);
    const numbers = statement('healthy-remain', { workload: workload.id, remaining, min, desired: workload.desired });
    if (remaining < min) return failedCheck('limits.keepHealthy', 'deny', 'GUARD_CAPACITY', numbers);
    reasons.push(numbers);
  }
  return passedCheck(
    'limits.keepHealthy',
    reasons.length === 0 ? statement('takes-no-healthy-member') : statement('each', { all: reasons }),
  );
}

function leastHealthy(workload: Workload, { policy }: GuardContext): number {
  const keep = policy.limits.keepHealthy[workload.role] ?? { share: keepShareDefault };
  return 'members' in keep ? keep.members : Math.ceil(keep.share * workload.desired);
}

interface WorkloadLoss {
  readonly workload: Workload;
  /** Healthy replicas that this plan disrupts at once. */
  readonly lost: number;
  /** Further healthy replicas that plans in flight disrupt. */
  readonly inFlight: number;
  readonly remaining: number;
}

function lostByWorkload(context: GuardContext): WorkloadLoss[] {
  const { blast, facts, takenInFlight, oneByOne } = context;
  const index = indexInventory(facts.inventory);
  const isHealthy = (id: string) => !facts.unhealthyInstances.has(id);
  const taken = new Set(blast.healthyInstances);
  const atOnce = taken.difference(oneByOne);
  const workloadIds = new Set([...taken].map((id) => index.instances.get(id)!.workloadId));
  const counted = [...workloadIds].filter(
    (id) => !onlyIsolatesNonServingWorkload(context, id) && !patchKeepsReplicas(id, context),
  );
  return counted.map((id): WorkloadLoss => {
    const members = index.instancesOfWorkload.get(id)!;
    const inFlight = members.filter((one) => isHealthy(one.id) && takenInFlight.has(one.id) && !atOnce.has(one.id));
    const left = members.filter((one) => isHealthy(one.id) && !atOnce.has(one.id) && !takenInFlight.has(one.id));
    const serving = left.filter(isServing);
    const workload = index.workloads.get(id) ?? unknownWorkload(id, members.length);
    const surge = replicasAddedBeforeDrain(id, context);
    return {
      workload: { ...workload, desired: workload.desired + surge },
      lost: members.filter((one) => atOnce.has(one.id)).length + nextOf(left, oneByOne),
      inFlight: inFlight.length,
      remaining: serving.length + surge - nextOf(serving, oneByOne),
    };
  });
}

/** During a rolling replacement, one replica is down at any time. */
function nextOf(members: readonly Instance[], oneByOne: ReadonlySet<string>): number {
  return members.some((one) => oneByOne.has(one.id)) ? 1 : 0;
}

function isServing(instance: Instance): boolean {
  return instance.state === 'running' && instance.ready !== false;
}

/** Placeholder for a workload that no source declares; all its observed instances count as needed. */
function unknownWorkload(id: string, members: number): Workload {
  return { id, role: 'storage', desired: members, version: null, previousVersion: null, labels: {} };
}

/**
 * Allows healthy replicas to be disrupted in only one zone at a time, across all running plans. Scale-ins are exempt,
 * and so is a rolling replacement if nothing else is disrupted.
 */
export function checkFailureDomain(context: GuardContext): GuardCheck {
  const { actions, facts, policy, oneByOne } = context;
  const name = 'limits.oneFailureDomainAtATime';
  if (!policy.limits.oneFailureDomainAtATime) return passedCheck(name, statement('zones-not-limited'));
  const inFlight = inFlightPlansInScope(context).flatMap(({ steps }) => steps.map(({ action }) => action));
  const takenInFlight = new Set(inFlight.flatMap((one) => disruptionOf(one, facts.inventory).instanceIds));
  const interrupted = new Set([
    ...takenInFlight,
    ...actions.flatMap((one) => disruptionOf(one, facts.inventory).instanceIds),
  ]);
  const zones = zonesOf(interrupted, facts);
  const rolledAlone = actions.length === 1 && [...interrupted].every((id) => oneByOne.has(id));
  if (zones.length === 0) return passedCheck(name, statement('no-zone-taken-from'));
  const taken = statement('zones-taken-from', { zones });
  if (zones.length === 1) return passedCheck(name, taken);
  if (rolledAlone && takenInFlight.size === 0)
    return passedCheck(name, statement('zones-taken-from-in-turn', { zones }));
  return failedCheck(name, 'deny', 'GUARD_FAILURE_DOMAIN', taken);
}

/** Zones that contain at least one healthy instance from `ids`. */
function zonesOf(ids: ReadonlySet<string>, { inventory, unhealthyInstances }: ClusterFacts): (string | Statement)[] {
  const index = indexInventory(inventory);
  const zones = new Map<string, string | Statement>();
  for (const id of ids) {
    const instance = index.instances.get(id);
    if (instance === undefined || unhealthyInstances.has(id)) continue;
    const zoneId = index.nodes.get(instance.nodeId ?? '')?.zoneId;
    if (zoneId === undefined)
      zones.set(`unknown/${instance.nodeId}`, statement('zone-unknown', { node: `${instance.nodeId}` }));
    else zones.set(zoneId, zoneId);
  }
  return [...zones].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, zone]) => zone);
}
