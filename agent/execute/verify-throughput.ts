import type { Action } from '../../model/action.ts';
import type { ActionSpec } from '../../model/actions.ts';
import { clearThroughputGainRatio, type Throughput } from '../../model/capacity/throughput.ts';
import type { Plan } from '../../model/plan.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { secondMs } from '../../model/time.ts';
import { compareWork } from '../analyze/slis/compare-work.ts';
import { readSli } from '../analyze/slis/read-sli.ts';
import { capacitySetBy } from '../monitor/throughput.ts';
import type { Execution, ExecutionContext } from './execution.ts';
import { workScopeOf } from './experiment/readings.ts';

/* A scale-out against a backlog must raise throughput or shrink the backlog, whatever its playbook expects. */

/** Time for new capacity to warm up and for a rebalance to end. */
export const scaleOutWarmUpMs = 150_000;
/** How long capacity that came late is measured at least. */
const measuredMsMin = 60_000;

/** The throughput that `spec` has to improve on; null if the plan is no scale-out against a backlog. */
export function throughputBaselineOf(plan: Plan, spec: ActionSpec, context: ExecutionContext): Throughput | null {
  const { kind, cause, steps } = plan;
  const isRemedy = kind === 'remediation' || kind === 'proposal';
  // Replicas that replace lost ones, or that relieve one hot partition, need not raise the total.
  const isForLoad = ['queue', 'job', 'workload'].includes(cause.entity.kind) && cause.kind !== 'hot-key';
  if (!isRemedy || !isForLoad || steps.length > 1) return null;
  const { undo } = steps[0]!;
  // Under an autoscaler the undo restores its floor, which may be below the current count.
  const autoscaled = context.inventory?.workloads.find(({ id, autoscaler }) => autoscaler && id === spec.target.id);
  const restored = undo && capacitySetBy(undo);
  const from = restored && (autoscaled?.desired ?? restored);
  if (!from || capacitySetBy(spec)! <= from) return null;
  const before = context.throughput?.({ target: spec.target });
  return before?.capacity === from && !before.keepsUp ? before : null;
}

export interface ScaleOutReading {
  readonly value: boolean;
  readonly why: Statement;
  /** All of the new capacity runs, and has had the time to show its effect. */
  readonly isFinal: boolean;
}

/** Whether the scale-out has helped; null while that is not measured. */
export function readScaleOut(execution: Execution, action: Action, context: ExecutionContext): ScaleOutReading | null {
  const { target } = action.spec;
  const before = action.throughput!;
  const after = context.throughput?.({ target, sinceMs: execution.lastEffectAtMs, stepId: before.step?.id });
  if (!after || after.capacity <= before.capacity) {
    execution.scaledOutAtMs = null;
    return null;
  }
  const isComplete = after.capacity >= capacitySetBy(action.spec)!;
  execution.scaledOutAtMs = isComplete ? (execution.scaledOutAtMs ?? context.nowMs) : null;
  // Partitions seldom divide evenly, so a quarter of the proportional gain is enough.
  const gainMin = clearThroughputGainRatio * Math.min(1, after.capacity / before.capacity - 1);
  const { beforePerS, afterPerS, isWorse } = countedPaceOf(execution, target.id, context) ?? {
    beforePerS: before.perS,
    afterPerS: after.perS,
    isWorse: false,
  };
  const value = !isWorse && (after.keepsUp || afterPerS > beforePerS * (1 + gainMin));
  const why = statement(value ? 'scale-out-helped' : 'scale-out-did-not-help', {
    what: before.step === undefined ? target.id : `${target.id} (${before.step.name})`,
    from: before.capacity,
    to: after.capacity,
    beforePerS,
    afterPerS,
  });
  const finalAtMs = Math.max(
    execution.lastEffectAtMs + scaleOutWarmUpMs,
    (execution.scaledOutAtMs ?? Number.POSITIVE_INFINITY) + measuredMsMin,
  );
  return { value, why, isFinal: context.nowMs >= finalAtMs };
}

/**
 * The good jobs per second of a workload, before a plan and since. A queue also drains when its jobs fail, so its rate stands
 * in only where nothing counts them. That is so for every streaming job.
 */
function countedPaceOf({ goal, lastEffectAtMs }: Execution, workloadId: string, context: ExecutionContext) {
  const scope = workScopeOf(context);
  const before = goal?.workBefore.find(
    ({ sli, work }) =>
      sli.workloadId === workloadId && sli.unit === 'jobs' && sli.isTrusted && sli.source !== 'rate' && work,
  );
  const after = scope && before && readSli(scope, before.sli, { sinceMs: lastEffectAtMs });
  if (!after?.work || !before) return null;
  return {
    beforePerS: secondMs * before.goodPerMs,
    afterPerS: secondMs * (after.goodPerMs ?? 0),
    isWorse: compareWork(before.work, after.work) === 'worse',
  };
}
