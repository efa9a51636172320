import type { Consumer, Share } from '../../../model/prediction/limit.ts';
import { sum } from '../../../model/statistics.ts';
import type { RecentUsage } from './quantities.ts';

/** One replica is named if it has gained this share of what its workload has. */
const ownReplicaRatio = 0.8;

const keyOf = ({ instanceId = '', name }: Share): string => `${instanceId} ${name}`;

/** The holder that has gained more than all others together since then. The replicas of a client count as one. */
export function consumerSince({ holders }: RecentUsage, sinceMs: number): Consumer | null {
  const since = holders.slice(
    Math.max(
      0,
      holders.findLastIndex(({ atMs }) => atMs <= sinceMs),
    ),
  );
  const gains = (since.at(-1)?.shares ?? []).map((share): Consumer => {
    // The folders on a node's disk are counted by each container in turn, so each has its own first count.
    const isCounted = (other: Share) => share.kind !== 'path' || other.instanceId === share.instanceId;
    const first = share.kind === 'path' ? since.find(({ shares }) => shares.some(isCounted)) : since[0];
    const before = first?.shares.find((other) => keyOf(other) === keyOf(share))?.used ?? 0;
    return { ...share, gained: share.used - before };
  });
  const growing = gains.filter(({ gained }) => gained > 0).sort((a, b) => b.gained - a.gained);
  const totalOf = (some: readonly Consumer[]) => sum(some.map(({ gained }) => gained));
  const groups = Map.groupBy(growing, (one) => (one.kind === 'peer' && one.workloadId) || keyOf(one));
  const group = groups.values().find((some) => totalOf(some) > totalOf(growing) / 2) ?? [];
  const [largest] = group;
  if (largest === undefined) return null;
  const { kind, workloadId, gained } = largest;
  if (workloadId === undefined || gained >= ownReplicaRatio * totalOf(group)) return largest;
  return { kind, name: workloadId, workloadId, used: sum(group.map(({ used }) => used)), gained: totalOf(group) };
}
