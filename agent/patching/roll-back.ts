import { isPatchRollback, type Plan } from '../../model/plan.ts';
import type { RolloutHost } from '../../model/rollout.ts';
import { type Statement, stated } from '../../model/statement.ts';
import { decideBriefly } from '../guard/decide.ts';
import { judge } from '../guard/guard.ts';
import { packagesOf } from '../monitor/hosts.ts';
import { beginAbort } from './end.ts';
import { awaitReturn } from './follow-decision.ts';
import { hostPlan } from './host-plan.ts';
import { lastedMs, moveHost, type PatchStep, rolloutOf, updateRollout } from './state.ts';

/** Takes a host back to its old versions and into service. @returns the plan that does so, once it may begin */
export function rollBack(step: PatchStep, host: RolloutHost): Plan | null {
  const { agent, inventory, nowMs, settings } = step;
  const last = agent.knowledge.decisions.get(host.decisionIds.at(-1) ?? 'D-0');
  if (last !== undefined && agent.executions.has(last.id)) return null;
  const outcome = last !== undefined && isPatchRollback(last.plan) ? last.outcome : null;
  const packages = packagesOf(inventory, host.nodeId);
  if (outcome?.result === 'succeeded') return finish(step, host);
  if (packages === null) {
    awaitReturn(step, host, last);
    return null;
  }
  if (outcome !== null && (outcome.result === 'failed' || host.attempts > settings.retries))
    return giveUp(step, host, outcome.why);
  if (outcome !== null && Math.abs(nowMs - outcome.atMs) < settings.retryAfter) return null;
  if (packages.job?.state === 'running' && nowMs - host.sinceMs < settings.installWithin) return null;
  const plan = hostPlan({ step, host, packages, goesBack: true }, rolloutOf(step).id);
  if (plan === null) return finish(step, host);
  const { effect, why } = judge(agent, plan, 'apply', nowMs, undefined, decideBriefly)!;
  if (effect !== 'auto')
    return lastedMs(step, host, 'blocked') < settings.returnWithin ? null : giveUp(step, host, why);
  step.log.note(plan);
  const decisionIds = [...host.decisionIds, plan.decisionId];
  updateRollout(step, { hosts: [{ ...host, decisionIds, attempts: host.attempts + 1 }] });
  return plan;
}

function finish(step: PatchStep, host: RolloutHost): null {
  moveHost(step, host, 'rolled-back', stated('host-rolled-back', { why: host.why ?? '' }));
  return null;
}

function giveUp(step: PatchStep, host: RolloutHost, detail: Statement): null {
  const why = stated('rollback-failed', { host: host.nodeId, why: detail });
  moveHost(step, host, 'failed', why);
  beginAbort(step, why);
  return null;
}
