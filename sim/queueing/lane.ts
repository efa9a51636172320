import type { SimQueue } from '../cluster/state.ts';
import type { RandomStream } from '../twin/kernel/random.ts';
import { countItems } from './servers.ts';
import type { QueueingState, SimServer } from './state.ts';

/** Working servers and the partitions that they take from in one tick: a whole shared queue, or one consumer's part. */
export interface Lane {
  readonly queue: SimQueue;
  readonly partitions: readonly number[];
  readonly servers: readonly SimServer[];
  readonly services: QueueingState['services'];
  readonly random: RandomStream;
  readonly fromMs: number;
  readonly dtMs: number;
}

/** @param worked the tick's effort in items, which for long tasks is far from the number that `ended` */
export function recordWork(
  { queue, services, dtMs }: Lane,
  server: SimServer,
  { worked, ended, failed }: { worked: number; ended: number; failed: number },
): void {
  const service = services.get(server.instance.workloadId);
  if (service === undefined) return;
  server.instance.busyCoreMs += worked * server.cpuMs;
  service.consumed += worked / dtMs;
  if (ended === 0) return;
  countItems(server, ended, failed / ended);
  service.total += ended;
  service.failed += failed;
  const drops = queue.spec.onFailure === 'drop';
  queue[drops ? 'lost' : 'redelivered'] += failed;
  queue.dequeued += drops ? ended : ended - failed;
}

/** Rounds up or down by chance, so that the mean is kept. */
export const roundByChance = (value: number, random: RandomStream): number => Math.floor(value + random.next());
