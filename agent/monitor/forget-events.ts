import type { ClusterEvent } from '../../model/observation.ts';

/** What a person did is remembered for a day: it explains what lasts long after other events explain nothing. */
const personKeptMs = 86_400_000;

export function forgetEvents(events: ClusterEvent[], keptMs: number, nowMs: number): void {
  const oldestMs = nowMs - keptMs;
  if (events.length === 0 || events[0]!.observedAtMs >= oldestMs) return;
  const kept = events.filter(
    ({ name, observedAtMs }) => observedAtMs >= (name === 'person.acted' ? nowMs - personKeptMs : oldestMs),
  );
  if (kept.length < events.length) events.splice(0, events.length, ...kept);
}
