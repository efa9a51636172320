import type { NotificationMessage, Notifier } from '../ports.ts';

/** A notifier that edits each message before it is sent or renewed. The journal keeps the message as it was. */
export function withEditedNotes(
  notifier: Notifier,
  edit: (note: NotificationMessage) => NotificationMessage,
): Notifier {
  const { renew } = notifier;
  return {
    ...notifier,
    notify: (note, done) => notifier.notify(edit(note), done),
    ...(renew && {
      renew: (alerts, done) =>
        renew(
          alerts.map((alert) => ({ ...alert, note: edit(alert.note) })),
          done,
        ),
    }),
  };
}
