import type { ClusterSnapshot } from '../../model/simulation/cluster-snapshot.ts';
import { mean, median } from '../../model/statistics.ts';
import type { FlowModel, HotKey, TwinQueue } from './flow-model.ts';
import { TwinMetricHistory } from './history.ts';

/**
 * A consumer with this multiple of the others' load is assumed to have a hot key. Smaller differences come from uneven
 * partition assignment.
 */
const unevenFrom = 1.5;
/** A key with a smaller share of all messages is not hot. */
const hotFromShare = 0.05;

/**
 * Adds each partitioned queue's hot key to the model; null if no queue has one. Arrivals beyond what evenly loaded
 * consumers would receive are attributed to that key.
 */
export function withHotKey(model: FlowModel, snapshot: ClusterSnapshot): FlowModel | null {
  const history = new TwinMetricHistory(snapshot);
  const queues = model.queues.map((queue) => {
    const hotKey = hotKeyOf(queue, model, history);
    // The hot key already explains why consumers run below capacity, so do not count that twice.
    return hotKey === null ? queue : { ...queue, hotKey, efficiency: 1 };
  });
  return queues.some(({ hotKey }) => hotKey !== null) ? { ...model, queues } : null;
}

function hotKeyOf(
  { id, partitions, readers }: TwinQueue,
  { instances }: FlowModel,
  history: TwinMetricHistory,
): HotKey | null {
  const working = [...readers.keys()].filter((rank) => instances[readers[rank]!]!.works);
  if (partitions === null || working.length < 3) return null;
  const done = working.map((rank) =>
    history.increments({ kind: 'instance', id: instances[readers[rank]!]!.id }, 'work.completed'),
  );
  const arrived = history.increments({ kind: 'queue', id }, 'queue.enqueued');
  const shares: number[] = [];
  let reader = -1;
  for (let step = history.asOf - 1; step >= 0; step--) {
    const counts = done.map((counted) => counted[step] ?? Number.NaN);
    // The newest samples of some consumers may not have arrived yet.
    if (counts.some(Number.isNaN) || !(arrived[step]! > 0)) continue;
    const most = counts.indexOf(Math.max(...counts));
    const others = median(counts.filter((_, i) => i !== most));
    if (counts[most]! < unevenFrom * others || (reader !== -1 && reader !== most)) break;
    reader = most;
    shares.push(1 - (others * counts.length) / arrived[step]!);
  }
  // Leave out the earliest time step, because the key was hot for only part of it.
  const share = shares.length === 0 ? 0 : mean(shares.length > 1 ? shares.slice(0, -1) : shares);
  return share < hotFromShare ? null : { reader: working[reader]!, share, steps: shares.length };
}
