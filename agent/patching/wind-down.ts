import { packageVersionKey, type Rollout, type RolloutHost } from '../../model/patching/rollout.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { abandonExecution } from '../execute/executor.ts';
import { closeRolloutApproval } from './approval.ts';
import { entitiesLeftOutOfService } from './host-steps.ts';
import { currentRollout, type PatchingContext, setRolloutHostState, updateRollout } from './state.ts';
import { wasPatchAttemptedOn, wholeHostProblemOf } from './whole-host.ts';

/** Whether patching has begun to change a host, which must then be finished or rolled back. */
export const isPartlyPatched = (step: PatchingContext, host: RolloutHost): boolean =>
  host.beganAtMs !== null && (wasPatchAttemptedOn(step, host) || entitiesLeftOutOfService(step, host).length > 0);

export function beginHostRollback(step: PatchingContext, host: RolloutHost, why: Statement): void {
  setRolloutHostState(step, host, 'rolling-back', why, { attempts: 0, undone: [] });
}

/**
 * Marks the versions on these hosts as harmful, so that they are rolled back on every host that this rollout patched.
 */
export function rollBackHarmfulPatch(step: PatchingContext, harmed: readonly RolloutHost[], why: Statement): void {
  // A reboot cannot be taken back.
  for (const host of harmed.filter(({ updates }) => updates.length === 0)) {
    setRolloutHostState(step, host, 'failed', why);
    beginRolloutAbort(step, statement('reboot-did-harm', { why }));
  }
  const hosts = harmed.filter(({ updates }) => updates.length > 0);
  if (hosts.length === 0) return;
  const rollout = currentRollout(step);
  const versions = hosts.flatMap(({ updates }) => updates.map(packageVersionKey));
  const badVersions = [...new Set([...rollout.badVersions, ...versions])];
  const first = rollout.state === 'rolling-back' ? rollout.why : statement('patch-did-harm', { why });
  updateRollout(step, { state: 'rolling-back', badVersions, why: first });
  for (const host of hosts) beginHostRollback(step, host, why);
}

/** Stops patching further hosts. A rollback in progress continues. */
export function beginRolloutAbort(step: PatchingContext, why: Statement): void {
  if (currentRollout(step).state !== 'rolling-back') updateRollout(step, { state: 'aborting', why });
}

export const failedHostCount = ({ hosts }: Rollout): number =>
  hosts.filter(({ state }) => state === 'failed' || state === 'rolled-back').length;

/**
 * Cleans up an aborted or harmful rollout: rolls back half-patched hosts and those with a harmful version, one at a
 * time, and then ends the rollout.
 */
export function windDownRollout(step: PatchingContext): void {
  const rollout = currentRollout(step);
  const { hosts, state, why, badVersions } = rollout;
  const isBad = ({ updates }: RolloutHost) =>
    state === 'rolling-back' &&
    updates.some((one) => badVersions.length === 0 || badVersions.includes(packageVersionKey(one)));
  for (const host of hosts.filter((one) => one.state === 'patching' && (isBad(one) || !wasPatchAttemptedOn(step, one))))
    abandonExecution(step.agent.executions, host.decisionIds.at(-1)!, { result: 'error', why });
  if (hosts.some((host) => host.state === 'patching' || host.state === 'rolling-back')) return;
  const left = hosts
    .filter((host) =>
      host.state === 'pending'
        ? isPartlyPatched(step, host)
        : ['soaking', 'patched'].includes(host.state) && isBad(host),
    )
    .reverse();
  const next = left.find((host) => wholeHostProblemOf(step, host)) ?? left[0];
  if (next !== undefined) {
    beginHostRollback(step, next, why);
    return;
  }
  const has = (...states: RolloutHost['state'][]) => hosts.some((host) => states.includes(host.state));
  const isStuck =
    has('lost', 'unverified') || hosts.some((one) => one.state === 'failed' && wasPatchAttemptedOn(step, one));
  const isOverBudget = state === 'aborting' && why.code === 'failure-budget-spent';
  for (const host of hosts)
    if (host.state === 'soaking') setRolloutHostState(step, host, 'unverified', statement('soak-cut-short'));
  const cleanEnd = state === 'rolling-back' && badVersions.length > 0 ? 'rolled-back' : 'aborted';
  endRollout(step, isStuck || isOverBudget ? 'stopped' : cleanEnd, why, isStuck ? 1 : 2);
}

/** Ends the rollout, and pages if it was rolled back or stopped. */
export function endRollout(
  step: PatchingContext,
  state: Rollout['state'],
  cause: Statement,
  severity: 1 | 2 = 2,
): void {
  const { id, hosts } = currentRollout(step);
  const count = (...states: RolloutHost['state'][]) => hosts.filter((host) => states.includes(host.state)).length;
  const why = statement('rollout-ended', {
    why: cause,
    patched: count('patched', 'unverified'),
    rolledBack: count('rolled-back'),
    failed: count('failed', 'lost'),
    untouched: count('pending', 'skipped'),
  });
  closeRolloutApproval(
    step,
    why,
    state === 'succeeded' ? state : ['stopped', 'rolled-back'].includes(state) ? 'failed' : null,
  );
  updateRollout(step, { state, why, endedAtMs: step.nowMs });
  step.agent.patching.watches.clear();
  step.agent.patching.lateFaults = 0;
  if (state !== 'stopped' && state !== 'rolled-back') return;
  const notable = hosts.filter((host) => ['failed', 'lost', 'unverified', 'rolled-back'].includes(host.state));
  const text = [
    why,
    ...notable.slice(0, 10).map((host) => statement('about', { what: host.nodeId, why: host.why ?? '' })),
    statement('command', { command: 'homeostat patch status' }),
  ];
  const title = statement(state === 'stopped' ? 'rollout-stopped' : 'rollout-rolled-back', { rollout: id });
  const about = { incidentId: null, decisionId: notable[0]?.decisionIds.at(-1) ?? null };
  const reason = { rule: 'patching', code: 'PLAN_NOT_SUCCEEDED' } as const;
  step.log.requests.push({ type: 'notify', note: { severity, title, text, ...about, reason } });
}
