import type { Condition } from '../../model/conditions/condition.ts';
import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import type { SparkConditionId } from './condition-types.ts';
import type { SparkFault } from './failures.ts';
import { parseSparkMemoryMiB, type SparkConf, type SparkRun } from './run.ts';

interface FaultHint {
  readonly type: SparkConditionId;
  readonly reason: string;
  readonly summary: string;
  readonly setting?: string;
  /** The suggested fix, in which `{0}` stands for the name of the Spark setting. */
  readonly fix: string;
}

const faultHints: Readonly<Record<SparkFault, FaultHint>> = {
  heap: {
    type: 'spark-heap-exhausted',
    reason: 'OutOfMemoryError',
    summary: phrase('An executor of {0} ran out of JVM heap'),
    setting: 'spark.executor.memory',
    fix: phrase('Raise {0}, or make tasks smaller with more partitions (spark.sql.shuffle.partitions)'),
  },
  overhead: {
    type: 'spark-overhead-exceeded',
    reason: 'MemoryLimitExceeded',
    summary: phrase('An executor of {0} used too much memory outside the heap'),
    setting: 'spark.executor.memoryOverhead',
    fix: phrase('Raise {0}, which covers native buffers and Python workers; a larger heap does not help'),
  },
  'driver-heap': {
    type: 'spark-driver-out-of-memory',
    reason: 'OutOfMemoryError',
    summary: phrase('The driver of {0} ran out of JVM heap'),
    setting: 'spark.driver.memory',
    fix: phrase('Raise {0}, or collect and broadcast less data (spark.sql.autoBroadcastJoinThreshold)'),
  },
  'driver-overhead': {
    type: 'spark-driver-out-of-memory',
    reason: 'MemoryLimitExceeded',
    summary: phrase('The driver of {0} used too much memory outside the heap'),
    setting: 'spark.driver.memoryOverhead',
    fix: phrase('Raise {0}, which covers native buffers and Python workers; a larger heap does not help'),
  },
  'driver-results': {
    type: 'spark-driver-out-of-memory',
    reason: 'MaxResultSizeExceeded',
    summary: phrase('Tasks of {0} returned more data than the driver accepts'),
    setting: 'spark.driver.maxResultSize',
    fix: phrase('Write the result to storage instead of collecting it, or raise {0} and spark.driver.memory'),
  },
  fetch: {
    type: 'spark-fetch-failures',
    reason: 'FetchFailed',
    summary: phrase('Stages of {0} failed because shuffle data could not be fetched'),
    fix: phrase(
      'If executors were lost, keep their shuffle data with spark.shuffle.service.enabled or spark.storage.decommission.enabled; otherwise raise spark.shuffle.io.maxRetries and spark.network.timeout',
    ),
  },
  lost: {
    type: 'spark-executors-lost',
    reason: 'ExecutorLostFailure',
    summary: phrase('{0} lost executors that it did not release'),
    fix: phrase(
      'Check their nodes. After preemption or eviction set spark.decommission.enabled; after heartbeat timeouts raise spark.network.timeout',
    ),
  },
};

/** A setting's default value, for applications that do not set it. */
function defaultOf(setting: string, conf: SparkConf): string {
  if (!setting.endsWith('Overhead')) return '1g';
  const heap = parseSparkMemoryMiB(conf[setting.replace('Overhead', '')]) ?? 1024;
  return `${Math.max(384, Math.floor(heap / 10))}m`;
}

/**
 * The condition fields for a fault: the responsible setting, with its value if the application's settings are known.
 */
export function explainSparkFault(fault: SparkFault, { job, object }: SparkRun, conf: SparkConf) {
  const { type, reason, summary, setting = '', fix } = faultHints[fault];
  // For a SparkApplication resource, point at its own memory fields, because they override `sparkConf`.
  const isInSpec = object.kind === 'SparkApplication' && /\.memory/.test(setting);
  const path = isInSpec ? setting.replace('spark', 'spec') : setting;
  const isKnown = setting !== '' && Object.keys(conf).length > 0;
  return {
    type,
    reason,
    summary: templated(summary, job.id),
    fix: { text: templated(fix, path) },
    ...(isKnown && { field: { path, value: conf[setting] ?? `${defaultOf(setting, conf)} (default)` } }),
  } satisfies Partial<Condition>;
}
