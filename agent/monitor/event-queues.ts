import type { ClusterEvent, SecurityObservation, Trust } from '../../model/observation.ts';
import type { Baseline } from './baseline.ts';

export function addEvent(monitor: { events: ClusterEvent[]; baseline: Baseline }, event: ClusterEvent): void {
  let at = monitor.events.length;
  while (at > 0 && monitor.events[at - 1]!.observedAtMs > event.observedAtMs) at -= 1;
  monitor.events.splice(at, 0, event);
  if (event.name === 'instance.removed') monitor.baseline.remove(event.entity.id, event.observedAtMs);
}

const securityEventsMax = 50_000;

/** A sender cannot vouch for what it pushes, and may fill only half of the queue. @returns false where it is full */
export function queueSecurityEvent(queue: SecurityObservation[], event: SecurityObservation, trust: Trust): boolean {
  if (queue.length >= securityEventsMax / (trust === 'pushed' ? 2 : 1)) return false;
  queue.push(trust === 'pushed' ? { ...event, proof: 'text' } : event);
  return true;
}
