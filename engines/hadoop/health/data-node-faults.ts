import { phrase } from '../../../model/messages/language.ts';
import { pipelineConditionTypes } from '../../../model/pipeline/condition-types.ts';
import { statement, templated } from '../../../model/statement.ts';
import { sum } from '../../../model/statistics.ts';
import { isDataNodeInService, type NameNode } from '../name-node.ts';
import type { NameNodeDetails } from './details.ts';
import type { HadoopFault } from './fault.ts';

const report = ['hdfs', 'dfsadmin', '-report'];
const mebibytes = (bytes: number) => Math.round(bytes / 2 ** 20);

/** The DataNodes that take new blocks. One that has just registered reports no space at all. */
export const writableDataNodes = ({ dataNodes }: NameNode) =>
  dataNodes.flatMap(({ remaining, ...one }) =>
    isDataNodeInService(one) && remaining !== undefined && one.capacity + one.used > 0 ? { ...one, remaining } : [],
  );

export function hdfsCapacityFault(
  nameNode: NameNode,
  { settings }: NameNodeDetails,
  leftMs: number | null,
  nowMs: number,
): HadoopFault | null {
  const nodes = writableDataNodes(nameNode);
  if (nodes.length === 0) return null;
  const total = (field: 'remaining' | 'capacity' | 'used') => sum(nodes.map((one) => one[field]));
  const ratio = 1 - total('remaining') / Math.max(1, total('capacity'));
  const full = nodes.filter(({ remaining }) => remaining < (settings?.blockBytes || 1));
  const isFull = nodes.length - full.length < Math.min(nodes.length, settings?.replicationMin || 1);
  const advice = phrase(
    'Add disks or DataNodes, or free space: trash, snapshots, and other files on the same volumes. Check dfs.datanode.du.reserved.',
  );
  const noRoom = templated(
    phrase('{0} of {1} DataNodes have no room for a block: {2}'),
    full.length,
    nodes.length,
    full
      .slice(0, 5)
      .map(({ id }) => id)
      .join(', '),
  );
  if (!isFull && leftMs === null && ratio < 0.95)
    return full.length === 0 ? null : { type: 'datanode-full', summary: noRoom, advice, command: report };
  const percent = Math.floor(100 * ratio);
  return {
    type: pipelineConditionTypes.filling.id,
    severity: isFull ? 2 : 3,
    ...(leftMs !== null && { dueAtMs: nowMs + leftMs }),
    summary: isFull
      ? noRoom
      : leftMs === null
        ? templated(phrase('HDFS is {0} % full'), percent)
        : templated(
            phrase('HDFS is {0} % full, and will be full in about {1}'),
            percent,
            statement('time-left', { ms: leftMs }),
          ),
    evidence: [
      templated(
        phrase('Of {0} MiB, blocks use {1} MiB, and {2} MiB are free'),
        mebibytes(total('capacity')),
        mebibytes(total('used')),
        mebibytes(total('remaining')),
      ),
    ],
    advice,
    command: report,
  };
}

export const absentDataNodesFault: HadoopFault = {
  type: 'datanodes-absent',
  summary: templated(phrase('The NameNode knows no DataNode, so no file can be written')),
  advice: phrase('Check that the DataNodes run, and their logs for a refused registration or a different clusterID.'),
  command: report,
};

export function corruptReplicasFault({
  CorruptReplicatedBlocks,
  CorruptECBlockGroups,
  missing,
  reconstructing,
}: NameNode): HadoopFault | null {
  // A block with no good replica also counts as missing, and is reported as that.
  const count = CorruptReplicatedBlocks + CorruptECBlockGroups - missing;
  if (count <= 0 || reconstructing > 0) return null;
  return {
    type: 'replicas-corrupt',
    summary: templated(
      phrase('{0} blocks have a corrupt replica that is not being replaced; they are still readable'),
      count,
    ),
    advice: phrase(
      'A repair needs a DataNode without a replica of the block: add one, or copy the file. Check the disk that holds the corrupt replica.',
    ),
    command: ['hdfs', 'fsck', '/', '-files', '-blocks', '-replicaDetails'],
  };
}

export function slowDataNodesFault({ load }: NameNodeDetails): HadoopFault | null {
  if (!load?.slow.length) return null;
  return {
    type: 'datanode-slow',
    advisory: true,
    summary: templated(
      phrase('The NameNode lists these as far slower than their peers: {0}'),
      load.slow.slice(0, 5).join(', '),
    ),
    advice: phrase('Check their disks and network links.'),
  };
}

export function stuckDecommissionFault(
  { xferaddr, underReplicatedBlocks: blocks, underReplicateInOpenFiles: open }: NameNode['DecomNodes'][string],
  serving: number,
): HadoopFault {
  return {
    type: 'decommission-stuck',
    object: { kind: 'DataNode', namespace: null, name: xferaddr },
    summary: templated(
      phrase('DataNode {0} cannot leave service: {1} blocks are not being copied to the {2} DataNodes that remain'),
      xferaddr,
      blocks,
      serving,
    ),
    ...(open >= blocks
      ? {
          advice: phrase('They belong to open files. Have their writers close them.'),
          command: ['hdfs', 'dfsadmin', '-listOpenFiles', '-blockingDecommission'],
        }
      : {
          advice: phrase(
            'The others are too few or too full for the files’ replication or rack policy. Add a DataNode, and keep this one running until then.',
          ),
          command: report,
        }),
  };
}
