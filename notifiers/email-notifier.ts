import { hash } from 'node:crypto';
import type { NotificationMessage, Notifier } from '../agent/ports.ts';
import type { EmailConfig } from '../config/message-receivers.ts';
import { ReceiverError } from './failure.ts';
import { messageNotifier } from './plain-message.ts';
import { inSmtpSession } from './smtp-session.ts';

interface RecipientError {
  readonly recipient: string;
  readonly responseCode: number;
}

/** Sends each notification as a plain-text e-mail. It is retried for each recipient that the server defers. */
export function emailNotifier(config: EmailConfig, clusterId: string): Notifier {
  const groups = new Map(Object.entries(config.groups ?? {}));
  /** By the id of a notification, the recipients that its next attempt goes to. The others have it already. */
  const deferred = new Map<string | undefined, string[]>();
  return messageNotifier('email', async ({ kind, severity, title, text, link }, note) => {
    const escalatedTo = (note.to ?? []).flatMap(({ group }) => groups.get(group) ?? []);
    const { rejected = [], rejectedErrors = [] } = await inSmtpSession(config, (transport) =>
      transport.sendMail({
        from: config.from,
        to: deferred.get(note.id) ?? [...new Set([config.to, escalatedTo].flat())],
        subject: `[${clusterId}] ${title}`,
        text: link === null ? `${text}\n` : `${text}\n\n${link}\n`,
        priority: kind === 'page' && severity <= 2 ? 'high' : 'normal',
        // This header keeps out-of-office replies from being sent to the agent (RFC 3834).
        headers: { 'Auto-Submitted': 'auto-generated' },
        ...threadHeadersOf(note, clusterId),
      }),
    );
    const detail = `accepted by ${config.host}${rejected.length === 0 ? '' : `, which rejected ${rejected.join(', ')}`}`;
    // 4xx asks the client to try again later (RFC 5321, section 4.2.1), as greylisting does.
    const later = (rejectedErrors as readonly RecipientError[]).flatMap((one) =>
      one.responseCode < 500 ? one.recipient : [],
    );
    deferred.delete(note.id);
    if (later.length === 0) return detail;
    if (note.id !== undefined) deferred.set(note.id, later);
    throw new ReceiverError(`${detail}; it asks to try ${later.join(', ')} again later`, { permanent: false });
  });
}

/**
 * A retry has the same Message-ID, so that mail systems can drop the duplicate. All messages about one incident refer
 * to the same id, so that mail clients can show them as one thread.
 */
function threadHeadersOf({ id, key }: NotificationMessage, clusterId: string) {
  const idOf = (name: string) => `<${hash('sha256', `${clusterId} ${name}`).slice(0, 32)}@homeostat.invalid>`;
  return {
    ...(id !== undefined && { messageId: idOf(`message ${id}`) }),
    ...(key !== undefined && { references: idOf(`thread ${key}`) }),
  };
}
