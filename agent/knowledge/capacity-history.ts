import { type CapacityRecord, type CapacityTally, mergeCapacityTallies } from '../../model/capacity/capacity.ts';
import { addCosts, scaleCost } from '../../model/capacity/cost.ts';
import { type EntityKey, entityKey } from '../../model/entity.ts';
import { hourMs } from '../../model/time.ts';

/** An entity's latest capacity record, and hourly tallies for the last week. */
export interface CapacityHistory {
  readonly last: CapacityRecord;
  readonly hours: readonly CapacityTally[];
}

export const capacityRetentionMs = 8 * 24 * hourMs;

export function rememberCapacity(histories: Map<EntityKey, CapacityHistory>, record: CapacityRecord): void {
  const { entity, tally, atMs } = record;
  const hours = (histories.get(entityKey(entity))?.hours ?? []).filter(
    ({ fromMs }) => atMs - fromMs < capacityRetentionMs,
  );
  const isSameHour = hours.length > 0 && tally.fromMs - hours.at(-1)!.fromMs < hourMs;
  hours.push(isSameHour ? mergeCapacityTallies(hours.pop()!, tally) : tally);
  histories.set(entityKey(entity), { last: record, hours });
  for (const [key, { last }] of histories) if (atMs - last.atMs > capacityRetentionMs) histories.delete(key);
}

/**
 * The benefit and cost of a serverless service's warm-ups over some hours, each hour at its own price. Null if no hour
 * has serverless data.
 */
export function summarizeServerlessWarmUps(all: readonly CapacityTally[]) {
  const hours = all.filter(({ serverless }) => serverless !== undefined);
  if (hours.length === 0) return null;
  const { serverless, forMs } = hours.reduce(mergeCapacityTallies);
  const priced = (side: 'had' | 'would') => ({
    ...serverless![side],
    idleCost: hours.map((hour) => scaleCost(hour.memberHour, hour.serverless![side].idleMs / hourMs)).reduce(addCosts),
  });
  return { forMs, coldStarts: serverless!.coldStarts, had: priced('had'), would: priced('would') };
}

export type ServerlessWarmUpSummary = NonNullable<ReturnType<typeof summarizeServerlessWarmUps>>;
