import { resourceOfMetric } from '../../prediction/resource.ts';
import { watchedCounterOf } from '../../telemetry/watched-counter.ts';
import { phrase, translated } from '../language.ts';
import { formatResource } from './exhaustion.ts';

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
  'call.failures': phrase('error rate'),
  'call.duration': phrase('mean latency'),
  'call.rate': phrase('request rate'),
  'work.blocked': phrase('blocked sessions'),
  'work.latency': phrase('p95 latency'),
};

export function metricLabel(metric: string): string {
  const label = Object.hasOwn(labels, metric) ? labels[metric] : undefined;
  if (label !== undefined) return translated(label);
  const resource = resourceOfMetric(metric);
  return resource === null
    ? (watchedCounterOf(metric)?.metric ?? metric)
    : formatResource({ resource: resource.name, part: resource.part });
}
