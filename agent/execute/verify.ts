import type { PullRequest } from '../../model/changes/field-source.ts';
import { isReadingPlan, isWrittenPlan } from '../../model/plans/written-steps.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { isSloRecovering } from '../analyze/health/slo-trend.ts';
import {
  type Execution,
  type ExecutionContext,
  type ExecutionTransitionContext,
  enterExecutionPhase,
  planConditionsWithTargets,
  planTargets,
} from './execution.ts';
import { returnsAfterFailure } from './experiment/gates.ts';
import type { Conditions, Ending, Judged, Judgement } from './judge/attempt.ts';
import { conclude, judge, judgeRegression, judgeScaleOut } from './judge/judge.ts';
import { readAttempt } from './judge/read-attempt.ts';
import { readRegression } from './judge/regression.ts';
import { isPredictedEffectMet } from './prediction-checks.ts';
import { finishExecution, recordOutcome } from './record-outcome.ts';
import { withReadTimeMs } from './requests.ts';
import { failExecution, undoTemporaryChanges } from './undo.ts';
import { readEffects } from './verify-effects.ts';
import { readScaleOut, scaleOutWarmUpMs } from './verify-throughput.ts';

/** Interval between verification readings, in ms. */
const pollMs = 3_000;
/** Cloud APIs are rate limited, and a node takes minutes to start. */
const backgroundPollMs = 15_000;

/**
 * Extra verification time, in ms, granted after an agent restart or while a target is making progress. It may extend
 * past the deadline.
 */
const catchUpMs = 15_000;

/**
 * Maximum time that verification waits for a slowly recovering target, in ms. The limit ensures that operators are
 * eventually notified.
 */
const progressWaitMsMax = 30 * 60_000;

/**
 * Starts verification: waits `afterMs`, then measures until all conditions hold or the deadline passes. After a
 * restart, both times still count from the last effect.
 */
export function beginVerification(execution: Execution, nowMs: number): void {
  const { afterMs } = execution.plan.verification;
  const withinMs = Math.max(execution.plan.verification.withinMs, execution.call?.throughput ? scaleOutWarmUpMs : 0);
  const effectAtMs = execution.lastEffectAtMs;
  enterExecutionPhase(execution, 'verifying', Math.max(nowMs, effectAtMs + afterMs));
  const isLate = nowMs > effectAtMs + withinMs;
  execution.verifyUntilMs = isLate ? nowMs + catchUpMs : effectAtMs + Math.max(withinMs, afterMs);
}

/** Records the metrics of the predicted effects before the first action. */
export function recordEffectBaselines(execution: Execution, context: ExecutionContext): void {
  for (const { id, predict } of execution.plan.steps) {
    if (predict === null || execution.measured.has(id)) continue;
    execution.measured.set(id, { before: context.measure(predict)?.value ?? null, after: null, hit: false });
  }
}

/**
 * Evaluates the success conditions once. Facts from before the last effect are ignored, because they show the old
 * state.
 */
export function takeVerificationReading(turn: ExecutionTransitionContext): void {
  const { execution, context } = turn;
  if (context.factsAtMs < execution.lastEffectAtMs || context.pullRequest != null) {
    handleMissedVerificationReading(turn);
    return;
  }
  execution.waitsUntilMs = null;
  // If a started instance was killed again, end as inconclusive at once. Waiting for verification to fail would leave
  // the instance down and count against the playbook.
  const killed = context.killedSince?.(execution.plan) ?? [];
  if (killed.length > 0) {
    finishExecution(turn, 'inconclusive', 'not-needed', statement('killed-while-verifying', { instances: killed }));
    return;
  }
  measureEffects(execution, context);
  const holds = readConditions(execution, context);
  const scaleOut = execution.call?.throughput && readScaleOut(execution, execution.call, context);
  if (scaleOut?.value) execution.readings.set(throughputKey, scaleOut);
  else execution.readings.delete(throughputKey);
  const ending = scaleOut && judgeScaleOut(scaleOut, conditionsOf(turn, holds));
  if (ending) endAttempt(turn, ending);
  else judgeHealth(turn, holds && (scaleOut === undefined || scaleOut?.value === true));
}

function judgeHealth(turn: ExecutionTransitionContext, holds: boolean): void {
  const { execution, context } = turn;
  const attempt = readAttempt(execution, context, holds);
  const { judgement, watch }: Judged =
    attempt === null
      ? { judgement: { result: 'succeeded', why: null }, watch: execution.watch }
      : judge(attempt, execution.watch);
  const { result, why, needsUntilMs = 0 } = judgement;
  execution.watch = watch;
  execution.work = attempt?.work.slis ?? [];
  if (why === null || result === 'inconclusive') execution.readings.delete(healthKey);
  else execution.readings.set(healthKey, { value: result === 'succeeded', why });
  execution.verifyUntilMs = Math.max(execution.verifyUntilMs, needsUntilMs + catchUpMs);
  continueOrConclude(turn, judgement, holds && execution.readings.size > 0);
}

function conditionsOf({ execution, context }: ExecutionTransitionContext, holds: boolean): Conditions {
  return {
    holds,
    met: describeReadings(execution),
    unmet: [...execution.readings.values()].flatMap(({ value, why }) => (value ? [] : why)),
    isDue: context.nowMs >= execution.verifyUntilMs + withReadTimeMs(0, context),
  };
}

/** Carries out what the judge has decided. */
function endAttempt(turn: ExecutionTransitionContext, ending: Ending): void {
  const { execution } = turn;
  const { result, why, verifiedBy, isWorse, hasRecovered } = ending;
  const isTemporary = execution.plan.verification.afterwards === 'undo' && execution.stopWhy === null;
  execution.verifiedBy = verifiedBy;
  if (result === 'failed' && !isWorse && returnsAfterFailure(turn, why)) return;
  if (result === 'succeeded' && isTemporary) undoTemporaryChanges(turn, why);
  // A merged pull request is not undone, because that would need another one.
  else if (result === 'failed' && !execution.wasProposed)
    failExecution(turn, { result, why, ...(isWorse && { isWorse }) });
  else if (hasRecovered) recordOutcome(turn, result, 'not-needed', why);
  else finishExecution(turn, result, 'not-needed', why);
}

/** Ends a proposed (non-playbook) plan that has made the cluster less healthy. */
export function undoProposalIfRegressed(turn: ExecutionTransitionContext): void {
  const { execution, context } = turn;
  const { plan, purpose, phase, applied } = execution;
  if (isReadingPlan(plan)) return;
  if (plan.proposal === undefined || purpose !== 'apply' || (phase !== 'checking' && phase !== 'verifying')) return;
  const now = context.health?.(plan) ?? null;
  // After an agent restart, the first health reading becomes the baseline.
  if (execution.actionsSent === 0 || execution.healthBefore === null) execution.healthBefore = now;
  if (now === null || execution.healthBefore === null || applied.length === 0) return;
  const regression = readRegression(turn, execution.healthBefore, now);
  const { judgement, watch } = judgeRegression(regression, execution.watch, context.nowMs);
  execution.watch = watch;
  if (judgement === null) return;
  // A setting that has done harm is taken back even if a command followed it.
  const isWorse = judgement.result === 'failed' && isWrittenPlan(plan);
  endAttempt(turn, { ...judgement, ...(isWorse && { isWorse }) });
}

/** How long a step is watched before the next one begins, ms. */
const observationMs = 15_000;

/**
 * Pauses between the steps of a proposed (non-playbook) plan, so that harm from one step shows before the next begins.
 * The steps of a written repair work only together, so they do not pause.
 * @returns whether the next step must keep waiting
 */
export function awaitObservationPeriod({ execution, context }: ExecutionTransitionContext): boolean {
  const { plan, purpose, stepIndex, applied, lastEffectAtMs, watch } = execution;
  if (isWrittenPlan(plan)) return false;
  if (plan.proposal === undefined || purpose !== 'apply' || applied.length === 0 || applied.includes(stepIndex))
    return false;
  if (watch.harmedSinceMs === null && context.nowMs >= lastEffectAtMs + observationMs) return false;
  execution.stepBeganAtMs = context.nowMs;
  execution.nextAtMs = Math.max(context.nowMs + 2_000, lastEffectAtMs + observationMs);
  return true;
}

/** Handles a verification reading that could not be taken. */
export function handleMissedVerificationReading(turn: ExecutionTransitionContext): void {
  turn.execution.waitsUntilMs = null;
  // A recovery that could not be watched to its end has not failed.
  if (turn.execution.watch.goodSinceMs !== null) turn.execution.readings.delete(healthKey);
  if (turn.context.pullRequest == null) continueOrConclude(turn, null, false);
}

/** Interval between checks for whether to page about an unmerged pull request, in ms. */
const remindMs = 20_000;

/**
 * Postpones verification until the plan's pull request is merged and deployed, and notifies operators that it needs
 * merging. Ends the plan if the pull request was closed.
 */
export function waitForPullRequestMerge(turn: ExecutionTransitionContext, { url, state }: PullRequest): void {
  const { execution, context, requests } = turn;
  if (state === 'closed') {
    finishExecution(turn, 'error', 'not-needed', statement('not-merged', { url }));
    return;
  }
  execution.wasProposed = true;
  execution.lastEffectAtMs = context.nowMs;
  beginVerification(execution, context.nowMs + pollMs);
  if (state === 'merged' || execution.plan.kind === 'give-back' || context.nowMs < execution.remindAtMs) return;
  execution.remindAtMs = context.nowMs + remindMs;
  const { decisionId, incidentId, playbook, summary: title } = execution.plan;
  const reason = { rule: playbook, code: 'PLAN_AWAITS_MERGE' } as const;
  const text = [statement('merge-it', { url })];
  requests.push({ type: 'notify', note: { severity: 3, title, text, incidentId, decisionId, reason } });
}

/** Prefix of the readings that follow from a plan's effects. No expression or signal id starts with it. */
const effectKey = '#effect ';
const throughputKey = `${effectKey}throughput`;
const healthKey = `${effectKey}health`;

/** Whether every condition for success was measured in this reading and holds. */
function readConditions({ plan, readings, moves }: Execution, context: ExecutionContext): boolean {
  const effects = context.inventory ? readEffects({ plan, moves }, context.inventory) : [];
  for (const [index, reading] of effects.entries()) readings.set(`${effectKey}${index}`, reading);
  let holds = effects.every(({ value }) => value);
  for (const [expression, target] of planConditionsWithTargets(plan, 'expect')) {
    const { value, why } = context.evaluate(expression, target);
    if (value !== null) {
      const found = { value, why: statement('about', { what: target.id, why }) };
      readings.set(`${expression} ${target.kind}/${target.id}`, found);
    }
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
      (known?.hit ?? false) ||
      (isPredictedEffectMet(predict, now.value) && now.atMs <= lastEffectAtMs + predict.withinMs);
    measured.set(id, { before: known?.before ?? null, after: now, hit });
  }
}

/** Ends the plan, or schedules the next reading. */
function continueOrConclude(turn: ExecutionTransitionContext, judgement: Judgement | null, holds: boolean): void {
  const { execution, context } = turn;
  const mayExtend = context.nowMs - execution.lastEffectAtMs < progressWaitMsMax;
  if (mayExtend && (planTargets(execution.plan).some(context.isCatchingUp) || isDrainingBacklog(turn)))
    execution.verifyUntilMs = Math.max(execution.verifyUntilMs, context.nowMs + catchUpMs);
  const ending = conclude(execution.plan, judgement, conditionsOf(turn, holds));
  const waitMs = execution.plan.verification.background ? backgroundPollMs : pollMs;
  if (ending !== null) endAttempt(turn, ending);
  else execution.nextAtMs = Math.min(context.nowMs + waitMs, execution.verifyUntilMs + withReadTimeMs(0, context));
}

/**
 * True if the running plan is a proposed (non-playbook) one and a violated SLO is improving. Verification then waits
 * longer, because a backlog can take a long time to drain after a good fix.
 */
function isDrainingBacklog({ execution, context }: ExecutionTransitionContext): boolean {
  if (execution.plan.proposal === undefined) return false;
  return (
    context
      .health?.(execution.plan)
      ?.slos.values()
      .some((trend) => trend.level > 1 && isSloRecovering(trend)) ?? false
  );
}

function describeReadings({ plan, readings }: Execution): Statement {
  const effects = [...readings.keys()].filter((key) => key.startsWith(effectKey));
  const wanted = effects.length + planConditionsWithTargets(plan, 'expect').length;
  const found = [...readings].filter(([, { value }]) => value).map(([, { why }]) => why);
  return statement('conditions-met', { met: found.length, wanted, found });
}
