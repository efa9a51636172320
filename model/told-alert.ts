import type { AlertTold } from './alert-told.ts';
import { linkOf } from './link.ts';

/** An alert as Alertmanager writes it, in its notifications and in the answers of its API alike. */
interface WrittenAlert {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly startsAt: string;
  readonly generatorURL: string;
  readonly fingerprint: string;
}

/** Longest text of an alert that is kept, in UTF-16 units. */
const textMax = 1_000;
const labelsMax = 50;

/** @param endedAtMs null while it fires */
export function toldAlert(
  { labels, annotations, startsAt, generatorURL, fingerprint }: WrittenAlert,
  endedAtMs: number | null,
  silencedBy: readonly string[] = [],
): AlertTold {
  const kept = Object.entries(labels).slice(0, labelsMax);
  return {
    fingerprint,
    labels: Object.fromEntries(kept.map(([name, value]) => [name, value.slice(0, textMax)])),
    summary: (annotations.summary ?? annotations.description ?? annotations.message ?? '').slice(0, textMax),
    runbookUrl: linkOf(annotations.runbook_url ?? annotations.runbook),
    query: queryIn(generatorURL),
    startedAtMs: Date.parse(startsAt),
    endedAtMs,
    silencedBy,
  };
}

/** Whether the agent sent it itself, as a page or a notice. Taken in, it would open an incident about an incident. */
export function isOwnAlert({ labels }: Pick<WrittenAlert, 'labels'>): boolean {
  return ['Homeostat', 'HomeostatNotice'].includes(labels.alertname ?? '') && labels.incident !== undefined;
}

/** Prometheus links to a graph of the rule's query, which stands in the address. */
function queryIn(generatorUrl: string): string | null {
  const query = URL.canParse(generatorUrl) ? new URL(generatorUrl).searchParams.get('g0.expr') : null;
  return query === null || query.length > textMax ? null : query;
}
