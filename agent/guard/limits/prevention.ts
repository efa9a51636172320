import { actionDoes } from '../../../model/actions.ts';
import { workloadHoldsData } from '../../../model/cluster/stored-data.ts';
import type { Inventory, Workload } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isPreparationStep, type Plan } from '../../../model/plan.ts';
import { templated } from '../../../model/statement.ts';
import { matchesIdGlob } from '../../../model/strings/glob.ts';
import { minuteMs } from '../../../model/time.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { unreviewedCliff } from '../evidence/prevention.ts';
import type { GuardContext } from '../guard-input.ts';
import { declaredSurgeOf, mustRunOnce, surgeLabelFor } from '../run-once.ts';

const texts = {
  waits: phrase('it runs as late as is safe, because the growth may still level off'),
  unproven: phrase(
    '{0} is not known to tolerate a second replica; declare that with the label {1} or `limits.allowSurge: [{0}]`',
  ),
  holdsData: phrase('{0} holds data, so a second replica cannot stand in for it'),
  declared: phrase('{0} is declared to tolerate a second replica'),
  proven: phrase('{0} has run several replicas before'),
  tooLarge: phrase('the volume would have {0} MiB; `limits.volumeMax` is {1} MiB'),
};

/** The moment is not known. This is long enough for other plans to go first. */
const recheckMs = 5 * minuteMs;

export function checkDue({ plan: { waits } }: GuardContext): GuardCheck[] {
  if (waits === undefined) return [];
  return [failedCheck('due', 'deny', 'GUARD_NOT_DUE', templated(texts.waits), recheckMs)];
}

/** Whatever a rule grants, nothing runs alone for a limit that only the model calls a cliff, until work is harmed. */
export function checkCliff({ plan, granted }: GuardContext): GuardCheck[] {
  if (!plan.prevents?.isCliffUnreviewed || granted !== undefined) return [];
  return [failedCheck('cliff', 'ask', 'GUARD_EVIDENCE', templated(unreviewedCliff))];
}

/** An approver needs time to answer, so a plan that asks does not wait until it is due. It runs once it is approved. */
export function withoutWaitForApprovers({ plan, approval }: GuardContext, checks: readonly GuardCheck[]) {
  const mayAsk =
    plan.waits?.mayAsk && (approval?.state === 'approved' || checks.some(({ effect }) => effect === 'ask'));
  return mayAsk ? checks.filter(({ code }) => code !== 'GUARD_NOT_DUE') : checks;
}

export function checkVolumeMax({ actions, policy }: GuardContext): GuardCheck[] {
  const { volumeMax = Number.POSITIVE_INFINITY } = policy.limits;
  const bytes = Math.max(0, ...actions.map(({ params }) => ('volumeId' in params ? params.bytes : 0)));
  if (bytes <= volumeMax) return [];
  const why = templated(texts.tooLarge, Math.ceil(bytes / 2 ** 20), Math.floor(volumeMax / 2 ** 20));
  return [failedCheck('limits.volumeMax', 'deny', 'GUARD_VOLUME_SIZE', why)];
}

/** The workload whose only replica a plan restarts behind a temporary second one; undefined for any other plan. */
export function surgedWorkloadOf({ steps, verification }: Plan, inventory: Inventory): Workload | undefined {
  const [surge, renewal, ...others] = steps;
  if (!surge || !renewal || others.length > 0 || verification.afterwards !== 'undo') return undefined;
  const { target, params } = surge.action;
  const addsSecond = isPreparationStep(surge) && target.kind === 'workload' && 'to' in params && params.to === 2;
  const { instances, workloads } = indexInventory(inventory);
  const isOwn = instances.get(renewal.action.target.id)?.workloadId === target.id;
  const restarts =
    renewal.action.target.kind === 'instance' && actionDoes(renewal.action.name, 'instance', 'interrupts');
  return addsSecond && isOwn && restarts ? workloads.get(target.id) : undefined;
}

/** A program that has only ever run alone may be a scheduler or a lock holder, of which two do harm. */
export function checkSecondReplica({ plan, facts, policy }: GuardContext): GuardCheck[] {
  const name = 'limits.allowSurge';
  const workload = surgedWorkloadOf(plan, facts.inventory);
  if (workload === undefined) return [];
  const { id } = workload;
  const fail = (effect: 'deny' | 'ask', text: string, ...more: string[]) => [
    failedCheck(name, effect, 'GUARD_SECOND_REPLICA', templated(text, id, ...more)),
  ];
  if (workloadHoldsData(workload)) return fail('deny', texts.holdsData);
  const once = mustRunOnce(workload, facts);
  if (once !== null) return [failedCheck(name, 'deny', 'GUARD_SECOND_REPLICA', once.why)];
  const isListed = policy.limits.allowSurge?.some((pattern) => matchesIdGlob(id, pattern));
  if (isListed || declaredSurgeOf(workload, facts.inventory)) return [passedCheck(name, templated(texts.declared, id))];
  if (facts.ranSeveral?.has(id)) return [passedCheck(name, templated(texts.proven, id))];
  return fail('ask', texts.unproven, surgeLabelFor(workload));
}
