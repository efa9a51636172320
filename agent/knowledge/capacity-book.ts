import { addTallies, type CapacityRecord, type Tally } from '../../model/capacity.ts';
import { addCosts, timesCost } from '../../model/cost.ts';
import { type EntityKey, entityKey } from '../../model/entity.ts';

/** How the capacity of one entity stands, and its last week by the hour. */
export interface CapacityBook {
  readonly last: CapacityRecord;
  readonly hours: readonly Tally[];
}

const hourMs = 3_600_000;
export const capacityKeptMs = 8 * 24 * hourMs;

export function rememberCapacity(books: Map<EntityKey, CapacityBook>, record: CapacityRecord): void {
  const { entity, tally, atMs } = record;
  const hours = (books.get(entityKey(entity))?.hours ?? []).filter(({ fromMs }) => atMs - fromMs < capacityKeptMs);
  const isSameHour = hours.length > 0 && tally.fromMs - hours.at(-1)!.fromMs < hourMs;
  hours.push(isSameHour ? addTallies(hours.pop()!, tally) : tally);
  books.set(entityKey(entity), { last: record, hours });
  for (const [key, { last }] of books) if (atMs - last.atMs > capacityKeptMs) books.delete(key);
}

/** What the warm-ups of a serverless service gave and cost in some hours, each at its own price; null without any. */
export function warmUpAccount(all: readonly Tally[]) {
  const hours = all.filter(({ serverless }) => serverless !== undefined);
  if (hours.length === 0) return null;
  const { serverless, forMs } = hours.reduce(addTallies);
  const priced = (side: 'had' | 'would') => ({
    ...serverless![side],
    idleCost: hours.map((hour) => timesCost(hour.memberHour, hour.serverless![side].idleMs / hourMs)).reduce(addCosts),
  });
  return { forMs, coldStarts: serverless!.coldStarts, had: priced('had'), would: priced('would') };
}

export type WarmUpAccount = NonNullable<ReturnType<typeof warmUpAccount>>;
