import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { dataNodeBlockVetoes } from '../../../engines/hadoop/block-map.ts';
import { countCriticalBlocks, parseFsck } from '../../../engines/hadoop/fsck.ts';
import type { DataNode } from '../../../engines/hadoop/name-node.ts';
import { inMemoryIntegrationStore } from '../memory-store.ts';
import { fakeNameNode, watchHadoop } from './fake-hadoop.ts';

const dn = (n: number) => `172.29.80.2${n}`;
const jn = (n: number) => `journalnode@172.29.80.4${n}:8485`;
const pollServers = async (...servers: { url: string }[]) =>
  watchHadoop({ nameNodes: servers.map(({ url }) => url) }).poll();
const standby = { NameNodeStatus: { State: 'standby' } };

function withHostsFile() {
  const folder = mkdtempSync(join(tmpdir(), 'hosts-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const hostsFile = join(folder, 'hosts.json');
  writeFileSync(hostsFile, JSON.stringify([1, 2, 3].map((n) => ({ hostName: dn(n) }))));
  return { hostsFile, hdfsCommand: '/bin/true', replication: 2 };
}

describe('erasure coding', () => {
  test('an intact block group has no condition and no veto', async () => {
    const seen = await pollServers(await fakeNameNode('healthy'), await fakeNameNode('healthy', standby));
    expect(seen).toMatchObject({ objected: [], conditions: [], down: [], findings: [] });
    expect(seen.layouts).toMatchObject([{ sets: [{ count: 1, holders: [0, 1, 2], wanted: 3, needed: 2 }] }]);
  });

  test('with a DataNode and a JournalNode down, the others are protected by vetoes', async () => {
    const seen = await pollServers(await fakeNameNode('members-down'), await fakeNameNode('members-down', standby));
    expect(seen.down).toEqual([dn(3), jn(3)]);
    expect(seen.objected).toEqual([
      ...[1, 2].map((n) => `${dn(n)} NO_SPARE_PARITY`),
      ...[1, 2].map((n) => `${jn(n)} JOURNAL_QUORUM`),
    ]);
    expect(seen.replicaGroups![0]!.partitions).toMatchObject({ underReplicated: 1, offline: 0 });
  });

  test.each([
    ['only by fsck', {}],
    ['by the NameNode too', { ECBlockGroupsState: { MissingECBlockGroups: 1, LowRedundancyECBlockGroups: 0 } }],
  ])('a block group reported missing %s is offline, and its condition names the file', async (_, beans) => {
    const corrupt = 'ECBlockGroupsState' in beans ? { NameNodeInfo: { CorruptFiles: '["blk_-9\\t/ec/file"]' } } : {};
    const { replicaGroups, conditions } = await pollServers(
      await fakeNameNode('group-missing', { ...beans, ...corrupt }),
    );
    expect(replicaGroups![0]!.partitions!.offline).toBe(1);
    expect(conditions).toMatchObject([{ type: 'blocks-missing', evidence: [{ values: { detail: ['/ec/file'] } }] }]);
  });

  test.each<[string, number, number[], number]>([
    ['a full group with one part to spare', 6e6, [0, 1, 2, 3, 4, 5, 6], 0],
    ['a full group with none', 6e6, [0, 1, 2, 3, 4, 8], 6],
    ['a full group with a second copy of one part', 6e6, [0, 1, 2, 3, 4, 8, 8], 5],
    ['a file of one cell with two parts', 1_000, [0, 6], 0],
    ['a file of one cell with one part', 1_000, [6], 1],
  ])('under RS-6-3, %s', (_, bytes, parts, needed) => {
    const where = parts.map((part, host) => `blk_-9${part}:DatanodeInfoWithStorage[h${host}:9866,DS-1,DISK]`);
    const report = `/a replication=9, 1 block ${bytes} bytes, erasure-coded: policy=RS-6-3-1024k, 1 block(s):  OK
0. BP-1:blk_-90_1001 len=${bytes} Live_repl=${parts.length}  [${where.join(', ')}]`;
    expect(countCriticalBlocks(parseFsck(report), new Set(parts.map((_, host) => `h${host}`))).size).toBe(needed);
  });

  test.each([1, 1e6])(
    'with %d blocks, maintenance requires enough DataNodes for data plus parity',
    async (TotalBlocks) => {
      const { url } = await fakeNameNode('healthy', { NameNodeInfo: { TotalBlocks } });
      const hadoop = watchHadoop({ nameNodes: [url], ...withHostsFile() });
      await expect(hadoop.drain(dn(1))).rejects.toThrow('2 DataNodes would be left, and XOR-2-1-1024k needs 3');
    },
  );

  test('if there are too many blocks to check, a block group without spare parity protects every DataNode', async () => {
    const { objected } = await pollServers(await fakeNameNode('members-down', { NameNodeInfo: { TotalBlocks: 1e6 } }));
    expect(objected).toEqual(expect.arrayContaining([1, 2].map((n) => `${dn(n)} BLOCKS_UNKNOWN`)));
  });
});

test('if there are too many blocks to check, a DataNode may be drained, and stopped only after that', async () => {
  const { objected } = await pollServers(
    await fakeNameNode('healthy', { NameNodeInfo: { TotalBlocks: 1e6 } }),
    await fakeNameNode('healthy', standby),
  );
  expect(objected).toEqual([1, 2, 3].map((n) => `${dn(n)} BLOCKS_UNKNOWN`));
  const states = ['In Service', 'Entering Maintenance', 'In Maintenance'];
  const dataNodes = states.map((adminState) => ({ id: adminState, adminState, isHeard: true }) as DataNode);
  expect(dataNodeBlockVetoes({ kind: 'replica-group', id: 'hdfs' }, dataNodes, 'unscanned')).toMatchObject([
    { instanceId: 'In Service', exceptHandovers: true },
    { instanceId: 'Entering Maintenance', exceptHandovers: true },
  ]);
});

test('a hosts file that the NameNode does not read is restored', async () => {
  const settings = withHostsFile();
  const before = readFileSync(settings.hostsFile, 'utf8');
  const send = await watchHadoop({ nameNodes: [(await fakeNameNode('second-service')).url], ...settings }).drain(dn(1));
  await expect(send()).rejects.toThrow(/does not read .*hosts.json, so the change was undone/);
  expect(readFileSync(settings.hostsFile, 'utf8')).toBe(before);
});

test('ordinary under-replication is not a risk, and delays restarts only while it is decreasing', async () => {
  const server = await fakeNameNode('second-service', { ReplicatedBlocksState: { LowRedundancyReplicatedBlocks: 9 } });
  const hadoop = watchHadoop({ nameNodes: [server.url] });
  const state = async (afterMs: number) => {
    const { replicaGroups: [group] = [], conditions } = await hadoop.poll(afterMs);
    return [group!.partitions!.underReplicated, group!.isRecovering, conditions!.map(({ type }) => type)];
  };
  expect(await state(0)).toEqual([0, undefined, ['replication-stalled']]);
  server.change({ ReplicatedBlocksState: { LowRedundancyReplicatedBlocks: 5 } });
  expect(await state(3_000)).toEqual([0, true, []]);
  expect(await state(30_000)).toEqual([0, undefined, ['replication-stalled']]);
});

describe('federation', () => {
  test('missing blocks of the second name service are seen, and shared DataNodes are listed once', async () => {
    const second = await fakeNameNode('second-service', { ReplicatedBlocksState: { MissingReplicatedBlocks: 7 } });
    const { replicaGroups, identities } = await pollServers(await fakeNameNode('healthy'), second);
    expect(replicaGroups!.map(({ id, partitions }) => [id, partitions?.offline])).toEqual([
      ['hdfs', 0],
      ['hdfs-journal', undefined],
      [`hdfs-${second.id}`, 7],
    ]);
    expect(identities!.filter(({ endpoint }) => endpoint!.kind === 'DataNode')).toHaveLength(3);
  });

  test('neither an observer nor a standby of another name service counts as a standby', async () => {
    const [first, second] = [await fakeNameNode('healthy'), await fakeNameNode('second-service')];
    const observer = await fakeNameNode('healthy', { NameNodeStatus: { State: 'observer' } });
    const seen = await pollServers(first, observer, second, await fakeNameNode('second-service', standby));
    expect(seen).toMatchObject({ objected: [`${first.id} NO_STANDBY`], down: [] });
  });

  test('a name service without a NameNode protects the DataNodes, also after a restart of the agent', async () => {
    const [first, second, store] = [
      await fakeNameNode('healthy'),
      await fakeNameNode('second-service'),
      inMemoryIntegrationStore(),
    ];
    await watchHadoop({ nameNodes: [first.url, second.url] }, store).poll();
    second.isDown = true;
    const seen = await watchHadoop({ nameNodes: [first.url, second.url] }, store).poll();
    const noneActive = 'no NameNode is active';
    expect(seen).toMatchObject({ down: [second.id], findings: [expect.any(String), `FAIL ${noneActive}`] });
    expect(seen.replicaGroups!.at(-1)!.hiddenBy).toBe(noneActive);
    expect(seen.objected).toContain(`${dn(1)} BLOCKS_UNKNOWN`);
  });
});

test.each([
  ['is a Router', { FederationState: { name: 'Hadoop:service=Router,name=FederationState' } }],
  ['runs version 2', { NameNodeInfo: { Version: '2.10.2, r1' } }],
])('a server that %s fails doctor, raises nothing, and protects its DataNodes', async (description, beans) => {
  const server = await fakeNameNode('second-service', beans);
  delete server.beans.ReplicatedBlocksState;
  const { findings, objected, replicaGroups, down } = await pollServers(server);
  expect([findings, replicaGroups, down]).toEqual([[expect.stringMatching(`^FAIL .* ${description}`)], undefined, []]);
  expect(objected).toEqual([1, 2, 3].map((n) => `${dn(n)} BLOCKS_UNKNOWN`));
});

test('a JournalNode lags once it is behind in two polls', async () => {
  const server = await fakeNameNode('healthy');
  const status = String(server.beans.NameNodeInfo!.NameJournalStatus);
  const NameJournalStatus = status.replace(/(43:8485 \(Written txid \d+)/, '$1 (40 txns/15000ms behind)');
  server.change({ NameNodeInfo: { NameJournalStatus } });
  const hadoop = watchHadoop({ nameNodes: [server.url] });
  expect((await hadoop.poll()).conditions).toEqual([]);
  const { conditions, objected, down } = await hadoop.poll();
  expect([conditions, down]).toMatchObject([[{ type: 'journal-lagging', entity: { id: jn(3) } }], []]);
  expect(objected).toContain(`${jn(1)} JOURNAL_QUORUM`);
});

test.each([
  ['that an operator removed from the hosts file is retired', {}, []],
  ['that a restarted NameNode forgot is missed for an hour', { NNStartedTimeInMillis: 5 }, [dn(3)]],
])('a dead DataNode %s', async (_, more, missed) => {
  const server = await fakeNameNode('members-down');
  const hadoop = watchHadoop({ nameNodes: [server.url] });
  await hadoop.poll();
  server.change({ NameNodeInfo: { DeadNodes: '{}', ...more } });
  expect((await hadoop.poll()).down.filter((id) => id !== jn(3))).toEqual(missed);
  expect((await hadoop.poll(3_600_000)).replicaGroups![0]!.members).toHaveLength(2);
});

test('a DataNode stored by an earlier release is still reported missing', async () => {
  const store = inMemoryIntegrationStore();
  store.write([dn(1), dn(9)]);
  expect((await watchHadoop({ nameNodes: [(await fakeNameNode('healthy')).url] }, store).poll()).down).toEqual([dn(9)]);
});
