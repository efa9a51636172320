import type { Job } from '../../model/cluster/job.ts';
import type { Instance, PartitionCounts, Queue, ReplicaGroup } from '../../model/inventory.ts';
import type { PrometheusLabels } from './series.ts';
import { type SeriesEntityLookups, scrapeTargetEntityOf } from './series-entities.ts';
import type { LabeledPoint, SeriesSnapshot } from './series-snapshot.ts';

/*
 * The metric that shows which Kafka controller is active. The metric names in this file come from:
 * - https://kafka.apache.org/documentation/#monitoring
 * - https://hadoop.apache.org/docs/stable/hadoop-project-dist/hadoop-common/Metrics.html#FSNamesystem
 * - https://nightlies.apache.org/flink/flink-docs-stable/docs/ops/metrics/
 * - https://spark.apache.org/docs/latest/monitoring.html
 */

export const activeControllerMetricName = 'kafka_controller_kafkacontroller_activecontrollercount';

/** Metrics that count partitions or blocks by replication state. */
const partitionMetrics = {
  kafka: {
    all: 'kafka_server_replicamanager_leadercount',
    underReplicated: 'kafka_server_replicamanager_underreplicatedpartitions',
    readOnly: 'kafka_server_replicamanager_underminisrpartitioncount',
    offline: 'kafka_controller_kafkacontroller_offlinepartitionscount',
  },
  hdfs: {
    all: 'fs_namesystem_blocks_total',
    underReplicated: 'fs_namesystem_under_replicated_blocks',
    readOnly: null,
    offline: 'fs_namesystem_missing_blocks',
  },
} as const;
type Kind = keyof typeof partitionMetrics;

export const replicationMetrics = Object.values(partitionMetrics).flatMap((names) =>
  Object.values(names).flatMap((name) => name ?? []),
);

type Instances = ReadonlyMap<string, Instance>;

/** One replica group for each workload whose instances export replication metrics. */
export function replicaGroupsFromSeries(
  snapshot: SeriesSnapshot,
  names: SeriesEntityLookups,
  instances: Instances,
): ReplicaGroup[] {
  return (Object.keys(partitionMetrics) as Kind[]).flatMap((kind) => {
    const reporting = (snapshot.get(partitionMetrics[kind].underReplicated) ?? []).flatMap(
      ({ labels }) => instanceOf(labels, names, instances) ?? [],
    );
    return [...Map.groupBy(new Set(reporting), ({ workloadId }) => workloadId)].map(([id, members]) =>
      toGroup(id, members, { kind, snapshot, names }),
    );
  });
}

interface GroupContext {
  readonly kind: Kind;
  readonly snapshot: SeriesSnapshot;
  readonly names: SeriesEntityLookups;
}

function toGroup(id: string, members: readonly Instance[], { kind, snapshot, names }: GroupContext): ReplicaGroup {
  // Returns a metric's value for each broker or NameNode in the group. Duplicates from several Prometheus servers are
  // dropped.
  const own = (name: string): LabeledPoint[] => {
    const byMember = new Map(
      snapshot.get(name)?.map((point) => [scrapeTargetEntityOf(point.labels, names)?.entity.id, point]),
    );
    return members.flatMap((member) => byMember.get(member.id) ?? []);
  };
  const { all, underReplicated, readOnly, offline } = partitionMetrics[kind];
  const maxOf = (name: string) => Math.max(0, ...own(name).map(({ value }) => value));
  // Sum the counts for Kafka, because each broker counts only the partitions that it leads. For HDFS take the maximum,
  // because a NameNode reports cluster totals.
  const aggregate = kind === 'kafka' ? (name: string) => own(name).reduce((sum, { value }) => sum + value, 0) : maxOf;
  const partitions: PartitionCounts = {
    all: aggregate(all),
    underReplicated: aggregate(underReplicated),
    readOnly: readOnly === null ? 0 : aggregate(readOnly),
    offline: maxOf(offline),
  };
  const controllers = own(activeControllerMetricName);
  const leader = controllers.find(({ value }) => value > 0);
  // Partition counts are left out if no Kafka controller is active, because the brokers then report stale counts.
  const hasNoController = controllers.length === members.length && leader === undefined;
  return {
    id,
    members: members.map(({ id: instanceId, state }) => {
      const isUp = state === 'running';
      return { instanceId, online: isUp, inSync: isUp };
    }),
    leaderId: leader === undefined ? null : (scrapeTargetEntityOf(leader.labels, names)?.entity.id ?? null),
    leaderless: controllers.length === 0,
    ...(hasNoController ? {} : { partitions }),
    quorum: Math.floor(members.length / 2) + 1,
    minInSync: 1,
  };
}

function instanceOf(labels: PrometheusLabels, names: SeriesEntityLookups, instances: Instances): Instance | undefined {
  return instances.get(scrapeTargetEntityOf(labels, names)?.entity.id ?? '');
}

export function queuesFromSeries(snapshot: SeriesSnapshot): Queue[] {
  const ids = (series: string, label: string) =>
    (snapshot.get(series) ?? []).flatMap(({ labels }) => labels[label] || []);
  const groups = ids('kafka_consumergroup_lag', 'consumergroup');
  const topics = ids('kafka_topic_partition_current_offset', 'topic');
  const queues = [
    ...topics.map((id): Queue => ({ id, kind: 'topic', consumerPaused: false })),
    ...groups.map((id): Queue => ({ id, kind: 'consumer-group', consumerPaused: false })),
  ];
  return [...new Map(queues.map((queue) => [queue.id, queue])).values()];
}

const flinkRestarts = 'flink_jobmanager_job_numRestarts';
const sparkSlots = 'metrics_executor_maxTasks';
export const jobInventoryMetrics = [flinkRestarts, sparkSlots];

/** Lists the running Flink and Spark jobs. A job that is not running has no series, so it is not listed. */
export function jobsFromSeries(snapshot: SeriesSnapshot, names: SeriesEntityLookups, instances: Instances): Job[] {
  const running = (labels: PrometheusLabels, id: string | undefined, attempts: number): Job | [] => {
    const workloadId = instanceOf(labels, names, instances)?.workloadId;
    return workloadId === undefined || !id ? [] : { id, workloadId, state: 'running', attempts };
  };
  const drivers = (snapshot.get(sparkSlots) ?? []).filter(({ labels }) => labels.executor_id === 'driver');
  const jobs = [
    ...(snapshot.get(flinkRestarts) ?? []).flatMap(({ labels, value }) =>
      running(labels, labels.job_name ?? labels.job_id, value + 1),
    ),
    ...drivers.flatMap(({ labels }) => running(labels, labels.application_name, 1)),
  ];
  return [...new Map(jobs.map((job) => [job.id, job])).values()];
}
