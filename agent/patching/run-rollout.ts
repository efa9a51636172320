import { packageVersionKey, type Rollout } from '../../model/patching/rollout.ts';
import type { Plan } from '../../model/plan.ts';
import { statement } from '../../model/statement.ts';
import { lastRollout } from '../knowledge/rollouts.ts';
import type { StepLog } from '../step-log.ts';
import { refreshRolloutApproval, requestRolloutApproval, rolloutApprovalDecision } from './approval.ts';
import { hostLoadHistoryKey, measureHostLoad } from './load.ts';
import { beginPatchingNextHost } from './next-host.ts';
import { rollBackHost } from './roll-back.ts';
import { draftPatchRollout, draftRolloutHost, dueUpdatesByHost, plannedWorkOf, rolloutSummary } from './select.ts';
import { watchPatchedHosts } from './soak.ts';
import {
  type AgentStateForPatching,
  activeRollout,
  createPatchingContext,
  currentRollout,
  elapsedMsIfPatchTaskDue,
  hasRolloutBegun,
  isRolloutWindingDown,
  type PatchingContext,
  updateRollout,
} from './state.ts';
import { isInPatchWindow, patchWindowFrom, scheduleRollout } from './timing.ts';
import { trackHostPatch } from './track-host.ts';
import { beginRolloutAbort, endRollout, windDownRollout } from './wind-down.ts';

const [secondMs, minuteMs, hourMs] = [1_000, 60_000, 3_600_000];
/**
 * If the control loop pauses for longer than this, the pause does not count as time in which patched hosts were seen
 * healthy.
 */
const observedGapMs = minuteMs;

/**
 * Plans, starts and tracks patch rollouts (docs/reference/rules/patching.md). All progress is journaled, so a restarted
 * agent resumes where it stopped.
 * @returns the journaled plans to evaluate and execute now, one at a time
 */
export function* runPatchRollout(agent: AgentStateForPatching, log: StepLog, nowMs: number): Generator<Plan> {
  const isConfigured = agent.guard.policy.patching !== undefined;
  if (!isConfigured && lastRollout(agent.knowledge)?.endedAtMs !== null) return;
  // After an agent restart, wait until running executions are resumed. Otherwise a host being patched would look
  // interrupted.
  const step = agent.executions.resumed ? createPatchingContext(agent, log, nowMs) : null;
  const elapsedMs = step && elapsedMsIfPatchTaskDue(step, 'follow', secondMs);
  if (step === null || elapsedMs === null) return;
  if (isConfigured) learnLoad(step);
  if (isConfigured && elapsedMsIfPatchTaskDue(step, 'plan', 10 * secondMs) !== null) planAhead(step);
  if (activeRollout(step) === null) return;
  if (!isConfigured && !isRolloutWindingDown(currentRollout(step)))
    beginRolloutAbort(step, statement('patching-not-configured'));
  applyApprovalState(step);
  for (const host of currentRollout(step).hosts) if (host.state === 'patching') trackHostPatch(step, host);
  watchPatchedHosts(step, elapsedMs > observedGapMs ? 0 : elapsedMs);
  for (const host of currentRollout(step).hosts) {
    const plan = host.state === 'rolling-back' ? rollBackHost(step, host) : null;
    if (plan !== null) yield plan;
  }
  const rollout = currentRollout(step);
  if (isRolloutWindingDown(rollout)) windDownRollout(step);
  else if (rollout.state !== 'waiting-approval') {
    const plan = beginPatchingNextHost(step);
    if (plan !== null) yield plan;
  }
}

function learnLoad(step: PatchingContext): void {
  const { load } = step.agent.patching;
  if (elapsedMsIfPatchTaskDue(step, 'load', minuteMs) === null) return;
  load.record(step.nowMs, measureHostLoad(step.agent.monitor, step.nowMs));
  load.refresh();
  if (load.history.loads.length > 0 && elapsedMsIfPatchTaskDue(step, 'keep', hourMs) !== null)
    step.log.requests.push({ type: 'keep-model', key: hostLoadHistoryKey, text: JSON.stringify(load.history) });
}

function applyApprovalState(step: PatchingContext): void {
  refreshRolloutApproval(step);
  const rollout = currentRollout(step);
  const approval = rolloutApprovalDecision(step)?.approval;
  if (approval == null || approval.state === 'requested' || isRolloutWindingDown(rollout)) return;
  if (approval.state !== 'approved')
    beginRolloutAbort(step, statement('rollout-not-approved', { why: approval.why ?? '' }));
  else if (rollout.state === 'waiting-approval')
    updateRollout(step, {
      state: hasRolloutBegun(rollout) ? 'running' : 'planned',
      why: rolloutSummary(rollout.hosts),
    });
}

/** Keeps a rollout planned for the package updates that are due, scheduled at the lowest forecast load. */
function planAhead(step: PatchingContext): void {
  const active = activeRollout(step);
  if (active !== null) {
    if (isRolloutWindingDown(active)) return;
    if (hasRolloutBegun(active) || !isRolloutOutdated(step, active)) retime(step, active);
    else replace(step, active);
    return;
  }
  const last = lastRollout(step.agent.knowledge);
  if (step.settings.windows.length === 0 || last?.state === 'stopped') return;
  const draft = draftPatchRollout(step, step.nowMs);
  if (draft === null || (last !== null && wasRefused(step, last, draft))) return;
  const earliestMs = last === null ? step.nowMs : Math.max(step.nowMs, retryNotBeforeMs(step, last, draft));
  step.log.note({ ...draft, ...scheduleRollout(step, draft.hosts, earliestMs) });
  requestRolloutApproval(step);
}

/** Replaces an outdated rollout with a new one that keeps its schedule, and requests approval again. */
function replace(step: PatchingContext, old: Rollout): void {
  const { startedBy, ignoresWindow, startAtMs, timing } = old;
  endRollout(step, 'superseded', statement('rollout-plan-changed'));
  const draft = draftPatchRollout(step, step.nowMs);
  if (draft === null) return;
  step.log.note({ ...draft, startedBy, ignoresWindow, startAtMs, timing });
  requestRolloutApproval(step);
}

/** Whether the due updates differ from the planned ones. Hosts that are currently unreachable are ignored. */
export function isRolloutOutdated(step: PatchingContext, { hosts }: Rollout): boolean {
  const planned = new Map(hosts.map((host) => [host.nodeId, plannedWorkOf(host).join()]));
  const { due } = dueUpdatesByHost(step, false);
  return due.entries().some(([nodeId, updates]) => {
    const host = draftRolloutHost(step, nodeId, updates);
    return (host ? plannedWorkOf(host).join() : undefined) !== planned.get(nodeId);
  });
}

/** Reschedules the start, because the forecast covers only one day and the policy's windows may have changed. */
function retime(step: PatchingContext, { startAtMs, hosts, ignoresWindow }: Rollout): void {
  if (startAtMs === null || startAtMs <= step.nowMs || ignoresWindow) return;
  const isOff =
    !isInPatchWindow(step, startAtMs) || currentRollout(step).timing.code === 'window-start-without-forecast';
  if (!isOff) return;
  const timing = scheduleRollout(step, hosts, isInPatchWindow(step, startAtMs) ? startAtMs : step.nowMs);
  updateRollout(step, timing);
}

/** Whether an approver already rejected or revoked a rollout with all of these updates. */
function wasRefused({ agent }: PatchingContext, last: Rollout, draft: Rollout): boolean {
  const state = agent.knowledge.decisions.get(last.approvalId ?? 'D-0')?.approval?.state;
  return (state === 'rejected' || state === 'revoked') && repeats(last, draft, 'every');
}

/** Updates that the last rollout left unfinished wait for the next window. */
function retryNotBeforeMs(step: PatchingContext, last: Rollout, draft: Rollout): number {
  if (last.state === 'superseded' || !repeats(last, draft, 'some')) return 0;
  const fromMs = Math.max(last.endedAtMs!, last.state === 'aborted' ? (last.startAtMs ?? 0) : 0);
  return Math.max(fromMs + hourMs, isInPatchWindow(step, fromMs) ? patchWindowFrom(step, fromMs)!.toMs : 0);
}

function repeats(last: Rollout, draft: Rollout, how: 'some' | 'every'): boolean {
  const keysOf = ({ hosts }: Rollout) =>
    hosts.flatMap(({ nodeId, updates }) =>
      updates.length === 0 ? nodeId : updates.map((update) => `${nodeId} ${packageVersionKey(update)}`),
    );
  const before = new Set(keysOf(last));
  return keysOf(draft)[how]((key) => before.has(key));
}
