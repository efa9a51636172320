import type { PredictionCheck } from '../../model/outcome.ts';
import type { Interval80, PlanStep, PredictedEffect, RehearsedLoss } from '../../model/plan.ts';
import { statement } from '../../model/statement.ts';
import { wellKnownMetrics } from '../../model/telemetry/metrics.ts';
import { twinResolutionMs } from '../guard/rehearsed.ts';
import type { Execution, ExecutionContext } from './execution.ts';

export function isPredictedEffectMet({ becomes, value }: PredictedEffect, measured: number): boolean {
  return becomes === 'below' ? measured < value : measured > value;
}

/**
 * Compares each of the plan's predictions with what was measured. `hit` is null for a prediction that is not yet due.
 */
export function checkPlanPredictions(execution: Execution, context: ExecutionContext): readonly PredictionCheck[] {
  const effects = execution.plan.steps.flatMap((step) => {
    const { predict } = step;
    return predict === null ? [] : [checkStepPrediction(execution, step, predict, context.nowMs)];
  });
  return [...effects, ...checkSloLossPrediction(execution, context)];
}

function checkStepPrediction(
  execution: Execution,
  step: PlanStep,
  predict: PredictedEffect,
  nowMs: number,
): PredictionCheck {
  const { entity, withinMs, ...expected } = predict;
  const unit = Object.entries(wellKnownMetrics).find(([name]) => name === predict.metric)?.[1].unit ?? '{}';
  const said = statement('effect-expected', { ...expected, entity: entity.id, unit, withinMs });
  const measured = execution.measured.get(step.id);
  const before = measured?.before ?? null;
  const after = measured?.after ?? null;
  if (after === null) {
    const was = before === null ? statement('not-measured') : statement('not-measured-since', { before, unit });
    return { said, was, hit: null };
  }
  const afterMs = after.atMs - execution.lastEffectAtMs;
  const was = statement('effect-measured', { value: after.value, unit, afterMs, before });
  if (measured?.hit === true) return { said, was, hit: true };
  const isDue = nowMs >= execution.lastEffectAtMs + withinMs;
  return isDue
    ? { said, was, hit: false }
    : { said, was: statement('too-early-to-tell', { measured: was }), hit: null };
}

/**
 * If a plan starts more than this many ms after its rehearsal, the rehearsal's prediction is not scored, because it
 * assumed an immediate start.
 */
const rehearsalValidMs = 60_000;

/** Compares the SLO loss that the twin predicted up to now (80 % interval) with the measured loss. */
function checkSloLossPrediction(
  { plan, beganAtMs, actionsSent }: Execution,
  { sloLost }: ExecutionContext,
): readonly PredictionCheck[] {
  if (plan.rehearsal.status !== 'rehearsed' || plan.rehearsal.service !== undefined || actionsSent === 0) return [];
  if (sloLost === null) return [{ said: statement('slo-loss-rehearsed'), was: statement('not-measured'), hit: null }];
  const { lostMs, overMs } = sloLost;
  const [lowMs, , highMs] = rehearsedLossAt(plan.rehearsal.checkpoints, overMs);
  const said = statement('slo-loss-expected', { lowMs, highMs, probability: 0.8 });
  const lateMs = beganAtMs - plan.atMs;
  if (lateMs > rehearsalValidMs) return [{ said, was: statement('began-after-rehearsal', { lateMs }), hit: null }];
  // Widen the predicted range by the twin's time resolution, because the twin cannot predict more precisely than that.
  const hit = lostMs >= lowMs - twinResolutionMs && lostMs <= highMs + twinResolutionMs;
  return [{ said, was: statement('slo-loss', { lostMs }), hit }];
}

/** The SLO loss that the rehearsal predicted for `afterMs` into the plan, interpolated linearly between checkpoints. */
function rehearsedLossAt(checkpoints: readonly RehearsedLoss[], afterMs: number): Interval80 {
  const next = checkpoints.findIndex((checkpoint) => checkpoint.afterMs >= afterMs);
  const to = checkpoints.at(next);
  if (next === -1 || to === undefined) return to?.withPlan ?? [0, 0, 0];
  const from = checkpoints[next - 1] ?? { afterMs: 0, withPlan: [0, 0, 0] as const };
  const share = (afterMs - from.afterMs) / (to.afterMs - from.afterMs);
  const at = (i: 0 | 1 | 2) => from.withPlan[i] + share * (to.withPlan[i] - from.withPlan[i]);
  return [at(0), at(1), at(2)];
}
