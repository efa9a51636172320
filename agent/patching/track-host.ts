import type { RolloutHost } from '../../model/patching/rollout.ts';
import { type Statement, statement, verbatimStatement } from '../../model/statement.ts';
import { abandonExecution } from '../execute/executor.ts';
import type { Decision } from '../knowledge/knowledge.ts';
import { findHostPackages, hasPackageVersion } from '../monitor/hosts.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { hasFetchFoundIrreversible, markIrreversibleUpdates } from './irreversible.ts';
import {
  currentRollout,
  isRolloutWindingDown,
  type PatchingContext,
  setRolloutHostState,
  trackFaultDurationMs,
} from './state.ts';
import { baselineForSoak, wasPatchAttemptedOn, wholeHostProblemOf } from './whole-host.ts';
import {
  beginHostRollback,
  beginRolloutAbort,
  failedHostCount,
  isPartlyPatched,
  rollBackHarmfulPatch,
} from './wind-down.ts';

/** A patch has failed if a service stays down this long after its restart. A longer limit applies after a reboot. */
export const patchedServiceDownMsMax = 15_000;
const downAfterRebootMs = 60_000;
/** How long the inventory may lag behind an action's response. */
const lagMs = 15_000;
const optionalActions = ['node.reboot', 'node.restart-services'];

/** Tracks the decision that patches a host, and updates the host's state from its outcome and the inventory. */
export function trackHostPatch(step: PatchingContext, host: RolloutHost): void {
  const { knowledge, executions } = step.agent;
  const decision = knowledge.decisions.get(host.decisionIds.at(-1)!)!;
  if (executions.has(decision.id) && hasFetchFoundIrreversible(step, host, decision))
    abandonExecution(executions, decision.id, {
      result: 'error',
      why: statement('rollback-not-fetched', { host: host.nodeId }),
    });
  else if (executions.has(decision.id)) failFast(step, host, decision);
  // The agent was restarted before the first action.
  else if (decision.outcome === null) setRolloutHostState(step, host, 'pending', statement('host-interrupted'));
  else if (decision.outcome.result === 'succeeded') beginHostSoak(step, host);
  else if (!handleStopAfterStep(step, host, decision)) handleUnsuccessfulPatch(step, host, decision);
}

/**
 * If an operator told the agent to stop after the current plan step, aborts the rollout and leaves the host as it is.
 * Returns whether that happened.
 */
function handleStopAfterStep(step: PatchingContext, host: RolloutHost, { id, outcome }: Decision): boolean {
  const { controls } = step.agent.knowledge;
  if (!controls.some(({ event, decisionId }) => event === 'stop-after-step' && decisionId === id)) return false;
  setRolloutHostState(step, host, isPartlyPatched(step, host) ? 'unverified' : 'skipped', outcome!.why);
  beginRolloutAbort(step, outcome!.why);
  return true;
}

export function beginHostSoak(step: PatchingContext, host: RolloutHost): void {
  const { instances } = indexInventory(step.inventory);
  const watched = Object.fromEntries(Object.keys(host.watched).map((id) => [id, instances.get(id)?.restarts ?? 0]));
  const why = statement('host-soaking', { soakMs: currentRollout(step).soakMs });
  setRolloutHostState(step, host, 'soaking', why, { watched, ...baselineForSoak(step, host), patchedAtMs: step.nowMs });
}

/** Fails the decision as soon as a service is down, without waiting for the timeout. */
function failFast(step: PatchingContext, host: RolloutHost, { id, plan, actions }: Decision): void {
  const { phase, stepIndex } = step.agent.executions.running.get(id)!;
  const isReturn = plan.steps[stepIndex]!.id.startsWith('return-');
  const problem = phase === 'verifying' || isReturn ? wholeHostProblemOf(step, host) : null;
  const limitMs = actions.values().some(({ spec }) => spec.name === 'node.reboot')
    ? downAfterRebootMs
    : patchedServiceDownMsMax;
  if (trackFaultDurationMs(step, host, problem?.kind === 'down' ? 'down' : null) >= limitMs)
    abandonExecution(step.agent.executions, id, { result: 'failed', why: problem!.why });
}

function handleUnsuccessfulPatch(step: PatchingContext, host: RolloutHost, decision: Decision): void {
  const { nowMs, settings, inventory } = step;
  const { why, atMs, result } = decision.outcome!;
  const packages = findHostPackages(inventory, host.nodeId);
  const applied = [...decision.actions.values()].filter(({ purpose }) => purpose === 'apply');
  const failed = applied.findLast(({ ok }) => ok !== true);
  if (packages === null) {
    if (wasPatchAttemptedOn(step, host)) markHostLostIfOverdue(step, host, decision);
    else if (failed === undefined) setRolloutHostState(step, host, 'pending', why);
    else retry(step, host, why);
    return;
  }
  const { job } = packages;
  if (job?.state === 'running' && nowMs - atMs < settings.installWithin) return;
  const ownJob = job?.actionId === failed?.id ? job : null;
  const isPackageAction = failed?.spec.name === 'node.patch' || failed?.spec.name === 'node.fetch-packages';
  if (isPackageAction && ownJob === null && nowMs - atMs < lagMs) return;
  const detail = ownJob?.failure
    ? statement('package-job-failed', { failure: ownJob.failure, why: verbatimStatement(ownJob.detail) })
    : why;
  const isChanged =
    host.updates.length === 0
      ? wasPatchAttemptedOn(step, host)
      : host.updates.some((one) => !hasPackageVersion(packages.installed, one.package, one.installed));
  const isBroken =
    failed?.spec.name === 'node.patch' && (ownJob?.failure === 'broken' || (isChanged && failed.ok === false));
  const problem = wholeHostProblemOf(step, host);
  const hasFailed = result === 'failed' || (failed !== undefined && problem?.kind === 'down');
  if (isBroken || (isChanged && hasFailed))
    rollBackHarmfulPatch(step, [host], isBroken ? detail : (problem?.why ?? why));
  else if (hasFetchFoundIrreversible(step, host, decision)) markIrreversibleUpdates(step, host);
  // The next plan goes without the step, and reports it as left undone.
  else if (
    isChanged &&
    host.updates.length > 0 &&
    failed?.state === 'refused' &&
    optionalActions.includes(failed.spec.name)
  )
    setRolloutHostState(step, host, 'pending', why);
  else if (failed !== undefined || result === 'failed') retry(step, host, detail);
  // An interruption by the guard or an operator does not count as an attempt.
  else setRolloutHostState(step, host, 'pending', why);
}

/**
 * Marks a host as lost if it is not back in time after its last action. After an agent restart, the host first gets
 * time to be polled.
 */
export function markHostLostIfOverdue(step: PatchingContext, host: RolloutHost, decision: Decision | undefined): void {
  const { nowMs, settings } = step;
  const sinceMs = Math.max(...(decision?.intendedAtMs.values() ?? []), host.sinceMs);
  if (trackFaultDurationMs(step, host, 'unknown') >= lagMs && nowMs - sinceMs >= settings.returnWithin)
    markHostLost(step, host);
}

export function markHostLost(step: PatchingContext, host: RolloutHost): void {
  const why = statement('host-did-not-return', { host: host.nodeId, withinMs: step.settings.returnWithin });
  setRolloutHostState(step, host, 'lost', why);
  beginRolloutAbort(step, why);
}

function retry(step: PatchingContext, host: RolloutHost, why: Statement): void {
  const { retries, retryAfter, failureBudget } = step.settings;
  const attempts = host.attempts + 1;
  if (attempts <= retries) {
    setRolloutHostState(step, host, 'pending', statement('host-retried', { why, afterMs: retryAfter }), { attempts });
    return;
  }
  const gaveUp = statement('host-given-up', { why, attempts });
  if (isPartlyPatched(step, host)) beginHostRollback(step, host, gaveUp);
  else setRolloutHostState(step, host, 'failed', gaveUp, { attempts });
  const rollout = currentRollout(step);
  const failures = failedHostCount(rollout) + rollout.hosts.filter(({ state }) => state === 'rolling-back').length;
  if (failures > failureBudget && !isRolloutWindingDown(rollout))
    beginRolloutAbort(step, statement('failure-budget-spent', { failures, budget: failureBudget, why }));
}
