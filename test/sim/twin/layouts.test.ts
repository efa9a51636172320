import { describe, expect, test } from 'vitest';
import { isWorseThanDoingNothing } from '../../../agent/guard/rehearsed.ts';
import { mapInventoryPartIds } from '../../../agent/monitor/rename.ts';
import * as flink from '../../../engines/flink/layout.ts';
import { parseFsck } from '../../../engines/hadoop/fsck.ts';
import * as hdfs from '../../../engines/hadoop/layout.ts';
import * as kafka from '../../../engines/kafka/layout.ts';
import * as spark from '../../../engines/spark/layout.ts';
import { type ActionName, type ActionSpec, actionEntryOf } from '../../../model/actions.ts';
import type { Job } from '../../../model/cluster/job.ts';
import type { EngineLayout } from '../../../model/cluster/layout.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { readSimInventory } from '../../../sim/adapters/inventory.ts';
import { rehearsePlans } from '../../../sim/twin/rehearse.ts';
import { scalePlan } from '../../agent/execute/plans.ts';
import { worldOf } from '../world-of.ts';

/* Layouts as the integrations make them, on the instances `a`, `b` and `c`, of which the first two share a node. */

const hosts = ['a', 'b', 'c'];
const cluster = readSimInventory(worldOf({ preset: 'kafka-small' }).state);
const job: Job = { id: 'job', workloadId: '', state: 'running', attempts: 1 };
const wholeMs = 1_800_000;

/** @param acts each as `ACTION TARGET` */
function rehearse(
  layout: EngineLayout,
  acts: string[],
  { dead = '', objections = [] as NonNullable<Inventory['objections']> } = {},
) {
  const instances = hosts.map(
    (id) =>
      ({
        ...cluster.instances[0]!,
        id,
        nodeId: id === 'c' ? 'other' : 'shared',
        state: dead.includes(id) ? 'stopped' : 'running',
      }) as const,
  );
  const inventory = {
    ...cluster,
    clusterId: 'test',
    version: 1,
    observedAtMs: {},
    instances,
    layouts: [layout],
    objections,
  };
  const plan = scalePlan({});
  const steps = acts.map((act) => {
    const [name, id] = act.split(' ') as [ActionName, string];
    const target = { kind: actionEntryOf(name).targetKind, id };
    return { ...plan.steps[0]!, action: { name, target, params: { graceMs: 30_000 } } as ActionSpec };
  });
  const clusterSnapshot = { atMs: 0, stepMs: 10_000, steps: 0, inventory, slos: [], series: [], leftOut: 0 };
  const rehearsal = rehearsePlans([{ ...plan, steps }], clusterSnapshot, { samples: 9, horizonMs: wholeMs })[0]!;
  if (rehearsal.status !== 'rehearsed') throw new Error(JSON.stringify(rehearsal.why));
  return {
    idleMs: rehearsal.doNothing[1],
    lostMs: rehearsal.withPlan[1],
    isHeldBack: isWorseThanDoingNothing(rehearsal),
  };
}

function partitions(inSync: number[], minInSync = 1): EngineLayout {
  const replicas = [0, 1, 2];
  const brokers = replicas.map((id) => ({ id, address: '', rack: null, isListed: true, tookMs: 1, dirs: [] }));
  const state = {
    through: '',
    quorum: null,
    brokers,
    partitions: [{ topic: 'orders', index: 0, leader: 0, replicas, inSync, minInSync }],
  };
  const layout = kafka.kafkaLayoutOf(
    state,
    replicas.map((id) => ({ id, host: '', isCaughtUp: true })),
  );
  return mapInventoryPartIds({ layouts: [layout] }, (_, id) => hosts[Number(id.at(-1))] ?? id).layouts![0]!;
}

function blocks(holders: string, dead = ''): EngineLayout {
  const where = [...holders].map((host) => `DatanodeInfoWithStorage[${host}:9866,DS-1,DISK]`);
  const report = `/f 1 bytes, replicated: replication=2, 1 block(s):  OK
0. BP-1:blk_1073741825_1001 len=1 ${holders === '' ? 'MISSING!' : `Live_repl=${where.length}  [${where.join(', ')}]`}`;
  const members = hosts.map((instanceId) => ({ instanceId, online: !dead.includes(instanceId), inSync: true }));
  return hdfs.hdfsLayoutOf(
    { id: 'hdfs', members, leaderId: null, quorum: 1, minInSync: 1 },
    ['namenode'],
    hdfs.countBlocksByDataNodeSet(parseFsck(report)),
  );
}

const blockGroup = (holders: number[]) =>
  ({ ...blocks('a'), sets: [{ count: 1_000, holders, wanted: 3, needed: 2 }] }) as EngineLayout;

function stream(progress: Partial<flink.FlinkJobProgress> = {}): EngineLayout {
  const saved = { sinceCheckpointMs: 0, sinceSavepointMs: 600_000, checkpointEveryMs: 10_000 };
  const pace = {
    parallelism: 2,
    parallelismMin: 2,
    busyRatio: 0.5,
    behindMs: 0,
    lateAfterMs: 30_000,
    isLooping: false,
  };
  const taskManagers = ['a', 'b'].map((host) => ({ host, lastHeartbeatAtMs: 0, freeSlots: 0, slotsNumber: 1 }));
  return flink.flinkJobLayoutOf(
    job,
    { ...saved, ...pace, ...progress },
    { taskManagers, hosts: ['a', 'b'], soleJobManagerId: 'c' },
  );
}

/** Two stages of 90 tasks of 10 s, a third into the second. */
function batch(): EngineLayout {
  const counts = {
    activeTasks: 1,
    completedTasks: 40,
    failedTasks: 0,
    maxTasks: 1,
    totalDuration: 400_000,
    totalShuffleWrite: 1,
  };
  const executors = hosts.map((host) => ({ id: host, host, hostPort: host, isActive: true, ...counts }));
  const work = { stageIds: [0, 1], numSkippedStages: 0, numTasks: 180, numSkippedTasks: 0, numCompletedIndices: 120 };
  return spark.sparkJobLayoutsForTwin(job, { hosts, driverHost: 'c', executors, work })[0]!;
}

const between = (leastS: number, mostS: number) =>
  expect.toSatisfy((ms: number) => ms >= leastS * 1000 && ms <= mostS * 1000);

describe('data availability', () => {
  test.each<[string, boolean, EngineLayout, string[]]>([
    ['one of three in sync is restarted', false, partitions([0, 1, 2], 2), ['instance.restart a']],
    ['one that is behind is restarted', false, partitions([0]), ['instance.restart b']],
    ['the last in sync is restarted', true, partitions([0]), ['instance.restart a']],
    ['too few would stay in sync', true, partitions([0, 1], 2), ['instance.restart b']],
    ['the leader goes with the quorum', true, partitions([0, 1, 2]), ['node.reboot shared']],
    [
      'the lead was taken from both before',
      false,
      partitions([0, 1, 2]),
      ['instance.drain a', 'instance.drain b', 'node.reboot shared'],
    ],
    ['one of two holders is stopped', false, blocks('ab'), ['instance.stop a']],
    ['the node of both holders is rebooted', true, blocks('ab'), ['node.reboot shared']],
    ['one of them was decommissioned before', false, blocks('ab'), ['instance.decommission a', 'node.reboot shared']],
    ['one of three parts of a 2+1 block group is stopped', false, blockGroup([0, 1, 2]), ['instance.stop a']],
    ['one of its last two parts is stopped', true, blockGroup([0, 1]), ['instance.stop a']],
    [
      'the only holder is stopped',
      true,
      { ...blocks('a'), sets: [{ count: 1, holders: [0], wanted: 1 }] } as EngineLayout,
      ['instance.stop a'],
    ],
  ])('when %s, data becomes unavailable: %s', (_, isTaken, layout, acts) => {
    expect(rehearse(layout, acts)).toEqual({ idleMs: 0, lostMs: isTaken ? between(10, 1800) : 0, isHeldBack: isTaken });
  });

  test('if the engine vetoes the action itself, the twin does not also hold it back', () => {
    const layout = partitions([0]);
    const objections = [{ by: 'kafka', instanceId: 'a', code: 'LAST_IN_SYNC', of: layout.of, values: {} } as const];
    expect(rehearse(layout, ['instance.restart a'], { objections })).toMatchObject({
      lostMs: between(10, 20),
      isHeldBack: false,
    });
  });

  test('data returns only when an instance that holds it is started', () => {
    expect(rehearse(partitions([0]), ['instance.start b'], { dead: 'ab' }).lostMs).toBe(wholeMs);
    for (const layout of [partitions([0]), blocks('', 'a')])
      expect(rehearse(layout, ['instance.start a'], { dead: 'a' })).toMatchObject({
        idleMs: wholeMs,
        lostMs: between(4, 60),
      });
  });
});

describe('jobs', () => {
  test('a stream job replays from its checkpoint after a restart, which does not hold the restart back', () => {
    const unsaved = stream({ sinceCheckpointMs: 300_000, checkpointEveryMs: null });
    expect(rehearse(stream(), ['instance.restart a'])).toEqual({
      idleMs: 0,
      lostMs: between(16, 36),
      isHeldBack: false,
    });
    expect(rehearse(unsaved, ['instance.restart a'])).toEqual({
      idleMs: 0,
      lostMs: between(300, 360),
      isHeldBack: false,
    });
  });

  test("a half-busy job restored from a savepoint needs the savepoint's age to catch up", () => {
    expect(rehearse(stream({ isLooping: true }), ['job.restore job'])).toMatchObject({
      idleMs: wholeMs,
      lostMs: between(590, 680),
    });
  });

  test('a batch job computes the shuffle data of a lost worker again, and not that of a drained one', () => {
    expect(rehearse(batch(), ['instance.drain a'])).toMatchObject({
      idleMs: between(180, 220),
      lostMs: between(270, 330),
    });
    expect(rehearse(batch(), ['instance.stop a']).lostMs).toEqual(between(420, 490));
  });

  test('stream and batch jobs both fail when their coordinator restarts', () => {
    for (const layout of [stream(), batch()])
      expect(rehearse(layout, ['instance.restart c']).lostMs).toEqual(between(1750, 1800));
  });
});

test.each(['a', 'b', 'c', 'ab', 'ac', 'bc', 'abc'])('with %s dead, restarting any of them is not held back', (dead) => {
  for (const layout of [partitions([0, 1, 2], 2), partitions([0]), blocks('ab'), stream(), batch()])
    for (const id of dead) expect(rehearse(layout, [`instance.restart ${id}`], { dead }).isHeldBack).toBe(false);
});

test('the twin does not rehearse unknown actions, or layouts too large to simulate in time', () => {
  expect(() => rehearse(partitions([0]), ['traffic.limit-client kafka'])).toThrow('effect-unknown');
  expect(() => rehearse({ ...batch(), stages: [1e6] } as EngineLayout, ['instance.drain a'])).toThrow(
    'layouts-too-large',
  );
});
