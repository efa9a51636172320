import type { EntityRef } from '../model/entity.ts';
import type { Inventory } from '../model/inventory.ts';
import { formatResource } from '../model/messages/en/exhaustion.ts';
import { phrase, t, translated } from '../model/messages/language.ts';
import { resourceOfMetric } from '../model/prediction/resource.ts';

const labels: Readonly<Record<string, string>> = {
  'memory.usage': phrase('memory use'),
  'cpu.utilization': phrase('CPU use'),
  'disk.usage': phrase('disk use'),
  'slo.errors': phrase('error rate'),
  'queue.depth': phrase('backlog'),
  'queue.oldest_age': phrase('oldest message age'),
  'queue.enqueued': phrase('incoming rate'),
  'queue.dequeued': phrase('throughput'),
  'work.completed': phrase('throughput'),
  'queue.redelivered': phrase('redeliveries'),
  'replica.lag': phrase('replication lag'),
  'work.errors': phrase('error rate'),
  'work.duration': phrase('mean processing time'),
  'work.latency': phrase('p95 latency'),
};

export function metricLabel(metric: string): string {
  const label = Object.hasOwn(labels, metric) ? labels[metric] : undefined;
  if (label !== undefined) return translated(label);
  const resource = resourceOfMetric(metric);
  return resource === null ? metric : formatResource({ resource: resource.name, part: resource.part });
}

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
