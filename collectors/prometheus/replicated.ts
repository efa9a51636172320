import type { Instance, Job, PartitionCounts, Queue, ReplicaGroup } from '../../model/inventory.ts';
import type { Moment, Said } from './moment.ts';
import type { Labels } from './series.ts';
import { type Names, servedBy } from './things.ts';

/*
 * What the exporters of Kafka and HDFS tell of copies, and those of Flink and Spark of jobs. Names: https://kafka.apache.org/documentation/#monitoring,
 * https://hadoop.apache.org/docs/stable/hadoop-project-dist/hadoop-common/Metrics.html#FSNamesystem,
 * https://nightlies.apache.org/flink/flink-docs-stable/docs/ops/metrics/ and https://spark.apache.org/docs/latest/monitoring.html.
 */

export const activeController = 'kafka_controller_kafkacontroller_activecontrollercount';

/** Series whose sums over all members say how many parts are in which state. */
const countedBy = {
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
type Kind = keyof typeof countedBy;

export const replicatedFacts = Object.values(countedBy).flatMap((names) =>
  Object.values(names).flatMap((name) => name ?? []),
);

type Instances = ReadonlyMap<string, Instance>;

/** Each workload whose members tell of copies is one group. */
export function replicaGroupsIn(moment: Moment, names: Names, instances: Instances): ReplicaGroup[] {
  return (Object.keys(countedBy) as Kind[]).flatMap((kind) => {
    const told = (moment.get(countedBy[kind].underReplicated) ?? []).flatMap(
      ({ labels }) => instanceOf(labels, names, instances) ?? [],
    );
    return [...Map.groupBy(new Set(told), ({ workloadId }) => workloadId)].map(([id, members]) =>
      toGroup(id, members, { kind, moment, names }),
    );
  });
}

interface Telling {
  readonly kind: Kind;
  readonly moment: Moment;
  readonly names: Names;
}

function toGroup(id: string, members: readonly Instance[], { kind, moment, names }: Telling): ReplicaGroup {
  // One value for each member, however many servers scrape it.
  const own = (name: string): Said[] => {
    const byMember = new Map(moment.get(name)?.map((said) => [servedBy(said.labels, names)?.entity.id, said]));
    return members.flatMap((member) => byMember.get(member.id) ?? []);
  };
  const { all, underReplicated, readOnly, offline } = countedBy[kind];
  const most = (name: string) => Math.max(0, ...own(name).map(({ value }) => value));
  // A broker counts what it leads. What a name node, or a controller, knows it knows of all.
  const together = kind === 'kafka' ? (name: string) => own(name).reduce((sum, { value }) => sum + value, 0) : most;
  const partitions: PartitionCounts = {
    all: together(all),
    underReplicated: together(underReplicated),
    readOnly: readOnly === null ? 0 : together(readOnly),
    offline: most(offline),
  };
  const controllers = own(activeController);
  const leader = controllers.find(({ value }) => value > 0);
  // Without a controller the members go on telling what was true when they lost it.
  const isBlind = controllers.length === members.length && leader === undefined;
  return {
    id,
    members: members.map(({ id: instanceId, state }) => {
      const isUp = state === 'running';
      return { instanceId, online: isUp, inSync: isUp };
    }),
    leaderId: leader === undefined ? null : (servedBy(leader.labels, names)?.entity.id ?? null),
    leaderless: controllers.length === 0,
    ...(isBlind ? {} : { partitions }),
    quorum: Math.floor(members.length / 2) + 1,
    minInSync: 1,
  };
}

function instanceOf(labels: Labels, names: Names, instances: Instances): Instance | undefined {
  return instances.get(servedBy(labels, names)?.entity.id ?? '');
}

export function queuesIn(moment: Moment): Queue[] {
  const ids = (series: string, label: string) =>
    (moment.get(series) ?? []).flatMap(({ labels }) => labels[label] || []);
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
export const jobFacts = [flinkRestarts, sparkSlots];

/** A job is told of while its coordinator or driver runs it. */
export function jobsIn(moment: Moment, names: Names, instances: Instances): Job[] {
  const running = (labels: Labels, id: string | undefined, attempts: number): Job | [] => {
    const workloadId = instanceOf(labels, names, instances)?.workloadId;
    return workloadId === undefined || !id ? [] : { id, workloadId, state: 'running', attempts };
  };
  const drivers = (moment.get(sparkSlots) ?? []).filter(({ labels }) => labels.executor_id === 'driver');
  const jobs = [
    ...(moment.get(flinkRestarts) ?? []).flatMap(({ labels, value }) =>
      running(labels, labels.job_name ?? labels.job_id, value + 1),
    ),
    ...drivers.flatMap(({ labels }) => running(labels, labels.application_name, 1)),
  ];
  return [...new Map(jobs.map((job) => [job.id, job])).values()];
}
