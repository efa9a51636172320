import { z } from 'zod';
import type { PartiallyParsed } from '../../config/partial-parse.ts';
import { parseDurationMs } from '../../config/units.ts';
import { phrase } from '../../model/messages/language.ts';
import { type Slo, sloErrorsMetric } from '../../model/telemetry/slo.ts';
import type { ClusterSpec } from '../cluster/spec.ts';
import { nodeGroupFileSchema, nodeGroupSpecFromScenario } from './node-groups.ts';
import { parseBytes } from './units.ts';
import {
  scenarioByteSizeSchema,
  scenarioDurationSchema,
  scenarioEntityIdSchema,
  scenarioLabelsSchema,
  scenarioPositiveDurationSchema,
} from './values.ts';
import { compileWorkload, queueingWorkloadKeys, workloadFileSchema } from './workload-file.ts';

/** A cluster defined in full in a scenario file. Defaults match a worker of the preset `stream-small`. */

const sites = z
  .array(
    z.strictObject({
      id: scenarioEntityIdSchema.describe('unique name of the site'),
      kind: z.enum(['core', 'edge']).describe('an edge site has one link to the core'),
    }),
  )
  .min(1)
  .describe('data centers and edge sites');

const zones = z
  .array(
    z.strictObject({
      id: scenarioEntityIdSchema.describe('unique name of the zone'),
      site: scenarioEntityIdSchema.describe('id of a site'),
    }),
  )
  .min(1)
  .describe('parts of a site that fail together');

const node = z.strictObject({
  id: scenarioEntityIdSchema.describe('unique name of the node'),
  zone: scenarioEntityIdSchema.describe('id of a zone'),
  rack: scenarioEntityIdSchema.optional().describe('rack of the node; default: `<zone>-rack`'),
  cpuCores: z.number().positive().default(4).describe('cores'),
  memory: scenarioByteSizeSchema.default('8GiB').describe('size'),
  disk: scenarioByteSizeSchema.default('100GiB').describe('disk size; 35 % is used at the start'),
  labels: scenarioLabelsSchema,
});

const queue = z.strictObject({
  id: scenarioEntityIdSchema.describe('unique name of the queue'),
  partitions: z
    .number()
    .int()
    .min(1)
    .max(1024)
    .optional()
    .describe(
      'number of partitions; each has one consumer at a time; default: 24 in the flow model, otherwise all consumers share the queue',
    ),
  kind: z
    .enum(['stream', 'topic', 'consumer-group', 'task-queue'])
    .optional()
    .describe(
      'depth and age of a task-queue leave out the tasks in progress; default: stream if it has partitions, otherwise task-queue',
    ),
  broker: scenarioEntityIdSchema.optional().describe('id of the workload that stores the queue without a quorum'),
  onFailure: z.enum(['retry', 'drop']).optional().describe('what becomes of a message that fails; default: retry'),
  messagesPerS: z.number().min(0).describe('base arrival rate in messages per second, before `load` is applied'),
  messageBytes: z.number().int().positive().default(1024).describe('message size in bytes'),
  replicaGroup: scenarioEntityIdSchema
    .optional()
    .describe('id of the replica group that stores the queue; without one, the queue is always writable'),
  retryAfter: scenarioDurationSchema.default('20s').describe('client timeout, after which a message is retried'),
  retryRatio: z.number().min(0).max(10).default(0).describe('retries per message that times out'),
});

const replicaGroup = z.strictObject({
  id: scenarioEntityIdSchema.describe('unique name of the replica group'),
  members: z.array(scenarioEntityIdSchema).min(1).describe('ids of instances; the first is the initial leader'),
  quorum: z.number().int().positive().optional().describe('members needed to elect a leader; default: the majority'),
  minInSync: z
    .number()
    .int()
    .positive()
    .optional()
    .describe('in-sync replicas needed to accept writes; default: the majority'),
});

const job = z.strictObject({
  id: scenarioEntityIdSchema.describe('unique name of the job'),
  workload: scenarioEntityIdSchema.describe('id of the workload that runs it'),
  starts: scenarioDurationSchema.describe('start time, counted from the start of the scenario'),
  every: scenarioPositiveDurationSchema.optional().describe('interval between starts; without it, the job runs once'),
  deadline: scenarioPositiveDurationSchema
    .optional()
    .describe('time limit of one attempt; without it, the job is never late'),
  state: z
    .enum(['checkpointed', 'in-memory'])
    .optional()
    .describe(
      'makes the job stateful; a restart resumes from the checkpoint of the last finished stage, or from nothing',
    ),
  stages: z
    .array(
      z.strictObject({
        tasks: z.number().int().positive().describe('tasks, one per instance at a time'),
        task: scenarioPositiveDurationSchema.describe('approximate duration of a task'),
      }),
    )
    .min(1)
    .describe('stages, run in order; a stage ends when its last task does'),
});

const slo = z.strictObject({
  id: z.string().min(1).describe('unique name of the SLO'),
  queue: scenarioEntityIdSchema.optional().describe('id of a queue'),
  workload: scenarioEntityIdSchema.optional().describe('instead of `queue`: id of a workload'),
  metric: z
    .enum([
      'queue.oldest_age',
      'queue.depth',
      sloErrorsMetric,
      'call.failures',
      'call.duration',
      'call.rate',
      'work.latency',
      'work.duration',
    ])
    .default('queue.oldest_age')
    .describe('the indicator; `slo.errors` counts failed items, like an SLO with `errors` and `total`'),
  below: z.number().positive().optional().describe('threshold in the unit of the metric; `slo.errors` needs none'),
  above: z.number().min(0).optional().describe('instead of `below`: the value that the metric must exceed'),
  target: z
    .number({ error: phrase('is not a ratio; write it as a number, such as 0.99') })
    .gt(0)
    .lt(1)
    .default(0.99)
    .describe('share of the time in which the SLO must be met, such as 0.99'),
  window: scenarioPositiveDurationSchema.default('7d').describe('time window of the target'),
});

export const clusterFileSchema = z.strictObject({
  id: scenarioEntityIdSchema.default('cluster').describe('name of the cluster'),
  model: z
    .enum(['flow', 'queueing'])
    .optional()
    .describe('how work is simulated; default: queueing if a serviceMs is above 100 or a key needs it, otherwise flow'),
  sites,
  zones,
  nodes: z.array(node).min(1).max(20_000).describe('machines'),
  nodeGroups: z.array(nodeGroupFileSchema).default([]).describe('nodes that a cloud can add and remove'),
  workloads: z.array(workloadFileSchema).min(1).describe('workloads, each with `replicas` instances'),
  replicaGroups: z.array(replicaGroup).default([]).describe('brokers that store queues together'),
  queues: z.array(queue).default([]).describe('streams of messages'),
  jobs: z.array(job).default([]).describe('batch work'),
  slos: z
    .array(slo)
    .default([])
    .describe('service-level objectives; runs are scored by the time in which they are violated'),
});
export type ClusterFile = z.infer<typeof clusterFileSchema>;

/** Converts to base units and applies defaults. References are checked by `sim/scenario/validate-cluster.ts`. */
export function compileClusterDefinition(file: ClusterFile): ClusterSpec {
  const model = workModelOf(file);
  const nodes = file.nodes.map((entry) => ({
    id: entry.id,
    zone: entry.zone,
    rack: entry.rack ?? `${entry.zone}-rack`,
    cpuCores: entry.cpuCores,
    memoryBytes: parseBytes(entry.memory)!,
    diskBytes: parseBytes(entry.disk)!,
    ...(entry.labels && { labels: entry.labels }),
  }));
  return {
    id: file.id,
    ...(model === 'queueing' && { model }),
    sites: file.sites,
    zones: file.zones,
    nodes,
    ...(file.nodeGroups.length > 0 && { nodeGroups: file.nodeGroups.map(nodeGroupSpecFromScenario) }),
    workloads: file.workloads.map((entry) => compileWorkload(entry, nodes)),
    replicaGroups: file.replicaGroups.map((entry) => {
      const majority = Math.floor(entry.members.length / 2) + 1;
      return { ...entry, quorum: entry.quorum ?? majority, minInSync: entry.minInSync ?? majority };
    }),
    queues: file.queues.map(({ retryAfter, replicaGroup: group, ...entry }) => ({
      ...entry,
      partitions: entry.partitions ?? (model === 'flow' ? 24 : 1),
      ...(model === 'queueing' && entry.partitions === undefined && { isShared: true }),
      replicaGroup: group ?? null,
      retryAfterMs: parseDurationMs(retryAfter),
    })),
    jobs: file.jobs.map((entry) => ({
      id: entry.id,
      workload: entry.workload,
      startsAtMs: parseDurationMs(entry.starts)!,
      everyMs: entry.every === undefined ? null : parseDurationMs(entry.every),
      deadlineMs: entry.deadline === undefined ? null : parseDurationMs(entry.deadline),
      ...(entry.state !== undefined && { state: entry.state }),
      stages: entry.stages.map((stage) => ({ tasks: stage.tasks, taskMs: parseDurationMs(stage.task)! })),
    })),
    slos: file.slos.map(compileScenarioSlo),
  };
}

function compileScenarioSlo(entry: ClusterFile['slos'][number]): Slo {
  const { id, queue = '', workload, metric, below, above, target } = entry;
  return {
    id,
    entity: workload === undefined ? { kind: 'queue', id: queue } : { kind: 'workload', id: workload },
    metric,
    direction: above === undefined ? 'below' : 'above',
    bound: above ?? below ?? Number((1 - target).toPrecision(9)),
    target,
    windowMs: parseDurationMs(entry.window)!,
    // The simulator counts the events itself, so these are never evaluated.
    ...(metric === sloErrorsMetric && { events: { errors: 'failed', total: 'all' } }),
  };
}

/** The flow model charges a whole item to one tick, which is only right for items far shorter than a tick. */
const flowServiceMaxMs = 100;

function workModelOf(file: ClusterFile): 'flow' | 'queueing' {
  const hasSlowItems = file.workloads.some(({ serviceMs }) => serviceMs > flowServiceMaxMs);
  return file.model ?? (hasSlowItems || queueingKeyIn(file) !== undefined ? 'queueing' : 'flow');
}

/** The first key in use that the flow model would ignore. */
export function queueingKeyIn(file: PartiallyParsed<ClusterFile>): string | undefined {
  const usedIn = (list: readonly (object | undefined)[] | undefined, keys: readonly string[]) =>
    keys.find((key) => list?.some((entry) => entry !== undefined && key in entry));
  return (
    usedIn(file.workloads, Object.keys(queueingWorkloadKeys)) ??
    usedIn(file.queues, ['kind', 'broker', 'onFailure']) ??
    usedIn(file.slos, ['workload']) ??
    file.slos?.find((entry) => entry?.metric === sloErrorsMetric)?.metric
  );
}
