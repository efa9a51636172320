import type { Plan } from '../../model/plan.ts';
import { type Rollout, versionKey } from '../../model/rollout.ts';
import { stated } from '../../model/statement.ts';
import { lastRollout } from '../knowledge/rollouts.ts';
import type { StepLog } from '../step-log.ts';
import { askForRollout, followQuestion, questionOf } from './approval.ts';
import { beginAbort, endRollout, windDown } from './end.ts';
import { followPatch } from './follow-decision.ts';
import { loadKey, measureLoad } from './load.ts';
import { beginNextHost } from './next-host.ts';
import { rollBack } from './roll-back.ts';
import { changesOf, draftRollout, dueByHost, summaryOf } from './select.ts';
import { watchPatched } from './soak.ts';
import {
  activeRollout,
  hasBegun,
  isWindingDown,
  type PatchScope,
  type PatchStep,
  patchStep,
  rolloutOf,
  updateRollout,
  whenDue,
} from './state.ts';
import { isInWindow, timingOf, windowFrom } from './timing.ts';

const [secondMs, minuteMs, hourMs] = [1_000, 60_000, 3_600_000];
/** A longer gap between two steps is not counted as observed, ms. */
const observedGapMs = minuteMs;

/**
 * Plans, starts and follows patch rollouts (docs/patching.md). All progress is in the journal and every next step is derived from
 * it and from fresh facts, so a restart goes on where the last process stopped.
 * @returns the recorded plans that are to be judged and executed now, one by one
 */
export function* runRollout(agent: PatchScope, log: StepLog, nowMs: number): Generator<Plan> {
  const isConfigured = agent.guard.policy.patching !== undefined;
  if (!isConfigured && lastRollout(agent.knowledge)?.endedAtMs !== null) return;
  // Until what was in flight has been taken up, a host would seem to have no decision.
  const step = agent.executions.resumed ? patchStep(agent, log, nowMs) : null;
  const elapsedMs = step && whenDue(step, 'follow', secondMs);
  if (step === null || elapsedMs === null) return;
  if (isConfigured) learnLoad(step);
  if (isConfigured && whenDue(step, 'plan', 10 * secondMs) !== null) planAhead(step);
  if (activeRollout(step) === null) return;
  if (!isConfigured && !isWindingDown(rolloutOf(step))) beginAbort(step, stated('patching-not-configured'));
  followApproval(step);
  for (const host of rolloutOf(step).hosts) if (host.state === 'patching') followPatch(step, host);
  watchPatched(step, elapsedMs > observedGapMs ? 0 : elapsedMs);
  for (const host of rolloutOf(step).hosts) {
    const plan = host.state === 'rolling-back' ? rollBack(step, host) : null;
    if (plan !== null) yield plan;
  }
  const rollout = rolloutOf(step);
  if (isWindingDown(rollout)) windDown(step);
  else if (rollout.state !== 'waiting-approval') {
    const plan = beginNextHost(step);
    if (plan !== null) yield plan;
  }
}

function learnLoad(step: PatchStep): void {
  const { load } = step.agent.patching;
  if (whenDue(step, 'load', minuteMs) === null) return;
  load.take(step.nowMs, measureLoad(step.agent.monitor, step.nowMs));
  load.renew();
  if (load.history.loads.length > 0 && whenDue(step, 'keep', hourMs) !== null)
    step.log.requests.push({ type: 'keep-model', key: loadKey, text: JSON.stringify(load.history) });
}

function followApproval(step: PatchStep): void {
  followQuestion(step);
  const rollout = rolloutOf(step);
  const approval = questionOf(step)?.approval;
  if (approval == null || approval.state === 'requested' || isWindingDown(rollout)) return;
  if (approval.state !== 'approved') beginAbort(step, stated('rollout-not-approved', { why: approval.why ?? '' }));
  else if (rollout.state === 'waiting-approval')
    updateRollout(step, { state: hasBegun(rollout) ? 'running' : 'planned', why: summaryOf(rollout.hosts) });
}

/** Keeps a plan for what is due, and its start at the quietest time. */
function planAhead(step: PatchStep): void {
  const active = activeRollout(step);
  if (active !== null) {
    if (isWindingDown(active)) return;
    if (hasBegun(active) || !isOutdated(step, active)) retime(step, active);
    else replace(step, active);
    return;
  }
  const last = lastRollout(step.agent.knowledge);
  if (step.settings.windows.length === 0 || last?.state === 'stopped') return;
  const draft = draftRollout(step, step.nowMs);
  if (draft === null || (last !== null && wasRefused(step, last, draft))) return;
  const earliestMs = last === null ? step.nowMs : Math.max(step.nowMs, restsUntilMs(step, last, draft));
  step.log.note({ ...draft, ...timingOf(step, draft.hosts, earliestMs) });
  askForRollout(step);
}

/** The new plan keeps the place of the old one, and asks again. */
function replace(step: PatchStep, old: Rollout): void {
  const { startedBy, ignoresWindow, startAtMs, timing } = old;
  endRollout(step, 'superseded', stated('rollout-plan-changed'));
  const draft = draftRollout(step, step.nowMs);
  if (draft === null) return;
  step.log.note({ ...draft, startedBy, ignoresWindow, startAtMs, timing });
  askForRollout(step);
}

/** A host that cannot be reached just now changes no plan. */
export function isOutdated(step: PatchStep, { hosts }: Rollout): boolean {
  const planned = new Map(hosts.map(({ nodeId, updates }) => [nodeId, changesOf(updates).join()]));
  const { due } = dueByHost(step, false);
  return due.entries().some(([nodeId, updates]) => changesOf(updates).join() !== (planned.get(nodeId) ?? ''));
}

/** The forecast reaches a day ahead, and the policy's windows may have changed. */
function retime(step: PatchStep, { startAtMs, hosts, ignoresWindow }: Rollout): void {
  if (startAtMs === null || startAtMs <= step.nowMs || ignoresWindow) return;
  const isOff = !isInWindow(step, startAtMs) || rolloutOf(step).timing.code === 'window-start-without-forecast';
  if (!isOff) return;
  const timing = timingOf(step, hosts, isInWindow(step, startAtMs) ? startAtMs : step.nowMs);
  updateRollout(step, timing);
}

/** A plan that an approver refused is not put again. */
function wasRefused({ agent }: PatchStep, last: Rollout, draft: Rollout): boolean {
  const state = agent.knowledge.decisions.get(last.approvalId ?? 'D-0')?.approval?.state;
  return (state === 'rejected' || state === 'revoked') && repeats(last, draft, 'every');
}

/** What the last rollout left undone waits for the next window. */
function restsUntilMs(step: PatchStep, last: Rollout, draft: Rollout): number {
  if (last.state === 'superseded' || !repeats(last, draft, 'some')) return 0;
  const fromMs = Math.max(last.endedAtMs!, last.state === 'aborted' ? (last.startAtMs ?? 0) : 0);
  return Math.max(fromMs + hourMs, isInWindow(step, fromMs) ? windowFrom(step, fromMs)!.toMs : 0);
}

function repeats(last: Rollout, draft: Rollout, how: 'some' | 'every'): boolean {
  const keysOf = ({ hosts }: Rollout) =>
    hosts.flatMap(({ nodeId, updates }) => updates.map((update) => `${nodeId} ${versionKey(update)}`));
  const before = new Set(keysOf(last));
  return keysOf(draft)[how]((key) => before.has(key));
}
