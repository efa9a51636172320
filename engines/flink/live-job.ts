import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import { sum } from '../../model/statistics.ts';
import { type FlinkCluster, type FlinkRunDetails, isBatchJob, readSubtaskCounters, readWatermark } from './api.ts';
import { type FlinkFinding, restartLoopFinding } from './conditions.ts';
import { usesAdaptiveScheduler } from './deployment.ts';
import type { JobFlowTracker } from './flow/job-flow.ts';
import type { FlinkJobFaultDetector } from './job-faults.ts';
import { checkpointTimingOf, defaultWatermarkLagLimitMs, type FlinkJobProgress } from './layout.ts';
import type { LoopRecovery } from './loop-recovery.ts';
import type { RescaleGap } from './rescale-gap.ts';
import type { FlinkRunSummary } from './runs.ts';
import { frequentRestartsFinding, type SchedulingDelay, schedulingFinding } from './scheduling.ts';
import type { FlinkJobSettings } from './settings.ts';

interface MeasureContext {
  readonly cluster: FlinkCluster;
  readonly faults: FlinkJobFaultDetector;
  readonly delay: SchedulingDelay;
  readonly gap: RescaleGap;
  readonly recovery: LoopRecovery;
  readonly flows: JobFlowTracker;
  readonly settings: FlinkJobSettings | undefined;
  readonly readGroups: () => Promise<string[]>;
  readonly nowMs: number;
  readonly signal: AbortSignal;
}

/** Slow metrics must not hold up the poll. */
const metricsTimeoutMs = 4_000;

/** Measures a job that has not ended, and finds its faults. */
export async function measureLiveJob(
  id: string,
  listed: FlinkRunSummary,
  run: FlinkRunDetails,
  context: MeasureContext,
) {
  const { cluster, faults, flows, settings, signal } = context;
  const { jid, state } = listed;
  const lateAfter = settings?.lateAfter;
  const entity = { kind: 'job', id } as const;
  const isRunning = state === 'RUNNING';
  // A batch job processes historical data, so its watermark does not measure lag.
  const isTimed = lateAfter !== undefined && isRunning && !isBatchJob(run);
  const behindMs = isTimed ? run.now - ((await readWatermark(cluster.rest, jid, run, signal)) ?? run.now) : 0;
  const subtasks =
    isRunning && faults.isSampleDue(run) ? await readSubtaskCounters(cluster.rest, jid, run, signal) : undefined;
  const reported = faults.of(entity, listed, run, behindMs, subtasks);
  if (isTimed && behindMs > lateAfter) reported.push({ kind: 'job-behind', entity, forMs: behindMs });
  const isLooping = reported.some(({ kind }) => kind === 'job-looping');
  const api = { rest: cluster.rest, jid, signal: AbortSignal.any([signal, AbortSignal.timeout(metricsTimeoutMs)]) };
  const heapBytes = sum(
    cluster.taskManagers.slice(0, run.parallelism).map(({ hardware }) => hardware?.freeMemory ?? 0),
  );
  const flow = await flows.observe({
    ...context,
    api,
    run,
    isRunning,
    subtasks: isLooping && flows.flow ? undefined : subtasks,
    heapBytes,
  });
  const isSymptom = (one: EngineCondition) =>
    (one.kind === 'job-saturated' && flow.isRescaleInDoubt) ||
    (one.kind === 'checkpoints-fail' && flow.bottleneck !== null && one.detail.includes('expired'));
  const unscheduled = context.delay.confirm(schedulingFinding(state, run, cluster), run.now);
  const unsteady = context.recovery.observe(isLooping, state, run);
  const findings: (FlinkFinding | null)[] = isLooping
    ? [restartLoopFinding(run), ...flow.findings.filter(({ loss }) => loss)]
    : [unscheduled, unsteady ?? frequentRestartsFinding(run), ...flow.findings].filter(() => !isBatchJob(run));
  const progress: FlinkJobProgress = {
    ...checkpointTimingOf(listed, run),
    parallelism: run.parallelism,
    parallelismMin: usesAdaptiveScheduler(run, cluster) ? 1 : run.parallelism,
    busyRatio: faults.busyRatio,
    isLooping,
    behindMs: Math.max(0, behindMs),
    lateAfterMs: lateAfter ?? defaultWatermarkLagLimitMs,
  };
  return {
    ...flow,
    findings: findings.filter((one) => one !== null),
    engineConditions: context.gap.bridge(
      reported.filter((one) => !isSymptom(one)),
      run,
      flow.isMeasuring,
    ),
    progress,
  };
}
