import type { IncidentId } from '../../../model/entity.ts';
import { steadyMsMin } from '../../../model/outcome.ts';
import type { ServiceScope } from '../services/readings.ts';
import type { HarmSpan, IncidentRegistry, TrackedIncident } from './incident-registry.ts';
import { workloadsOf } from './lost-work.ts';
import { sameFaultMs } from './timing.ts';

/**
 * Returns since when an incident's harm has lasted, and remembers it. One symptom may give way to another, as when jobs that
 * were waiting begin to fail, and the second needs time to show. A break of up to 30 s therefore does not restart the clock,
 * even if the first symptom had another incident on the same workload.
 * @param foundSinceMs the start of the harm that is seen now
 */
export function continueHarm(
  { cases, recentHarm }: IncidentRegistry,
  { incident: { id }, signals, harmSinceMs }: TrackedIncident,
  foundSinceMs: number,
  scope: ServiceScope,
): number {
  const { nowMs } = scope;
  const workloadIds = workloadsOf(scope, [...signals.values()]);
  for (const [otherId, { untilMs }] of recentHarm)
    if (Math.abs(nowMs - untilMs) > sameFaultMs) recentHarm.delete(otherId);
  const isContinued = ([otherId, span]: [IncidentId, HarmSpan]): boolean =>
    foundSinceMs - span.untilMs <= steadyMsMin &&
    cases.get(otherId)?.harmSinceMs == null &&
    (otherId === id || span.workloadIds.some((other) => workloadIds.includes(other)));
  const earlier = [...recentHarm].filter(isContinued).map(([, span]) => span.sinceMs);
  const sinceMs = Math.min(nowMs, foundSinceMs, harmSinceMs ?? nowMs, ...earlier);
  recentHarm.set(id, { workloadIds, sinceMs, untilMs: nowMs });
  return sinceMs;
}
