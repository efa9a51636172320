import type { Announcement } from '../../../daemon/daemon-options.ts';
import { type DisplayLanguage, inLanguage, t } from '../../../model/messages/language.ts';
import { escapeForDisplay, formatTimeWithZone } from '../../../model/text.ts';
import { notificationKindName } from '../../../views/notifications.ts';

/** A notification as `run` shows it on a terminal. The daemon's own language is English, so the user's is passed in. */
export function notificationText({ kind, raisedAtMs, note }: Announcement, userLanguage: DisplayLanguage): string {
  const heading = inLanguage(userLanguage, () => `${formatTimeWithZone(raisedAtMs)}  ${notificationKindName(kind)}`);
  const lines = [`${heading}: ${note.title}`, ...note.text.split('\n')];
  return `\n${lines.map((line) => escapeForDisplay(line)).join('\n  ')}`;
}

export const watchingText = (userLanguage: DisplayLanguage): string =>
  inLanguage(
    userLanguage,
    () =>
      t`The agent is watching. Its pages and notices are printed here. For more, run homeostat status in a second terminal.`,
  );
