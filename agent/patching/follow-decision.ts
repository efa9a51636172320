import type { RolloutHost } from '../../model/rollout.ts';
import { quoted, type Statement, stated } from '../../model/statement.ts';
import { abandon } from '../execute/executor.ts';
import type { Decision } from '../knowledge/knowledge.ts';
import { hasVersion, packagesOf, problemOf } from '../monitor/hosts.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { beginAbort, beginRollback, failuresOf, isHalfDone, reportHarm, wasInstalledOn } from './end.ts';
import { planHashOf } from './select.ts';
import { isWindingDown, lastedMs, moveHost, type PatchStep, rolloutOf, updateRollout } from './state.ts';

/** A unit that stays down for this long after its restart has failed; after a reboot it may wait for others first, ms. */
export const downMs = 15_000;
const downAfterRebootMs = 60_000;
/** How long the inventory may lag behind the answer to an action, ms. */
const lagMs = 15_000;

/** Follows the decision that patches a host, and draws the conclusion from its outcome and the facts. */
export function followPatch(step: PatchStep, host: RolloutHost): void {
  const { knowledge, executions } = step.agent;
  const decision = knowledge.decisions.get(host.decisionIds.at(-1)!)!;
  if (executions.has(decision.id)) failFast(step, host, decision);
  // The agent was restarted before the first action.
  else if (decision.outcome === null) moveHost(step, host, 'pending', stated('host-interrupted'));
  else if (decision.outcome.result === 'succeeded') beginSoak(step, host);
  else if (!heedStop(step, host, decision)) settle(step, host, decision);
}

/** After `stop-after-step` the host is the operator's to judge. */
function heedStop(step: PatchStep, host: RolloutHost, { id, outcome }: Decision): boolean {
  const { controls } = step.agent.knowledge;
  if (!controls.some(({ event, decisionId }) => event === 'stop-after-step' && decisionId === id)) return false;
  moveHost(step, host, isHalfDone(step, host) ? 'unverified' : 'skipped', outcome!.why);
  beginAbort(step, outcome!.why);
  return true;
}

export function beginSoak(step: PatchStep, host: RolloutHost): void {
  const { instances } = indexInventory(step.inventory);
  const watched = Object.fromEntries(Object.keys(host.watched).map((id) => [id, instances.get(id)?.restarts ?? 0]));
  const why = stated('host-soaking', { soakMs: rolloutOf(step).soakMs });
  moveHost(step, host, 'soaking', why, { watched, patchedAtMs: step.nowMs });
}

/** A dead service need not be waited for until the time limit. */
function failFast(step: PatchStep, host: RolloutHost, { id, plan, actions }: Decision): void {
  const { phase, stepIndex } = step.agent.executions.running.get(id)!;
  const isReturn = plan.steps[stepIndex]!.id.startsWith('return-');
  const problem =
    phase === 'verifying' || isReturn ? problemOf(step.inventory, host.nodeId, Object.keys(host.watched)) : null;
  const limitMs = actions.values().some(({ spec }) => spec.name === 'node.reboot') ? downAfterRebootMs : downMs;
  if (lastedMs(step, host, problem?.kind === 'down' ? 'down' : null) >= limitMs)
    abandon(step.agent.executions, id, { result: 'failed', why: problem!.why });
}

function settle(step: PatchStep, host: RolloutHost, decision: Decision): void {
  const { nowMs, settings, inventory } = step;
  const { why, atMs, result } = decision.outcome!;
  const packages = packagesOf(inventory, host.nodeId);
  const applied = [...decision.actions.values()].filter(({ purpose }) => purpose === 'apply');
  const failed = applied.findLast(({ ok }) => ok !== true);
  if (packages === null) {
    if (wasInstalledOn(step, host)) awaitReturn(step, host, decision);
    else if (failed === undefined) moveHost(step, host, 'pending', why);
    else retry(step, host, why);
    return;
  }
  const { job } = packages;
  if (job?.state === 'running' && nowMs - atMs < settings.installWithin) return;
  const ownJob = job?.actionId === failed?.id ? job : null;
  const isPackageAction = failed?.spec.name === 'node.patch' || failed?.spec.name === 'node.fetch-packages';
  if (isPackageAction && ownJob === null && nowMs - atMs < lagMs) return;
  const detail = ownJob?.failure
    ? stated('package-job-failed', { failure: ownJob.failure, why: quoted(ownJob.detail) })
    : why;
  const isChanged = host.updates.some((one) => !hasVersion(packages.installed, one.package, one.installed));
  const isBroken =
    failed?.spec.name === 'node.patch' && (ownJob?.failure === 'broken' || (isChanged && failed.ok === false));
  const problem = problemOf(inventory, host.nodeId, Object.keys(host.watched));
  const hasFailed = result === 'failed' || (failed !== undefined && problem?.kind === 'down');
  if (isBroken || (isChanged && hasFailed)) reportHarm(step, [host], isBroken ? detail : (problem?.why ?? why));
  else if (ownJob?.operation === 'fetch' && ownJob.failure === 'not-available' && missingOn(step, host).size > 0)
    forgoRollback(step, host);
  else if (failed !== undefined || result === 'failed') retry(step, host, detail);
  // The guard or an operator interrupted it, which costs no attempt.
  else moveHost(step, host, 'pending', why);
}

/** The time counts from its last action. After a restart of the agent the host is given time to be polled. */
export function awaitReturn(step: PatchStep, host: RolloutHost, decision: Decision | undefined): void {
  const { nowMs, settings } = step;
  const sinceMs = Math.max(...(decision?.intendedAtMs.values() ?? []), host.sinceMs);
  if (lastedMs(step, host, 'unknown') >= lagMs && nowMs - sinceMs >= settings.returnWithin) loseHost(step, host);
}

export function loseHost(step: PatchStep, host: RolloutHost): void {
  const why = stated('host-did-not-return', { host: host.nodeId, withinMs: step.settings.returnWithin });
  moveHost(step, host, 'lost', why);
  beginAbort(step, why);
}

/** The installed versions that are not stored on a host. */
function missingOn({ inventory }: PatchStep, { nodeId, updates }: RolloutHost): Set<string> {
  const fetched = packagesOf(inventory, nodeId)?.fetched ?? [];
  const missing = updates.filter((one) => !hasVersion(fetched, one.package, one.installed));
  return new Set(missing.map((one) => `${one.package}=${one.installed}`));
}

/** Other hosts with the same old versions will not get them either: one approval covers them all. */
function forgoRollback(step: PatchStep, host: RolloutHost): void {
  const missing = missingOn(step, host);
  const isAlike = (one: RolloutHost) => missing.isSubsetOf(missingOn(step, one));
  moveHost(step, host, 'pending', stated('no-rollback-asks', { host: host.nodeId }), { canRollBack: false });
  const alike = rolloutOf(step).hosts.filter((one) => one.state === 'pending' && one.canRollBack && isAlike(one));
  if (alike.length > 0) updateRollout(step, { hosts: alike.map((one) => ({ ...one, canRollBack: false })) });
  updateRollout(step, { planHash: planHashOf(rolloutOf(step).hosts) });
}

function retry(step: PatchStep, host: RolloutHost, why: Statement): void {
  const { retries, retryAfter, failureBudget } = step.settings;
  const attempts = host.attempts + 1;
  if (attempts <= retries) {
    moveHost(step, host, 'pending', stated('host-retried', { why, afterMs: retryAfter }), { attempts });
    return;
  }
  const gaveUp = stated('host-given-up', { why, attempts });
  if (isHalfDone(step, host)) beginRollback(step, host, gaveUp);
  else moveHost(step, host, 'failed', gaveUp, { attempts });
  const rollout = rolloutOf(step);
  const failures = failuresOf(rollout) + rollout.hosts.filter(({ state }) => state === 'rolling-back').length;
  if (failures > failureBudget && !isWindingDown(rollout))
    beginAbort(step, stated('failure-budget-spent', { failures, budget: failureBudget, why }));
}
