import { type EntityKey, entityKey } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { AgentRecord, ControlRecord } from '../../model/record.ts';
import type { Statement } from '../../model/statement.ts';
import { dayMs } from '../../model/time.ts';
import type { AlertAndChangeKnowledge } from './alerts-and-changes.ts';
import { unresolvedPolicyRejection } from './policy-rejection.ts';
import type { RecoveryFacts } from './recovery-facts.ts';

interface ControlKnowledge extends AlertAndChangeKnowledge, RecoveryFacts {
  readonly paused: Statement | null;
  readonly holds: Map<EntityKey, { readonly untilMs: number }>;
  readonly incidents: Map<Incident['id'], Incident>;
  readonly controls: ControlRecord[];
  readonly logins: ControlRecord[];
  readonly repairs: { readonly atMs: number }[];
  readonly modelChanges: { readonly atMs: number }[];
}

/** The time before which `audit.keep` erased rows; null if the record says something else. */
export function retentionCutoffOf(record: AgentRecord): number | null {
  if (record.type !== 'control' || record.event !== 'erased' || record.why.code !== 'older-than-kept') return null;
  return record.atMs - record.why.values.days * dayMs;
}

/** Whether an operator erased rows. They can hold anything, so the knowledge must be rebuilt from the journal. */
export function isManualErasure(record: AgentRecord): boolean {
  return record.type === 'control' && record.event === 'erased' && retentionCutoffOf(record) === null;
}

/**
 * Drops what retention has erased, which spares a rebuild from the journal.
 * @param countedMs how long the guard counts an action
 */
export function forgetErased(knowledge: ControlKnowledge, nowMs: number, beforeMs: number, countedMs: number): void {
  const { controls, logins, modelChanges, holds, alerts, changesMade } = knowledge;
  const isRecent = ({ atMs }: { readonly atMs: number }) => atMs >= beforeMs;
  keepOnly(controls, (one) => isRecent(one) || isControlNeeded(one, knowledge, nowMs, countedMs));
  keepOnly(logins, isRecent);
  keepOnly(knowledge.repairs, isRecent);
  keepOnly(modelChanges, isRecent);
  for (const [key, { untilMs }] of holds) if (untilMs < beforeMs) holds.delete(key);
  for (const [key, alert] of alerts) if (alert.endedAtMs !== null && !isRecent(alert)) alerts.delete(key);
  for (const [key, change] of changesMade) if (!isRecent(change)) changesMade.delete(key);
}

export function keepOnly<Item>(items: Item[], isKept: (item: Item) => boolean): void {
  const kept = items.filter(isKept);
  items.length = 0;
  for (const item of kept) items.push(item);
}

/** Whether a restarted agent would need this record to behave the same. */
export function isControlNeeded(
  record: ControlRecord,
  knowledge: ControlKnowledge,
  nowMs: number,
  countedMs: number,
): boolean {
  const { paused, holds, accepted } = knowledge;
  const { event, entity, untilMs } = record;
  switch (event) {
    case 'paused':
    case 'stop-engaged':
      return paused !== null;
    case 'policy-rejected':
      return unresolvedPolicyRejection(knowledge)?.atMs === record.atMs;
    case 'held':
      return entity !== null && (holds.get(entityKey(entity))?.untilMs ?? 0) > nowMs;
    case 'unmuted':
      return record.incidentId !== null && knowledge.incidents.get(record.incidentId)?.resolvedAtMs === null;
    case 'muted':
    case 'silenced':
    case 'feedback':
      return (untilMs ?? 0) > nowMs;
    case 'accepted':
    case 'acceptance-ended':
      return accepted.has(record.incidentId!);
    case 'person-change-seen':
    case 'fact-kept':
      return record.atMs >= nowMs - countedMs;
    case 'breaker-opened':
    case 'breaker-reset':
    case 'record-reset':
      return true;
    // All other control records may be erased. That includes the record that ended a hold or pause, because the hold or
    // pause itself is erased too.
    default:
      return false;
  }
}
