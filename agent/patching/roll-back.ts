import type { RolloutHost } from '../../model/patching/rollout.ts';
import { isPatchRollback, type Plan } from '../../model/plan.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { decideVerdictWithoutHints } from '../guard/decide.ts';
import { evaluatePlan } from '../guard/guard.ts';
import { findHostPackages, hasPackageVersion } from '../monitor/hosts.ts';
import { hostPatchPlan } from './host-plan.ts';
import {
  currentRollout,
  type PatchingContext,
  setRolloutHostState,
  trackFaultDurationMs,
  updateRollout,
} from './state.ts';
import { markHostLostIfOverdue } from './track-host.ts';
import { beginRolloutAbort } from './wind-down.ts';

/**
 * Restores a host's old versions and returns it to service.
 * @returns the rollback plan, once it may start
 */
export function rollBackHost(step: PatchingContext, host: RolloutHost): Plan | null {
  const { agent, inventory, nowMs, settings } = step;
  const last = agent.knowledge.decisions.get(host.decisionIds.at(-1) ?? 'D-0');
  if (last !== undefined && agent.executions.has(last.id)) return null;
  const outcome = last !== undefined && isPatchRollback(last.plan) ? last.outcome : null;
  const packages = findHostPackages(inventory, host.nodeId);
  if (outcome?.result === 'succeeded') return finish(step, host);
  if (packages === null) {
    markHostLostIfOverdue(step, host, last);
    return null;
  }
  if (outcome !== null && (outcome.result === 'failed' || host.attempts > settings.retries))
    return giveUp(step, host, outcome.why);
  if (outcome !== null && Math.abs(nowMs - outcome.atMs) < settings.retryAfter) return null;
  if (packages.job?.state === 'running' && nowMs - host.sinceMs < settings.installWithin) return null;
  const plan = hostPatchPlan({ step, host, packages, isRollback: true }, currentRollout(step).id);
  if (plan === null) return finish(step, host);
  const { effect, why } = evaluatePlan(agent, plan, 'apply', nowMs, undefined, decideVerdictWithoutHints)!;
  if (effect !== 'auto')
    return trackFaultDurationMs(step, host, 'blocked') < settings.returnWithin ? null : giveUp(step, host, why);
  step.log.note(plan);
  const decisionIds = [...host.decisionIds, plan.decisionId];
  updateRollout(step, { hosts: [{ ...host, decisionIds, attempts: host.attempts + 1 }] });
  return plan;
}

function finish(step: PatchingContext, host: RolloutHost): null {
  const { installed, otherUpdaters: timers = [] } = findHostPackages(step.inventory, host.nodeId) ?? {};
  const packages = host.updates
    .filter(
      (one) =>
        host.irreversible?.includes(one.package) && !hasPackageVersion(installed ?? [], one.package, one.installed),
    )
    .map((one) => one.package);
  const cause = { why: host.why ?? '' };
  const why =
    packages.length === 0
      ? statement('host-rolled-back', cause)
      : statement('host-partly-rolled-back', { ...cause, packages });
  setRolloutHostState(
    step,
    host,
    'rolled-back',
    timers.length === 0 ? why : statement('rollback-may-be-undone', { why, timers }),
  );
  return null;
}

function giveUp(step: PatchingContext, host: RolloutHost, detail: Statement): null {
  const why = statement('rollback-failed', { host: host.nodeId, why: detail });
  setRolloutHostState(step, host, 'failed', why);
  beginRolloutAbort(step, why);
  return null;
}
