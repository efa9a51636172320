import { z } from 'zod';
import { tryParseJson } from '../../model/strings/json.ts';
import type { RestClient } from '../../net/rest-client.ts';
import { RequestRejected } from '../../net/rest-client.ts';

/* The parts of a NameNode's JMX beans that are used. */

const [text, number] = [z.string(), z.number()];
/** Schema for JSON that is embedded in a string. */
const jsonString = <Shape extends z.ZodType>(shape: Shape) => text.transform(tryParseJson).pipe(shape);
const node = z.object({
  xferaddr: text,
  adminState: text.default(''),
  lastContact: number,
  volfails: number.default(0),
  used: number.default(0),
  capacity: number.default(0),
  remaining: number.optional(),
  version: text.optional(),
  failedStorageIDs: z.array(text).catch([]),
});
const leavingNodes = jsonString(
  z.record(
    text,
    z.object({
      xferaddr: text,
      underReplicatedBlocks: number.default(0),
      underReplicateInOpenFiles: number.default(0),
    }),
  ),
).catch({});
const nodes = jsonString(z.record(text, node));
const nodeLists = z.object({ LiveNodes: nodes, DeadNodes: nodes });
const info = nodeLists.extend({
  Safemode: text,
  TotalBlocks: number,
  PercentRemaining: number,
  CorruptFiles: jsonString(z.array(text)),
  DecomNodes: leavingNodes,
  EnteringMaintenanceNodes: leavingNodes,
  NameDirStatuses: jsonString(z.object({ failed: z.record(text, text) })).catch({ failed: {} }),
  UpgradeFinalized: z.boolean().default(true),
  RollingUpgradeStatus: z.object({ finalizeTime: number }).nullable().catch(null),
  NNStartedTimeInMillis: number.optional(),
  NameJournalStatus: jsonString(
    z.array(z.object({ manager: text, stream: text.default(''), disabled: text.catch('false') })),
  ).default([]),
});
/** Block counts from the `ReplicatedBlocksState` bean. `FSNamesystem` has the same counts, but caches them for 10 s. */
const replicated = z.object({
  LowRedundancyReplicatedBlocks: number,
  MissingReplicatedBlocks: number,
  MissingReplicationOneBlocks: number.default(0),
  CorruptReplicatedBlocks: number.default(0),
  BadlyDistributedBlocks: number.default(0),
});
const erasureCoded = z.object({
  LowRedundancyECBlockGroups: number.default(0),
  MissingECBlockGroups: number.default(0),
  CorruptECBlockGroups: number.default(0),
  TotalECBlockGroups: number.default(0),
  EnabledEcPolicies: text.default(''),
});
const queues = z.object({
  HighestPriorityLowRedundancyReplicatedBlocks: number,
  HighestPriorityLowRedundancyECBlocks: number.default(0),
  PendingReconstructionBlocks: number.default(0),
  FilesTotal: number.default(0),
  LastCheckpointTime: number.default(0),
  TransactionsSinceLastCheckpoint: number.default(0),
});

/**
 * Default of `dfs.namenode.stale.datanode.interval`. The NameNode waits 10 min more before it declares a DataNode dead.
 */
const staleS = 30;

const pathOf = (name: string, service = 'NameNode') => `/jmx?qry=Hadoop:service=${service},name=${name}`;

export async function readJmxBean<Shape extends z.ZodType>(
  rest: RestClient,
  name: string,
  shape: Shape,
  signal: AbortSignal,
) {
  const response = z.object({ beans: z.array(shape).min(1, 'it is still starting') });
  return (await rest.get(pathOf(name), response, signal)).beans[0] as z.output<Shape>;
}

/** Returns undefined if the server has no such bean. */
export async function readOptionalJmxBean<Shape extends z.ZodType>(
  rest: RestClient,
  [name, service]: readonly [name: string, service?: string],
  shape: Shape,
  signal: AbortSignal,
) {
  const response = await rest
    .get(pathOf(name, service), z.object({ beans: z.array(shape).default([]) }), signal)
    .catch((error) => {
      if (error instanceof RequestRejected && / answers 404/.test(error.message)) return { beans: [] };
      throw error;
    });
  return response.beans[0] as z.output<Shape> | undefined;
}

export const withoutPort = (address: string): string => address.replace(/:\d+$/, '');

function dataNodesIn({ LiveNodes, DeadNodes }: z.output<typeof nodeLists>) {
  const each = (listed: typeof LiveNodes, isLive: boolean) =>
    Object.entries(listed).map(([name, one]) => ({
      ...one,
      name: withoutPort(name),
      id: withoutPort(one.xferaddr),
      isHeard: isLive && one.lastContact < staleS,
      isStale: isLive && one.lastContact >= staleS,
    }));
  return [...new Map([...each(DeadNodes, false), ...each(LiveNodes, true)].map((one) => [one.id, one])).values()];
}
export type DataNode = ReturnType<typeof dataNodesIn>[number];

export const isDataNodeInService = ({ isHeard, adminState }: DataNode): boolean =>
  isHeard && adminState === 'In Service';

/** HDFS has finished copying the blocks that only this DataNode held. */
export const isDataNodeDrained = ({ adminState }: DataNode): boolean =>
  ['In Maintenance', 'Decommissioned'].includes(adminState);

/** Reads only the DataNode list, which is all that is queried from a Router or a Hadoop 2 NameNode. */
export const readDataNodes = async (rest: RestClient, signal: AbortSignal): Promise<DataNode[]> =>
  dataNodesIn(await readJmxBean(rest, 'NameNodeInfo', nodeLists, signal));

export async function readNameNode(rest: RestClient, signal: AbortSignal) {
  const [general, blocks, groups = erasureCoded.parse({}), queued] = await Promise.all([
    readJmxBean(rest, 'NameNodeInfo', info, signal),
    readJmxBean(rest, 'ReplicatedBlocksState', replicated, signal),
    readOptionalJmxBean(rest, ['ECBlockGroupsState'], erasureCoded, signal),
    readJmxBean(rest, 'FSNamesystem', queues, signal),
  ]);
  return {
    ...general,
    ...blocks,
    ...groups,
    ...queued,
    rest,
    dataNodes: dataNodesIn(general),
    /** DataNode processes in service; `dataNodes` has one entry for each host. */
    serving: Object.values(general.LiveNodes).filter(
      (one) => one.adminState === 'In Service' && one.lastContact < staleS,
    ).length,
    missing: blocks.MissingReplicatedBlocks + groups.MissingECBlockGroups,
    lowRedundancy: blocks.LowRedundancyReplicatedBlocks + groups.LowRedundancyECBlockGroups,
    /** Blocks that one more loss would make unreadable. */
    endangered: queued.HighestPriorityLowRedundancyReplicatedBlocks + queued.HighestPriorityLowRedundancyECBlocks,
    reconstructing: queued.PendingReconstructionBlocks,
  };
}
export type NameNode = Awaited<ReturnType<typeof readNameNode>>;

/** Paths of the files with missing blocks. */
export const corruptHdfsFilePaths = ({ CorruptFiles }: NameNode): string[] => [
  ...new Set(CorruptFiles.map((line) => line.split('\t').at(-1)!)),
];
