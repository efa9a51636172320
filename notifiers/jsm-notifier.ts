import type { NotificationMessage, Notifier } from '../agent/ports.ts';
import type { JsmConfig } from '../config/notify.ts';
import { basicAuthHeader } from '../net/connection.ts';
import { readSecretFile } from '../net/files.ts';
import { assertReceiverAccepted, type OnCallService, onCallServiceNotifier } from './on-call-service.ts';
import { joinUrlPath, sendToReceiver } from './send.ts';
import { exactLinesOf, withoutWrittenText } from './written-text.ts';

/**
 * Longer texts are truncated or rejected
 * (https://developer.atlassian.com/cloud/jira/service-desk-ops/rest/v2/api-group-integration-events).
 */
const messageLengthMax = 130;
const descriptionLengthMax = 15_000;

/**
 * Sends one Jira Service Management alert per incident, using a team's API integration. If an account is configured,
 * also reads who acknowledged the alert.
 */
export function jsmNotifier(config: JsmConfig, clusterId: string): Notifier {
  const { account } = config;
  const service: OnCallService = {
    name: 'jsm',
    open: (key: string, note: NotificationMessage) =>
      sendEvent(config, '', {
        message: note.title.slice(0, messageLengthMax),
        alias: key,
        description: descriptionOf(note),
        entity: clusterId,
        priority: note.kind === 'notice' ? 'P5' : `P${note.severity}`,
      }),
    close: (key: string) => closeJsmAlert(config, key),
    // Jira Service Management has only alerts, so a notice is a lowest-priority alert that is closed at once.
    async notice(key, note) {
      assertReceiverAccepted(await service.open(key, note));
      return service.close(key);
    },
  };
  if (account === null) return onCallServiceNotifier(service, clusterId);
  return onCallServiceNotifier(
    { ...service, acknowledgedBy: (key, isOurs) => acknowledgedBy(config, account, key, isOurs) },
    clusterId,
  );
}

/** A description is shown as HTML, which would hide a part of a command that looks like a tag or an entity. */
function descriptionOf(note: NotificationMessage): string {
  const whole = `${note.title}\n${note.text}`;
  const isFaithful =
    whole.length <= descriptionLengthMax && !exactLinesOf(note.text).some((line) => /<\S|&#?\w/.test(line));
  return isFaithful ? whole : `${note.title}\n${withoutWrittenText(note)}`.slice(0, descriptionLengthMax);
}

async function sendEvent(config: JsmConfig, path: string, body: object): Promise<Response> {
  const authorization = `GenieKey ${await readSecretFile(config.apiKeyFile, 'apiKeyFile')}`;
  return sendToReceiver(config, joinUrlPath(config.baseUrl, `/jsm/ops/integration/v2/alerts${path}`), {
    headers: { 'content-type': 'application/json', authorization },
    body: JSON.stringify({ source: 'Homeostat', ...body }),
  });
}

export function closeJsmAlert(config: JsmConfig, key: string): Promise<Response> {
  return sendEvent(config, `/${encodeURIComponent(key)}/close?identifierType=alias`, {});
}

/**
 * Reads alerts from the Jira Service Management API.
 * @param path relative to the site's alerts endpoint, including the query
 */
export async function readJsmAlerts(config: JsmConfig, account: NonNullable<JsmConfig['account']>, path: string) {
  const authorization = basicAuthHeader(
    account.email,
    await readSecretFile(account.apiTokenFile, 'account.apiTokenFile'),
  );
  return sendToReceiver(config, joinUrlPath(config.baseUrl, `/jsm/ops/api/${account.cloudId}/v1/alerts${path}`), {
    method: 'GET',
    headers: { accept: 'application/json', authorization },
  });
}

/** The user who acknowledged an open alert. An acknowledgement by an integration or a rule does not count. */
async function acknowledgedBy(
  config: JsmConfig,
  account: NonNullable<JsmConfig['account']>,
  key: string,
  isOurs: (createdAt: string | undefined) => boolean,
): Promise<string | null> {
  const response = await readJsmAlerts(config, account, `/alias?${new URLSearchParams({ alias: key })}`);
  if (response.status === 404) return null;
  assertReceiverAccepted(response);
  const { acknowledged, owner, createdAt, integrationName } = (await response.json()) as {
    readonly acknowledged?: boolean;
    readonly owner?: string | null;
    readonly createdAt?: string;
    readonly integrationName?: string;
  };
  if (acknowledged !== true || !owner || !isOurs(createdAt)) return null;
  return ['System', 'Alert API', integrationName].includes(owner) ? null : owner;
}
