import type { Condition } from '../../model/conditions/condition.ts';
import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import { memberEntity } from '../shared/member-tracker.ts';
import type { BlockPlacement } from './block-map.ts';
import { blocksMissingType, journalLaggingType, replicationStalledType } from './condition-types.ts';
import { type JournalNode, journalNodeGroupId } from './journal-nodes.ts';
import { corruptHdfsFilePaths, type NameNode } from './name-node.ts';

const filesShown = 5;
const defaults = { explains: [], reason: null, evidence: [], confidence: 0.95 } as const;
const nameService = (name: string) => ({ kind: 'NameService', namespace: null, name });

/** @param isLost no DataNode that could bring the blocks back is known */
export function missingBlocksCondition(id: string, nameNode: NameNode, isLost: boolean): Condition {
  const {
    missing,
    MissingReplicatedBlocks,
    MissingECBlockGroups,
    MissingReplicationOneBlocks: single,
    CorruptReplicatedBlocks: corrupt,
  } = nameNode;
  const failedVolumes = nameNode.dataNodes.flatMap(({ id, failedStorageIDs }) =>
    failedStorageIDs.map((path) => `${id} ${path}`),
  );
  return {
    ...defaults,
    type: blocksMissingType.id,
    key: `${blocksMissingType.id}/${id}${isLost ? '' : '/offline'}`,
    entity: { kind: 'replica-group', id },
    object: nameService(id),
    ...(isLost && { loss: { count: missing } }),
    summary: isLost
      ? templated(
          phrase('{0} replicated blocks and {1} erasure-coded block groups are missing, though all DataNodes are live'),
          MissingReplicatedBlocks,
          MissingECBlockGroups,
        )
      : templated(phrase('{0} blocks are on no DataNode that is live'), missing),
    evidence: [
      ...corruptHdfsFilePaths(nameNode)
        .slice(0, filesShown)
        .map((path) => templated(phrase('lacks a block: {0}'), path)),
      ...(single > 0 ? [templated(phrase('{0} of the blocks had a replication factor of 1'), single)] : []),
      ...(corrupt > 0 ? [templated(phrase('{0} blocks have corrupt replicas'), corrupt)] : []),
      ...failedVolumes.slice(0, filesShown).map((one) => templated(phrase('failed volume: {0}'), one)),
    ],
    fix: {
      text: templated(
        isLost
          ? phrase('List the damaged files, then restore them from their source or a backup.')
          : phrase('Bring the dead DataNodes back with their disks. Do not delete the files.'),
      ),
      command: ['hdfs', 'fsck', '/', '-list-corruptfileblocks'],
    },
  };
}

/**
 * Builds the low-severity condition for blocks that stay under-replicated. It is reported on its own entity rather than
 * on the HDFS replica group, so that it cannot mask a more serious HDFS incident.
 */
export function stalledReplicationCondition(
  id: string,
  nameNode: NameNode,
  { factors = [] }: BlockPlacement,
): Condition {
  const { serving } = nameNode;
  return {
    ...defaults,
    evidence: factors
      .filter(({ factor }) => factor > serving)
      .map(({ factor, blocks, paths }) =>
        templated(phrase('{0} blocks ask for {1} replicas, such as those of {2}'), blocks, factor, paths.join(', ')),
      ),
    type: replicationStalledType.id,
    key: `${replicationStalledType.id}/${id}`,
    entity: { kind: 'resource', id: `NameService/${id}` },
    object: nameService(id),
    summary: templated(
      phrase('{0} blocks are under-replicated on {1} DataNodes, and the NameNode is not reconstructing them'),
      nameNode.lowRedundancy,
      serving,
    ),
    fix: {
      text: templated(
        phrase('Find files that need more DataNodes than there are; lower their replication or add DataNodes.'),
      ),
      command: ['hdfs', 'fsck', '/'],
    },
  };
}

export function laggingJournalNodeCondition(serviceId: string, { id, address, behindTxns }: JournalNode): Condition {
  return {
    ...defaults,
    type: journalLaggingType.id,
    key: `${journalLaggingType.id}/${serviceId}/${address}`,
    entity: memberEntity(id),
    explains: [{ kind: 'replica-group', id: journalNodeGroupId(serviceId) }],
    object: { kind: 'JournalNode', namespace: null, name: address },
    summary: templated(phrase('JournalNode {0} is {1} transactions behind the quorum'), address, behindTxns),
    fix: { text: templated(phrase('Check the disk of its edits directory, and its network to the NameNode.')) },
  };
}
