import { type IncidentId, noIncident } from '../../model/entity.ts';
import type { Notification } from '../../model/paging.ts';
import type { ControlRecord } from '../../model/record.ts';

export interface Notified {
  /** By incident, oldest first. */
  readonly notifications: Map<IncidentId, readonly Notification[]>;
}

/** Those about no incident are not forgotten with one, so only the newest are kept. */
const withoutIncidentMax = 50;

export function rememberNotification({ notifications }: Notified, record: Notification): void {
  const known = notifications.get(record.incidentId) ?? [];
  const index = known.findIndex(({ id }) => id === record.id);
  const all = index < 0 ? [...known, record] : known.with(index, record);
  notifications.set(record.incidentId, record.incidentId === noIncident ? all.slice(-withoutIncidentMax) : all);
}

/** The pages raised about an incident, delivered or not, oldest first. */
export function pagesOf({ notifications }: Notified, id: IncidentId): Notification[] {
  return (notifications.get(id) ?? []).filter(({ kind }) => kind === 'page');
}

/** The mute in force for an incident's pages, or null. Remediation goes on under it. */
export function muteOf(
  { controls }: { readonly controls: readonly ControlRecord[] },
  id: IncidentId,
  nowMs: number,
): ControlRecord | null {
  const last = controls.findLast(
    ({ event, incidentId }) => incidentId === id && (event === 'muted' || event === 'unmuted'),
  );
  return last !== undefined && (last.untilMs ?? 0) > nowMs ? last : null;
}
