import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import type { EmailConfig, NtfyConfig, TeamsConfig, TelegramConfig } from '../../config/message-receivers.ts';
import type { NotifyReceivers } from '../../config/notify.ts';
import { t } from '../../model/messages/language.ts';
import { DoctorFindingBuilder, fixHintForConfigKeys } from '../../net/service-check.ts';
import { receiverErrorOf } from '../../notifiers/failure.ts';
import { publishToNtfy } from '../../notifiers/ntfy-notifier.ts';
import { readReceiverUrl, secretKeyOf } from '../../notifiers/secrets.ts';
import { inSmtpSession, SmtpError } from '../../notifiers/smtp-session.ts';
import { callTelegram } from '../../notifiers/telegram-notifier.ts';
import { checkReachable } from './reachable.ts';

/**
 * Checks ntfy, e-mail, Telegram and Teams without sending a message to anyone.
 * @param block configuration path of the receivers: `notify`, or that of a team's pager
 */
export function checkMessageReceivers(
  { ntfy, email, telegram, teams }: NotifyReceivers,
  block: string,
): Promise<IntegrationCheckFinding[]>[] {
  const service = (name: string) => new DoctorFindingBuilder(`${block}.${name}`);
  return [
    ...(ntfy ? [checkNtfy(ntfy, service('ntfy'))] : []),
    ...(email ? [checkEmail(email, service('email'))] : []),
    ...(telegram ? [checkTelegram(telegram, service('telegram'))] : []),
    ...(teams ? [checkTeams(teams, service('teams'))] : []),
  ];
}

const ntfyInvalidPriority = 40007;

/** ntfy checks the permission before the message, so an invalid priority tests write access and publishes nothing. */
function checkNtfy(config: NtfyConfig, service: DoctorFindingBuilder) {
  const url = service.key(secretKeyOf(config, 'url'));
  return service.run(url, async () => {
    const { response, code, reason } = await publishToNtfy(config, { priority: 99 });
    const { host } = new URL(response.url);
    if (code === ntfyInvalidPriority) return service.ok(t`${host} lets the agent publish to the topic`);
    const { message } = receiverErrorOf(response, host, reason);
    if (response.status === 429) return service.warn(message, t`try again later`);
    if (response.status !== 401 && response.status !== 403) return service.fail(message, fixHintForConfigKeys(url));
    const keys = config.user ? ['user', 'passwordFile'] : [config.tokenEnv ? 'tokenEnv' : 'tokenFile'];
    return service.fail(message, t`set ${keys.map(service.key).join(', ')} for a user who may write to the topic`);
  });
}

/** Connects, starts TLS and logs in. */
function checkEmail(config: EmailConfig, service: DoctorFindingBuilder) {
  const { key } = service;
  const server = ['host', 'port', 'tls'].map(key).join(', ');
  return service.run(server, async () => {
    try {
      await inSmtpSession(config, (transport) => transport.verify());
    } catch (error) {
      if (!(error instanceof SmtpError)) throw error;
      const secret = config.oauth2 ? 'oauth2' : config.passwordEnv ? 'passwordEnv' : 'passwordFile';
      const fixes = {
        login: fixHintForConfigKeys(key('user'), key(secret)),
        starttls: t`use a port that offers STARTTLS, or set ${key('tls')} to none for a relay on a trusted network`,
        other: fixHintForConfigKeys(server),
      };
      return service.fail(error.message, fixes[error.step]);
    }
    if (config.tls === 'none' && config.user !== undefined)
      return service.warn(t`the login to ${config.host} is not encrypted`, fixHintForConfigKeys(key('tls')));
    return service.ok(t`${config.host} accepts the connection; run --test-page to check the addresses`);
  });
}

function checkTelegram(config: TelegramConfig, service: DoctorFindingBuilder) {
  const { key } = service;
  return service.run(key('apiUrl'), async () => {
    const { error, status, newChatId } = await callTelegram(config, 'getChat');
    if (error === null) return service.ok(t`the bot can see the chat`);
    if (newChatId !== null) return service.warn(error.message, t`set ${key('chatId')} to ${String(newChatId)}`);
    if (!error.failure.permanent) return service.warn(error.message, t`try again later`);
    if (status === 400 || status === 403)
      return service.fail(error.message, t`add the bot to the chat or send it /start, or correct ${key('chatId')}`);
    return service.fail(error.message, fixHintForConfigKeys(key(secretKeyOf(config, 'botToken')), key('apiUrl')));
  });
}

/** Any request to the workflow's URL could post a card, so only its server and the credentials are checked. */
function checkTeams(config: TeamsConfig, service: DoctorFindingBuilder) {
  const urlKey = service.key(secretKeyOf(config, 'url'));
  return service.run(urlKey, async () => {
    const url = await readReceiverUrl(config);
    if (/(^|\.)(webhook|outlook)\.office(365)?\.com$/.test(url.hostname))
      return service.warn(
        t`the URL belongs to an Office 365 connector, which Microsoft has retired`,
        t`create a webhook in the Workflows app of Teams, and put its URL into ${urlKey}`,
      );
    await checkReachable(config, url);
    return service.ok(t`${url.host} is reachable; run --test-page to check that the workflow posts the card`);
  });
}
