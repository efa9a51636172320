import type { IncidentId } from '../../../model/entity.ts';
import { steadyMsMin } from '../../../model/outcome.ts';
import type { Signal } from '../../../model/signal.ts';
import type { ServiceScope } from '../services/readings.ts';
import { isPushed } from '../signals/trust.ts';
import { harmSinceMsOf } from './harm.ts';
import type { HarmSpan, IncidentRegistry, TrackedIncident } from './incident-registry.ts';
import { signalsJoinedTo } from './join-pushed.ts';
import { workloadsOf } from './lost-work.ts';
import { withSeverityAtLeast } from './severity.ts';
import { harmPagesAfterMs, sameFaultMs } from './timing.ts';

// Reading the SLIs of every open incident at every step would be costly in a large outage.
const checkHarmEveryMs = 3_000;

/** Notes since when each open incident has harmed work, and makes it a SEV2 once that has lasted. */
export function updateHarm(
  registry: IncidentRegistry,
  scope: ServiceScope,
  signals: readonly Signal[],
  isHarmByModel?: (id: IncidentId) => boolean,
): void {
  const { nowMs } = scope;
  const raised = new Map(signals.map((signal) => [signal.id, signal]));
  const hasLasted = ({ harmSinceMs }: TrackedIncident) =>
    harmSinceMs !== null && nowMs - harmSinceMs >= harmPagesAfterMs;
  for (const tracked of registry.cases.values()) {
    const { id, atMs, severity } = tracked.incident;
    const isDue = atMs === nowMs || Math.abs(nowMs - tracked.harmCheckedAtMs) >= checkHarmEveryMs;
    if (isPushed(tracked.incident) || !(isDue || (severity > 2 && hasLasted(tracked)))) continue;
    const own = [...tracked.signals.values(), ...signalsJoinedTo(registry, id)];
    const sinceMs = harmSinceMsOf(
      scope,
      tracked,
      own.flatMap((signal) => raised.get(signal.id) ?? []),
      isHarmByModel?.(id) ?? false,
    );
    tracked.harmSinceMs = sinceMs === null ? null : continueHarm(registry, tracked, sinceMs, scope);
    tracked.harmCheckedAtMs = nowMs;
    if (hasLasted(tracked)) tracked.incident = withSeverityAtLeast(tracked.incident, 2, nowMs);
  }
}

/**
 * Returns since when an incident's harm has lasted, and remembers it. One symptom may give way to another, as when jobs that
 * were waiting begin to fail, and the second needs time to show. A break of up to 30 s therefore does not restart the clock,
 * even if the first symptom had another incident on the same workload.
 * @param foundSinceMs the start of the harm that is seen now
 */
function continueHarm(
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
