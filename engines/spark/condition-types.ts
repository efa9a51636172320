import type { CauseLayer, ConditionType } from '../../model/conditions/condition.ts';
import { phrase } from '../../model/messages/language.ts';

/**
 * The Spark fault types, each with its layer and title. Faults in the `instance` layer hide the generic `job-failed`
 * signal, so that no playbook resubmits a job that would fail again.
 */
const types = {
  'spark-driver-out-of-memory': ['instance', phrase('The driver of * runs out of memory')],
  'spark-overhead-exceeded': ['instance', phrase('Executors of * exceed their container’s memory limit')],
  'spark-heap-exhausted': ['job', phrase('Executors of * run out of heap')],
  'spark-fetch-failures': ['job', phrase('* cannot fetch shuffle data')],
  'spark-executors-lost': ['job', phrase('* loses executors')],
  'spark-application-failed': ['job', phrase('The Spark application * failed')],
  'spark-driver-silent': ['job', phrase('The driver of * has stopped writing its event log')],
  'spark-skew': ['job', phrase('A stage of * is skewed')],
  'spark-spill': ['job', phrase('A stage of * spills to disk')],
  'spark-query-stopped': ['job', phrase('A streaming query of * has stopped')],
  'spark-query-behind': ['job', phrase('A streaming query of * falls behind')],
} as const satisfies Readonly<Record<string, readonly [CauseLayer, string]>>;

export type SparkConditionId = keyof typeof types;

/**
 * The kinds of fault that the Spark integration reports. A fault must last 30 s, which gives an application time to
 * restart a failed streaming query itself.
 */
export const sparkConditionTypes: readonly ConditionType[] = Object.entries(types).map(([id, [layer, title]]) => ({
  id,
  title,
  layer,
  severity: 3,
  holdDownMs: 30_000,
}));
