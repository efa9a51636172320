import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import type { ExternalAlert } from '../../model/alerts/external-alert.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { type ClusterSelector, clusterLabels, severalClustersProblem } from '../../model/telemetry/cluster-selector.ts';
import { countedText, escapeForDisplay } from '../../model/text.ts';
import type { HttpEndpoint } from '../prometheus/client.ts';
import { readAlertmanagerState, readAlertmanagerStatus } from './client.ts';

/** Checks that an Alertmanager is reachable and readable, and reports its alert and silence counts. */
export async function checkAlertmanager(
  server: HttpEndpoint,
  signal: AbortSignal,
  only?: ClusterSelector,
): Promise<IntegrationCheckFinding[]> {
  const [state, status] = await Promise.all([
    readAlertmanagerState(server, signal, only),
    readAlertmanagerStatus(server, signal),
  ]);
  if (!state.ok) return [{ result: 'FAIL', what: phrase('server'), says: state.why, fix: state.fix }];
  const version = status.ok ? status.data.versionInfo.version : 'unknown';
  const { alerts, silences } = state;
  const summary = t`${countedText(alerts.length, 'alert')} and ${countedText(silences.length, 'silence')} active`;
  return [
    { result: 'ok', what: phrase('server'), says: t`version ${version}, readable`, fix: null },
    { result: 'ok', what: phrase('alerts'), says: summary, fix: null },
    ...(only === undefined ? clusterFindings(alerts) : []),
  ];
}

/** Each cluster sends its own `Watchdog`. Other alerts may have the label from a database's exporter. */
function clusterFindings(alerts: readonly ExternalAlert[]): IntegrationCheckFinding[] {
  const heartbeats = alerts.filter(({ labels }) => labels.alertname === 'Watchdog');
  for (const label of clusterLabels) {
    const values = new Set(heartbeats.flatMap(({ labels }) => labels[label] ?? []));
    if (values.size < 2) continue;
    const { why, fix } = severalClustersProblem(
      label,
      [...values].map((value) => escapeForDisplay(value)),
    );
    return [{ result: 'WARN', what: phrase('clusters'), says: why, fix }];
  }
  return [];
}
