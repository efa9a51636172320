import type { Job } from '../../../model/cluster/job.ts';
import { type Stage, type StageRef, stageEntity } from '../../../model/pipeline/stage.ts';
import { sum } from '../../../model/statistics.ts';
import type { FlinkJobSettings } from '../settings.ts';
import {
  committedOffsets,
  type JobSample,
  metricsOf,
  operatorOf,
  pendingRecords,
  recordsInOf,
  sinkRecords,
  sourceRecords,
  totalOf,
} from './sample.ts';

/** The last sample of a job. Its links still hold once its counters are out of date. */
export interface JobFlow {
  readonly sample: JobSample;
  /** By the agent's clock; null if the job has restarted since, or its metrics cannot be read. */
  readonly measuredAtMs: number | null;
  /** The consumer groups of all Kafka sources of the cluster. */
  readonly groups: readonly string[];
  /** The longest time that its settings put between two checkpoints. */
  readonly checkpointIntervalMs?: number | undefined;
}

const states = {
  running: 'running',
  pending: 'down',
  failed: 'down',
  unknown: 'down',
  succeeded: 'stopped',
  stopped: 'stopped',
} as const;

/** A streaming job and its outputs. */
export function flinkStagesOf(job: Job, flow: JobFlow | undefined, settings: FlinkJobSettings | undefined): Stage[] {
  const refs = (kind: StageRef['kind'], names: readonly string[] = []) =>
    [...new Set(names)].map((name) => ({ kind, name }));
  const own = { kind: 'job', name: job.id, entity: { kind: 'job', id: job.id }, state: states[job.state] } as const;
  const [groups, topics] = [refs('consumer-group', settings?.reads), refs('topic', settings?.writes)];
  if (flow === undefined) return groups.length + topics.length > 0 ? [{ ...own, reads: groups, writes: topics }] : [];
  const { vertices } = flow.sample;
  const measuredAtMs = job.state === 'running' ? flow.measuredAtMs : null;
  const sinks = [...sinksOf(flow.sample)];
  const outputs = (topics.length >= sinks.length ? [] : sinks).map(([name, total]): Stage => {
    const ref = { kind: 'output', name: `${job.id}/${name}` } as const;
    return {
      ...ref,
      entity: stageEntity(ref),
      state: own.state === 'stopped' ? 'stopped' : 'running',
      ...(measuredAtMs !== null && { in: { total }, measuredAtMs }),
    };
  });
  const offsets = metricsOf(vertices, committedOffsets);
  const stage: Stage = {
    ...own,
    reads: [
      ...groups,
      ...refs(
        'topic',
        vertices.flatMap((one) => one.topics),
      ),
    ],
    writes: [...topics, ...outputs.map(({ kind, name }) => ({ kind, name }))],
    ...(flow.checkpointIntervalMs && { commitIntervalMs: flow.checkpointIntervalMs }),
    hints: {
      groups: groups.length > 0 ? [] : flow.groups,
      ...(offsets.length > 0 && { committed: sum(offsets.map(({ max }) => Math.max(0, max))) }),
      sinks: metricsOf(vertices, /\.KafkaProducer\./).map(({ name }) => operatorOf(name)),
    },
    ...(measuredAtMs !== null && {
      measuredAtMs,
      in: { total: totalOf(vertices, sourceRecords) },
      out: { total: sum(sinks.map(([, total]) => total)) },
      errors: { total: totalOf(vertices, /Errors$/) },
      ...(metricsOf(vertices, pendingRecords).length > 0 && { backlog: totalOf(vertices, pendingRecords) }),
    }),
  };
  return [stage, ...outputs];
}

/** Records into each sink, by its name. In a job that declares no sink, the last operators write the results. */
function sinksOf({ vertices }: JobSample): Map<string, number> {
  // SQL ends a file sink with an operator `end`, which gets no record.
  const declared = metricsOf(vertices, sinkRecords)
    .map((one) => [operatorOf(one.name), one.sum] as const)
    .filter(([name]) => name !== 'end');
  const last = vertices
    .filter(({ id }) => !vertices.some(({ inputs }) => inputs.includes(id)))
    .map((one) => [one.name.split(' -> ').at(-1)!, totalOf([one], recordsInOf(one))] as const);
  const totals = new Map<string, number>();
  for (const [name, total] of declared.length > 0 ? declared : last) totals.set(name, (totals.get(name) ?? 0) + total);
  return totals;
}
