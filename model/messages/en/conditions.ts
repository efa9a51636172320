import { t, term } from '../language.ts';
import { conditionSentence } from './condition-sentence.ts';

/** Messages about playbook conditions: the values found, or why one could not be evaluated. */
export const conditionMessages = {
  /** `found` has one entry per call, such as `instance.ready = true`. `condition` is null if it is only that call. */
  'condition-found': ({ condition, found }: { condition: string | null; found: readonly string[] }) =>
    conditionSentence(condition ?? '', found),
  'no-inventory': () => t`no inventory yet`,
  'entity-unknown': ({ kind, id }: { kind: string; id: string }) => t`${term(kind)} ${id} is unknown`,
  'metric-missing': ({ metric, entity }: { metric: string; entity: string }) => t`${entity} has no ${metric}`,
  'metric-unknown': ({ metric, entity }: { metric: string; entity: string }) => t`${metric} of ${entity} is unknown`,
  'metric-old': ({ metric, entity, ageMs }: { metric: string; entity: string; ageMs: number }) =>
    t`${metric} of ${entity} is ${Math.round(ageMs / 1000)} s old`,
  'metric-half-known': ({ metric, entity }: { metric: string; entity: string }) =>
    t`${metric} of ${entity} has data for less than half of the window`,
  'metric-without-limit': ({ metric, entity }: { metric: string; entity: string }) =>
    t`${metric} of ${entity} has no limit`,
  'metric-runs-into-no-limit': ({ metric, entity }: { metric: string; entity: string }) =>
    t`${metric} of ${entity} has no limit to forecast against`,
  'usual-unknown': ({ metric, entity }: { metric: string; entity: string }) =>
    t`${metric} of ${entity} has no baseline yet`,
  'no-sample': () => t`no sample`,
  'few-samples': () => t`too few samples`,
  'few-samples-of': ({ metric, entity }: { metric: string; entity: string }) =>
    t`too few samples of ${metric} of ${entity}`,
  'few-peers': ({ metric, entity }: { metric: string; entity: string }) =>
    t`${entity} has fewer than two peers with ${metric}`,
  'no-autoscaler': ({ workload }: { workload: string }) => t`${workload} has no autoscaler`,
  'no-volume': ({ entity }: { entity: string }) => t`${entity} has no volume with usage metrics`,
  'cannot-grow': ({ volume }: { volume: string }) => t`${volume} cannot be enlarged`,
  'no-memory-limit': ({ workload }: { workload: string }) => t`no instance of ${workload} has a memory limit`,
  'no-exit-known': ({ entity }: { entity: string }) => t`no process exit is recorded for ${entity}`,
  'start-unknown': ({ entity }: { entity: string }) => t`the start time of ${entity} is unknown`,
  'in-no-replica-group': ({ entity }: { entity: string }) => t`${entity} is in no replica group`,
  'writes-no-queue': ({ workload }: { workload: string }) => t`${workload} writes to no queue`,
  'few-readers': ({ queue }: { queue: string }) => t`fewer than three consumers of ${queue} are known`,
  'reads-no-queue': ({ workload }: { workload: string }) => t`${workload} reads no queue`,
  'reads-no-queue-ready': ({ workload }: { workload: string }) =>
    t`${workload} consumes no queue, or has no ready instance`,
  'nothing-finished': ({ queues }: { queues: readonly string[] }) =>
    t`no messages are completed in ${queues.join(', ')}`,
};
