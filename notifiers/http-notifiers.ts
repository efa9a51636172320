import type { ActiveAlert, Clock, NotificationMessage, Notifier } from '../agent/ports.ts';
import { outagePageKeyPrefix, ownPageKey } from '../model/alerts/own-problem.ts';
import type { HttpClientSettings } from '../net/settings.ts';
import { deliveryFailureOf, ReceiverError, receiverErrorOf } from './failure.ts';
import { joinUrlPath, sendToReceiver } from './send.ts';

/** Alertmanager expires an alert that is not re-sent within this time, in ms. */
const alertTtlMs = 15 * 60_000;
/** Lifetime of a notice. It must exceed Alertmanager's default `group_wait`. In ms. */
const noticeTtlMs = 2 * 60_000;

/** Posts each notification to a URL as one JSON object. */
export function webhookNotifier(url: string, settings: HttpClientSettings = {}): Notifier {
  return {
    name: 'webhook',
    notify: ({ id, key: _, kind, ...note }, done) =>
      postJsonToReceivers(
        settings,
        [url],
        kind === 'notice' || kind === 'resolve' ? { kind, ...note } : note,
        done,
        id === undefined ? {} : { 'idempotency-key': id },
      ),
  };
}

/**
 * Sends one alert per incident to Alertmanager (`POST /api/v2/alerts`). Alertmanager identifies alerts by their labels,
 * so re-sending renews an alert and changing its severity creates a new one.
 */
export function alertmanagerNotifier(
  members: string | readonly string[],
  clock: Clock,
  settings: HttpClientSettings = {},
  cluster?: string,
): Notifier {
  // Send to every member of the Alertmanager cluster, because members do not share alerts with each other.
  const urls = [members].flat().map(alertmanagerAlertsUrl);
  /** Incidents with an active warning alert, which must be ended when they become critical. */
  const warned = new Set<string>();
  const nameOf = ({ note }: ActiveAlert) => JSON.stringify(identityLabelsOf(note));
  const send = (alerts: readonly ActiveAlert[], done: Parameters<Notifier['notify']>[1]) => {
    const nowMs = clock.nowMs();
    const isWarning = ({ note }: ActiveAlert) => severityOf(note) === 'warning';
    const replaced = alerts
      .filter((alert) => !isWarning(alert) && warned.has(nameOf(alert)))
      .map((alert) => ({ ...alert, note: { ...alert.note, severity: 3 as const }, endedAtMs: nowMs }));
    for (const alert of alerts) {
      if (isWarning(alert) && alert.endedAtMs === null) warned.add(nameOf(alert));
      else warned.delete(nameOf(alert));
    }
    const all = [...replaced, ...alerts].flatMap((alert) => alertsOf(alert, nowMs));
    // Every cluster has the same keys, and one agent must not resolve another's alert.
    const labelled = all.map((one) => ('problem' in one.labels ? { ...one, labels: { ...one.labels, cluster } } : one));
    postJsonToReceivers(settings, urls, labelled, done);
  };
  return {
    name: 'alertmanager',
    notify(note, done) {
      if (note.kind === 'notice') postJsonToReceivers(settings, urls, [noticeOf(note, clock.nowMs())], done);
      else send([{ note, sinceMs: clock.nowMs(), endedAtMs: null }], done);
    },
    renew: (alerts, done) => send(alerts, (delivered, detail, failure) => done(delivered, detail, [], failure)),
  };
}

export const alertmanagerAlertsUrl = (baseUrl: string): string => String(joinUrlPath(baseUrl, '/api/v2/alerts'));

/**
 * Builds a notice as an alert that expires shortly. It cannot be sent as already resolved, because Alertmanager would
 * not forward it.
 */
function noticeOf(note: NotificationMessage, nowMs: number) {
  const alert = alertOf({ note, sinceMs: nowMs, endedAtMs: nowMs + noticeTtlMs }, nowMs);
  return { ...alert, labels: { ...alert.labels, alertname: 'HomeostatNotice', severity: 'info' } };
}

function severityOf({ severity }: NotificationMessage): 'critical' | 'warning' {
  return severity <= 2 ? 'critical' : 'warning';
}

/** One alert per paged group, so that each can be routed separately. */
function alertsOf(alert: ActiveAlert, nowMs: number) {
  const { to = [] } = alert.note;
  return to.length === 0 ? [alertOf(alert, nowMs)] : to.map(({ group }) => alertOf(alert, nowMs, { to: group }));
}

/** A page that was first sent without an incident number is told from others by its key. */
function identityLabelsOf({ key = '', incidentId }: NotificationMessage) {
  const isUnnumbered = key.startsWith(outagePageKeyPrefix) || (incidentId === null && key.startsWith(ownPageKey('')));
  return isUnnumbered ? { incident: 'none', problem: key } : { incident: incidentId ?? 'none' };
}

function alertOf({ note, sinceMs, endedAtMs }: ActiveAlert, nowMs: number, route: { readonly to?: string } = {}) {
  return {
    labels: { alertname: 'Homeostat', severity: severityOf(note), ...identityLabelsOf(note), ...route },
    annotations: { summary: note.title, description: note.text, decision: note.decisionId ?? 'none' },
    startsAt: new Date(sinceMs).toISOString(),
    endsAt: new Date(endedAtMs ?? nowMs + alertTtlMs).toISOString(),
  };
}

/**
 * Posts JSON once to each URL. Succeeds as soon as one accepts it; the failure is permanent only if all reject it
 * permanently.
 */
export function postJsonToReceivers(
  settings: HttpClientSettings,
  urls: readonly string[],
  body: unknown,
  done: Parameters<Notifier['notify']>[1],
  headers: Record<string, string> = {},
): void {
  const request = {
    headers: { 'content-type': 'application/json', ...headers },
    body: JSON.stringify(body),
    bytesMax: 0,
  };
  const attempts = urls.map(async (url) => {
    const host = URL.parse(url)?.host ?? 'the receiver';
    const response = await sendToReceiver(settings, url, request).catch((error: Error) => {
      throw new ReceiverError(`${host}: ${error.message}`, deliveryFailureOf(error));
    });
    if (!response.ok) throw receiverErrorOf(response, host);
    return `${host} answered ${response.status}`;
  });
  Promise.any(attempts).then(
    (detail) => done(true, detail),
    ({ errors }: { errors: ReceiverError[] }) => {
      const { failure } = errors.find((one) => !one.failure.permanent) ?? errors[0]!;
      done(false, errors.map(({ message }) => message).join('; '), failure);
    },
  );
}
