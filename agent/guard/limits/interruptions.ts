import type { RestartRisk } from '../../../model/actions/restart-risk.ts';
import { isConfirmedStateless } from '../../../model/cluster/stored-data.ts';
import { entityKey } from '../../../model/entity.ts';
import type { Instance } from '../../../model/inventory.ts';
import { statement } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { failedCheck } from '../check.ts';
import { type Effect, hasEffect } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';
import { checkResumePoints } from './resume-point.ts';

/*
 * Guard checks that keep the agent from restarting an instance that is not really down, such as one that is paused or
 * shutting down. They appear in a verdict only if they fail.
 */

/** Retry interval for the plan, because a shutdown may finish at any moment. */
const retryMs = 2_000;

/**
 * Denies actions that would kill an instance during its shutdown grace period. No approval or override lifts this. An
 * unknown grace period is treated as not yet over.
 */
export function checkTerminating(context: GuardContext): GuardCheck[] {
  const { nodes } = indexInventory(context.facts.inventory);
  // Instances on a failed node are no longer shutting down.
  const onLiveNodes = affectedInstances(context, endsWithItsMachine).filter(
    ({ nodeId }) => nodes.get(nodeId ?? '')?.state === 'ready',
  );
  const targets = affectedInstances(context, (one) => one.isTarget && hasEffect(one, 'interrupts', 'stops'));
  const found = [...targets, ...onLiveNodes].find(
    ({ state, graceEndsAtMs = Number.POSITIVE_INFINITY }) => state === 'terminating' && context.nowMs < graceEndsAtMs,
  );
  if (found === undefined) return [];
  const leftMs = found.graceEndsAtMs === undefined ? null : found.graceEndsAtMs - context.nowMs;
  const why = statement('instance-terminating', { instance: found.id, leftMs });
  return [failedCheck('terminating', 'deny', 'GUARD_TERMINATING', why, retryMs)];
}

/**
 * Requires approval before a paused instance is killed or resumed, and before a restart that may repeat work or lose
 * state.
 */
export function checkInterruptions(context: GuardContext): GuardCheck[] {
  const targets = affectedInstances(context, (one) => isStoppedOrStarted(one) || !one.isCertain);
  return [...checkPaused(targets, context), ...checkRisks(context), ...checkResumePoints(context)];
}

function checkPaused(targets: readonly Instance[], { policy }: GuardContext): GuardCheck[] {
  const effect = policy.limits.restartPaused;
  const paused = targets.find(({ state }) => state === 'paused');
  if (paused === undefined || effect === 'auto') return [];
  const why = statement('instance-paused', { instance: paused.id, effect });
  return [failedCheck('limits.restartPaused', effect, 'GUARD_INSTANCE_PAUSED', why)];
}

function checkRisks(context: GuardContext): GuardCheck[] {
  const risk = context.facts.inventory.restartRisks?.find((one) =>
    context.effects.some(
      (effect) => entityKey(effect.entity) === entityKey(one.entity) && takesRisk(effect, one, context),
    ),
  );
  return risk === undefined
    ? []
    : [failedCheck('restartRisk', 'ask', 'GUARD_RESTART_RISK', statement('restart-risk', { risk }))];
}

function takesRisk(effect: Effect, risk: RestartRisk, { facts }: GuardContext): boolean {
  const { kind, entity } = risk;
  const { instances, workloads } = indexInventory(facts.inventory);
  if (risk.kind === 'may-be-one-shot') {
    const isService = isConfirmedStateless(workloads.get(instances.get(entity.id)?.workloadId ?? ''));
    return isStoppedOrStarted(effect) && !(isService && risk.exitCode !== 0);
  }
  // A restore names its own savepoint.
  if (kind === 'restart-drops-state') return hasEffect(effect, 'interrupts') && !hasEffect(effect, 'reverts');
  if (kind === 'job-is-lost' && instances.get(entity.id)?.state === 'stopped') return false;
  return hasEffect(effect, 'interrupts', 'stops', 'starts', 'evicts', 'removes');
}

const isStoppedOrStarted = (effect: Effect): boolean =>
  effect.isTarget && hasEffect(effect, 'interrupts', 'stops', 'starts');

/** An engine waits for a shutdown when it evicts or replaces an instance; a machine that goes down does not. */
const endsWithItsMachine = (effect: Effect): boolean =>
  ['node', 'node-group'].includes(effect.action.target.kind) && hasEffect(effect, 'interrupts', 'stops', 'removes');

function affectedInstances({ effects, facts }: GuardContext, which: (effect: Effect) => boolean): Instance[] {
  const { instances } = indexInventory(facts.inventory);
  return effects.flatMap((one) => (one.entity.kind === 'instance' && which(one) && instances.get(one.entity.id)) || []);
}
