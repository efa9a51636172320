import { randomBytes } from 'node:crypto';
import { t } from '../../../model/messages/language.ts';

/**
 * The commented `notify:` block of a new configuration. Each line works by itself once it is uncommented. The ntfy topic
 * is random, because whoever knows it can read the pages.
 */
export function notifyExample(): string {
  return `# ${t`Nobody is paged until you uncomment \`notify\` and one receiver. Reference: docs/integrations/receivers.md`}
# notify:
#   ntfy: { url: https://ntfy.sh/homeostat-${randomBytes(16).toString('hex')} }
#   email: { host: smtp.example.org, from: agent@example.org, to: oncall@example.org, user: agent, passwordFile: ./smtp.password }
#   telegram: { botTokenFile: ./telegram.token, chatId: -1001234567890 }
#   teams: { urlFile: ./teams.url }`;
}

/** For comparing two configurations, which always differ in their topics. */
export const withoutExampleTopic = (text: string): string => text.replace(/^(#.*ntfy\.sh\/)[\w-]+/m, '$1');
