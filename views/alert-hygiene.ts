import { stringify } from 'yaml';
import { acknowledgementsOf } from '../agent/knowledge/acknowledgements.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { recallSince } from '../agent/knowledge/recall.ts';
import type { FiredAlert } from '../model/alerts/alert.ts';
import { entityKey, type IncidentId } from '../model/entity.ts';
import { t } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { upperMedianOrNull } from '../model/statistics.ts';
import { countedText, durationText } from '../model/text.ts';

/** An alerting rule that should be changed, with the reason and the suggested change. */
export interface AlertRuleFinding {
  readonly rule: string;
  readonly problem: 'nobody-acts' | 'comes-with-another' | 'comes-late';
  readonly fired: number;
  readonly why: string;
  /** Suggested lines for a Prometheus rule file. Fields of the rule that are not listed stay unchanged. */
  readonly change: readonly string[];
}

export interface AlertHygiene {
  readonly fromMs: number;
  readonly fired: number;
  readonly rules: number;
  readonly findings: readonly AlertRuleFinding[];
}

/** Minimum number of firings before a rule is reported as redundant or ignored. */
const firedMin = 3;
/** Alerts that start within this time of each other count as firing together, ms. */
const coincidenceWindowMs = 5 * 60_000;
/** Delay from which an alert counts as late, ms. Most installations evaluate rules once a minute. */
const lateThresholdMs = 60_000;
/**
 * An alert that never fires for longer than this counts as transient, ms. The suggested fix is then a longer `for`
 * delay.
 */
const transientMaxMs = 3_600_000;

/** Finds the alerting rules that fired late, redundantly or without any response since `fromMs`. */
export function alertHygiene(recent: Knowledge, fromMs: number, nowMs: number): AlertHygiene {
  const fired = [...recent.alerts.values()].filter(
    ({ startedAtMs, severity }) => startedAtMs >= fromMs && severity !== 'info',
  );
  const knowledge = recallSince(recent, Math.min(...fired.map(({ startedAtMs }) => startedAtMs)));
  const rules = Map.groupBy(fired, ({ rule }) => rule);
  const incidentsOf = incidentsByAlert(knowledge);
  const findings = [...rules.values()].flatMap(
    (alerts) =>
      lateAlertFinding(knowledge, alerts, incidentsOf) ??
      redundantAlertFinding(alerts, rules) ??
      ignoredAlertFinding(knowledge, alerts, incidentsOf, nowMs) ??
      [],
  );
  return renderForDisplay({
    fromMs,
    fired: fired.length,
    rules: rules.size,
    findings: findings.toSorted((a, b) => b.fired - a.fired || a.rule.localeCompare(b.rule)),
  });
}

type IncidentsOf = ReadonlyMap<string, readonly IncidentId[]>;

function incidentsByAlert({ contexts }: Knowledge): IncidentsOf {
  const pairs = [...contexts.values()].flatMap(({ alertIds, incidentId }) =>
    alertIds.map((alertId) => ({ alertId, incidentId })),
  );
  const grouped = Map.groupBy(pairs, ({ alertId }) => alertId);
  return new Map([...grouped].map(([alertId, all]) => [alertId, all.map(({ incidentId }) => incidentId)]));
}

/** Reports a rule that fires well after the agent opened its own incident or an SLO began to degrade. */
function lateAlertFinding(
  knowledge: Knowledge,
  alerts: readonly FiredAlert[],
  incidentsOf: IncidentsOf,
): AlertRuleFinding | null {
  const lateness = alerts.flatMap(({ id, startedAtMs }) => {
    const knownAtMs = (incidentsOf.get(id) ?? []).flatMap((incidentId) => {
      const incident = knowledge.incidents.get(incidentId);
      if (incident === undefined || incident.trust === 'pushed') return [];
      return [incident.openedAtMs, knowledge.contexts.get(incidentId)?.lossSinceMs ?? incident.openedAtMs];
    });
    return knownAtMs.length === 0 ? [] : startedAtMs - Math.min(...knownAtMs);
  });
  const late = upperMedianOrNull(lateness) ?? 0;
  if (late < lateThresholdMs) return null;
  const why = t`it fires ${durationText(late)} after the agent detected the fault or an SLO began to degrade`;
  // Suggest `for: 0s` so that the alert fires sooner, and `keep_firing_for` so that it does not flap.
  return finding(alerts, 'comes-late', why, { for: '0s', keep_firing_for: '5m' });
}

/** Reports a rule that always fires together with another rule, so that one page would be enough. */
function redundantAlertFinding(
  alerts: readonly FiredAlert[],
  rules: ReadonlyMap<string, readonly FiredAlert[]>,
): AlertRuleFinding | null {
  if (alerts.length < firedMin) return null;
  const [{ rule, label, query }] = alerts as [FiredAlert, ...FiredAlert[]];
  for (const [name, others] of rules) {
    if (name === rule || !alwaysCoincides(alerts, others)) continue;
    // If each rule always fires with the other, report only one of them: the one that fires later.
    if (alwaysCoincides(others, alerts) && isFirst(alerts, others)) continue;
    const on = label !== null && others.every((other) => other.label === label) ? label : '';
    const expr = `(${query ?? 'its expression'}) unless on (${on}) ALERTS{alertname=${JSON.stringify(name)}, alertstate="firing"}`;
    return finding(alerts, 'comes-with-another', t`${name} always fires with it and reports the same fault`, { expr });
  }
  return null;
}

/** Whether each alert started within `coincidenceWindowMs` of one of `others` on the same entity. */
function alwaysCoincides(alerts: readonly FiredAlert[], others: readonly FiredAlert[]): boolean {
  return alerts.every(({ startedAtMs, entity }) =>
    others.some(
      (other) =>
        entityKey(other.entity) === entityKey(entity) &&
        Math.abs(other.startedAtMs - startedAtMs) <= coincidenceWindowMs,
    ),
  );
}

function isFirst(alerts: readonly FiredAlert[], others: readonly FiredAlert[]): boolean {
  const begins = (all: readonly FiredAlert[]) => all.reduce((sum, one) => sum + one.startedAtMs, 0) / all.length;
  const leadMs = begins(others) - begins(alerts);
  return leadMs === 0 ? alerts[0]!.rule < others[0]!.rule : leadMs > 0;
}

/** Reports a rule that fired repeatedly without any response from an operator or the agent. */
function ignoredAlertFinding(
  knowledge: Knowledge,
  alerts: readonly FiredAlert[],
  incidentsOf: IncidentsOf,
  nowMs: number,
): AlertRuleFinding | null {
  const isActedOn = (alert: FiredAlert) =>
    alert.silence !== null ||
    (incidentsOf.get(alert.id) ?? []).some((id) => wasHandled(knowledge, id)) ||
    hasChanged(knowledge, alert, nowMs);
  if (alerts.length < firedMin || alerts.some(isActedOn)) return null;
  const longestMs = Math.max(...alerts.map(({ startedAtMs, endedAtMs }) => (endedAtMs ?? nowMs) - startedAtMs));
  const why = t`nobody acted on this alert, and it never fired for longer than ${durationText(longestMs)}`;
  const minutes = Math.ceil(longestMs / 60_000) + 1;
  return finding(
    alerts,
    'nobody-acts',
    why,
    longestMs <= transientMaxMs ? { for: `${minutes}m` } : { labels: { severity: 'info' } },
  );
}

function wasHandled(knowledge: Knowledge, id: IncidentId): boolean {
  const decided = knowledge.incidents.get(id)?.decisionIds ?? [];
  return (
    acknowledgementsOf(knowledge, id).length > 0 ||
    decided.some((decisionId) => (knowledge.decisions.get(decisionId)?.actions.size ?? 0) > 0)
  );
}

function hasChanged({ changesMade }: Knowledge, { entity, startedAtMs, endedAtMs }: FiredAlert, nowMs: number) {
  const isWhileFiring = (atMs: number) => atMs >= startedAtMs && atMs <= (endedAtMs ?? nowMs);
  return [...changesMade.values()].some(
    (one) => isWhileFiring(one.atMs) && entityKey(one.entity) === entityKey(entity),
  );
}

function finding(
  alerts: readonly FiredAlert[],
  problem: AlertRuleFinding['problem'],
  why: string,
  change: object,
): AlertRuleFinding {
  const [{ rule, query }] = alerts as [FiredAlert, ...FiredAlert[]];
  const written = stringify([{ alert: rule, expr: query ?? 'its expression', ...change }], { lineWidth: 0 });
  const explanation = t`${rule} fired ${countedText(alerts.length, 'time')}: ${why}`;
  return { rule, problem, fired: alerts.length, why: explanation, change: written.trimEnd().split('\n') };
}

/** Formats the suggested changes as a Prometheus rule file, with each finding as a comment above its rule. */
export function suggestedRuleFile({ findings }: AlertHygiene): string {
  const rules = findings.flatMap(({ why, change }) => [`# ${why}`, ...change]).map((line) => `      ${line}`);
  return ['groups:', '  - name: changed', '    rules:', ...rules].join('\n');
}
