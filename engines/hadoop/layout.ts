import { type BlockLayout, mergeDuplicatesWithCount } from '../../model/cluster/layout.ts';
import type { ReplicaGroup } from '../../model/inventory.ts';
import type { HdfsBlock } from './fsck.ts';

/**
 * Timings for the twin. A DataNode's start time was measured on Hadoop 3.5. The rest are Hadoop's defaults: a DataNode
 * is declared dead after 10.5 min, and copies two blocks every 3 s.
 */
const timing = { startMs: [4_000, 16_000], givesUpAfterMs: 630_000, copiesPerMemberPerS: 2 / 3 } as const;

/**
 * Counts blocks by the set of DataNodes that hold them. A duplicate of an internal block adds no redundancy and is
 * ignored.
 */
export function countBlocksByDataNodeSet(blocks: readonly HdfsBlock[]) {
  return mergeDuplicatesWithCount(
    blocks.map(({ units, wanted, needed }) => ({
      holders: units.map(([host]) => host!).sort(),
      wanted,
      ...(needed > 1 && { needed }),
    })),
  );
}
export type BlockCountsByDataNodeSet = ReturnType<typeof countBlocksByDataNodeSet>;

export function hdfsLayoutOf(
  { id, members }: ReplicaGroup,
  nameNodes: readonly string[],
  blocks: BlockCountsByDataNodeSet,
): BlockLayout {
  const indexesOf = (is: (one: (typeof members)[number]) => unknown) => members.flatMap((one, i) => (is(one) ? i : []));
  // Assume that the missing parts of an unreadable block are on the offline DataNodes. The NameNode no longer reports
  // which blocks a dead DataNode held.
  const sets = blocks.map(({ holders, ...set }) => ({
    ...set,
    holders: indexesOf(
      ({ instanceId, online }) => holders.includes(instanceId) || (holders.length < (set.needed ?? 1) && !online),
    ),
  }));
  return {
    kind: 'blocks',
    of: { kind: 'replica-group', id },
    members: [...members.map(({ instanceId }) => instanceId), ...nameNodes],
    coordinators: nameNodes.map((_, i) => members.length + i),
    drained: indexesOf(({ drained }) => drained),
    sets,
    ...timing,
  };
}
