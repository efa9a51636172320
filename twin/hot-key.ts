import type { ClusterPicture } from '../model/picture.ts';
import type { FlowModel, FlowQueue, HotKey } from './flow-model.ts';
import { History, meanOf, medianOf } from './history.ts';

/** Partitions are never dealt out quite evenly: from this many times as much as the others on, a reader has a hot key. */
const unevenFrom = 1.5;
/** Less than this share of all messages is no hot key. */
const hotFromShare = 0.05;

/**
 * The model with the hot key of each partitioned queue, as the paces of its readers tell: the others keep up, so that they
 * finish what comes to them, and all the rest carries the key. Null where no queue shows one.
 */
export function withHotKey(model: FlowModel, picture: ClusterPicture): FlowModel | null {
  const history = new History(picture);
  const queues = model.queues.map((queue) => {
    const hotKey = hotKeyOf(queue, model, history);
    // What its reader cannot do is what the key explains.
    return hotKey === null ? queue : { ...queue, hotKey, efficiency: 1 };
  });
  return queues.some(({ hotKey }) => hotKey !== null) ? { ...model, queues } : null;
}

function hotKeyOf({ id, partitions, readers }: FlowQueue, { instances }: FlowModel, history: History): HotKey | null {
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
    // The newest samples of some may still be on their way.
    if (counts.some(Number.isNaN) || !(arrived[step]! > 0)) continue;
    const most = counts.indexOf(Math.max(...counts));
    const others = medianOf(counts.filter((_, i) => i !== most));
    if (counts[most]! < unevenFrom * others || (reader !== -1 && reader !== most)) break;
    reader = most;
    shares.push(1 - (others * counts.length) / arrived[step]!);
  }
  // In its first step the key was there for a part of the time only.
  const share = shares.length === 0 ? 0 : meanOf(shares.length > 1 ? shares.slice(0, -1) : shares);
  return share < hotFromShare ? null : { reader: working[reader]!, share, steps: shares.length };
}
