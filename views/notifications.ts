import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { activeMuteOf } from '../agent/knowledge/notifications.ts';
import { isNotificationDelivered, type Notification, type NotificationDelivery } from '../model/alerts/paging.ts';
import { unsilenceMs } from '../model/command.ts';
import type { IncidentId } from '../model/entity.ts';
import type { Incident } from '../model/incident.ts';
import { t } from '../model/messages/language.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import { formatDateTimeWithZone, formatTimeWithZone } from '../model/text.ts';

export interface NotificationView extends Pick<Notification, 'id' | 'kind' | 'raisedAtMs' | 'deliveries'> {
  /** The policy groups that were notified. */
  readonly to: readonly string[];
  /** Whether any receiver accepted the notification. */
  readonly delivered: boolean;
}

export interface MuteView {
  readonly untilMs: number;
  readonly by: string | null;
  readonly why: string;
  /** Whether its repairs are stopped too. */
  readonly repairs: boolean;
}

export function notificationsView({ notifications }: Knowledge, incidentId: IncidentId): NotificationView[] {
  return (notifications.get(incidentId) ?? []).map(({ id, kind, raisedAtMs, note, deliveries }) => {
    const to = (note.to ?? []).map(({ group }) => group);
    return { id, kind, raisedAtMs, to, delivered: isNotificationDelivered({ deliveries }), deliveries };
  });
}

export function muteView(knowledge: Knowledge, { id, resolvedAtMs }: Incident, nowMs: number): MuteView | null {
  if (resolvedAtMs !== null) return null;
  const silence = knowledge.controls.findLast(({ event, incidentId }) => event === 'silenced' && incidentId === id);
  const repairs = (silence?.untilMs ?? 0) > nowMs + unsilenceMs;
  const mute = repairs ? silence! : activeMuteOf(knowledge, id, nowMs);
  return mute && { untilMs: mute.untilMs!, by: mute.person?.id ?? null, why: renderStatement(mute.why), repairs };
}

export function notificationKindName(kind: Notification['kind']): string {
  return { page: t`on-call page`, notice: t`notice`, resolve: t`resolve message` }[kind];
}

/** Timeline entries with the latest delivery status of each notification, one per receiver. */
export function notificationLines(
  all: readonly NotificationView[],
): { readonly atMs: number; readonly text: string }[] {
  return all.flatMap(({ kind, raisedAtMs, deliveries }) =>
    deliveries.length === 0
      ? [{ atMs: raisedAtMs, text: `${notificationKindName(kind)} ${notificationDeliveryText({ deliveries })}` }]
      : deliveries.map((delivery) => ({
          atMs: delivery.atMs,
          text: `${notificationKindName(kind)} ${deliveryText(delivery)}`,
        })),
  );
}

export function notificationDeliveryText({ deliveries }: Pick<Notification, 'deliveries'>): string {
  return deliveries.map(deliveryText).join('; ') || t`not delivered: no receiver is configured; add one under notify`;
}

function deliveryText({ receiver, status, attempts, retryAtMs, detail }: NotificationDelivery): string {
  switch (status) {
    case 'pending':
      return t`not yet delivered to ${receiver}`;
    case 'delivered':
      return attempts === 1 ? t`delivered to ${receiver}` : t`delivered to ${receiver} at attempt ${attempts}`;
    case 'retrying':
      return t`not delivered to ${receiver} (${detail}); attempt ${attempts + 1} at ${formatTimeWithZone(retryAtMs!)}`;
    case 'failed':
      return t`rejected by ${receiver} (${detail}); check its configuration`;
    case 'abandoned':
      return t`not delivered to ${receiver}; retries ended (${detail || '-'})`;
    default:
      return status satisfies never;
  }
}

/**
 * Warns if the on-call may not know of an incident, because its pages are muted or the last page was not delivered.
 */
export function pagingWarnings(incident: {
  readonly id: IncidentId;
  readonly muted: MuteView | null;
  readonly notifications: readonly NotificationView[];
}): string[] {
  const { id, muted, notifications } = incident;
  if (muted)
    return [
      muted.repairs
        ? t`${id}: pages and repairs are muted until ${formatDateTimeWithZone(muted.untilMs)} (${muted.why}); end it with homeostat resume ${id}`
        : t`${id}: pages are muted until ${formatDateTimeWithZone(muted.untilMs)} (${muted.why}); end it with homeostat resume ${id}`,
    ];
  const last = notifications.findLast(({ kind }) => kind === 'page');
  return last === undefined || last.delivered
    ? []
    : [
        t`${id}: the page reached nobody: ${last.deliveries.length > 0 ? notificationDeliveryText(last) : t`no receiver is configured; add one under notify`}`,
      ];
}
