import type { Condition, ObjectRef } from '../../model/conditions/condition.ts';
import type { EntityRef } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import { type Statement, templated } from '../../model/statement.ts';
import { sanitizeErrorLine } from '../shared/error-text.ts';
import type { FlinkRunDetails } from './api.ts';
import type { FlinkConditionId } from './condition-types.ts';
import type { DataSkew } from './job-faults.ts';

/** The subject of a condition: the entity, and its name in Flink, Kubernetes or YARN. */
export interface FlinkConditionSubject {
  readonly entity: EntityRef;
  readonly object: ObjectRef;
}

export const flinkJobSubject = (id: string, jid: string): FlinkConditionSubject => ({
  entity: { kind: 'job', id },
  object: { kind: 'Job', namespace: null, name: jid },
});

export const flinkResourceSubject = (id: string, object: ObjectRef): FlinkConditionSubject => ({
  entity: { kind: 'resource', id: `${object.kind}/${id}` },
  object,
});

function condition(type: string, { entity, object }: FlinkConditionSubject, summary: Statement): Condition {
  const key = `${type}/${entity.id}`;
  return { type, key, entity, object, summary, explains: [], reason: null, evidence: [], confidence: 0.9 };
}

/** A fault or risk of a job, which becomes a condition. `advice` is a `phrase`. */
export interface FlinkFinding<Type extends string = FlinkConditionId>
  extends Partial<Pick<Condition, 'evidence' | 'reason' | 'field' | 'loss' | 'severity' | 'advisory' | 'suspected'>> {
  readonly type: Type;
  readonly summary: Statement;
  readonly advice: string;
}

/** What a job shows when the brokers keep records from it. */
const inputSymptoms: ReadonlySet<string> = new Set<FlinkConditionId>([
  'flink-idle-input',
  'flink-watermark-stalled',
  'flink-source-disconnected',
  'flink-offset-commits-fail',
]);

/** One condition for each type. */
export function conditionsOfFindings(
  affected: FlinkConditionSubject,
  all: readonly FlinkFinding<string>[],
): Condition[] {
  return all
    .filter(({ type }, i) => all.findIndex((one) => one.type === type) === i)
    .map(({ advice, ...finding }) => {
      // State grows for days. An incident on the job itself would swallow its other faults meanwhile.
      const subject = finding.advisory ? flinkResourceSubject(affected.entity.id, affected.object) : affected;
      return {
        ...condition(finding.type, subject, finding.summary),
        ...finding,
        ...(inputSymptoms.has(finding.type) && { input: 'missing' }),
        refines: true,
        fix: { text: templated(advice) },
      };
    });
}

/** Null if the exception is of no known kind. */
export function restartLoopFinding({ failures }: FlinkRunDetails): FlinkFinding | null {
  const { cause, root } = failures.find(({ isOwn }) => isOwn) ?? {};
  return cause ? { ...cause, summary: templated(phrase('The job keeps failing with {0}'), root!) } : null;
}

export const jobExceptionCondition = (
  affected: FlinkConditionSubject,
  root: string,
  whyNotRestarted: Statement | null,
  advice?: string,
): Condition => ({
  ...condition('flink-job-exception', affected, templated(phrase('The root exception is {0}'), root)),
  reason: 'FAILED',
  ...(advice && { fix: { text: templated(advice) } }),
  evidence: whyNotRestarted === null ? [] : [templated(phrase('It is not restarted: {0}'), whyNotRestarted)],
});

export const ioFailureCondition = (affected: FlinkConditionSubject, root: string): Condition => ({
  ...condition('flink-io-failure', affected, templated(phrase('The job keeps failing on I/O: {0}'), root)),
  fix: { text: templated(phrase('Repair the system that the exception names; the job then recovers by itself')) },
});

const percent = (ratio: number): number => Math.round(100 * Math.min(1, ratio));

export const dataSkewCondition = (
  affected: FlinkConditionSubject,
  { vertex, subtask, busyRatio, othersRatio }: DataSkew,
  isAdvisory: boolean,
): Condition => ({
  ...condition(
    'flink-data-skew',
    affected,
    templated(
      phrase('Subtask {0} of {1} is busy {2} % of the time, and the others {3} % on average'),
      subtask,
      vertex,
      percent(busyRatio),
      percent(othersRatio),
    ),
  ),
  ...(isAdvisory && { advisory: true }),
  fix: {
    text: templated(
      phrase(
        'More parallelism does not split a hot key: salt or pre-aggregate it, or check that subtask’s TaskManager',
      ),
    ),
  },
});

export const deploymentFailedCondition = (
  affected: FlinkConditionSubject,
  reason: string,
  summary: Statement,
): Condition => ({
  ...condition('flink-deployment-failed', affected, summary),
  reason,
});

export const flinkUnreachableCondition = (affected: FlinkConditionSubject, problem: string): Condition =>
  condition(
    'flink-unreachable',
    affected,
    templated(phrase('Its jobs are not monitored: {0}'), sanitizeErrorLine(problem)),
  );
