import { expect, test } from 'vitest';
import { notifySchema } from '../../config/notify.ts';

const email = { host: 'smtp.example.org', from: 'agent@example.org', to: 'oncall@example.org' };

test.each([
  [{ ntfy: {} }, 'ntfy'],
  [{ ntfy: { url: 'https://ntfy.sh' } }, 'ntfy.url'],
  [{ ntfy: { url: 'https://ntfy.sh/a', tokenFile: 'a', tokenEnv: 'A' } }, 'ntfy'],
  [{ ntfy: { url: 'https://ntfy.sh/A-TOPIC-THAT-NOBODY-CAN-GUESS' } }, 'ntfy.url'],
  [{ teams: { urlFile: 'a', urlEnv: 'A' } }, 'teams'],
  [{ teams: { urlEnv: 'https://example.org/hook' } }, 'teams.urlEnv'],
  [{ telegram: { chatId: 1 } }, 'telegram'],
  [{ telegram: { botTokenFile: 'a', chatId: 'on call' } }, 'telegram.chatId'],
  [{ email: { ...email, host: 'smtp.example.org:587' } }, 'email.host'],
  [{ email: { ...email, to: 'a@example.org, b@example.org' } }, 'email.to'],
  [{ email: { ...email, from: 'Homeostat' } }, 'email.from'],
  [{ email: { ...email, user: 'agent' } }, 'email'],
  [{ email: { ...email, passwordFile: 'a' } }, 'email'],
  [{ pagers: { db: { teams: {} } } }, 'pagers.db.teams'],
])('%j is refused at %s', (notify, path) => {
  expect(notifySchema.safeParse(notify).error?.issues.map((issue) => issue.path.join('.'))).toEqual([path]);
});
