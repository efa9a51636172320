import { actionDoes, isCustomAction, leavesInService } from '../../../model/actions.ts';
import { isDataDurable, isDataStore, workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import { stuckCauses } from '../../../model/incident.ts';
import type { Workload } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan } from '../../../model/plan.ts';
import { isChosenByRules, isGuess } from '../../../model/plans/chooser.ts';
import { withDowntimeHint } from '../../../model/plans/downtime-hint.ts';
import { isWrittenAction, isWrittenPlan } from '../../../model/plans/written-steps.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { matchesIdGlob } from '../../../model/strings/glob.ts';
import type { GuardCheck, Verdict } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { affectedIds, type Effect } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';
import {
  disruptedRatioMax,
  leastHealthy,
  lossesIfStalledServe,
  lossesOf,
  type WorkloadLoss,
} from '../workload-loss.ts';
import { undoesChangeSet } from './reverts.ts';

const texts = {
  slowed: phrase(
    '{0} rolls out with at most {1} unavailable; its {2} is restored afterwards. A deploy meanwhile, even an unchanged one, may restore it early',
  ),
  noRoom: phrase('{0}; the nodes or a quota leave no room to start a new instance first'),
  shared: phrase('{0}; the other workloads that this plan rolls out share that budget'),
  dropped: phrase('{0} instances of {1} are removed and not replaced, because their nodes no longer qualify'),
  tooFast: phrase('its {0} takes {1} at once, and the agent cannot slow it further'),
  budget: phrase('the rollout of {0} takes {1} at once, and {2} allows {3}; change that, or its {4}'),
  downtime: phrase('{0} has one replica, and is down until it has started again'),
};

const rolloutsOf = (context: GuardContext) =>
  context.oneByOne.size === 0
    ? []
    : [...lossesOf(context), ...lossesIfStalledServe(context)].flatMap(({ rollout, ...loss }) =>
        rollout ? { ...loss, rollout } : [],
      );

/** The pace that the actuator must set, if a strategy is too fast for the limits. */
export function requiredPaceOf(context: GuardContext): Pick<Verdict, 'unavailableMax'> {
  const slowed = rolloutsOf(context).flatMap(({ rollout: { atOnce, pace } }) => (atOnce < pace.atOnce ? atOnce : []));
  return slowed.length === 0 ? {} : { unavailableMax: Math.min(...slowed) };
}

/**
 * Whether the plan only patches, and each replica stays until its replacement is ready. The undo of a patch may also take
 * one replica at a time, because it must not be blocked by the very replicas that the patch broke.
 */
export function patchKeepsReplicas({ workload, rollout }: WorkloadLoss, { targets }: GuardContext): boolean {
  const fields = targets.length === 1 ? targets[0]?.sets.fields : undefined;
  if (fields?.restore === 'before') return (rollout?.lost ?? 0) - (rollout?.pace.dropped ?? 0) <= 1;
  return fields?.patch.surgeIds?.includes(workload.id) === true;
}

/**
 * Whether the plan only restarts or rolls back the one replica of a workload. Any other rollout counts as a restart. The rules
 * do not ask for that on a data store if they only guess.
 */
function renewsOnlyReplica({ workload, lost }: OnlyReplicaLoss, context: GuardContext): boolean {
  const { plan, targets, granted } = context;
  const rollsOut = ({ action }: Effect) =>
    ['workload', 'resource'].includes(action.target.kind) &&
    !isCustomAction(action) &&
    actionDoes(action, 'instance', 'interrupts');
  const renews = (effect: Effect) =>
    effect.sets.version !== undefined ||
    leavesInService(effect.action) ||
    rollsOut(effect) ||
    isWrittenAction(effect.action.name);
  const isRepair = plan.kind === 'remediation' || plan.kind === 'proposal' || granted !== undefined;
  const isUnfounded =
    plan.kind === 'remediation'
      ? isChosenByRules(plan) && (isGuess(plan) || plan.trust === 'pushed')
      : plan.kind !== 'proposal';
  const isRenewal = undoesChangeSet({ plan }) || (!(isUnfounded && risksData(workload, plan)) && targets.every(renews));
  return isRepair && lost > 0 && workload.desired === 1 && isRenewal;
}

type OnlyReplicaLoss = Pick<WorkloadLoss, 'workload' | 'lost'>;

/** The rules may restart an application with a volume, or a durable store that hangs, like any other workload. */
function risksData(workload: Workload, { kind, cause, trust }: Plan): boolean {
  if (kind !== 'remediation') return workloadHoldsData(workload);
  const isStuck = stuckCauses.includes(cause.kind) && cause.entity.id === workload.id && trust !== 'pushed';
  return isDataStore(workload) && !(isStuck && isDataDurable(workload));
}

/** The data stores whose only replica an approver may let the plan take, unless the policy's own limits permit that anyway. */
export function storesWithDowntime(context: GuardContext): string[] {
  const { plan, policy, facts } = context;
  const isOverLimit = (workload: Workload) =>
    leastHealthy(workload, policy, facts.inventory) > 0 || disruptedRatioMax(workload, policy, facts.inventory) < 1;
  return downtimesOf(context)
    .filter((workload) => isDataStore(workload) && risksData(workload, plan) && isOverLimit(workload))
    .map(({ id }) => id);
}

/** A written repair may bring a replica back before it restarts it, so there every replica counts, healthy or not. */
function downtimesOf(context: GuardContext): Workload[] {
  const { plan, policy, effects, facts } = context;
  if (!policy.limits.allowDowntime) return [];
  const { instances, workloads } = indexInventory(facts.inventory);
  const losses: readonly OnlyReplicaLoss[] = isWrittenPlan(plan)
    ? affectedIds(effects, 'instance', 'interrupts')
        .flatMap((id) => workloads.get(instances.get(id)?.workloadId ?? '') ?? [])
        .map((workload) => ({ workload, lost: 1 }))
    : lossesOf(context);
  return losses.filter((loss) => isDowntimeAllowed(loss, context)).map(({ workload }) => workload);
}

/** A share of one replica is all or nothing, so the limits alone would leave its bad release in place for good. */
export function isDowntimeAllowed(loss: OnlyReplicaLoss, context: GuardContext): boolean {
  const { allowDowntime = [] } = context.policy.limits;
  const isNamed = allowDowntime.some((pattern) => matchesIdGlob(loss.workload.id, pattern));
  return renewsOnlyReplica(loss, context) && (isNamed || (allowDowntime.length > 0 && repeatsRestart(loss, context)));
}

/** Whether the plan undoes a change with which the workload has been restarted already. */
function repeatsRestart({ workload }: OnlyReplicaLoss, { plan, facts }: GuardContext): boolean {
  const undone = facts.inventory.recordedChanges?.filter(({ id }) => plan.undoes?.some((change) => change.id === id));
  return undone?.some(({ loads }) => loads.some(({ workloadId }) => workloadId === workload.id)) === true;
}

/** Adds to a denial of the only replica the setting that would let an approver decide. */
export function withDowntimeSetting(why: Statement, loss: WorkloadLoss, context: GuardContext): Statement {
  const wouldHelp = renewsOnlyReplica(loss, context) && !isDowntimeAllowed(loss, context);
  return wouldHelp ? withDowntimeHint(why, loss.workload.id) : why;
}

/** Adds to a denial the setting that makes a rollout take so many instances. */
export function withPaceSetting(numbers: Statement, { workload, rollout }: WorkloadLoss): Statement {
  if (!rollout?.pace.setting || rollout.lost === 0) return numbers;
  const { dropped, setting } = rollout.pace;
  const why = dropped
    ? templated(texts.dropped, dropped, workload.id)
    : templated(texts.tooFast, setting, rollout.lost);
  return statement('each', { all: [numbers, rollout.lacksRoom ? templated(texts.noRoom, why) : why] });
}

/** Why a rollout would break a disruption budget at any pace that the agent can set; null if none would. */
export function rolloutBudgetVeto(context: GuardContext): Statement | null {
  for (const loss of rolloutsOf(context)) {
    const { pace, lost, allowed, lacksRoom } = loss.rollout;
    if (!pace.budget || lost <= allowed || patchKeepsReplicas(loss, context)) continue;
    const why = templated(texts.budget, loss.workload.id, lost, pace.budget.name, pace.budget.allows, pace.setting);
    if (lost <= pace.budget.allows) return templated(texts.shared, why);
    return lacksRoom ? templated(texts.noRoom, why) : why;
  }
  return null;
}

/** What a rollout does besides replacing instances, for the approver. */
export function checkRolloutConsequences(context: GuardContext): GuardCheck[] {
  const ask = (name: string, why: Statement) => failedCheck(name, 'ask', 'GUARD_CAPACITY', why);
  const downtimes = downtimesOf(context).map(({ id }) => ask('stateAfter.downtime', templated(texts.downtime, id)));
  const ofRollouts = rolloutsOf(context).flatMap((loss) => {
    const { id } = loss.workload;
    const { pace, atOnce } = loss.rollout;
    return [
      atOnce < pace.atOnce ? passedCheck('stateAfter.pace', templated(texts.slowed, id, atOnce, pace.setting)) : [],
      pace.dropped ? ask('stateAfter.dropped', templated(texts.dropped, pace.dropped, id)) : [],
    ].flat();
  });
  return [...ofRollouts, ...downtimes];
}
