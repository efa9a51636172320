import { type AlertSilence, alertKeyOf, type FiredAlert, isAlertMuted } from '../../../model/alerts/alert.ts';
import { alertSeverityOf } from '../../../model/alerts/alertmanager-alert.ts';
import type { ExternalAlert, ExternalSilence } from '../../../model/alerts/external-alert.ts';
import type { ChangeRecord } from '../../../model/changes/change.ts';
import type { EntityRef, IncidentId } from '../../../model/entity.ts';
import type { AlertsObservation, ChangeObservation, UnverifiedSource } from '../../../model/observation.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { hourMs } from '../../../model/time.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import { redactText } from '../../knowledge/redact.ts';
import { countRejectedObservations } from '../../monitor/ingest.ts';
import { entityOfAlertLabels, findEntityByName } from '../../monitor/labelled-entity.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import type { StepLog } from '../../step-log.ts';
import { changeFromRolloutEvent } from './rollouts.ts';

/** In-memory state for external reports that is not in the journal. */
export interface ExternalReportState {
  /** Silences by source, with the time they were reported. */
  readonly silences: Map<string, { readonly atMs: number; readonly silences: readonly ExternalSilence[] }>;
  /**
   * When each firing alert was last reported. Null right after an agent start; restored alerts then count as just
   * reported.
   */
  lastSeenAtMs: Map<string, number> | null;
  /** The time of the agent's first step. */
  startedAtMs?: number;
  /** Number of records created from pushed reports in the hour that began at `sinceMs`. */
  pushed: { readonly sinceMs: number; count: number };
  /** Incremented on every change that may affect an incident's context. */
  version: number;
  /** Cache key of the last context check of each open incident. */
  readonly seen: Map<IncidentId, string>;
}

export function createExternalReportState(): ExternalReportState {
  return {
    silences: new Map(),
    lastSeenAtMs: null,
    pushed: { sinceMs: Number.NEGATIVE_INFINITY, count: 0 },
    version: 0,
    seen: new Map(),
  };
}

export interface ExternalReportContext {
  readonly monitor: Monitor;
  readonly knowledge: Knowledge;
  readonly reports: ExternalReportState;
}

/** Hourly limit on records from pushed reports: at most 1 MB of journal. */
const pushedPerHour = 2_000;
/**
 * Alertmanager repeats a firing alert every four hours, so one that was not reported for a day is considered resolved.
 */
const alertExpiryMs = 24 * hourMs;

/** Turns the external alerts, silences and changes received since the last step into records. */
export function ingestExternalReports(agent: ExternalReportContext, log: StepLog, nowMs: number): void {
  const { knowledge, monitor, reports } = agent;
  const firing = () => [...knowledge.alerts.values()].filter(({ endedAtMs }) => endedAtMs === null);
  reports.startedAtMs ??= nowMs;
  reports.lastSeenAtMs ??= new Map(firing().map(({ id }) => [id, nowMs]));
  for (const { trust, report } of monitor.reports.splice(0)) {
    // Treat alerts and changes that an engine relays like data from a queried server. They are less trusted than the
    // engine's own state.
    const level = trust === 'engine' ? 'queried' : trust;
    if (report.kind === 'change') ingestChange(agent, log, report, level, nowMs);
    else ingestAlerts(agent, log, report, level, nowMs);
  }
  for (const event of monitor.events) {
    const change = changeFromRolloutEvent(event, nowMs);
    if (change !== null && !knowledge.changesMade.has(change.id)) writeRecord(agent, log, change);
  }
  for (const [id, lastSeenAtMs] of reports.lastSeenAtMs) {
    const alert = knowledge.alerts.get(id);
    if (alert?.endedAtMs === null && nowMs - lastSeenAtMs < alertExpiryMs) continue;
    reports.lastSeenAtMs.delete(id);
    if (alert?.endedAtMs === null) writeRecord(agent, log, { ...alert, atMs: nowMs, endedAtMs: nowMs });
  }
}

function writeRecord({ reports }: ExternalReportContext, log: StepLog, record: FiredAlert | ChangeRecord): void {
  log.note(record);
  reports.version += 1;
}

/** Whether one more record may be written; only pushed reports have a quota. */
function isWithinQuota(
  { reports, monitor }: ExternalReportContext,
  source: string,
  trust: UnverifiedSource,
  nowMs: number,
): boolean {
  if (trust === 'queried') return true;
  if (Math.abs(nowMs - reports.pushed.sinceMs) >= hourMs) reports.pushed = { sinceMs: nowMs, count: 0 };
  reports.pushed.count += 1;
  if (reports.pushed.count <= pushedPerHour) return true;
  countRejectedObservations(monitor, source, 'too-much-at-once');
  return false;
}

function ingestAlerts(
  agent: ExternalReportContext,
  log: StepLog,
  external: AlertsObservation,
  trust: UnverifiedSource,
  nowMs: number,
): void {
  const { knowledge, reports } = agent;
  const { source, alerts, silences } = external;
  // Only queried sources may set silences; otherwise anyone who can push alerts could suppress pages.
  const isCompleteList = silences !== null && trust === 'queried';
  if (isCompleteList) {
    if (JSON.stringify(reports.silences.get(source)?.silences) !== JSON.stringify(silences)) reports.version += 1;
    reports.silences.set(source, { atMs: nowMs, silences });
  }
  const areSymptoms = isCompleteList && external.areSymptoms === true;
  const elsewhere = Map.groupBy(
    knowledge.alerts
      .values()
      .filter((alert) => areSymptoms && alert.endedAtMs === null && alert.trust === trust && alert.source !== source),
    alertKeyOf,
  );
  const firing = new Set<string>();
  for (const one of alerts) {
    const id = `${one.fingerprint} ${one.startedAtMs}`;
    firing.add(id);
    const known = knowledge.alerts.get(id);
    if (known?.trust === 'queried' && trust === 'pushed') continue;
    if (one.endedAtMs === null) reports.lastSeenAtMs?.set(id, nowMs);
    const read = alertOf(agent, one, nowMs);
    // An alert outlasts its pod by its range, and is no new fault for that.
    const { entity, isKnown } = known?.isKnown && !read.isKnown ? known : read;
    const plain = { ...read, entity, isKnown, id, source, trust };
    const copies = elsewhere.get(alertKeyOf(plain)) ?? (known ? [known] : []);
    // A restart of the agent must not turn a fault that it knows into background.
    const isBackground = known ? known.isBackground : isStanding(plain, reports.startedAtMs ?? nowMs);
    const record = { ...(areSymptoms ? asSymptom(plain, one, copies) : plain), ...(isBackground && { isBackground }) };
    if (hasAlertChanged(known, record) && isWithinQuota(agent, source, trust, nowMs)) writeRecord(agent, log, record);
  }
  if (!isCompleteList) return;
  for (const one of knowledge.alerts.values()) {
    const isOver = one.endedAtMs === null && one.source === source && !firing.has(one.id);
    if (isOver) writeRecord(agent, log, { ...one, atMs: nowMs, endedAtMs: nowMs });
  }
}

/**
 * Prometheus does not know what Alertmanager mutes, so its alert is muted like the copies.
 * @param copies what other servers report of the same alert, or else its last record
 */
function asSymptom(alert: FiredAlert, external: ExternalAlert, copies: readonly FiredAlert[]): FiredAlert {
  const { description, measured, isUnrouted } = external;
  const isStillMuted = (copy: FiredAlert) => isAlertMuted(copy) && (copy.silence?.untilMs ?? Infinity) > alert.atMs;
  const muted = isUnrouted && copies.every(isStillMuted) ? copies[0] : undefined;
  return {
    ...alert,
    isSymptom: true,
    ...(description !== undefined && { description: redactText(description) }),
    ...(measured && { measured: { ...measured, expression: redactText(measured.expression) } }),
    ...(muted && { silence: muted.silence }),
    ...(muted?.isSuppressed && { isSuppressed: true }),
  };
}

/** Many clusters have alerts that never end. A critical one about something that runs here is still worth an incident. */
function isStanding({ startedAtMs, severity, entity, isKnown, trust }: FiredAlert, agentStartedAtMs: number): boolean {
  const isOwnFault = severity === 'critical' && isKnown && entity.kind !== 'cluster';
  return trust === 'queried' && agentStartedAtMs - startedAtMs > hourMs && !isOwnFault;
}

function hasAlertChanged(known: FiredAlert | undefined, now: FiredAlert): boolean {
  const fingerprint = ({
    endedAtMs,
    silence,
    severity,
    isKnown,
    trust,
    isSuppressed,
    isSymptom,
    measured,
  }: FiredAlert) =>
    JSON.stringify([endedAtMs, silence, severity, isKnown, trust, isSuppressed, isSymptom, measured?.fromMs]);
  return known === undefined || fingerprint(known) !== fingerprint(now);
}

function alertOf({ monitor, reports }: ExternalReportContext, external: ExternalAlert, nowMs: number) {
  const { labels, summary, runbookUrl, query, startedAtMs, endedAtMs, silencedBy } = external;
  return {
    type: 'alert' as const,
    atMs: nowMs,
    rule: labels.alertname ?? 'without a name',
    ...entityOfAlertLabels(monitor, labels),
    severity: alertSeverityOf(labels),
    summary,
    runbookUrl,
    query,
    startedAtMs: Math.min(startedAtMs, nowMs),
    endedAtMs,
    silence: silenceBy(reports, silencedBy),
    ...(external.isSuppressed && { isSuppressed: external.isSuppressed }),
  };
}

function silenceBy({ silences }: ExternalReportState, ids: readonly string[]): AlertSilence | null {
  for (const [source, external] of silences) {
    const one = external.silences.find(({ id }) => ids.includes(id));
    if (one !== undefined) return toSilenceRecord(source, one);
  }
  return null;
}

export function toSilenceRecord(source: string, { by, why, endsAtMs }: ExternalSilence): AlertSilence {
  return { source, by, why, untilMs: endsAtMs };
}

function ingestChange(
  agent: ExternalReportContext,
  log: StepLog,
  { source, change }: ChangeObservation,
  trust: UnverifiedSource,
  nowMs: number,
): void {
  const { id, kind, text, target, from, to, by, commit, link, madeAtMs } = change;
  const own = `${source} ${id}`;
  if (agent.knowledge.changesMade.has(own) || !isWithinQuota(agent, source, trust, nowMs)) return;
  const about = { from, to, by, commit, link, trust };
  const entity = targetOf(agent.monitor, target);
  writeRecord(agent, log, {
    type: 'change',
    id: own,
    atMs: Math.min(madeAtMs, nowMs),
    source,
    kind,
    entity,
    what: verbatimStatement(text),
    ...about,
  });
}

/** Resolves the target name of a change to an entity. An unknown name without a kind is treated as a workload. */
function targetOf(monitor: Monitor, target: string | null): EntityRef {
  if (target === null) return { kind: 'cluster', id: monitor.clusterId };
  const [, kind = null, name = target] = /^(workload|instance|node|queue)\/(.+)$/.exec(target) ?? [];
  const kinds = kind === null ? (['workload', 'instance', 'queue', 'node'] as const) : [kind as EntityRef['kind']];
  const found = kinds.map((one) => findEntityByName(monitor, one, name)).find((one) => one !== null);
  return found ?? { kind: kinds[0]!, id: name };
}
