import type { EntityRef } from '../model/entity.ts';
import type { Inventory } from '../model/inventory.ts';
import { metricLabel } from '../model/messages/en/metric-label.ts';
import { t } from '../model/messages/language.ts';

export { metricLabel };

type KnownQueues = Pick<Inventory, 'queues'> | null | undefined;

/** No broker reports the age of a task. It is derived from depth and rates, which cannot see that a task is retried. */
export function isEstimated(inventory: KnownQueues, entity: EntityRef, metric: string): boolean {
  if (metric !== 'queue.oldest_age' || entity.kind !== 'queue') return false;
  return inventory?.queues.some(({ id, kind }) => id === entity.id && kind === 'task-queue') ?? false;
}

/** The label of one entity's metric, which says so if the value is an estimate. */
export function seriesLabel(inventory: KnownQueues, entity: EntityRef, metric: string): string {
  return isEstimated(inventory, entity, metric) ? t`estimated ${metricLabel(metric)}` : metricLabel(metric);
}
