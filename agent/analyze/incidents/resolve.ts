import { entityKey, type IncidentId } from '../../../model/entity.ts';
import type { Incident, IncidentResolution } from '../../../model/incident.ts';
import type { Signal } from '../../../model/signal.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { hasProvenLoss, lossDuring } from '../pipeline/losses.ts';
import type { RecoveryStatus } from '../recovery/measurements.ts';
import { serviceDetectorName } from '../services/readings.ts';
import { incidentQuietPeriodMs, isAtIncidentLimit } from './by-trust.ts';
import type { IncidentRegistry, TrackedIncident } from './incident-registry.ts';
import { catchUpMs, sameFaultMs } from './timing.ts';

export interface IncidentRecoveryInput {
  /** Raised signals, of every severity and trust. */
  readonly signals: readonly Signal[];
  readonly nowMs: number;
  /** True if the signal is no worse than a level that was accepted as the new normal. */
  readonly isAccepted?: (signal: Signal) => boolean;
  /** Checks whether the subject of a cleared signal has recovered. If absent, a cleared signal counts as recovered. */
  readonly recoveryOf?: (signal: Signal, incident: Incident) => RecoveryStatus;
  /** Whether something was done that explains a recovery. */
  readonly wasRepaired?: (incident: Incident) => boolean;
}

/** While an incident waits for recovery, its progress is written to the journal at most this often. */
const pendingEveryMs = 60_000;

/** Closes the incidents that have no raised signal and have recovered, and records what the others are waiting for. */
export function resolveRecoveredIncidents(registry: IncidentRegistry, input: IncidentRecoveryInput): Incident[] {
  const raised = new Set(input.signals.filter((signal) => !input.isAccepted?.(signal)).map(({ id }) => id));
  const over: Incident[] = [];
  for (const [id, one] of registry.cases) {
    if (one.signals.keys().some((signalId) => raised.has(signalId))) {
      one.quietSinceMs = null;
      one.incident = withoutPendingRecovery(one.incident, input.nowMs);
      continue;
    }
    one.quietSinceMs = Math.min(one.quietSinceMs ?? input.nowMs, input.nowMs);
    if (awaitsOutcome(one) || input.nowMs - one.quietSinceMs < incidentQuietPeriodMs(one.incident)) continue;
    const mayReturn = input.nowMs - one.quietSinceMs < sameFaultMs && isFlapping(registry, one, input);
    if (hasProvenLoss(one) || mayReturn) {
      const awaited = mayReturn
        ? statement('awaits-end-of-flapping', { forMs: sameFaultMs })
        : statement('awaits-loss-accepted', { incident: id });
      one.incident = withPendingRecovery(one.incident, awaited, input.nowMs);
      continue;
    }
    const loss = lossDuring(registry, one);
    const resolution = checkRecovery(registry, one, input);
    if (resolution === null) continue;
    const closed = closeIncident(registry, id, resolution, input.nowMs);
    // A backlog that went away because its records did is no recovery.
    over.push(...(loss === undefined ? closed : [markMerged(one.incident, loss.id, input.nowMs)]));
  }
  return over;
}

/**
 * An incident stays open while its action runs. A saturated job also waits for the verdict on its rescale, because any
 * job looks relieved while its new tasks start. So does a program's fault, whose symptoms may come late, and a stall,
 * since a replica that logs again may still fail every job.
 */
function awaitsOutcome({ incident: { state }, signals }: TrackedIncident): boolean {
  const needsVerdict = ({ kind, condition }: Signal) =>
    kind === 'job-saturated' || kind === 'activity-stopped' || condition?.program !== undefined;
  return state === 'acting' || (state === 'verifying' && signals.values().some(needsVerdict));
}

/** Whether a service's symptom came back soon after an earlier incident, and has now ended by itself. */
function isFlapping({ recovered }: IncidentRegistry, tracked: TrackedIncident, input: IncidentRecoveryInput): boolean {
  const { incident, signals } = tracked;
  const hasReturned = recovered.some(({ signal: { id, model }, atMs }) => {
    const gapMs = incident.openedAtMs - atMs;
    return model === serviceDetectorName && signals.has(id) && gapMs >= 0 && gapMs <= sameFaultMs;
  });
  return hasReturned && !input.wasRepaired?.(incident);
}

/** @returns null if the incident stays open */
function checkRecovery(
  registry: IncidentRegistry,
  one: TrackedIncident,
  input: IncidentRecoveryInput,
): IncidentResolution | null {
  const { incident, signals } = one;
  const checked = [...signals.values()].map((signal) => ({
    signal,
    recovery: (input.isAccepted?.(signal) ? undefined : input.recoveryOf?.(signal, incident)) ?? 'recovered',
  }));
  const pending = checked.map(({ recovery }) => recovery).find((recovery) => typeof recovery !== 'string');
  if (pending === undefined) {
    // Close the incident as `removed` if its own entity, an instance or a workload was removed. The removal of a merely
    // related node or job does not count.
    const isSubject = ({ entity }: Signal) =>
      entity.kind === 'instance' || entity.kind === 'workload' || entityKey(entity) === entityKey(incident.entity);
    const removed = checked.filter(({ recovery }) => recovery === 'removed').map(({ signal }) => signal);
    return removed.some(isSubject) || (removed.length > 0 && removed.length === checked.length)
      ? 'removed'
      : 'recovered';
  }
  if (
    isAtIncidentLimit(
      [...registry.cases.values()].map((other) => other.incident),
      incident.trust,
    )
  )
    return 'expired';
  // If a recovered entity fails again, that is a new incident.
  for (const { signal } of checked.filter(({ recovery }) => recovery === 'recovered')) {
    signals.delete(signal.id);
    registry.recovered.push({ signal, atMs: input.nowMs });
  }
  one.incident = withPendingRecovery(incident, pending, input.nowMs);
  return null;
}

function withPendingRecovery(incident: Incident, pendingRecovery: Statement, nowMs: number): Incident {
  const isDue =
    incident.pendingRecovery?.code !== pendingRecovery.code || Math.abs(nowMs - incident.atMs) >= pendingEveryMs;
  const isSame = JSON.stringify(incident.pendingRecovery) === JSON.stringify(pendingRecovery);
  return isDue && !isSame ? { ...incident, atMs: nowMs, pendingRecovery } : incident;
}

export function withoutPendingRecovery(incident: Incident, nowMs: number): Incident {
  const { pendingRecovery, ...rest } = incident;
  return pendingRecovery === undefined ? incident : { ...rest, atMs: nowMs };
}

export function markMerged(incident: Incident, into: IncidentId, nowMs: number): Incident {
  const title = statement('part-of', { title: incident.title, incident: into });
  return { ...markResolved(incident, 'merged', nowMs), title };
}

function markResolved(incident: Incident, resolution: IncidentResolution, nowMs: number): Incident {
  return {
    ...withoutPendingRecovery(incident, nowMs),
    atMs: nowMs,
    resolvedAtMs: nowMs,
    state: 'resolved',
    resolution,
  };
}

/** @returns the resolution record; empty if the incident was not open */
export function closeIncident(
  registry: IncidentRegistry,
  id: IncidentId,
  resolution: IncidentResolution,
  nowMs: number,
): Incident[] {
  const one = registry.cases.get(id);
  if (one === undefined) return [];
  registry.cases.delete(id);
  // Only recovered signals stay excluded from baselines. An accepted level is the new normal, so baselines should learn
  // it.
  const closed = markResolved(one.incident, resolution, nowMs);
  if (resolution !== 'recovered') return [closed];
  for (const signal of one.signals.values()) registry.recovered.push({ signal, atMs: nowMs });
  registry.ended = [...registry.ended.filter(({ atMs }) => Math.abs(nowMs - atMs) <= catchUpMs), closed];
  return [closed];
}
