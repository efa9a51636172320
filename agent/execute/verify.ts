import type { PullRequest } from '../../model/inventory.ts';
import { isPage, isPreparation } from '../../model/plan.ts';
import { type Statement, stated } from '../../model/statement.ts';
import { isRecovering } from '../plan/generic/slo-trend.ts';
import { effectMet } from './claims.ts';
import {
  conditionsOf,
  type Execution,
  type ExecutionContext,
  enter,
  explain,
  type Turn,
  targetsOf,
} from './execution.ts';
import { finish } from './finish.ts';
import { fail, takeBack } from './undo.ts';

/** Pause between two readings, ms. */
const pollMs = 3_000;

/** Time that is given after a restart of the agent or a sign of progress, even when the verification's own is over, ms. */
const catchUpMs = 15_000;

/** Progress is waited for this long at most: then people should know, ms. */
const patienceMs = 30 * 60_000;

/**
 * Waits for the healthy delay and then measures until everything holds or the time is over. After a restart the
 * times still count from the last effect.
 */
export function beginVerification(execution: Execution, nowMs: number): void {
  const { afterMs, withinMs } = execution.plan.verification;
  const effectAtMs = execution.lastEffectAtMs;
  enter(execution, 'verifying', Math.max(nowMs, effectAtMs + afterMs));
  const isLate = nowMs > effectAtMs + withinMs;
  execution.verifyUntilMs = isLate ? nowMs + catchUpMs : effectAtMs + Math.max(withinMs, afterMs);
}

/** What the predicted effects speak of, before anything was touched. */
export function noteBaseline(execution: Execution, context: ExecutionContext): void {
  for (const { id, predict } of execution.plan.steps) {
    if (predict === null || execution.measured.has(id)) continue;
    execution.measured.set(id, { before: context.measure(predict)?.value ?? null, after: null, hit: false });
  }
}

/** One reading on facts read after the last effect. Older facts would show the cluster as it was. */
export function takeReading(turn: Turn): void {
  const { execution, context } = turn;
  if (context.factsAtMs < execution.lastEffectAtMs || context.pullRequest != null) {
    missReading(turn);
    return;
  }
  execution.waitsUntilMs = null;
  // A new kill is a new fault: waiting for the verification to fail would keep the instance down and blame the remediation.
  const killed = context.killedSince?.(execution.plan) ?? [];
  if (killed.length > 0) {
    finish(turn, 'inconclusive', 'not-needed', stated('killed-while-verifying', { instances: killed }));
    return;
  }
  measureEffects(execution, context);
  const holds = readConditions(execution, context);
  if (holds && execution.readings.size > 0) {
    const found = describeReadings(execution);
    const isForNow = execution.plan.verification.afterwards === 'undo' && execution.stopWhy === null;
    if (isForNow) takeBack(turn, found);
    else finish(turn, 'succeeded', 'not-needed', found);
    return;
  }
  goOnOrConclude(turn);
}

/** A reading that could not be made. */
export function missReading(turn: Turn): void {
  turn.execution.waitsUntilMs = null;
  if (turn.context.pullRequest == null) goOnOrConclude(turn);
}

/** Pause before it is asked again whether somebody is to be called about a pull request, ms. */
const remindMs = 20_000;

/** Nothing has changed yet: the time of the verification begins anew, and people are called, each rung once. */
export function awaitMerge(turn: Turn, { url, state }: PullRequest): void {
  const { execution, context, requests } = turn;
  if (state === 'closed') {
    finish(turn, 'error', 'not-needed', stated('not-merged', { url }));
    return;
  }
  execution.wasProposed = true;
  execution.lastEffectAtMs = context.nowMs;
  beginVerification(execution, context.nowMs + pollMs);
  if (state === 'merged' || context.nowMs < execution.remindAtMs) return;
  execution.remindAtMs = context.nowMs + remindMs;
  const { decisionId, incidentId, playbook, summary: title } = execution.plan;
  const reason = { rule: playbook, code: 'PLAN_AWAITS_MERGE' } as const;
  const text = [stated('merge-it', { url })];
  requests.push({ type: 'notify', note: { severity: 3, title, text, incidentId, decisionId, reason } });
}

/** Whether every condition for success was measured in this reading and holds. */
function readConditions({ plan, readings }: Execution, context: ExecutionContext): boolean {
  let holds = true;
  for (const [expression, target] of conditionsOf(plan, 'expect')) {
    const { value, why } = context.evaluate(expression, target);
    if (value !== null) {
      const found = { value, why: stated('about', { what: target.id, why }) };
      readings.set(`${expression} ${target.kind}/${target.id}`, found);
    }
    holds &&= value === true;
  }
  for (const id of plan.verification.clears ?? []) {
    const value = context.hasCleared?.(plan, id) ?? null;
    if (value === null) readings.delete(id);
    else readings.set(id, { value, why: stated(value ? 'signal-cleared' : 'signal-still-raised', { id }) });
    holds &&= value === true;
  }
  return holds;
}

function measureEffects({ plan, measured, lastEffectAtMs }: Execution, context: ExecutionContext): void {
  for (const { id, predict } of plan.steps) {
    const known = measured.get(id);
    const now = predict === null ? null : context.measure(predict);
    if (predict === null || now === null || now.atMs < lastEffectAtMs) continue;
    const hit =
      (known?.hit ?? false) || (effectMet(predict, now.value) && now.atMs <= lastEffectAtMs + predict.withinMs);
    measured.set(id, { before: known?.before ?? null, after: now, hit });
  }
}

/**
 * Measured and not met is failed, and is undone. Whatever was not measured makes it inconclusive: the plan is left
 * as it is and a person is asked. Nothing is believed by default.
 */
function goOnOrConclude(turn: Turn): void {
  const { execution, context } = turn;
  const hasPatience = context.nowMs - execution.lastEffectAtMs < patienceMs;
  if (hasPatience && (targetsOf(execution.plan).some(context.isCatchingUp) || isWorkingOff(turn)))
    execution.verifyUntilMs = Math.max(execution.verifyUntilMs, context.nowMs + catchUpMs);
  if (context.nowMs < execution.verifyUntilMs) {
    execution.nextAtMs = Math.min(context.nowMs + pollMs, execution.verifyUntilMs);
    return;
  }
  const unmet = [...execution.readings].filter(([, reading]) => !reading.value);
  if (unmet.length > 0) {
    const all = unmet.map(([, { why }]) => why);
    const why = explain('VERIFY_NOT_MET', stated('each', { all }));
    if (execution.wasProposed) finish(turn, 'failed', 'not-needed', why);
    else fail(turn, { result: 'failed', why });
    return;
  }
  // A call that was taken has done all that it can; nothing in the cluster was to change.
  if (isPage({ steps: execution.plan.steps.filter((step) => !isPreparation(step)) })) {
    finish(turn, 'succeeded', 'not-needed', stated('call-taken'));
    return;
  }
  finish(turn, 'inconclusive', 'not-needed', explain('VERIFY_NO_DATA', describeReadings(execution)));
}

/** A backlog keeps its signals raised long after a good proposal: undoing it would end the recovery. */
function isWorkingOff({ execution, context }: Turn): boolean {
  if (execution.plan.proposal === undefined) return false;
  return (
    context
      .health?.()
      ?.slos.values()
      .some((trend) => trend.level > 1 && isRecovering(trend)) ?? false
  );
}

function describeReadings({ plan, readings }: Execution): Statement {
  const wanted = conditionsOf(plan, 'expect').length + (plan.verification.clears?.length ?? 0);
  const found = [...readings].filter(([, { value }]) => value).map(([, { why }]) => why);
  return stated('conditions-met', { met: found.length, wanted, found });
}
