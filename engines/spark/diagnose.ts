import type { Job } from '../../model/cluster/job.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import { phrase } from '../../model/messages/language.ts';
import { type Statement, templated } from '../../model/statement.ts';
import { sanitizeErrorLine } from '../shared/error-text.ts';
import type { SparkConditionId } from './condition-types.ts';
import {
  type ExecutorLoss,
  executorLossesOf,
  findFatalSparkStage,
  isShuffleFetchFailure,
  type SparkFailure,
  sparkFailureOf,
} from './failures.ts';
import { explainSparkFault } from './fault-hints.ts';
import type { InspectedSparkRun } from './inspector.ts';
import { sparkResumePointOf } from './resume-point.ts';
import {
  hasJobEnded,
  parseSparkMemoryMiB,
  type SparkRun,
  type SparkStage,
  type SparkTelemetry,
  type StreamingQuery,
} from './run.ts';
import type { SparkSettings } from './settings.ts';
import { currentStreamingQueries } from './streaming-queries.ts';

type Limits = Pick<SparkSettings, 'stalledAfter' | 'behindAfter' | 'skewedAfter' | 'spillAbove'>;
type Cause = Omit<Condition, 'type' | 'entity' | 'explains' | 'object'> & { readonly type: SparkConditionId };

/** For a running application, only executor losses and stages within this window are diagnosed. */
const recentMs = 30 * 60_000;
/** Lost executors or failed stages needed for a report; Spark recovers from fewer without visible impact. */
const repeatsMin = 3;
const skewFactor = 5;
const behindBatchesMin = 3;
const queriesMax = 5;

const advisory = { severity: 4, advisory: true } as const;
const seconds = (ms: number): number => Math.round(ms / 100) / 10;
const mebibytes = (bytes: number): number => Math.ceil(bytes / 2 ** 20);

export const sparkErrorExcerpt = (text: string): string => sanitizeErrorLine(text, 440);

/** Diagnoses one Spark run. Returns its job for the inventory and the conditions found. */
export function diagnoseSparkRun(
  inspected: InspectedSparkRun,
  limits: Limits,
  nowMs: number,
): { job: Job; conditions: Condition[] } {
  const { telemetry, exception } = inspected;
  const run = { ...inspected.run, job: withOutcome(inspected) };
  const { job, object, aliases = [] } = run;
  const atMs = inspected.archived?.endedAtMs ?? run.endedAtMs ?? nowMs;
  const failure = job.state === 'failed' ? sparkFailureOf(run, telemetry, exception, atMs) : null;
  const isOver = hasJobEnded(job) || run.endedAtMs !== null;
  const stages = telemetry.stages.filter(({ endedAtMs }) => isOver || nowMs - (endedAtMs ?? nowMs) < recentMs);
  const queries = isOver ? [] : currentStreamingQueries(telemetry.queries);
  const faults = failure
    ? [failureCause(run, telemetry, failure)].filter((one) => one !== null)
    : queries.flatMap((one) => queryCause(one, limits, nowMs) ?? []).slice(0, queriesMax);
  const silence = isOver ? null : silenceCause(run, telemetry, limits, nowMs);
  if (silence && faults.length === 0) faults.push(silence);
  const survived = failure ? null : recurringCause(run, telemetry, atMs);
  const hints = [survived, skewCause(stages, limits), spillCause(stages, telemetry, limits)].filter(
    (one) => one !== null,
  );
  // If there is a real fault, add the advisory hints (such as skew or spill) to its evidence. Reported separately, a
  // hint could be taken for the incident's main cause and prevent a page.
  const causes =
    failure || faults.length > 0
      ? faults.map((one) => ({ ...one, evidence: [...one.evidence, ...hints.map(({ summary }) => summary)] }))
      : hints;
  const conditions = (job.state === 'stopped' ? [] : causes).map((cause): Condition => {
    const explains = failure ? aliases : [];
    return { ...cause, key: `${job.id}/${cause.key}`, entity: { kind: 'job', id: job.id }, explains, object };
  });
  const resumesFrom = job.state === 'failed' && sparkResumePointOf(inspected);
  return {
    job: { ...(failure ? withFailure(job, failure, inspected) : job), ...(resumesFrom && { resumesFrom }) },
    conditions,
  };
}

/**
 * Derives the job's outcome from the event log if no cluster manager reports it. A failed last stage also counts,
 * because Spark records exit code 0 for many failures.
 */
function withOutcome({ run: { job, endedAtMs }, telemetry, archived }: InspectedSparkRun): Job {
  // In client mode, YARN does not see the driver's exit. Its owner may take the run for done, so it is not resubmitted.
  if (job.state === 'succeeded' && archived?.exitCode) return { ...job, state: 'failed', repeatable: false };
  if (job.state !== 'unknown' || archived === null || endedAtMs === null) return job;
  const hasFailed =
    Boolean(archived.exitCode) || findFatalSparkStage(telemetry, archived.endedAtMs ?? endedAtMs) !== undefined;
  return { ...job, state: hasFailed ? 'failed' : 'succeeded' };
}

/**
 * Records what a Spark failure means for resubmitting the job. If a repeatable job ran out of heap, its heap size is
 * recorded, so that more memory can be proposed; log text alone is not enough evidence (docs/adr/0027). Other known
 * failures, except lost executors and failed fetches, make the job not repeatable.
 */
function withFailure(
  job: Job,
  { fault, isFromLog }: SparkFailure,
  { telemetry, isPending, run }: InspectedSparkRun,
): Job {
  if (run.isStandalone && job.outOfMemoryAtBytes !== undefined) return job;
  // Report the state as unknown until the failed run has been inspected, so that it is not resubmitted before the cause
  // is known.
  if (isPending && job.repeatable && !run.isStandalone) return { ...job, state: 'unknown' };
  if (fault === undefined || fault === 'lost' || fault === 'fetch') return job;
  const heap = parseSparkMemoryMiB(telemetry.conf['spark.executor.memory'] ?? '1g');
  return fault === 'heap' && !isFromLog && heap && job.repeatable
    ? { ...job, outOfMemoryAtBytes: heap * 2 ** 20 }
    : { ...job, repeatable: false };
}

const silentMsMin = 180_000;

/**
 * A killed driver leaves its log unfinished. A long stage or an idle session writes nothing either, so only a job that
 * stays silent for `stalledAfter` is paged.
 */
function silenceCause(
  { writtenAtMs }: SparkRun,
  { unfinished }: SparkTelemetry,
  { stalledAfter }: Limits,
  nowMs: number,
): Cause | null {
  if (writtenAtMs === undefined || unfinished === undefined) return null;
  const { jobs, longestJobMs } = unfinished;
  const silentMs = nowMs - writtenAtMs;
  const isOverdue = silentMs >= stalledAfter;
  if (!isOverdue && (jobs === 0 || silentMs < Math.max(silentMsMin, 3 * longestJobMs))) return null;
  return {
    ...(!(isOverdue && jobs > 0) && advisory),
    type: 'spark-driver-silent',
    key: 'silent',
    reason: null,
    summary: templated(
      phrase(
        'Its event log has no end and has been silent for {0} min, with {1} jobs under way; the driver may have been killed',
      ),
      Math.floor(silentMs / 60_000),
      jobs,
    ),
    evidence: [],
    fix: {
      text: templated(
        phrase(
          'Check whether the driver still runs, and its host for an out-of-memory kill. If its stages take this long, raise `stalledAfter`',
        ),
      ),
    },
    confidence: 0.75,
  };
}

const lossLines = (losses: readonly ExecutorLoss[]): Statement[] =>
  losses.slice(-3).map(({ id, reason }) => templated(phrase('Executor {0}: {1}'), id, sparkErrorExcerpt(reason)));

function failureCause(
  run: SparkRun,
  { conf }: SparkTelemetry,
  { fault, text, losses, isFromLog }: SparkFailure,
): Cause | null {
  const { diagnostics = '', job, isStandalone } = run;
  const lines = [...new Set([text, diagnostics].map(sparkErrorExcerpt))].filter((line) => line !== '');
  const evidence = [...lines.map((line) => templated('{0}', line)), ...lossLines(losses)];
  if (fault !== undefined && !(isStandalone && fault === 'lost'))
    return { ...explainSparkFault(fault, run, conf), key: 'failure', evidence, confidence: isFromLog ? 0.8 : 0.9 };
  if (isStandalone) return null;
  return {
    type: 'spark-application-failed',
    key: 'failure',
    reason: null,
    summary: templated(phrase('{0} failed: {1}'), job.id, lines[0] ?? templated(phrase('no cause was recorded'))),
    evidence: evidence.slice(Math.min(1, lines.length)),
    confidence: 0.8,
  };
}

/** Reports repeated executor losses or shuffle fetch failures in an application that has not failed. */
function recurringCause(run: SparkRun, { conf, exits, stages }: SparkTelemetry, atMs: number): Cause | null {
  const losses = executorLossesOf(exits).filter((one) => atMs - one.atMs < recentMs);
  const refetched = stages.filter((one) => isShuffleFetchFailure(one) && atMs - (one.endedAtMs ?? atMs) < recentMs);
  const forMemory = losses.filter(({ fault }) => fault !== 'lost');
  const base = { ...advisory, key: 'failure', confidence: 0.75 };
  if (forMemory.length > 1)
    return { ...base, ...explainSparkFault(forMemory.at(-1)!.fault, run, conf), evidence: lossLines(forMemory) };
  if (refetched.length >= repeatsMin) {
    const lines = refetched
      .slice(0, 2)
      .map((one) => templated(phrase('Stage {0}: {1}'), one.id, sparkErrorExcerpt(one.failure!)));
    return { ...base, ...explainSparkFault('fetch', run, conf), evidence: [...lines, ...lossLines(losses)] };
  }
  return losses.length < repeatsMin
    ? null
    : { ...base, ...explainSparkFault('lost', run, conf), evidence: lossLines(losses) };
}

/**
 * Reports data skew: a task that is much slower than the median and also reads much more data. A slow task without more
 * data points to a cold executor or a slow node instead.
 */
function skewCause(stages: readonly SparkStage[], { skewedAfter }: Limits): Cause | null {
  const [worst] = stages
    .flatMap(({ tasks, ...stage }) => (tasks ? { ...stage, ...tasks } : []))
    .filter(({ median, slowest }) => slowest.durationMs >= Math.max(skewedAfter, skewFactor * median.durationMs))
    .filter(({ median, slowest }) => slowest.records > skewFactor * median.records)
    .sort((a, b) => b.slowest.durationMs - a.slowest.durationMs);
  if (worst === undefined) return null;
  const { id, name, median, slowest } = worst;
  const fix = phrase(
    'For a join set spark.sql.adaptive.enabled and spark.sql.adaptive.skewJoin.enabled, or lower spark.sql.adaptive.skewJoin.skewedPartitionFactor; otherwise salt the hot key',
  );
  return {
    ...advisory,
    type: 'spark-skew',
    key: 'skew',
    reason: null,
    summary: templated(
      phrase('One task of stage {0} read {1} records; the median is {2}'),
      id,
      slowest.records,
      median.records,
    ),
    evidence: [
      templated(
        phrase('In {0} the slowest task took {1} s; the median is {2} s'),
        sparkErrorExcerpt(name),
        seconds(slowest.durationMs),
        seconds(median.durationMs),
      ),
    ],
    fix: { text: templated(fix) },
    confidence: 0.72,
  };
}

function spillCause(stages: readonly SparkStage[], { conf }: SparkTelemetry, { spillAbove }: Limits): Cause | null {
  const spilling = stages
    .filter((one) => one.spilledBytes > spillAbove)
    .sort((a, b) => b.spilledBytes - a.spilledBytes);
  if (spilling.length === 0) return null;
  const [summary, ...evidence] = spilling
    .slice(0, 4)
    .map(({ id, name, spilledBytes }) =>
      templated(
        phrase('Stage {0} ({1}) spilled {2} MiB to disk'),
        id,
        sparkErrorExcerpt(name),
        mebibytes(spilledBytes),
      ),
    );
  const path = 'spark.sql.shuffle.partitions';
  const fix = phrase('Raise {0} (for RDDs spark.default.parallelism) so that a partition fits in memory, or raise {1}');
  return {
    ...advisory,
    type: 'spark-spill',
    key: 'spill',
    reason: null,
    summary: summary!,
    field: { path, value: conf[path] ?? '200 (default)' },
    evidence: [...evidence, templated(phrase('Spills above {0} MiB are reported'), mebibytes(spillAbove))],
    fix: { text: templated(fix, path, 'spark.executor.memory') },
    confidence: 0.7,
  };
}

/**
 * Reports a streaming query that has failed, is stalled or is falling behind. A query that was stopped on purpose or
 * has no input is healthy.
 */
function queryCause(query: StreamingQuery, { stalledAfter, behindAfter }: Limits, nowMs: number): Cause | null {
  const { id, state, error = '', batch, behind, busySinceMs = nowMs } = query;
  const name = sparkErrorExcerpt(query.name || id);
  const base = {
    key: `query/${name}`,
    reason: null,
    evidence: [templated(phrase('Query id {0}'), sparkErrorExcerpt(id))],
  };
  const stopped = { ...base, type: 'spark-query-stopped', confidence: 0.9 } as const;
  if (state === 'failed')
    return {
      ...stopped,
      reason: 'FAILED',
      summary: templated(phrase('Query {0} failed while its application runs on: {1}'), name, sparkErrorExcerpt(error)),
      fix: { text: templated(phrase('Fix the error, then restart the query with the same checkpointLocation')) },
    };
  if (state !== 'running') return null;
  if (nowMs - busySinceMs > stalledAfter)
    return {
      ...stopped,
      summary: templated(phrase('One micro-batch of query {0} has run for {1} s'), name, seconds(nowMs - busySinceMs)),
      fix: { text: templated(phrase('Check the sink and the executors’ thread dumps, or raise `stalledAfter`')) },
    };
  if (!batch || !behind || behind.batches < behindBatchesMin || batch.atMs - behind.sinceMs < behindAfter) return null;
  const [input, processing] = [batch.inputRate, batch.processingRate].map((rate) => rate.toFixed(1));
  const rates = phrase('Batch {0}: {1} rows/s arrived, {2} rows/s were processed');
  const fix = phrase(
    'Raise spark.executor.instances and the source’s partitions, or its limit per trigger (maxOffsetsPerTrigger)',
  );
  return {
    ...base,
    type: 'spark-query-behind',
    summary: templated(
      phrase('Query {0} has fallen further behind in each of its last {1} observed batches'),
      name,
      behind.batches,
    ),
    evidence: [
      templated(rates, batch.id, input!, processing!),
      ...(batch.lag ? [templated(phrase('The source is {0} offsets behind'), batch.lag)] : []),
      ...base.evidence,
    ],
    fix: { text: templated(fix) },
    confidence: 0.85,
  };
}
