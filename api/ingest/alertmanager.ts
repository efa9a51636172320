import { createHash } from 'node:crypto';
import { z } from 'zod';
import { isAlertSentByHomeostat, toExternalAlert } from '../../model/alerts/alertmanager-alert.ts';
import type { AlertsObservation } from '../../model/observation.ts';
import { type ClusterSelector, isOfOtherCluster } from '../../model/telemetry/cluster-selector.ts';

/** Webhook payload version 4: https://prometheus.io/docs/alerting/latest/configuration/#webhook_config */
const texts = z.record(z.string().max(200), z.string());

const alert = z.object({
  status: z.enum(['firing', 'resolved']),
  labels: texts,
  annotations: texts.default({}),
  startsAt: z.iso.datetime({ offset: true }),
  endsAt: z.iso.datetime({ offset: true }),
  generatorURL: z.string().default(''),
  fingerprint: z.string().min(1).max(200),
});

/**
 * Maximum alerts read from one notification. The rest are dropped instead of rejecting the request, which Alertmanager
 * would not resend.
 */
const alertsPerNotification = 1_000;
const firstAlerts = (all: unknown) => (Array.isArray(all) ? all.slice(0, alertsPerNotification) : all);

export const alertmanagerWebhookSchema = z.object({
  version: z.literal('4'),
  groupKey: z.string().min(1),
  status: z.enum(['firing', 'resolved']),
  alerts: z.preprocess(firstAlerts, z.array(alert)),
});

type Webhook = z.output<typeof alertmanagerWebhookSchema>;
type Alert = Webhook['alerts'][number];

/** Maximum number of alerts remembered (about 10 MB); the least recently seen are evicted first. */
const alertsMax = 50_000;

/**
 * Detects repeated alerts: Alertmanager retries a notification until it is acknowledged, and then repeats it at
 * intervals.
 */
export interface SeenAlerts {
  /** The number of alerts in the notification that are new to their group or have changed. */
  readonly countNew: (webhook: Webhook) => number;
}

export function createSeenAlerts(): SeenAlerts {
  // Last state of each alert, keyed by a digest of group and fingerprint so that keys have a fixed size.
  const seen = new Map<string, string>();
  const isNew = (group: string, { fingerprint, status, startsAt }: Alert) => {
    const key = digest(group + fingerprint);
    const now = `${status} ${Date.parse(startsAt)}`;
    const before = seen.get(key);
    seen.delete(key);
    seen.set(key, now);
    if (seen.size > alertsMax) seen.delete(seen.keys().next().value!);
    return now !== before;
  };
  return {
    countNew({ groupKey, alerts }) {
      const group = digest(groupKey);
      return alerts.filter((item) => isNew(group, item)).length;
    },
  };
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('base64');
}

/**
 * Converts an Alertmanager notification to the agent's input format. Repeated alerts are kept, since they show that an
 * alert is still firing. Alert text never affects a decision.
 */
export function alertsObservationOf({ alerts }: Webhook, nowMs: number, selector?: ClusterSelector): AlertsObservation {
  const externalAlerts = alerts
    .filter((alert) => !isAlertSentByHomeostat(alert) && !isOfOtherCluster(alert.labels, selector))
    .map((one) => toExternalAlert(one, one.status === 'firing' ? null : Date.parse(one.endsAt)));
  return { kind: 'alerts', source: 'alertmanager', observedAtMs: nowMs, alerts: externalAlerts, silences: null };
}
