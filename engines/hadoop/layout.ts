import type { ReplicaGroup } from '../../model/inventory.ts';
import { type BlockLayout, counted } from '../../model/layout.ts';
import type { Block } from './fsck.ts';

/** The start as measured on 3.5. The rest are its defaults: dead after ten and a half minutes, two copies a node every 3 s. */
const timing = { startMs: [4_000, 16_000], givesUpAfterMs: 630_000, copiesPerMemberPerS: 2 / 3 } as const;

/** Blocks by who holds them. A second copy of an internal block adds no redundancy to its group, and is left out. */
export function setsOf(blocks: readonly Block[]) {
  return counted(
    blocks.map(({ units, wanted, needed }) => ({
      holders: units.map(([host]) => host!).sort(),
      wanted,
      ...(needed > 1 && { needed }),
    })),
  );
}
export type BlockSets = ReturnType<typeof setsOf>;

export function layoutOf({ id, members }: ReplicaGroup, nameNodes: readonly string[], blocks: BlockSets): BlockLayout {
  const those = (is: (one: (typeof members)[number]) => unknown) => members.flatMap((one, i) => (is(one) ? i : []));
  // The NameNode forgets what the dead had: a block that cannot be read is taken to come back with them.
  const sets = blocks.map(({ holders, ...set }) => ({
    ...set,
    holders: those(
      ({ instanceId, online }) => holders.includes(instanceId) || (holders.length < (set.needed ?? 1) && !online),
    ),
  }));
  return {
    kind: 'blocks',
    of: { kind: 'replica-group', id },
    members: [...members.map(({ instanceId }) => instanceId), ...nameNodes],
    coordinators: nameNodes.map((_, i) => members.length + i),
    drained: those(({ drained }) => drained),
    sets,
    ...timing,
  };
}
