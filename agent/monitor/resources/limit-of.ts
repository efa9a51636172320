import type { EntityRef } from '../../../model/entity.ts';
import type { Consumer, Limit } from '../../../model/prediction/limit.ts';
import type { Monitor } from '../monitor.ts';

/** One resource of one entity, as the predictor tracks it. */
export interface Quantity {
  readonly entity: EntityRef;
  /** As `resourceMetric` names it. */
  readonly metric: string;
  readonly isQueried: boolean;
  readonly used: number;
  /** The limit that its reading or the inventory gives. */
  readonly given: number | null;
}

/**
 * The limit that a quantity meets first, and who consumes it. Either is null if it is not known.
 * @param sinceMs when the growth began; without it, no consumer is looked for
 */
export function limitOf(
  _monitor: Monitor,
  { given, isQueried }: Quantity,
  _sinceMs?: number,
): { readonly limit: Limit | null; readonly consumer: Consumer | null } {
  const origin = isQueried
    ? ({ source: 'metric', statedBy: 'profile' } as const)
    : ({ source: 'kernel', statedBy: 'kernel' } as const);
  return { limit: given === null ? null : { value: given, kind: 'cliff', ...origin }, consumer: null };
}
