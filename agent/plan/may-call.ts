import { entityKey } from '../../model/entity.ts';
import { type Incident, isGrave } from '../../model/incident.ts';
import { rungDue } from '../guard/escalation.ts';
import type { GuardScope } from '../guard/guard.ts';
import { isStillIll, silenceElsewhere } from '../knowledge/knowledge.ts';
import { muteOf } from '../knowledge/notifications.ts';

/**
 * Whether a plan may call a person about an incident that goes on: not where somebody knows of it or has just worked there, and
 * not about a grave one, for those people are called whatever is planned, once nothing else is tried; nor about what somebody
 * muted, or silenced where their alerts are kept.
 */
export function mayCall({ knowledge, monitor, guard }: GuardScope, incident: Incident, nowMs: number): boolean {
  if (isGrave(incident) || !isStillIll(knowledge, incident)) return false;
  if (silenceElsewhere(knowledge, incident.id, nowMs) !== null || muteOf(knowledge, incident.id, nowMs) !== null)
    return false;
  const { policy } = guard;
  const isInHands = monitor.events.some(
    ({ name, entity, observedAtMs }) =>
      name === 'person.acted' &&
      entityKey(entity) === entityKey(incident.entity) &&
      Math.abs(nowMs - observedAtMs) < policy.limits.personQuiet,
  );
  return !isInHands && rungDue(knowledge, policy, incident, nowMs) === 1;
}
