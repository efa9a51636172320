import { hash } from 'node:crypto';
import type { NotificationMessage, Notifier } from '../agent/ports.ts';
import type { EmailConfig } from '../config/message-receivers.ts';
import { messageNotifier } from './plain-message.ts';
import { inSmtpSession } from './smtp-session.ts';

/** Sends each notification as a plain-text e-mail. It counts as delivered once the server accepts one recipient. */
export function emailNotifier(config: EmailConfig, clusterId: string): Notifier {
  const groups = new Map(Object.entries(config.groups ?? {}));
  return messageNotifier('email', async ({ kind, severity, title, text, link }, note) => {
    const escalatedTo = (note.to ?? []).flatMap(({ group }) => groups.get(group) ?? []);
    const { rejected = [] } = await inSmtpSession(config, (transport) =>
      transport.sendMail({
        from: config.from,
        to: [...new Set([config.to, escalatedTo].flat())],
        subject: `[${clusterId}] ${title}`,
        text: link === null ? `${text}\n` : `${text}\n\n${link}\n`,
        priority: kind === 'page' && severity <= 2 ? 'high' : 'normal',
        // This header keeps out-of-office replies from being sent to the agent (RFC 3834).
        headers: { 'Auto-Submitted': 'auto-generated' },
        ...threadHeadersOf(note, clusterId),
      }),
    );
    return `accepted by ${config.host}${rejected.length === 0 ? '' : `, which rejected ${rejected.join(', ')}`}`;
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
