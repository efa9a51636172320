import type { ActionSpec } from '../../../model/actions.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Workload } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isCapacityPlan, isPageOnlyPlan, isPatchPlan, type Plan } from '../../../model/plan.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { limitedWorkloadOf, limitValuesFor } from '../../policy/workload-limits.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { disruptionOf } from '../disruption.ts';
import type { ClusterFacts } from '../facts.ts';
import type { GuardContext } from '../guard-input.ts';
import { isLimitWrittenInPolicy, onlyRestoresCapacity } from '../waivers.ts';
import {
  disruptedRatioMax,
  leastHealthy,
  lossesIfStalledServe,
  lossesOf,
  type WorkloadLoss,
} from '../workload-loss.ts';
import { drainsOnlyLostNodes, plansBesideRepair } from './one-repair.ts';
import { surgedWorkloadOf } from './prevention.ts';
import { isDowntimeAllowed, patchKeepsReplicas, withDowntimeSetting, withPaceSetting } from './rollouts.ts';

/** Limits how many distinct targets this plan and all running plans may act on together. */
export function checkTargetsAtOnce(context: GuardContext): GuardCheck {
  const { plan, actions, purpose } = context;
  const own = purpose === 'undo' ? actions : plan.steps.map((step) => step.action);
  const isRecovery = onlyRestoresCapacity(context);
  // A plan that only restores lost capacity does not wait for plans that only page on-call.
  const running = plansBesideRepair(context, 'targetsAtOnce').filter((other) => !isRecovery || !isPageOnlyPlan(other));
  // Other plans may begin while a renewal is only watched, and must not keep its temporary replica from being removed.
  const others = purpose === 'undo' && surgedWorkloadOf(plan, context.facts.inventory) ? [] : running;
  // A host being patched counts as one target, including its systemd units and their replica groups.
  // So does a replica together with the temporary one that stands in for it, and by default so do nodes that were lost together.
  const targetsOf = (its: Plan, steps: readonly ActionSpec[]) => {
    if (isPatchPlan(its) || surgedWorkloadOf(its, context.facts.inventory)) return [its.cause.entity];
    const areOne = drainsOnlyLostNodes(its, context.facts) && !isLimitWrittenInPolicy('targetsAtOnce', context);
    return (areOne ? its.steps.slice(0, 1).map(({ action }) => action) : steps).map(({ target }) => target);
  };
  const inFlight = others.flatMap((other) =>
    targetsOf(
      other,
      other.steps.map((step) => step.action),
    ),
  );
  const { targets, max } = tightestTargetCount([...targetsOf(plan, own), ...inFlight], context);
  const numbers = statement('targets-at-once', { targets, max });
  if (targets <= max) return passedCheck('limits.targetsAtOnce', numbers);
  // A recovery and a prevention keep their place, since only the plans in flight are in their way.
  const ownTargets = new Set(targetsOf(plan, own).map(entityKey));
  const canRetry = (isRecovery || plan.prevents !== undefined) && ownTargets.size <= max;
  return failedCheck(
    'limits.targetsAtOnce',
    'deny',
    'GUARD_TARGETS_AT_ONCE',
    numbers,
    canRetry ? inFlightRetryMs : null,
  );
}

/** A workload's own limit bounds its targets. The general one bounds them all, unless they belong to one workload. */
function tightestTargetCount(
  entities: readonly EntityRef[],
  { policy: { limits }, facts: { inventory } }: GuardContext,
) {
  const countOf = (some: readonly EntityRef[]) => new Set(some.map(entityKey)).size;
  const total = { targets: countOf(entities), max: limits.targetsAtOnce };
  if (limits.workloads === undefined) return total;
  const groups = [...Map.groupBy(entities, (entity) => limitedWorkloadOf(entity, inventory)).values()].map((group) => ({
    targets: countOf(group),
    max: Math.min(...group.flatMap((entity) => limitValuesFor(entity, 'targetsAtOnce', total.max, limits, inventory))),
  }));
  return groups.find(({ targets, max }) => groups.length === 1 || targets > max) ?? total;
}

/** Retry interval while other plans are in flight. */
const inFlightRetryMs = 2_000;

/** Limits the share of any one workload's healthy replicas that is disrupted, including by plans in flight. */
export function checkCapacityAtOnce(context: GuardContext): GuardCheck {
  const name = 'limits.capacityAtOnce';
  const { policy, facts } = context;
  const maxOf = (loss?: WorkloadLoss) =>
    loss ? disruptedRatioMax(loss.workload, policy, facts.inventory) : policy.limits.capacityAtOnce;
  const ratioOf = ({ workload, lost, inFlight }: WorkloadLoss) => (lost + inFlight) / Math.max(1, workload.desired);
  const numbersOf = (loss?: WorkloadLoss) =>
    statement('capacity-at-once', { ratio: loss ? ratioOf(loss) : 0, maxRatio: maxOf(loss) });
  const losses = counted(lossesOf(context), context).sort((a, b) => ratioOf(b) - ratioOf(a));
  const failure = failureAmong(losses, context, { name, numbersOf, holds: (loss) => ratioOf(loss) <= maxOf(loss) });
  return failure ?? passedCheck(name, numbersOf(losses[0]));
}

/** Requires enough healthy replicas to remain after this plan and those in flight. */
export function checkKeepHealthy(context: GuardContext): GuardCheck {
  const name = 'limits.keepHealthy';
  const minOf = (workload: Workload) => leastHealthy(workload, context.policy, context.facts.inventory);
  const numbersOf = ({ workload, remaining }: WorkloadLoss) =>
    statement('healthy-remain', { workload: workload.id, remaining, min: minOf(workload), desired: workload.desired });
  const holds = ({ workload, remaining }: WorkloadLoss) => remaining >= minOf(workload);
  const losses = counted(lossesOf(context), context);
  const all = losses.map(numbersOf);
  return (
    failureAmong([...losses, ...counted(lossesIfStalledServe(context), context)], context, {
      name,
      numbersOf,
      holds,
    }) ?? passedCheck(name, all.length === 0 ? statement('takes-no-healthy-member') : statement('each', { all }))
  );
}

const counted = (losses: readonly WorkloadLoss[], context: GuardContext) =>
  losses.filter((loss) => !patchKeepsReplicas(loss, context));

interface LossLimit {
  readonly name: string;
  readonly holds: (loss: WorkloadLoss) => boolean;
  readonly numbersOf: (loss: WorkloadLoss) => Statement;
}

const noSpare = phrase('{0}; no replica is to spare if a changed one turns out not to work');

/** A rollout that takes no replica still runs unattended only with one to spare, since ready does not mean working. */
function failureAmong(losses: readonly WorkloadLoss[], context: GuardContext, limit: LossLimit): GuardCheck | null {
  const withSpare = (loss: WorkloadLoss) =>
    loss.rollout?.lost === 0 ? { ...loss, lost: loss.lost + 1, remaining: loss.remaining - 1 } : loss;
  const mayAsk = (loss: WorkloadLoss) =>
    !isCapacityPlan(context.plan) &&
    ((loss.rollout !== undefined && loss.lost === 0) || isDowntimeAllowed(loss, context));
  const over = losses.filter((loss) => !limit.holds(withSpare(loss)));
  const denied = over.find((loss) => !mayAsk(loss));
  // An undo cannot ask. It is part of the plan that was allowed.
  const failed =
    denied ??
    over.find(({ lost }) => context.purpose === 'apply' || (lost > 0 && !context.approval && !context.granted));
  if (failed === undefined) return null;
  const numbers = limit.numbersOf(failed);
  const why =
    failed.rollout?.lost === 0
      ? templated(noSpare, numbers)
      : withDowntimeSetting(withPaceSetting(numbers, failed), failed, context);
  return failedCheck(limit.name, denied || context.purpose === 'undo' ? 'deny' : 'ask', 'GUARD_CAPACITY', why);
}

/**
 * Allows healthy replicas to be disrupted in only one zone at a time, across all running plans. Scale-ins are exempt,
 * and so is a rolling replacement if nothing else is disrupted.
 */
export function checkFailureDomain(context: GuardContext): GuardCheck {
  const { actions, facts, policy, oneByOne } = context;
  const name = 'limits.oneFailureDomainAtATime';
  if (!policy.limits.oneFailureDomainAtATime) return passedCheck(name, statement('zones-not-limited'));
  const running = plansBesideRepair(context, 'oneFailureDomainAtATime');
  const inFlight = running.flatMap(({ steps }) => steps.map(({ action }) => action));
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
  if (!rolledAlone || takenInFlight.size > 0) return failedCheck(name, 'deny', 'GUARD_FAILURE_DOMAIN', taken);
  const isInTurn = lossesOf(context).every(({ lost }) => lost <= 1);
  return passedCheck(name, isInTurn ? statement('zones-taken-from-in-turn', { zones }) : taken);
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
