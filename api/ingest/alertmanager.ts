import { createHash } from 'node:crypto';
import { z } from 'zod';
import type { AlertsObservation } from '../../model/observation.ts';
import { isOwnAlert, toldAlert } from '../../model/told-alert.ts';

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

/** Of a larger notification the first are taken: Alertmanager would not send a refused one again. */
const alertsPerNotification = 1_000;
const firstAlerts = (all: unknown) => (Array.isArray(all) ? all.slice(0, alertsPerNotification) : all);

export const webhookSchema = z.object({
  version: z.literal('4'),
  groupKey: z.string().min(1),
  status: z.enum(['firing', 'resolved']),
  alerts: z.preprocess(firstAlerts, z.array(alert)),
});

type Webhook = z.output<typeof webhookSchema>;
type Alert = Webhook['alerts'][number];

/** Alerts that are remembered, those that were longest not heard of forgotten first: 10 MB at most. */
const alertsMax = 50_000;

/** Knows which notifications came before: Alertmanager sends each again until it gets an answer, and then at intervals. */
export interface SeenAlerts {
  /** How many alerts of the notification are new to their group, or changed since it last told of them. */
  readonly countNew: (webhook: Webhook) => number;
}

export function createSeenAlerts(): SeenAlerts {
  // How each alert stood by group and fingerprint, as digests: names of any length take the same room.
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

/** What the notification tells, repeated or not: that an alert still fires is news, too. Its texts are data and decide nothing. */
export function alertsTold({ alerts }: Webhook, nowMs: number): AlertsObservation {
  const told = alerts
    .filter((one) => !isOwnAlert(one))
    .map((one) => toldAlert(one, one.status === 'firing' ? null : Date.parse(one.endsAt)));
  return { kind: 'alerts', source: 'alertmanager', observedAtMs: nowMs, alerts: told, silences: null };
}
