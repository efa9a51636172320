import { isPatchRollback } from '../../../model/plan.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { describeRebootObstacle, findHostPackages, rebootObstaclesOf, whyNotInstallable } from '../../monitor/hosts.ts';
import { failedCheck } from '../check.ts';
import { affectedIds, type Effect } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';

const rebootedBy = ({ targets }: GuardContext) => affectedIds(targets, 'node', 'interrupts');

/** Why a host objects to the plan: it must not reboot now, or cannot take the packages. Null if none does. */
export function hostVeto(context: GuardContext): Statement | null {
  const {
    facts: { inventory },
    targets,
    plan,
    purpose,
  } = context;
  for (const id of rebootedBy(context)) {
    if (findHostPackages(inventory, id)?.allows?.reboot === false) return statement('reboot-forbidden');
    const [obstacle] = rebootObstaclesOf(inventory, id);
    if (obstacle !== undefined) return describeRebootObstacle(id, obstacle);
  }
  // The patch may be what has filled the disk.
  if (purpose === 'undo' || isPatchRollback(plan)) return null;
  for (const { entity, sets } of targets) {
    const packages = findHostPackages(inventory, entity.id);
    if (packages === null || sets.packages === undefined) continue;
    const names = sets.packages.map((one) => one.package);
    const why = whyNotInstallable(
      packages,
      packages.updates.some((one) => one.isKernel && names.includes(one.package)),
    );
    if (why !== null) return why;
  }
  return null;
}

/** Restarts of services that are not instances, and reboots that no update needs, each have their own key in the policy. */
export function checkPatchingOptIns(context: GuardContext): GuardCheck[] {
  const { targets, facts, policy, plan } = context;
  const deny = (why: Statement) => [failedCheck('patching', 'deny', 'GUARD_PATCH_PLAN', why)];
  const [why] = targets.flatMap((target) => whyNoRestart(target, context) ?? []);
  if (why !== undefined) return deny(why);
  const host = facts.rollout?.host;
  if (host?.reboot === undefined || rebootedBy(context).length === 0 || isPatchRollback(plan)) return [];
  if (!policy.patching?.rebootWhenDue) return deny(statement('reboot-not-opted-in'));
  // Somebody else has installed this kernel, so nobody has approved it yet.
  return findHostPackages(facts.inventory, host.nodeId)?.hasNewKernel
    ? [failedCheck('patching.kernel', 'ask', 'GUARD_PATCH_ASK', statement('kernel-asks'))]
    : [];
}

function whyNoRestart({ entity, sets }: Effect, { facts, policy }: GuardContext): Statement | null {
  if (sets.services === undefined) return null;
  if (!policy.patching?.restartServices) return statement('restart-not-opted-in');
  const host = facts.rollout?.host;
  return host?.nodeId === entity.id && host.restartsServices ? null : statement('not-in-rollout', { host: entity.id });
}
