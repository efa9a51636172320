import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import { traceExporterSettings } from '../../api/otel-settings.ts';
import type { Config } from '../../config/config.ts';
import type {
  HttpNotificationReceiver,
  JsmConfig,
  NotifyConfig,
  NotifyReceivers,
  PagerDutyConfig,
} from '../../config/notify.ts';
import { t } from '../../model/messages/language.ts';
import { DoctorFindingBuilder, fixHintForConfigKeys } from '../../net/service-check.ts';
import type { HttpClientSettings } from '../../net/settings.ts';
import { alertmanagerAlertsUrl } from '../../notifiers/http-notifiers.ts';
import { closeJsmAlert, readJsmAlerts } from '../../notifiers/jsm-notifier.ts';
import { listPagerDutyIncidents, sendPagerDutyEvent } from '../../notifiers/pagerduty-notifier.ts';
import { sendToReceiver } from '../../notifiers/send.ts';
import { checkMessageReceivers } from './message-receivers.ts';
import { checkReachable } from './reachable.ts';

/** An alert key that no real alert has. The checks close this alert, which tests the API without paging anyone. */
const unusedKey = 'homeostat-doctor';

/**
 * Checks the configured receivers without paging anyone.
 * @param block configuration path of the receivers: `notify`, or that of a team's pager
 */
export function checkNotificationReceivers(
  receivers: NotifyReceivers,
  block: string,
): Promise<IntegrationCheckFinding[]>[] {
  const { pagerduty, jsm, webhook, alertmanager } = receivers;
  return [
    ...checkMessageReceivers(receivers, block),
    ...(pagerduty ? checkPagerduty(pagerduty, new DoctorFindingBuilder(`${block}.pagerduty`)) : []),
    ...(jsm ? checkJsm(jsm, new DoctorFindingBuilder(`${block}.jsm`)) : []),
    ...(webhook ? [checkWebhook(webhook, `${block}.webhook`)] : []),
    ...(alertmanager ? checkAlertmanager(alertmanager, `${block}.alertmanager`) : []),
  ];
}

const answered = ({ url, status }: Response) => t`${new URL(url).host} answered ${status}`;

/**
 * Turns a receiver's HTTP response into a check result.
 * @param blamed configuration keys to correct if the credentials are rejected (`denied`) or the address is wrong
 * (`url`)
 */
function findingForResponse(
  service: DoctorFindingBuilder,
  response: Response,
  message: string,
  blamed: { denied: string[]; url: string[] },
) {
  const { ok, status } = response;
  if (ok) return service.ok(message);
  if (status === 429) return service.warn(answered(response), t`try again later`);
  const isDenied = status === 401 || status === 403;
  return service.fail(answered(response), fixHintForConfigKeys(...(isDenied ? blamed.denied : blamed.url)));
}

/**
 * Returns the credential keys that are set in the configuration. If none is set, returns the keys that could be used.
 */
function credentialKeys({ key }: DoctorFindingBuilder, settings: HttpClientSettings, url: string): string[] {
  const given = (['oauth2', 'tokenFile', 'user', 'passwordFile', 'headers'] as const).filter((name) => settings[name]);
  return given.length > 0 ? given.map(key) : [url, key('tokenFile'), key('user'), key('headers')];
}

function checkPagerduty(config: PagerDutyConfig, service: DoctorFindingBuilder): Promise<IntegrationCheckFinding[]>[] {
  const { key } = service;
  const events = service.run(key('eventsUrl'), async () => {
    const response = await sendPagerDutyEvent(config, { event_action: 'resolve', dedup_key: unusedKey });
    if (response.status === 400)
      return service.fail(
        answered(response),
        t`put the integration key of an Events API v2 integration into ${key('routingKeyFile')}`,
      );
    const message = t`accepts events; run --test-page to check that the key belongs to your service`;
    return findingForResponse(service, response, message, { denied: [key('routingKeyFile')], url: [key('eventsUrl')] });
  });
  const { apiTokenFile } = config;
  if (apiTokenFile === null) return [events];
  const reads = service.run(key('apiUrl'), async () => {
    const response = await listPagerDutyIncidents(config, apiTokenFile, unusedKey);
    return findingForResponse(service, response, t`acknowledgements can be read`, {
      denied: [key('apiTokenFile')],
      url: [key('apiUrl')],
    });
  });
  return [events, reads];
}

function checkJsm(config: JsmConfig, service: DoctorFindingBuilder): Promise<IntegrationCheckFinding[]>[] {
  const { key } = service;
  const events = service.run(key('baseUrl'), async () => {
    const response = await closeJsmAlert(config, unusedKey);
    // 422 means that the API key has the wrong format.
    if (response.status === 422) return service.fail(answered(response), fixHintForConfigKeys(key('apiKeyFile')));
    return findingForResponse(service, response, t`accepts alerts`, {
      denied: [key('apiKeyFile')],
      url: [key('baseUrl')],
    });
  });
  const { account } = config;
  if (account === null) return [events];
  const reads = service.run(key('baseUrl'), async () => {
    const blamed = { denied: [key('account.email'), key('account.apiTokenFile')], url: [key('account.cloudId')] };
    return findingForResponse(
      service,
      await readJsmAlerts(config, account, '?size=1'),
      t`acknowledgements can be read`,
      blamed,
    );
  });
  return [events, reads];
}

const json = (body: unknown) => ({
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(body),
  bytesMax: 0,
});

function checkAlertmanager(config: HttpNotificationReceiver, block: string): Promise<IntegrationCheckFinding[]>[] {
  const service = new DoctorFindingBuilder(block);
  const url = config.isShortForm ? `${block}Url` : service.key('url');
  return config.urls.map((member) =>
    service.run(url, async () => {
      const response = await sendToReceiver(config, alertmanagerAlertsUrl(member), json([]));
      const blamed = { denied: credentialKeys(service, config, url), url: [url] };
      return findingForResponse(service, response, t`${new URL(member).host} accepts alerts`, blamed);
    }),
  );
}

/**
 * Uses OPTIONS, because any POST would send a page. Many working receivers reject OPTIONS, so only a 401 is a definite
 * failure.
 */
function checkWebhook(config: HttpNotificationReceiver, block: string): Promise<IntegrationCheckFinding[]> {
  const service = new DoctorFindingBuilder(block);
  const url = config.isShortForm ? `${block}Url` : service.key('url');
  return service.run(url, async () => {
    const response = await sendToReceiver(config, config.urls[0]!, { method: 'OPTIONS', bytesMax: 0 });
    const { status } = response;
    const message = t`${new URL(response.url).host} answered OPTIONS with ${status}; run --test-page to check that it accepts pages`;
    if (status === 401)
      return service.fail(answered(response), fixHintForConfigKeys(...credentialKeys(service, config, url)));
    const isDoubtful = [403, 404, 410].includes(status) || (status >= 500 && status !== 501);
    return isDoubtful ? service.warn(message, fixHintForConfigKeys(url)) : service.ok(message);
  });
}

/**
 * Checks the heartbeat endpoint. Sends a real heartbeat only if a daemon is already sending them. Otherwise the service
 * would start to expect heartbeats, and page when no more arrive.
 */
export function checkHeartbeat(config: NonNullable<NotifyConfig['heartbeat']>, clusterId: string, isBeating: boolean) {
  const service = new DoctorFindingBuilder('notify.heartbeat');
  const [url, address] = [service.key('url'), new URL(config.url)];
  return service.run(url, async () => {
    if (isBeating) {
      const response = await sendToReceiver(config, address, json({ clusterId, atMs: Date.now(), from: 'doctor' }));
      return findingForResponse(service, response, answered(response), {
        denied: credentialKeys(service, config, url),
        url: [url],
      });
    }
    // Some services count any request to the heartbeat URL as a heartbeat.
    await checkReachable(config, address);
    return service.ok(t`${address.host} is reachable; heartbeats are sent only while the daemon runs`);
  });
}

export function checkOtel(otel: NonNullable<Config['otel']>): Promise<IntegrationCheckFinding[]> {
  const service = new DoctorFindingBuilder('otel');
  const url = service.key('endpoint');
  return service.run(url, async () => {
    const settings = traceExporterSettings(otel);
    const response = await sendToReceiver(settings, settings.url, json({ resourceSpans: [] }));
    const blamed = { denied: credentialKeys(service, otel, url), url: [url] };
    return findingForResponse(service, response, t`${settings.url.host} accepts traces`, blamed);
  });
}
