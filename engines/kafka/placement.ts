import { hasFailedDisk, isUp } from './picture.ts';
import { type Broker, keyOf, type Partition, type State } from './state.ts';

/** One replica goes to another broker. */
export interface Move {
  readonly partition: Partition;
  readonly to: number;
}

/** Of a broker that has lost a disk, the partitions that were on that disk; of any other, all that it has. */
export function partitionsToMove({ brokers, partitions }: State, id: number): Partition[] {
  const onlyOffline = brokers.some((one) => one.id === id && hasFailedDisk(one));
  return partitions.filter(({ replicas, offline = [] }) => (onlyOffline ? offline : replicas).includes(id));
}

/**
 * A new broker for each replica: in the rack that has the fewest of the remaining replicas, then in the rack that the replica
 * leaves, then with the fewest replicas. A partition without a leader stays: there is nothing to copy from.
 * @throws Error where a replica has nowhere to go
 */
export function planMoves(state: State, id: number): Move[] {
  const { brokers, partitions } = state;
  const rackOf = (broker: number) => brokers.find((one) => one.id === broker)?.rack ?? null;
  const usesRacks = brokers.some(({ rack }) => rack !== null);
  const able = brokers
    .filter((one) => isUp(one) && !hasFailedDisk(one))
    .map((one) => ({ ...one, load: partitions.filter(({ replicas }) => replicas.includes(one.id)).length }));
  const wanted = partitionsToMove(state, id);
  const movable = wanted.filter(({ leader }) => leader >= 0);
  if (movable.length === 0 && wanted.length > 0) throw new Error(`${keyOf(wanted[0]!)} has no leader to copy from`);
  return movable.map((partition) => {
    const remaining = partition.replicas.filter((one) => one !== id);
    const down = brokers.find((one) => remaining.includes(one.id) && !one.isListed);
    if (usesRacks && down !== undefined)
      throw new Error(`broker ${down.id} has a replica of ${keyOf(partition)} and is down, so its rack is unknown`);
    const sharing = ({ rack }: Broker) => remaining.filter((one) => rackOf(one) === rack).length;
    const isFar = ({ rack }: Broker) => Number(rack !== rackOf(id));
    const [to] = able
      .filter((one) => !partition.replicas.includes(one.id))
      .sort((a, b) => sharing(a) - sharing(b) || isFar(a) - isFar(b) || a.load - b.load);
    if (to === undefined) throw new Error(`no broker is left to take a replica of ${keyOf(partition)}`);
    to.load += 1;
    return { partition, to: to.id };
  });
}
