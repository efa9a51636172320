import { entityKey } from '../../../model/entity.ts';
import { type Incident, isHighSeverity } from '../../../model/incident.ts';
import { dueEscalationLevel } from '../../guard/escalation.ts';
import type { AgentStateForGuard } from '../../guard/guard.ts';
import { awaitsTrial } from '../../guard/unattended-trials.ts';
import { externalSilenceOf, isIncidentStillUnhealthy } from '../../knowledge/incident-queries.ts';
import { activeMuteOf } from '../../knowledge/notifications.ts';
import { quietPeriodMs } from '../../policy/workload-limits.ts';

/**
 * Whether a plan may page about an ongoing incident. It may not if:
 * - an operator already knows, or has just acted on the entity;
 * - the incident is muted, or silenced in an external alerting system;
 * - an approved patch is still being verified;
 * - an unattended trial may still end it;
 * - the incident is SEV1 or SEV2, which are paged separately.
 */
export function canPlanPage(
  { knowledge, monitor, guard }: AgentStateForGuard,
  incident: Incident,
  nowMs: number,
): boolean {
  if (isHighSeverity(incident) || !isIncidentStillUnhealthy(knowledge, incident)) return false;
  if (externalSilenceOf(knowledge, incident.id, nowMs) !== null || activeMuteOf(knowledge, incident.id, nowMs) !== null)
    return false;
  const decisions = incident.decisionIds.flatMap((id) => knowledge.decisions.get(id) ?? []);
  if (decisions.some(({ plan, actions, outcome }) => plan.verification.repairs && actions.size > 0 && outcome === null))
    return false;
  const { policy } = guard;
  const isOperatorActive = monitor.events.some(
    ({ name, entity, observedAtMs }) =>
      name === 'person.acted' &&
      entityKey(entity) === entityKey(incident.entity) &&
      Math.abs(nowMs - observedAtMs) < quietPeriodMs(entity, policy.limits, monitor.inventory),
  );
  if (isOperatorActive || dueEscalationLevel(knowledge, policy, incident, nowMs) !== 1) return false;
  return !awaitsTrial({ knowledge, monitor }, incident, null, nowMs);
}
