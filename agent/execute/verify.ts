import type { PullRequest } from '../../model/changes/field-source.ts';
import { isPageOnlyPlan, isPreparationStep } from '../../model/plan.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { isSloRecovering } from '../analyze/health/slo-trend.ts';
import {
  type Execution,
  type ExecutionContext,
  type ExecutionTransitionContext,
  enterExecutionPhase,
  planConditionsWithTargets,
  planTargets,
  reasonWithDetail,
} from './execution.ts';
import { type Judgement, judgeTrial } from './judge-trial.ts';
import { isPredictedEffectMet } from './prediction-checks.ts';
import { finishExecution } from './record-outcome.ts';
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
  const helped = checkScaleOut(turn, holds);
  if (helped === 'ended') return;
  const judgement = judgeTrial(execution, context, holds && helped);
  const { result, why, isFinal, needsUntilMs = 0 } = judgement;
  if (why === null || result === 'inconclusive') execution.readings.delete(healthKey);
  else execution.readings.set(healthKey, { value: result === 'succeeded', why });
  execution.verifyUntilMs = Math.max(execution.verifyUntilMs, needsUntilMs + catchUpMs);
  if (holds && helped && result === 'succeeded' && execution.readings.size > 0) {
    const found = describeReadings(execution);
    const isTemporary = execution.plan.verification.afterwards === 'undo' && execution.stopWhy === null;
    if (isTemporary) undoTemporaryChanges(turn, found);
    else finishExecution(turn, 'succeeded', 'not-needed', found);
  } else if (!isFinal || why === null) continueOrConclude(turn, judgement);
  else if (result === 'failed') failVerification(turn, why);
  else finishExecution(turn, 'inconclusive', 'not-needed', why);
}

/**
 * Whether the plan's scale-out, if it has one, is measured to help. One that does not is undone without waiting for the
 * deadline. One that helps is kept even if it was not enough to meet the plan's conditions.
 */
function checkScaleOut(turn: ExecutionTransitionContext, holds: boolean): boolean | 'ended' {
  const { execution, context } = turn;
  if (execution.call?.throughput === undefined) return true;
  const reading = readScaleOut(execution, execution.call, context);
  if (reading?.value) execution.readings.set(throughputKey, reading);
  else execution.readings.delete(throughputKey);
  if (reading === null) return false;
  const { value, why, isFinal } = reading;
  const isDue = context.nowMs >= execution.verifyUntilMs + withReadTimeMs(0, context);
  if (value && (holds || !isDue || !isFinal)) return true;
  if (!isFinal && !isDue) return false;
  if (value) finishExecution(turn, 'inconclusive', 'not-needed', describeReadings(execution));
  else if (execution.wasProposed) finishExecution(turn, 'failed', 'not-needed', why);
  else failExecution(turn, { result: 'failed', why });
  return 'ended';
}

/** A merged pull request is not undone, because that would need another one. */
function failVerification(turn: ExecutionTransitionContext, detail: Statement): void {
  const why = reasonWithDetail('VERIFY_NOT_MET', detail);
  if (turn.execution.wasProposed) finishExecution(turn, 'failed', 'not-needed', why);
  else failExecution(turn, { result: 'failed', why });
}

/** Handles a verification reading that could not be taken. */
export function handleMissedVerificationReading(turn: ExecutionTransitionContext): void {
  turn.execution.waitsUntilMs = null;
  // A recovery that could not be watched to its end has not failed.
  if (turn.execution.watch.goodSinceMs !== null) turn.execution.readings.delete(healthKey);
  if (turn.context.pullRequest == null) continueOrConclude(turn);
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

/**
 * Schedules the next verification reading, or ends the plan if the deadline has passed. If a condition was measured and
 * not met, the plan fails and is undone. If a condition could not be measured, the plan is inconclusive and an operator
 * is notified.
 */
function continueOrConclude(turn: ExecutionTransitionContext, judgement?: Judgement): void {
  const { execution, context } = turn;
  const mayExtend = context.nowMs - execution.lastEffectAtMs < progressWaitMsMax;
  if (mayExtend && (planTargets(execution.plan).some(context.isCatchingUp) || isDrainingBacklog(turn)))
    execution.verifyUntilMs = Math.max(execution.verifyUntilMs, context.nowMs + catchUpMs);
  const untilMs = execution.verifyUntilMs + withReadTimeMs(0, context);
  if (context.nowMs < untilMs) {
    const waitMs = execution.plan.verification.background ? backgroundPollMs : pollMs;
    execution.nextAtMs = Math.min(context.nowMs + waitMs, untilMs);
    return;
  }
  const unmet = [...execution.readings].filter(([, reading]) => !reading.value);
  if (unmet.length > 0 && !judgement?.excuses) {
    const all = unmet.map(([, { why }]) => why);
    failVerification(turn, statement('each', { all }));
    return;
  }
  // A page-only plan succeeds once the page is accepted, since it changes nothing in the cluster.
  if (isPageOnlyPlan({ steps: execution.plan.steps.filter((step) => !isPreparationStep(step)) })) {
    finishExecution(turn, 'succeeded', 'not-needed', statement('call-taken'));
    return;
  }
  const why = judgement?.result === 'inconclusive' ? judgement.why : null;
  finishExecution(
    turn,
    'inconclusive',
    'not-needed',
    why ?? reasonWithDetail('VERIFY_NO_DATA', describeReadings(execution)),
  );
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
