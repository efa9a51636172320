import { entityKey } from '../../../model/entity.ts';
import type { Veto } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import type { UnreachableIntegration } from '../../monitor/unreachable-integrations.ts';
import { failedCheck, passedCheck } from '../check.ts';
import { disruptionOf } from '../disruption.ts';
import { hasEffect } from '../effects.ts';
import { type GuardContext, isTakingBack } from '../guard-input.ts';
import { hostVeto } from './host-readiness.ts';
import { rolloutBudgetVeto } from './rollouts.ts';
import { unmatchedMemberVeto } from './unmatched.ts';
import { onlyIsolatesNonServingWorkload } from './unserved.ts';

const name = 'objections';

/** How long the agent waits for an unresponsive integration before asking an approver instead. */
const responseTimeoutMs = 15_000;
/** Retry interval for an unresponsive integration. */
const retryMs = 2_000;
/** These vetoes only pace changes. The others protect data or running work, and so bind a return too. */
const budgetCodes: readonly Veto['code'][] = ['DISRUPTION_BUDGET', 'OVERLAPPING_BUDGETS'];

/**
 * Blocks a plan if an integration vetoes disrupting one of its running instances. An integration that is unreachable,
 * or whose members cannot be matched to instances, is assumed to veto.
 */
export function checkVetoes(context: GuardContext): GuardCheck {
  const { facts, blast, nowMs, approval } = context;
  const running = runningInstancesAffected(context);
  const isHandoverOnly = context.targets.every((one) => one.entity.kind === 'instance' && hasEffect(one, 'hands-over'));
  const veto = facts.inventory.objections?.find(
    ({ instanceId, code, of, exceptRollouts, exceptHandovers, onlyAgainst }) =>
      running.has(instanceId) &&
      !(isTakingBack(context) && budgetCodes.includes(code)) &&
      (onlyAgainst === undefined || context.actions.some(({ name }) => onlyAgainst.includes(name))) &&
      !(exceptRollouts && context.oneByOne.has(instanceId)) &&
      !(code === 'NOT_REPEATABLE' && onlyIsolatesNonServingWorkload(context, of.id)) &&
      !(exceptHandovers && isHandoverOnly),
  );
  if (veto !== undefined) return failedCheck(name, 'deny', 'GUARD_OBJECTION', describeVeto(veto));
  const other =
    (isTakingBack(context) ? null : rolloutBudgetVeto(context)) ??
    hostVeto(context) ??
    managedTopicVeto(context) ??
    unmatchedMemberVeto(context, running);
  if (other !== null) return failedCheck(name, 'deny', 'GUARD_OBJECTION', other);
  const silence = facts.silences?.find((one) => mightVeto(one, blast.healthyInstances));
  if (silence === undefined) return passedCheck(name, statement('no-objection'));
  const silentMs = nowMs - silence.sinceMs;
  const why = statement('source-unheard', { source: silence.by, silentMs });
  if (silentMs < responseTimeoutMs) return failedCheck(name, 'deny', 'GUARD_OBJECTION', why, retryMs);
  // Reject an approval given before the integration timed out, because the approver did not know that it was
  // unreachable.
  if (approval?.state === 'approved' && approval.atMs < silence.sinceMs + responseTimeoutMs)
    return failedCheck(name, 'deny', 'GUARD_OBJECTION', statement('approved-before-silence', { why }));
  return failedCheck(name, 'ask', 'GUARD_OBJECTION', why);
}

/** A reconciler would set a topic's setting back within minutes, after the change had been verified. */
function managedTopicVeto({ actions, facts }: GuardContext): Statement | null {
  for (const { params } of actions) {
    if (!('topic' in params && 'setting' in params)) continue;
    const managed = facts.inventory.managedTopics?.find(({ topic }) => topic === params.topic);
    if (managed !== undefined)
      return templated(
        phrase('{0} would revert the change; set {1} there'),
        managed.declaredIn,
        `${params.setting}=${params.limit}`,
      );
  }
  return null;
}

function runningInstancesAffected({ actions, blast, facts }: GuardContext): ReadonlySet<string> {
  const { instances, instancesOfWorkload } = indexInventory(facts.inventory);
  const taken = actions.map((action) => disruptionOf(action, facts.inventory));
  const named = taken.flatMap(({ instanceIds }) => instanceIds);
  // A scale-in may remove any instance of its workload.
  const exposed = taken.flatMap(({ anyOf }) => (anyOf && instancesOfWorkload.get(anyOf.workloadId)) ?? []);
  return new Set(
    [...named, ...exposed.map(({ id }) => id), ...blast.healthyInstances].filter(
      (id) => instances.get(id)?.state !== 'stopped',
    ),
  );
}

function mightVeto({ about }: UnreachableIntegration, instanceIds: readonly string[]): boolean {
  return instanceIds.some((id) => about === null || about.has(id));
}

function describeVeto({
  by,
  instanceId,
  code,
  of,
  values,
  detail,
  waivedBy,
}: Veto & { readonly by: string }): Statement {
  const about = { source: by, instance: instanceId, of: entityKey(of) };
  return statement('objection', {
    ...about,
    objection: code,
    numbers: values,
    ...(detail && { detail }),
    ...(waivedBy && { waivedBy }),
  });
}
