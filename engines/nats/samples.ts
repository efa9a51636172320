import type { EntityRef } from '../../model/entity.ts';
import type { MetricSample } from '../../model/observation.ts';
import { sum } from '../../model/statistics.ts';
import { type MetricName, wellKnownMetrics } from '../../model/telemetry/metrics.ts';
import type { NatsBrokerStatus } from './brokers.ts';
import type { NatsConsumerView } from './monitoring.ts';
import type { NatsStreamSnapshot } from './stream-snapshots.ts';

/** Samples of one stream: its queue metrics and each replica's lag. Values that no leader reports are omitted. */
export function natsStreamSamples(snapshot: NatsStreamSnapshot): MetricSample[] {
  const { best, atMs, group } = snapshot;
  const queue: EntityRef = { kind: 'queue', id: group.id };
  const consumers = consumersAtLeaders(snapshot);
  const removesAcknowledged = best.retention !== 'limits';
  const of = (name: MetricName, value: number | null): MetricSample[] =>
    value === null ? [] : [sample(queue, name, value, atMs)];
  const depth = removesAcknowledged ? best.messages : backlog(consumers);
  return [
    ...of('queue.depth', depth),
    ...of('queue.oldest_age', oldestAgeMs(snapshot, depth)),
    ...of('queue.enqueued', best.lastSeq),
    ...of('queue.dequeued', removesAcknowledged ? best.lastSeq - best.messages : slowest(consumers)),
    ...of('queue.redelivered', consumers && sum(consumers.map(({ redelivered }) => redelivered))),
    ...[...snapshot.lags].map(([id, lag]) => sample({ kind: 'instance', id }, 'replica.lag', lag, atMs)),
  ];
}

/** Disk usage per server. A server with JetStream off reports none. */
export function natsBrokerSamples({ instanceId, view }: NatsBrokerStatus): MetricSample[] {
  if (view?.storageBytes == null) return [];
  return [sample({ kind: 'instance', id: instanceId }, 'disk.usage', view.storageBytes, view.atMs)];
}

/**
 * Each consumer's state as reported by the server that leads that consumer, which need not be the stream's leader. Null
 * if any such server did not respond.
 */
function consumersAtLeaders({ views, best }: NatsStreamSnapshot): NatsConsumerView[] | null {
  const own = best.consumers.map(({ name }) =>
    [...views.values()]
      .flatMap((view) => view.consumers.filter((consumer) => consumer.name === name && view.holder === consumer.leader))
      .at(0),
  );
  return own.every((consumer) => consumer !== undefined) ? own : null;
}

/**
 * Age of the oldest waiting message. Null for a stream that retains acknowledged messages, unless its backlog is empty.
 */
function oldestAgeMs({ best, atMs }: NatsStreamSnapshot, depth: number | null): number | null {
  if (depth === 0) return 0;
  if (best.retention === 'limits' || best.firstAtMs === null) return null;
  return Math.max(0, atMs - best.firstAtMs);
}

/** Messages not yet delivered or not yet acknowledged. */
function backlog(consumers: readonly NatsConsumerView[] | null): number | null {
  return consumers && sum(consumers.map(({ pending, ackPending }) => pending + ackPending));
}

/** The sequence number up to which all consumers have acknowledged the stream's messages. */
function slowest(consumers: readonly NatsConsumerView[] | null): number | null {
  if (consumers === null || consumers.length === 0) return null;
  return Math.min(...consumers.map(({ ackedSeq }) => ackedSeq));
}

function sample(entity: EntityRef, name: MetricName, value: number, observedAtMs: number): MetricSample {
  const { unit, type } = wellKnownMetrics[name];
  return { kind: 'metric', source: 'nats', observedAtMs, entity, name, unit, type, value };
}
