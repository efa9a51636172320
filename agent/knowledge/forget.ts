import type { IncidentId } from '../../model/entity.ts';
import { entityKey, noIncident } from '../../model/entity.ts';
import type { Plan } from '../../model/plan.ts';
import type { ControlRecord } from '../../model/record.ts';
import { capacityRetentionMs } from './capacity-history.ts';
import { settledTimeOf } from './clock-steps.ts';
import type { Knowledge } from './knowledge-types.ts';
import { releaseFromLedger } from './outstanding.ts';
import { keepOnly } from './retained.ts';
import { knowledgeRetentionMs } from './summaries.ts';
import { isFailedAction } from './track-record.ts';

/**
 * Drops a workload's old capacity changes that succeeded or never started, once the weekly report no longer needs them.
 * A workload can have dozens a day.
 */
export function forgetPlanned({ decisions, ledger }: Knowledge, next: Plan): void {
  for (const { id, plan, outcome, actions } of decisions.values()) {
    if (next.atMs - plan.atMs < capacityRetentionMs) return;
    const isRoutine =
      plan.kind !== 'give-back' &&
      plan.incidentId === noIncident &&
      (outcome?.result === 'succeeded' || actions.size === 0);
    if (isRoutine && entityKey(plan.cause.entity) === entityKey(next.cause.entity) && releaseFromLedger({ ledger }, id))
      decisions.delete(id);
  }
}

export const forgetBeforeMs = (knowledge: Knowledge, atMs: number): number =>
  knowledge.keepsAll ? -Infinity : settledTimeOf(knowledge, atMs) - knowledgeRetentionMs;

/**
 * Drops old decisions that nothing depends on, to bound memory. Failures are retained, because they suspend earned
 * autonomy until an operator resets the track record.
 */
export function forgetDecisions({ decisions, incidents, ledger }: Knowledge, beforeMs: number): void {
  for (const { id, plan, outcome, actions, relapsed } of decisions.values()) {
    if (isFailedAction({ outcome: outcome?.result ?? null, ineffective: relapsed }) && actions.size > 0) continue;
    const endedAtMs = outcome?.atMs ?? (actions.size === 0 ? plan.atMs : Number.POSITIVE_INFINITY);
    const incident = incidents.get(plan.incidentId);
    // If the incident is not in memory, it was dropped earlier, so treat it as resolved long ago.
    const resolvedAtMs = incident === undefined ? 0 : (incident.resolvedAtMs ?? Number.POSITIVE_INFINITY);
    if (Math.max(endedAtMs, resolvedAtMs) >= beforeMs) return;
    if (releaseFromLedger({ ledger }, id)) decisions.delete(id);
  }
}

/** Drops incidents that ended before `beforeMs`, with their related data, once none of their decisions is retained. */
export function forgetIncidents(knowledge: Knowledge, beforeMs: number): void {
  const { incidents, decisions, claims } = knowledge;
  forgetSummaries(knowledge, beforeMs);
  for (const { id, openedAtMs, resolvedAtMs, decisionIds } of incidents.values()) {
    // Incidents are in opening order, so all remaining ones are newer.
    if (openedAtMs >= beforeMs) return;
    if (resolvedAtMs === null || resolvedAtMs >= beforeMs || decisionIds.some((one) => decisions.has(one))) continue;
    dropIncidentDetails(knowledge, id);
    claims.delete(id);
  }
}

export function dropIncidentDetails(knowledge: Knowledge, id: IncidentId): void {
  for (const field of incidentFields) knowledge[field].delete(id);
}

/** The maps that hold one incident's records. */
export const incidentFields = [
  'incidents',
  'diagnoses',
  'histories',
  'drafts',
  'calls',
  'notifications',
  'contexts',
  'options',
] as const;

function forgetSummaries(knowledge: Knowledge, beforeMs: number): void {
  if (knowledge.summarizedBeforeMs === 0) return;
  const { oldDecisions, oldIncidents, oldManualChanges, claims, controls, incidents } = knowledge;
  for (const [id, { endedAtMs, actions }] of oldDecisions)
    if (endedAtMs < beforeMs && !actions.some(isFailedAction)) oldDecisions.delete(id);
  for (const [key, { atMs }] of oldManualChanges) if (atMs < beforeMs) oldManualChanges.delete(key);
  for (const { id, resolvedAtMs } of oldIncidents.values()) {
    if (resolvedAtMs! >= beforeMs) continue;
    oldIncidents.delete(id);
    claims.delete(id);
  }
  // A halted rollout asks whether an operator has touched its hosts since, however long ago that was.
  const hosts = new Set(knowledge.rollouts.values().flatMap((one) => one.hosts.flatMap((host) => host.decisionIds)));
  const spentMs = hosts
    .values()
    .reduce((first, id) => Math.min(first, knowledge.decisions.get(id)?.plan.atMs ?? first), beforeMs);
  keepOnly(
    controls,
    ({ event, atMs, untilMs, incidentId }) =>
      Math.max(atMs, untilMs ?? 0) >= spentMs || !passingEvents.has(event) || incidents.has(incidentId ?? noIncident),
  );
}

/** Events that set no lasting state, unlike a pause, a hold, a breaker or a reset. */
const passingEvents: ReadonlySet<ControlRecord['event']> = new Set([
  'started',
  'stopped',
  'lease-acquired',
  'lease-lost',
  'person-change-seen',
  'restart-asked',
  'silenced',
  'muted',
  'unmuted',
  'owned',
  'feedback',
  'keep-asked',
  'handover-offered',
  'overridden',
]);
