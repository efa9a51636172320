import type { EngineLayout } from '../../model/cluster/layout.ts';
import type { WorkloadRole } from '../../model/inventory.ts';
import type { ClusterSpec } from '../cluster/spec.ts';
import { presetBrokerSpec, streamSmallPreset } from './stream.ts';

/* Presets with one data engine each. Timings match the real engines (see `layout.ts` in each engine's folder). */

const numbered = (workload: string, length: number) => Array.from({ length }, (_, i) => `${workload}-${i + 1}`);

function clusterOf(kind: string, roles: Readonly<Record<string, WorkloadRole>>, layout: EngineLayout): ClusterSpec {
  const workloads = Object.entries(roles).map(([id, role]) => ({
    ...presetBrokerSpec(id, layout.members.filter((member) => member.startsWith(id)).length),
    role,
  }));
  return {
    ...streamSmallPreset(),
    id: `${kind}-small`,
    workloads,
    replicaGroups: [],
    queues: [],
    slos: [],
    engine: { kind, layout },
  };
}

/**
 * Three brokers that are also the controllers; 24 partitions with three replicas each, two of which must be in sync.
 */
export function kafkaSmallPreset(): ClusterSpec {
  const all = [0, 1, 2];
  const sets = all.map((leader) => {
    const replicas = all.map((i) => (leader + i) % all.length);
    return { count: 8, replicas, inSync: replicas, leader, minInSync: 2 };
  });
  const layout: EngineLayout = {
    kind: 'partitions',
    of: { kind: 'replica-group', id: 'kafka' },
    members: numbered('broker', 3),
    controllers: all,
    sets,
    startMs: [10_000, 15_000],
    givesUpAfterMs: 8_500,
  };
  return clusterOf('kafka', { broker: 'broker' }, layout);
}

/** Four DataNodes with 1,200 blocks of two replicas each, and a NameNode without a standby. */
export function hadoopSmallPreset(): ClusterSpec {
  const all = [0, 1, 2, 3];
  const layout: EngineLayout = {
    kind: 'blocks',
    of: { kind: 'replica-group', id: 'hdfs' },
    members: [...numbered('datanode', 4), 'namenode-1'],
    coordinators: [4],
    drained: [],
    sets: all.flatMap((one) => all.slice(one + 1).map((other) => ({ count: 200, holders: [one, other], wanted: 2 }))),
    copiesPerMemberPerS: 2 / 3,
    startMs: [4_000, 16_000],
    givesUpAfterMs: 630_000,
  };
  return clusterOf('hadoop', { datanode: 'storage', namenode: 'coordinator' }, layout);
}

/** A small Flink cluster: one job uses two of four task slots and is 60 % busy. The JobManager has no standby. */
export function flinkSmallPreset(): ClusterSpec {
  const layout: EngineLayout = {
    kind: 'stream',
    of: { kind: 'job', id: 'counts' },
    state: 'running',
    members: [...numbered('taskmanager', 2), 'jobmanager-1'],
    coordinator: 2,
    slots: [2, 2, 0],
    runsOn: [0],
    parallelism: 2,
    parallelismMin: 1,
    busyRatio: 0.6,
    behindMs: 0,
    lateAfterMs: 30_000,
    sinceCheckpointMs: 0,
    sinceSavepointMs: 0,
    checkpointEveryMs: 10_000,
    startMs: [4_000, 9_000],
    givesUpAfterMs: 16_000,
    deployMs: 10_000,
  };
  return clusterOf('flink', { taskmanager: 'worker', jobmanager: 'coordinator' }, layout);
}

/**
 * A small Spark cluster: three workers run a three-stage job that takes about nine minutes and is due in twelve. The
 * first worker runs the driver.
 */
export function sparkSmallPreset(): ClusterSpec {
  const layout: EngineLayout = {
    kind: 'batch',
    of: { kind: 'job', id: 'sums' },
    state: 'running',
    members: numbered('worker', 3),
    coordinator: 0,
    slots: [2, 2, 2],
    speeds: [1, 1, 1],
    shuffle: [0, 0, 0],
    stages: [120, 120, 60],
    tasksDone: 0,
    taskMs: 10_000,
    dueInMs: 720_000,
    startMs: [20_000, 35_000],
    givesUpAfterMs: 1_000,
    deployMs: 15_000,
  };
  return clusterOf('spark', { worker: 'worker' }, layout);
}
