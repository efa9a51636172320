import { attemptsFor } from '../../agent/knowledge/incident-attempts.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { modelAnswerOf } from '../../agent/knowledge/model-answer.ts';
import { type Incident, isHighSeverity } from '../../model/incident.ts';
import type { SignalKind } from '../../model/signal.ts';

/** These say only that there was less to see than usual. */
const drops: readonly SignalKind[] = [
  'activity-stopped',
  'log-vanished',
  'traffic-lost',
  'counter-stopped',
  'level-low',
];
/** These are neither a drop nor a fault. */
const neutral: readonly SignalKind[] = ['changed', 'unusual', 'change-point', 'multivariate'];

/**
 * Whether an incident was only a quiet time: logs, CPU or traffic dropped, no harm was measured, and nobody repaired
 * anything. A silent outage looks the same, so the model must have found no harm, or it must have ended by itself as
 * SEV3 or SEV4. An open SEV1 or SEV2 is never a lull.
 */
export function isLull(knowledge: Knowledge, incident: Incident): boolean {
  const { id, signalIds, impactTitle, resolvedAtMs, resolution = 'recovered' } = incident;
  // A signal's id begins with its kind.
  const kinds = signalIds.map((one) => one.split(':')[0] as SignalKind).filter((kind) => !neutral.includes(kind));
  if (kinds.length === 0 || !kinds.every((kind) => drops.includes(kind)) || impactTitle !== undefined) return false;
  if (knowledge.histories.get(id)?.confirmed !== undefined || attemptsFor(knowledge, incident).length > 0) return false;
  const hasEnded = resolvedAtMs !== null && resolution === 'recovered';
  const isHarmed = modelAnswerOf(knowledge, id)?.advice?.isHarmed;
  if (isHarmed === undefined) return hasEnded && !isHighSeverity(incident);
  return !isHarmed && (hasEnded || !isHighSeverity(incident));
}
