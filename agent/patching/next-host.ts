import { packageVersionKey, type Rollout, type RolloutHost } from '../../model/patching/rollout.ts';
import type { Plan } from '../../model/plan.ts';
import type { ReasonCode } from '../../model/plans/reason-codes.ts';
import { type Statement, statement } from '../../model/statement.ts';
import type { Verdict } from '../../model/verdict.ts';
import { decideVerdictWithoutHints } from '../guard/decide.ts';
import { evaluatePlan } from '../guard/guard.ts';
import { degradedGroupOnHost, findHostPackages, hasPackageVersion, replicaGroupsOnHost } from '../monitor/hosts.ts';
import { onlyNeedsRolloutApproval, requestRolloutApproval } from './approval.ts';
import { hostPatchPlan } from './host-plan.ts';
import { watchedUnitsOf } from './host-steps.ts';
import { incidentPausingRollout, patchSloProblem } from './soak.ts';
import {
  currentRollout,
  hasRolloutBegun,
  type PatchingContext,
  setRolloutHostState,
  trackFaultDurationMs,
  updateRollout,
} from './state.ts';
import { isInPatchWindow, scheduleRollout } from './timing.ts';
import { beginHostSoak } from './track-host.ts';
import { withBaseline } from './whole-host.ts';
import { beginHostRollback, endRollout, isPartlyPatched } from './wind-down.ts';

/** A host that is blocked for this long is left to the next rollout. */
const blockedMsMax = 15 * 60_000;
/** Delay before resuming an interrupted host, so that a persistent cause does not flood the journal. */
const resumeDelayMs = 5_000;

const isInProgress = ({ state }: RolloutHost) =>
  state === 'patching' || state === 'soaking' || state === 'rolling-back';

/** Why no new host may start now; null if one may. */
export function rolloutPauseReason(step: PatchingContext): Statement | null {
  return incidentPausingRollout(step) ?? patchSloProblem(step)?.why ?? null;
}

/**
 * Starts patching the next host of the current batch, if allowed.
 * @returns the host's plan, already journaled
 */
export function beginPatchingNextHost(step: PatchingContext): Plan | null {
  const rollout = currentRollout(step);
  const left = rollout.hosts.filter((host) => host.state === 'pending' || isInProgress(host));
  if (left.length === 0) {
    const isAnyPatched = rollout.hosts.some(({ state }) => state === 'patched');
    const hosts = rollout.hosts.filter(({ state, undone }) => state === 'patched' && undone?.length).length;
    const done = hosts === 0 ? statement('rollout-done') : statement('rollout-left-undone', { hosts });
    endRollout(step, isAnyPatched ? 'succeeded' : 'aborted', isAnyPatched ? done : statement('no-host-patched'));
    return null;
  }
  const wave = left.filter((host) => host.wave === left[0]!.wave && host.state === 'pending');
  // A half-patched host is finished first, even outside the maintenance window.
  const halfDone = wave.filter((host) => isPartlyPatched(step, host));
  const pause = halfDone.length > 0 ? null : (awaitWindow(step, rollout, wave.length > 0) ?? rolloutPauseReason(step));
  // Do not mark the rollout as paused while a host is being patched, because that host's downtime may be what caused
  // the SLO miss.
  if (pause !== null) return left.some(({ state }) => state === 'patching') ? null : pauseRollout(step, pause);
  for (const host of halfDone.length > 0 ? halfDone : wave) {
    const result = mustWait(step, rollout, host) ? 'next' : tryHost(step, host);
    if (result !== 'next') return result;
  }
  markRunning(step, left[0]!);
  return null;
}

function markRunning(step: PatchingContext, { wave }: RolloutHost): void {
  updateRollout(step, { state: 'running', why: statement('rollout-at-wave', { wave }) });
}

function pauseRollout(step: PatchingContext, why: Statement): null {
  const rollout = currentRollout(step);
  // Journal the pause only if the kind of reason has changed, because the numbers in a reason change constantly.
  if (rollout.why.code !== why.code || why.code.startsWith('paused-for'))
    updateRollout(step, { state: hasRolloutBegun(rollout) ? 'paused' : 'planned', why });
  return null;
}

/** Why the rollout must wait for a maintenance window, or null. Reschedules the start if its window has closed. */
function awaitWindow(step: PatchingContext, rollout: Rollout, hasPending: boolean): Statement | null {
  const { nowMs } = step;
  if (rollout.ignoresWindow || !hasPending) return null;
  const isDue = rollout.startAtMs !== null && nowMs >= rollout.startAtMs;
  if (isDue && isInPatchWindow(step)) return null;
  if (isDue || rollout.startAtMs === null) updateRollout(step, scheduleRollout(step, rollout.hosts, nowMs));
  const { startAtMs } = currentRollout(step);
  return startAtMs === null ? statement('no-patch-window') : statement('paused-for-window', { startAtMs });
}

/**
 * Whether a host must wait before it is patched, because:
 * - its retry delay has not passed;
 * - another host is still the first to try one of its package versions;
 * - another member of its replica group is being patched.
 */
function mustWait(step: PatchingContext, { hosts }: Rollout, host: RolloutHost): boolean {
  const waitMs = host.beganAtMs === null ? 0 : host.attempts > 0 ? step.settings.retryAfter : resumeDelayMs;
  if (Math.abs(step.nowMs - host.sinceMs) < waitMs) return true;
  const versionsOn = (some: readonly RolloutHost[]) =>
    new Set(some.flatMap(({ updates }) => updates.map(packageVersionKey)));
  const onTrial = versionsOn(hosts.filter(isInProgress)).difference(
    versionsOn(hosts.filter(({ state }) => state === 'patched')),
  );
  if (!onTrial.isDisjointFrom(versionsOn([host]))) return true;
  const own = replicaGroupsOnHost(step.inventory, host.nodeId);
  return hosts.some(
    ({ state, nodeId }) =>
      state === 'patching' && replicaGroupsOnHost(step.inventory, nodeId).some((group) => own.includes(group)),
  );
}

const transientCodes: readonly (ReasonCode | null)[] = ['GUARD_IN_FLIGHT', 'GUARD_TARGETS_AT_ONCE', 'GUARD_COOLDOWN'];
const rolloutBlockingCodes: readonly (ReasonCode | null)[] = [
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

/** Tries to start patching a host. Returns its plan, `next` to try another host, or null to stop for now. */
function tryHost(step: PatchingContext, host: RolloutHost): Plan | null | 'next' {
  const { agent, inventory, nowMs, log } = step;
  const packages = findHostPackages(inventory, host.nodeId);
  if (packages === null || packages.services === null)
    return block(step, host, statement('host-not-reporting', { host: host.nodeId }));
  if (!isPartlyPatched(step, host)) {
    const isPending = ({ package: name, installed, candidate }: RolloutHost['updates'][number]) =>
      hasPackageVersion(packages.installed, name, installed) &&
      packages.updates.some((one) => one.package === name && one.candidate === candidate && !one.held);
    if (!host.updates.every(isPending)) return skip(step, host, statement('host-updates-changed'));
    if (host.updates.length === 0 && !packages.isRebootDue) return skip(step, host, statement('reboot-no-longer-due'));
    const broken = degradedGroupOnHost(inventory, host.nodeId);
    if (broken !== undefined) return block(step, host, statement('group-not-whole', { group: broken.id }));
  }
  const plan = hostPatchPlan({ step, host, packages, isRollback: false }, currentRollout(step).id);
  if (plan === null) {
    beginHostSoak(step, host);
    return null;
  }
  const verdict = evaluatePlan(agent, plan, 'apply', nowMs, undefined, decideVerdictWithoutHints)!;
  if (verdict.effect !== 'auto') return handleBlockingVerdict(step, host, plan, verdict);
  log.note(plan);
  markRunning(step, host);
  setRolloutHostState(
    step,
    withBaseline(step, host),
    'patching',
    statement('host-patching', { decision: plan.decisionId }),
    {
      decisionIds: [...host.decisionIds, plan.decisionId],
      beganAtMs: host.beganAtMs ?? nowMs,
      watched: watchedUnitsOf(step, host),
    },
  );
  return plan;
}

function handleBlockingVerdict(step: PatchingContext, host: RolloutHost, plan: Plan, verdict: Verdict): null | 'next' {
  if (onlyNeedsRolloutApproval(verdict) && requestRolloutApproval(step)) return null;
  const against = verdict.checks.filter(({ effect }) => effect === verdict.effect);
  const forAll = against.find(
    ({ code, effect }) => rolloutBlockingCodes.includes(code) && (code !== 'GUARD_MODE' || effect === 'deny'),
  );
  if (forAll !== undefined) return pauseRollout(step, forAll.why);
  const isAnotherDown = currentRollout(step).hosts.some(({ state }) => state === 'patching');
  if (isAnotherDown || against.every(({ code }) => transientCodes.includes(code))) return null;
  // The budget frees up with time, so the host is not skipped.
  const budget = against.find(({ code }) => code === 'GUARD_NODE_BUDGET' || code === 'GUARD_NODES_FAULTY');
  if (budget !== undefined) return pauseRollout(step, budget.why);
  // The denial is journaled once, so that the `why` command can explain it.
  const last = step.agent.knowledge.decisions.get(host.decisionIds.at(-1) ?? 'D-0');
  if (last?.verdict?.effect === verdict.effect && last.verdict.rule === verdict.rule)
    return block(step, host, verdict.why);
  step.log.note(plan, evaluatePlan(step.agent, plan, 'apply', step.nowMs)!);
  updateRollout(step, { hosts: [{ ...host, why: verdict.why, decisionIds: [...host.decisionIds, plan.decisionId] }] });
  return 'next';
}

function block(step: PatchingContext, host: RolloutHost, why: Statement): 'next' {
  if (trackFaultDurationMs(step, host, 'blocked') >= blockedMsMax) return skip(step, host, why);
  if (host.why?.code !== why.code) updateRollout(step, { hosts: [{ ...host, why }] });
  return 'next';
}

function skip(step: PatchingContext, host: RolloutHost, why: Statement): 'next' {
  if (isPartlyPatched(step, host)) beginHostRollback(step, host, why);
  else setRolloutHostState(step, host, 'skipped', why);
  return 'next';
}
