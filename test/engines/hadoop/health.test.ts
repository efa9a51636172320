import { expect, test } from 'vitest';
import { yarnConditions } from '../../../engines/hadoop/health/yarn-health.ts';
import { scanHadoop } from '../../../engines/hadoop/scan.ts';
import { hadoopSettings } from '../../../engines/hadoop/settings.ts';
import { yarnApplicationShape } from '../../../engines/shared/yarn-applications.ts';
import { fakeNameNode, watchHadoop } from './fake-hadoop.ts';

const liveWith = (remaining: number, more = {}) => ({
  NameNodeInfo: {
    LiveNodes: JSON.stringify({
      a: { xferaddr: '127.0.0.1:1', adminState: 'In Service', lastContact: 0, capacity: 1e9, remaining, ...more },
    }),
  },
});
const leaving = { NameNodeInfo: { DecomNodes: '{"a":{"xferaddr":"a:1","underReplicatedBlocks":4}}' } };
const starting = 'Safe mode is ON. Safe mode will be turned off automatically';

test.each<[string, Parameters<typeof fakeNameNode>[1], object[]]>([
  [
    'safe mode is quoted',
    { NameNodeInfo: { Safemode: starting } },
    [{ type: 'safe-mode', summary: { values: { detail: [starting] } } }],
  ],
  ['a NameNode may start in safe mode', { NameNodeInfo: { Safemode: starting, NNStartedTimeInMillis: 990_000 } }, []],
  ['decommissioning that copies nothing is stuck', leaving, [{ type: 'decommission-stuck' }]],
  ['decommissioning that copies is not', { ...leaving, FSNamesystem: { PendingReconstructionBlocks: 2 } }, []],
  [
    'a corrupt replica is named',
    { ReplicatedBlocksState: { CorruptReplicatedBlocks: 1 } },
    [{ type: 'replicas-corrupt' }],
  ],
  [
    'blocks that went with a volume are a loss',
    { ...liveWith(5e8, { volfails: 1 }), ReplicatedBlocksState: { MissingReplicatedBlocks: 7 } },
    [{ loss: { count: 7 } }],
  ],
  ['a full cluster is SEV2', liveWith(0), [{ type: 'storage-filling', severity: 2 }]],
  ['a steady 90 % is no incident', liveWith(1e8), []],
  ['a cluster without DataNodes is an outage', { NameNodeInfo: { LiveNodes: '{}' } }, [{ type: 'datanodes-absent' }]],
])('%s', async (_, beans, expected) => {
  const { url } = await fakeNameNode('healthy', beans);
  expect((await watchHadoop({ nameNodes: [url] }).poll()).conditions).toMatchObject(expected);
});

test('storage that keeps filling is forecast', async () => {
  const server = await fakeNameNode('healthy');
  const hadoop = watchHadoop({ nameNodes: [server.url] });
  const leftMs = [];
  for (let poll = -29; poll <= 35; poll++) {
    server.change(liveWith(5e8 - Math.max(0, poll) * 1e7));
    leftMs.push(...(await hadoop.poll(10_000)).conditions!.map(({ dueAtMs }) => dueAtMs! - 1_650_000));
  }
  expect(leftMs.at(-1)).toBeCloseTo(150_000, -5);
});

test('blocks of a dead DataNode are reported after a while, and are no loss', async () => {
  const { url } = await fakeNameNode('members-down', { ReplicatedBlocksState: { MissingReplicatedBlocks: 7 } });
  const hadoop = watchHadoop({ nameNodes: [url] });
  expect((await hadoop.poll()).conditions).toEqual([]);
  expect((await hadoop.poll(180_000)).conditions!.map(({ type, loss }) => [type, loss])).toEqual([
    ['blocks-missing', undefined],
  ]);
});

test('two standbys are an outage, and protect the DataNodes', async () => {
  const standby = async () => (await fakeNameNode('healthy', { NameNodeStatus: { State: 'standby' } })).url;
  const { conditions, objected } = await watchHadoop({ nameNodes: [await standby(), await standby()] }).poll();
  expect(conditions).toMatchObject([{ type: 'namenode-none-active' }]);
  expect(objected.filter((one) => one.endsWith('BLOCKS_UNKNOWN'))).toHaveLength(3);
});

test.each([
  ['healthy', []],
  ['members-down', ['unheard', 'unheard', 'replication-stalled']],
])('a scan of %s finds %j, and says what it could not read', async (name, types) => {
  const settings = hadoopSettings.parse({ nameNodes: [(await fakeNameNode(name)).url] });
  const { conditions, notes } = await scanHadoop(settings, {
    clock: { nowMs: () => 1e6 },
    pathOf: String,
    signal: new AbortController().signal,
  } as never);
  expect(conditions.map(({ type }) => type)).toEqual(types);
  expect(notes.join()).toContain('/conf');
});

test.each([
  ['FAILED', 'TEZ', "failed\nContainer is running 9B beyond the 'VIRTUAL' memory limit.", ['yarn-memory-exceeded']],
  ['FAILED', 'TEZ', 'AM Container exited with  exitCode: -1000', ['yarn-launch-failed']],
  ['FAILED', 'SPARK', 'java.lang.OutOfMemoryError', []],
  ['SUCCEEDED', 'TEZ', 'java.lang.OutOfMemoryError', []],
  ['KILLED', 'TEZ', 'killed by user', []],
  ['KILLED', 'TEZ', 'killed by ResourceManager as it has exceeded the lifetime period.', ['yarn-application-failed']],
])('a %s application of %s that says %j raises %j', (finalStatus, applicationType, diagnostics, types) => {
  const one = yarnApplicationShape.parse({
    id: 'a',
    name: 'a',
    queue: 'q',
    state: 'FINISHED',
    progress: 0,
    finalStatus,
    applicationType,
    diagnostics,
  });
  expect(yarnConditions([one], []).map(({ type }) => type)).toEqual(types);
});

test.each([
  [3_000, false, false],
  [3_000, true, true],
  [10_000, false, true],
])(
  '%i ms into a failover, in a read for an action: %s, the blocks are unknown: %s',
  async (afterMs, isForEffect, isHidden) => {
    const server = await fakeNameNode('healthy');
    const standby = await fakeNameNode('healthy', { NameNodeStatus: { State: 'standby' } });
    const hadoop = watchHadoop({ nameNodes: [server.url, standby.url] });
    await hadoop.poll();
    server.change({ NameNodeStatus: { State: 'standby' } });
    const { replicaGroups = [] } = await hadoop.poll(afterMs, isForEffect);
    expect(replicaGroups.some(({ hiddenBy }) => hiddenBy)).toBe(isHidden);
  },
);
