import { z } from 'zod';
import { isAlertSentByHomeostat, toExternalAlert } from '../../model/alerts/alertmanager-alert.ts';
import type { ExternalAlert, ExternalSilence } from '../../model/alerts/external-alert.ts';
import { t } from '../../model/messages/language.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { type ClusterSelector, isOfOtherCluster } from '../../model/telemetry/cluster-selector.ts';
import { fetchHttpText, type HttpFailure } from '../../net/fetch-text.ts';
import type { HttpEndpoint } from '../prometheus/client.ts';

/** API v2: https://github.com/prometheus/alertmanager/blob/main/api/v2/openapi.yaml */
const texts = z.record(z.string(), z.string());
const instant = z.iso.datetime({ offset: true });

const ids = z.array(z.string()).nullish();

const alerts = z.array(
  z.object({
    labels: texts,
    annotations: texts,
    startsAt: instant,
    fingerprint: z.string().min(1),
    generatorURL: z.string().default(''),
    status: z.object({ silencedBy: ids, inhibitedBy: ids, mutedBy: ids }),
  }),
);

const matcher = z.object({
  name: z.string(),
  value: z.string(),
  isRegex: z.boolean(),
  /** Absent before Alertmanager 0.22, which had no negative matchers. */
  isEqual: z.boolean().default(true),
});

const silences = z.array(
  z.object({
    id: z.string().min(1),
    matchers: z.array(matcher),
    endsAt: instant,
    createdBy: z.string(),
    comment: z.string(),
    status: z.object({ state: z.string() }),
  }),
);

const status = z.object({ versionInfo: z.object({ version: z.string() }) });

export interface AlertmanagerState {
  readonly ok: true;
  readonly alerts: readonly ExternalAlert[];
  readonly silences: readonly ExternalSilence[];
}

const answerBytesMax = 8 * 2 ** 20;
/** Maximum number of alerts per poll. If more are firing, the oldest are kept. */
const alertsMax = 5_000;
const textMax = 300;

/** Fetches all alerts and silences. Never throws: a failure is returned as a message with a suggested fix. */
export async function readAlertmanagerState(
  server: HttpEndpoint,
  signal: AbortSignal,
  only?: ClusterSelector,
): Promise<AlertmanagerState | HttpFailure> {
  const fired = await read(server, 'alerts', alerts, signal);
  if (!fired.ok) return fired;
  // Read second: an alert may name a silence that was just created, and would page while that is not listed.
  const silenced = await read(server, 'silences', silences, signal);
  if (!silenced.ok) return silenced;
  const oldest = fired.data
    .filter((alert) => !isAlertSentByHomeostat(alert) && !isOfOtherCluster(alert.labels, only))
    .toSorted((a, b) => Date.parse(a.startsAt) - Date.parse(b.startsAt))
    .slice(0, alertsMax);
  return {
    ok: true,
    alerts: oldest.map(firingAlert),
    silences: silenced.data
      .filter(({ status }) => status.state === 'active')
      .map(toExternalSilence)
      .map((silence) => ({ ...silence, covers: silence.covers.filter((labels) => !isOfOtherCluster(labels, only)) })),
  };
}

function firingAlert(alert: z.output<typeof alerts>[number]): ExternalAlert {
  const { silencedBy, inhibitedBy, mutedBy } = alert.status;
  const external = toExternalAlert(alert, null, silencedBy ?? []);
  return inhibitedBy?.length || mutedBy?.length ? { ...external, isSuppressed: true } : external;
}

export function readAlertmanagerStatus(server: HttpEndpoint, signal: AbortSignal) {
  return read(server, 'status', status, signal);
}

async function read<Schema extends z.ZodType>(
  server: HttpEndpoint,
  path: string,
  schema: Schema,
  signal: AbortSignal,
): Promise<{ readonly ok: true; readonly data: z.output<Schema> } | HttpFailure> {
  const url = `${server.url.replace(/\/+$/, '')}/api/v2/${path}`;
  const response = await fetchHttpText(url, server, { signal, bytesMax: answerBytesMax });
  if (!response.ok) return response;
  const parsed = schema.safeParse(tryParseJson(response.text));
  if (response.statusCode === 200 && parsed.success) return { ok: true, data: parsed.data };
  const why = t`the response is not from an Alertmanager API (${response.statusCode} to ${path})`;
  return { ok: false, why, fix: t`set \`url\` to the address of its API; for Mimir it ends in \`/alertmanager\`` };
}

type Matcher = z.output<typeof matcher>;

function toExternalSilence({
  id,
  matchers,
  endsAt,
  createdBy,
  comment,
}: z.output<typeof silences>[number]): ExternalSilence {
  const details = { by: createdBy.slice(0, textMax), why: comment.slice(0, textMax), endsAtMs: Date.parse(endsAt) };
  return { id, covers: labelSets(matchers), ...details };
}

/**
 * Matches a silence regex that is only a list of names, such as `worker-1|worker-2`. Other regexes are never evaluated,
 * because a slow one could hang the agent.
 */
const listOfNames = /^[\w./:-]+(?:\|[\w./:-]+)*$/;
const setsMax = 100;

/**
 * Lists the label combinations that a silence covers: `node=~"a|b"` gives `{node: a}` and `{node: b}`. Empty if a
 * matcher is negated or a real regex, or if there are too many combinations.
 */
function labelSets(matchers: readonly Matcher[]): Record<string, string>[] {
  let sets: Record<string, string>[] = [{}];
  for (const { name, value, isRegex, isEqual } of matchers) {
    if (!isEqual || (isRegex && !listOfNames.test(value))) return [];
    const values = isRegex ? value.split('|') : [value];
    sets = sets.flatMap((set) => values.map((one) => ({ ...set, [name]: one })));
    if (sets.length > setsMax) return [];
  }
  return sets;
}
