import { type Rollout, type RolloutHost, versionKey } from '../../model/rollout.ts';
import { type Statement, stated } from '../../model/statement.ts';
import { abandon } from '../execute/executor.ts';
import { actionsOn } from '../knowledge/rollout-actions.ts';
import { problemOf } from '../monitor/hosts.ts';
import { endQuestion } from './approval.ts';
import { leftOutOfService } from './host-steps.ts';
import { moveHost, type PatchStep, rolloutOf, updateRollout } from './state.ts';

export const wasInstalledOn = ({ agent }: PatchStep, host: RolloutHost): boolean =>
  actionsOn(agent.knowledge, host).some(({ spec }) => spec.name === 'node.patch');

/** Whether a host that is not finished cannot be left as it is. */
export const isHalfDone = (step: PatchStep, host: RolloutHost): boolean =>
  host.beganAtMs !== null && (wasInstalledOn(step, host) || leftOutOfService(step, host).length > 0);

export function beginRollback(step: PatchStep, host: RolloutHost, why: Statement): void {
  moveHost(step, host, 'rolling-back', why, { attempts: 0 });
}

/** The versions on these hosts did harm: they are rolled back wherever this rollout installed them. */
export function reportHarm(step: PatchStep, hosts: readonly RolloutHost[], why: Statement): void {
  const rollout = rolloutOf(step);
  const versions = hosts.flatMap(({ updates }) => updates.map(versionKey));
  const badVersions = [...new Set([...rollout.badVersions, ...versions])];
  const first = rollout.state === 'rolling-back' ? rollout.why : stated('patch-did-harm', { why });
  updateRollout(step, { state: 'rolling-back', badVersions, why: first });
  for (const host of hosts) beginRollback(step, host, why);
}

/** No further host is begun. A rollback goes on. */
export function beginAbort(step: PatchStep, why: Statement): void {
  if (rolloutOf(step).state !== 'rolling-back') updateRollout(step, { state: 'aborting', why });
}

export const failuresOf = ({ hosts }: Rollout): number =>
  hosts.filter(({ state }) => state === 'failed' || state === 'rolled-back').length;

/** Brings every host of an aborted or harmful rollout into a known state, one at a time, and then ends it. */
export function windDown(step: PatchStep): void {
  const rollout = rolloutOf(step);
  const { hosts, state, why, badVersions } = rollout;
  const isBad = ({ updates }: RolloutHost) =>
    state === 'rolling-back' &&
    (badVersions.length === 0 || updates.some((one) => badVersions.includes(versionKey(one))));
  for (const host of hosts.filter((one) => one.state === 'patching' && (isBad(one) || !wasInstalledOn(step, one))))
    abandon(step.agent.executions, host.decisionIds.at(-1)!, { result: 'error', why });
  if (hosts.some((host) => host.state === 'patching' || host.state === 'rolling-back')) return;
  const left = hosts
    .filter((host) =>
      host.state === 'pending' ? isHalfDone(step, host) : ['soaking', 'patched'].includes(host.state) && isBad(host),
    )
    .reverse();
  const next = left.find((host) => problemOf(step.inventory, host.nodeId, Object.keys(host.watched))) ?? left[0];
  if (next !== undefined) {
    beginRollback(step, next, why);
    return;
  }
  const has = (...states: RolloutHost['state'][]) => hosts.some((host) => states.includes(host.state));
  const isStuck = has('lost', 'unverified') || hosts.some((one) => one.state === 'failed' && wasInstalledOn(step, one));
  const isOverBudget = state === 'aborting' && why.code === 'failure-budget-spent';
  for (const host of hosts) if (host.state === 'soaking') moveHost(step, host, 'unverified', stated('soak-cut-short'));
  const calmEnd = state === 'rolling-back' && badVersions.length > 0 ? 'rolled-back' : 'aborted';
  endRollout(step, isStuck || isOverBudget ? 'stopped' : calmEnd, why, isStuck ? 1 : 2);
}

/** Ends the rollout, and pages where it did harm or cannot go on. */
export function endRollout(step: PatchStep, state: Rollout['state'], cause: Statement, severity: 1 | 2 = 2): void {
  const { id, hosts } = rolloutOf(step);
  const count = (...states: RolloutHost['state'][]) => hosts.filter((host) => states.includes(host.state)).length;
  const why = stated('rollout-ended', {
    why: cause,
    patched: count('patched', 'unverified'),
    rolledBack: count('rolled-back'),
    failed: count('failed', 'lost'),
    untouched: count('pending', 'skipped'),
  });
  endQuestion(step, why, state === 'succeeded' ? state : ['stopped', 'rolled-back'].includes(state) ? 'failed' : null);
  updateRollout(step, { state, why, endedAtMs: step.nowMs });
  step.agent.patching.watches.clear();
  step.agent.patching.lateFaults = 0;
  if (state !== 'stopped' && state !== 'rolled-back') return;
  const notable = hosts.filter((host) => ['failed', 'lost', 'unverified', 'rolled-back'].includes(host.state));
  const text = [
    why,
    ...notable.slice(0, 10).map((host) => stated('about', { what: host.nodeId, why: host.why ?? '' })),
    stated('command', { command: 'homeostat patch status' }),
  ];
  const title = stated(state === 'stopped' ? 'rollout-stopped' : 'rollout-rolled-back', { rollout: id });
  const about = { incidentId: null, decisionId: notable[0]?.decisionIds.at(-1) ?? null };
  const reason = { rule: 'patching', code: 'PLAN_NOT_SUCCEEDED' } as const;
  step.log.requests.push({ type: 'notify', note: { severity, title, text, ...about, reason } });
}
