import type { SecurityObservation } from '../../model/observation.ts';
import type { Proof, SecurityEvent } from '../../model/security/event.ts';

export interface TimedEvent {
  readonly atMs: number;
  readonly event: SecurityEvent;
}

/** A batch of audit events or alerts. Nearly all audit events are heartbeats, of which the first is enough. */
export function clusterObservations(
  events: readonly TimedEvent[],
  { source, clusterId, proof, nowMs }: { source: string; clusterId: string; proof: Proof; nowMs: number },
): SecurityObservation[] {
  const heartbeat = events.find(({ event }) => event.type === 'heartbeat');
  return events
    .filter((one) => one === heartbeat || one.event.type !== 'heartbeat')
    .map(({ atMs, event }) => {
      const observedAtMs = Math.min(atMs, nowMs);
      return { kind: 'security', source, entity: { kind: 'cluster', id: clusterId }, observedAtMs, proof, event };
    });
}
