import type { ClusterEvent, SecurityObservation, TrustLevel } from '../../model/observation.ts';
import type { InstanceCountBaseline } from './instance-count-baseline.ts';

const eventIndexes = new WeakMap<readonly ClusterEvent[], { length: number; byId: Map<string, ClusterEvent[]> }>();

/** The events of the entities with an id, whatever their kind, oldest first. */
export function eventsAbout(
  { events }: { readonly events: readonly ClusterEvent[] },
  id: string,
): readonly ClusterEvent[] {
  let index = eventIndexes.get(events);
  if (index?.length !== events.length) {
    index = { length: events.length, byId: Map.groupBy(events, ({ entity }) => entity.id) };
    eventIndexes.set(events, index);
  }
  return index.byId.get(id) ?? [];
}

export function addClusterEvent(
  monitor: { events: ClusterEvent[]; baseline: InstanceCountBaseline },
  event: ClusterEvent,
): void {
  let at = monitor.events.length;
  while (at > 0 && monitor.events[at - 1]!.observedAtMs > event.observedAtMs) at -= 1;
  monitor.events.splice(at, 0, event);
  // The length alone would not show this event if another has expired.
  eventIndexes.delete(monitor.events);
  if (event.name === 'instance.removed') monitor.baseline.remove(event.entity.id, event.observedAtMs);
}

const securityEventsMax = 50_000;

/**
 * Queues a security event; returns false if the queue is full. Pushed events may be forged, so they are marked as
 * unverified and may fill only half of the queue.
 */
export function queueSecurityEvent(
  queue: SecurityObservation[],
  event: SecurityObservation,
  trust: TrustLevel,
): boolean {
  if (queue.length >= securityEventsMax / (trust === 'pushed' ? 2 : 1)) return false;
  queue.push(trust === 'pushed' ? { ...event, proof: 'text' } : event);
  return true;
}
