import type { Plan } from '../../model/plan.ts';
import type { ReasonCode } from '../../model/reason-codes.ts';
import { type Rollout, type RolloutHost, versionKey } from '../../model/rollout.ts';
import { type Statement, stated } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import { decideBriefly } from '../guard/decide.ts';
import { judge } from '../guard/guard.ts';
import { brokenGroupOn, groupsOn, hasVersion, packagesOf } from '../monitor/hosts.ts';
import { askForRollout, needsApproval } from './approval.ts';
import { beginRollback, endRollout, isHalfDone } from './end.ts';
import { beginSoak } from './follow-decision.ts';
import { hostPlan } from './host-plan.ts';
import { watchedOf } from './host-steps.ts';
import { pausingIncident, sloProblem } from './soak.ts';
import { hasBegun, lastedMs, moveHost, type PatchStep, rolloutOf, updateRollout } from './state.ts';
import { isInWindow, timingOf } from './timing.ts';

/** A host that cannot be begun for this long is left to the next rollout, ms. */
const blockedMsMax = 15 * 60_000;
/** After an interruption, so that a lasting cause does not fill the journal, ms. */
const againMs = 5_000;

const isAtWork = ({ state }: RolloutHost) => state === 'patching' || state === 'soaking' || state === 'rolling-back';

/** What keeps any new host from being begun now. */
export function pauseOf(step: PatchStep): Statement | null {
  return pausingIncident(step) ?? sloProblem(step)?.why ?? null;
}

/** Begins the next host of the current wave, if one may. @returns its plan, which is recorded */
export function beginNextHost(step: PatchStep): Plan | null {
  const rollout = rolloutOf(step);
  const left = rollout.hosts.filter((host) => host.state === 'pending' || isAtWork(host));
  if (left.length === 0) {
    const isAnyPatched = rollout.hosts.some(({ state }) => state === 'patched');
    endRollout(step, isAnyPatched ? 'succeeded' : 'aborted', stated(isAnyPatched ? 'rollout-done' : 'no-host-patched'));
    return null;
  }
  const wave = left.filter((host) => host.wave === left[0]!.wave && host.state === 'pending');
  // A host that was interrupted is finished first, whatever the time.
  const halfDone = wave.filter((host) => isHalfDone(step, host));
  const pause = halfDone.length > 0 ? null : (awaitWindow(step, rollout, wave.length > 0) ?? pauseOf(step));
  // What a host's own downtime does to an SLO holds the next one back, and is no pause.
  if (pause !== null) return left.some(({ state }) => state === 'patching') ? null : pauseRollout(step, pause);
  for (const host of halfDone.length > 0 ? halfDone : wave) {
    const result = mustWait(step, rollout, host) ? 'next' : tryHost(step, host);
    if (result !== 'next') return result;
  }
  markRunning(step, left[0]!);
  return null;
}

function markRunning(step: PatchStep, { wave }: RolloutHost): void {
  updateRollout(step, { state: 'running', why: stated('rollout-at-wave', { wave }) });
}

function pauseRollout(step: PatchStep, why: Statement): null {
  const rollout = rolloutOf(step);
  // Numbers in a reason change all the time.
  if (rollout.why.code !== why.code || why.code.startsWith('paused-for'))
    updateRollout(step, { state: hasBegun(rollout) ? 'paused' : 'planned', why });
  return null;
}

/** Moves the start to the next window where this one has closed. */
function awaitWindow(step: PatchStep, rollout: Rollout, hasPending: boolean): Statement | null {
  const { nowMs } = step;
  if (rollout.ignoresWindow || !hasPending) return null;
  const isDue = rollout.startAtMs !== null && nowMs >= rollout.startAtMs;
  if (isDue && isInWindow(step)) return null;
  if (isDue || rollout.startAtMs === null) updateRollout(step, timingOf(step, rollout.hosts, nowMs));
  const { startAtMs } = rolloutOf(step);
  return startAtMs === null ? stated('no-patch-window') : stated('paused-for-window', { startAtMs });
}

/** For its next attempt, for the canary of one of its versions, or for a peer in a replica group. */
function mustWait(step: PatchStep, { hosts }: Rollout, host: RolloutHost): boolean {
  const waitMs = host.beganAtMs === null ? 0 : host.attempts > 0 ? step.settings.retryAfter : againMs;
  if (Math.abs(step.nowMs - host.sinceMs) < waitMs) return true;
  const versionsOn = (some: readonly RolloutHost[]) => new Set(some.flatMap(({ updates }) => updates.map(versionKey)));
  const onTrial = versionsOn(hosts.filter(isAtWork)).difference(
    versionsOn(hosts.filter(({ state }) => state === 'patched')),
  );
  if (!onTrial.isDisjointFrom(versionsOn([host]))) return true;
  const own = groupsOn(step.inventory, host.nodeId);
  return hosts.some(
    ({ state, nodeId }) =>
      state === 'patching' && groupsOn(step.inventory, nodeId).some((group) => own.includes(group)),
  );
}

const waitsItsTurn: readonly (ReasonCode | null)[] = ['GUARD_IN_FLIGHT', 'GUARD_TARGETS_AT_ONCE', 'GUARD_COOLDOWN'];
const holdsBackAll: readonly (ReasonCode | null)[] = [
  'GUARD_STOP',
  'GUARD_PAUSED',
  'GUARD_LEASE',
  'GUARD_MODE',
  'GUARD_WINDOW',
  'GUARD_STORM',
  'GUARD_ERROR_BUDGET',
  'GUARD_INVENTORY_COLLAPSED',
  'GUARD_NOBODY_TO_ASK',
];

/** `next`: another host may be tried. */
function tryHost(step: PatchStep, host: RolloutHost): Plan | null | 'next' {
  const { agent, inventory, nowMs, log } = step;
  const packages = packagesOf(inventory, host.nodeId);
  if (packages === null) return block(step, host, stated('host-not-reporting', { host: host.nodeId }));
  if (!isHalfDone(step, host)) {
    const isPending = ({ package: name, installed, candidate }: RolloutHost['updates'][number]) =>
      hasVersion(packages.installed, name, installed) &&
      packages.updates.some((one) => one.package === name && one.candidate === candidate && !one.held);
    if (!host.updates.every(isPending)) return skip(step, host, stated('host-updates-changed'));
    const broken = brokenGroupOn(inventory, host.nodeId);
    if (broken !== undefined) return block(step, host, stated('group-not-whole', { group: broken.id }));
  }
  const plan = hostPlan({ step, host, packages, goesBack: false }, rolloutOf(step).id);
  if (plan === null) {
    beginSoak(step, host);
    return null;
  }
  const verdict = judge(agent, plan, 'apply', nowMs, undefined, decideBriefly)!;
  if (verdict.effect !== 'auto') return heedVerdict(step, host, plan, verdict);
  log.note(plan);
  markRunning(step, host);
  moveHost(step, host, 'patching', stated('host-patching', { decision: plan.decisionId }), {
    decisionIds: [...host.decisionIds, plan.decisionId],
    beganAtMs: host.beganAtMs ?? nowMs,
    watched: watchedOf(step, host),
  });
  return plan;
}

function heedVerdict(step: PatchStep, host: RolloutHost, plan: Plan, verdict: Verdict): null | 'next' {
  if (needsApproval(verdict) && askForRollout(step)) return null;
  const against = verdict.checks.filter(({ effect }) => effect === verdict.effect);
  const forAll = against.find(
    ({ code, effect }) => holdsBackAll.includes(code) && (code !== 'GUARD_MODE' || effect === 'deny'),
  );
  if (forAll !== undefined) return pauseRollout(step, forAll.why);
  const isAnotherDown = rolloutOf(step).hosts.some(({ state }) => state === 'patching');
  if (isAnotherDown || against.every(({ code }) => waitsItsTurn.includes(code))) return null;
  // The refusal is recorded once, so that `why` can explain it.
  const last = step.agent.knowledge.decisions.get(host.decisionIds.at(-1) ?? 'D-0');
  if (last?.verdict?.effect === verdict.effect && last.verdict.rule === verdict.rule)
    return block(step, host, verdict.why);
  step.log.note(plan, judge(step.agent, plan, 'apply', step.nowMs)!);
  updateRollout(step, { hosts: [{ ...host, why: verdict.why, decisionIds: [...host.decisionIds, plan.decisionId] }] });
  return 'next';
}

function block(step: PatchStep, host: RolloutHost, why: Statement): 'next' {
  if (lastedMs(step, host, 'blocked') >= blockedMsMax) return skip(step, host, why);
  if (host.why?.code !== why.code) updateRollout(step, { hosts: [{ ...host, why }] });
  return 'next';
}

function skip(step: PatchStep, host: RolloutHost, why: Statement): 'next' {
  if (isHalfDone(step, host)) beginRollback(step, host, why);
  else moveHost(step, host, 'skipped', why);
  return 'next';
}
