import type { Notification } from '../../model/alerts/paging.ts';
import { type IncidentId, noIncident } from '../../model/entity.ts';
import type { ControlRecord } from '../../model/record.ts';

export interface NotificationKnowledge {
  /** By incident, oldest first. */
  readonly notifications: Map<IncidentId, readonly Notification[]>;
}

/**
 * Maximum number of retained notifications that belong to no incident. Other notifications are dropped together with
 * their incident.
 */
const withoutIncidentMax = 50;

export function rememberNotification({ notifications }: NotificationKnowledge, record: Notification): void {
  const known = notifications.get(record.incidentId) ?? [];
  const index = known.findIndex(({ id }) => id === record.id);
  const all = index < 0 ? [...known, record] : known.with(index, record);
  notifications.set(record.incidentId, record.incidentId === noIncident ? all.slice(-withoutIncidentMax) : all);
}

/** The pages raised about an incident, delivered or not, oldest first. */
export function pagesOfIncident({ notifications }: NotificationKnowledge, id: IncidentId): Notification[] {
  return (notifications.get(id) ?? []).filter(({ kind }) => kind === 'page');
}

/** The active mute on an incident's pages, or null. A mute does not stop remediation. */
export function activeMuteOf(
  { controls }: { readonly controls: readonly ControlRecord[] },
  id: IncidentId,
  nowMs: number,
): ControlRecord | null {
  const last = controls.findLast(
    ({ event, incidentId }) => incidentId === id && (event === 'muted' || event === 'unmuted'),
  );
  return last !== undefined && (last.untilMs ?? 0) > nowMs ? last : null;
}
