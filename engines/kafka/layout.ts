import { counted, type PartitionLayout } from '../../model/layout.ts';
import { allBrokers, idOf, isUp } from './picture.ts';
import type { State, Voter } from './state.ts';

/** As measured on 4.4 with little data: from a start until it is in sync, and from a crash until it is fenced. */
const timing = { startMs: [10_000, 15_000], givesUpAfterMs: 8_500 } as const;

/** Without a quorum it is frozen, and that is what the controllers go on from. */
export function layoutOf({ brokers, partitions }: State, voters: readonly Voter[]): PartitionLayout {
  const nodes = [...new Set([...brokers, ...voters].map(({ id }) => id))];
  const memberOf = (node: number) => nodes.indexOf(node);
  const down = brokers.filter((one) => !isUp(one)).map(({ id }) => id);
  const each = partitions.map(({ replicas, inSync, leader, minInSync }) => ({
    replicas: replicas.map(memberOf),
    // Of one that is offline the metadata may not say who was last in sync: one of the dead, or it would lead.
    inSync: replicas.filter((node) => (inSync.length === 0 ? down : inSync).includes(node)).map(memberOf),
    leader: memberOf(leader),
    minInSync,
  }));
  const controllers = voters.map(({ id }) => memberOf(id));
  return { kind: 'partitions', of: allBrokers, members: nodes.map(idOf), controllers, sets: counted(each), ...timing };
}
