import { hash } from 'node:crypto';
import type { AgentState } from '../../agent/agent-state.ts';
import type { FaultEvidence } from '../../agent/analyze/health/health.ts';
import { describeIncidentForPage } from '../../agent/execute/page-details.ts';
import { pageRecipientsOf } from '../../agent/guard/escalation.ts';
import { openListedIncidents } from '../../agent/knowledge/incident-queries.ts';
import { incidentHeadline } from '../../agent/knowledge/incident-title.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { incidentIdOfNumber } from '../../agent/knowledge/summaries.ts';
import { outagePageKeyPrefix } from '../../model/alerts/own-problem.ts';
import type { NotificationMessage } from '../../model/alerts/paging.ts';
import { entityKey } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { phrase } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { Signal } from '../../model/signal.ts';
import { type Statement, templated, verbatimStatement } from '../../model/statement.ts';

/* Without the journal, each process numbers incidents for itself. So they are told apart by what they are about. */

/** The incident's own entity first, then those of its signals. */
export function incidentSubjectsOf({ signals }: Knowledge, { entity, signalIds }: Incident): string[] {
  return [...new Set([entity, ...signalIds.flatMap((id) => signals.get(id)?.entity ?? [])].map(entityKey))].slice(
    0,
    20,
  );
}

const storedSignalsMax = 5;

/** The signals by which a page is judged without its incident: the critical ones, if it has any. */
export function faultEvidenceOf(
  { signals, clearedSignals }: Knowledge,
  { signalIds, workloadIds = [] }: Incident,
): FaultEvidence {
  const all = signalIds.flatMap((id) => signals.get(id) ?? clearedSignals.get(id) ?? []);
  const critical = all.filter(({ severity }) => severity === 'critical');
  return { workloadIds, signals: (critical.length > 0 ? critical : all).slice(0, storedSignalsMax).map(withoutText) };
}

/** Text may quote logs, and erasure does not reach stored pages. Recovery reads only codes, names and numbers. */
function withoutText({ condition, explanation, ...signal }: Signal): Signal {
  const values = Object.fromEntries(
    Object.entries(explanation.values).filter(([, value]) => typeof value === 'number'),
  );
  const bare = { ...signal, explanation: { code: explanation.code, values } as Statement };
  if (condition === undefined) return bare;
  const { field: _field, change: _change, fix: _fix, security: _security, ...names } = condition;
  return { ...bare, condition: { ...names, summary: verbatimStatement(''), evidence: [], explains: [] } };
}

/** Sharing a symptom is not enough: one's own entity must be among the other's subjects. */
export const isSameFault = (a: readonly string[], b: readonly string[]) => a.includes(b[0]!) || b.includes(a[0]!);

export function openIncidentAbout(knowledge: Knowledge, subjects: readonly string[]): Incident | undefined {
  return openListedIncidents(knowledge).find((one) => isSameFault(incidentSubjectsOf(knowledge, one), subjects));
}

/** The same at every replica, so that a receiver opens one alert. */
export const outagePageKeyOf = ({ entity }: Incident) =>
  outagePageKeyPrefix + hash('sha256', entityKey(entity), 'hex').slice(0, 16);

/** @param fault why the agent cannot act */
export function outagePageOf(
  { knowledge, monitor, guard }: AgentState,
  incident: Incident,
  fault: string,
): NotificationMessage {
  const next = [templated(phrase('This is not being remediated, because {0}'), fault)];
  const lines = describeIncidentForPage({ knowledge, monitor }, incident, incident.atMs, { next });
  return {
    severity: incident.severity,
    title: renderStatement(incidentHeadline(knowledge, incident)),
    text: [...lines.map((line) => renderStatement(line)), 'homeostat status'].join('\n'),
    incidentId: null,
    decisionId: null,
    reason: { rule: 'lease', code: 'GUARD_LEASE' },
    to: pageRecipientsOf(guard.policy, 1),
  };
}

/** What the journal knew, and under provisional numbers the incidents that have been seen since. For display only. */
export function withUnjournalledIncidents(known: Knowledge, seen: Knowledge): Knowledge {
  const [incidents, diagnoses] = [new Map(known.incidents), new Map(known.diagnoses)];
  let number = known.lastIncidentNumber;
  for (const incident of openListedIncidents(seen).toSorted((a, b) => a.openedAtMs - b.openedAtMs)) {
    const same = openIncidentAbout(known, incidentSubjectsOf(seen, incident));
    if (same !== undefined && same.severity <= incident.severity) continue;
    const id = same?.id ?? incidentIdOfNumber(++number);
    // The journal knows a storm's faults under other numbers, or not at all.
    const { storm: _, ...shown } = incident;
    incidents.set(id, { ...shown, id, decisionIds: same?.decisionIds ?? [], waitsFor: null });
    const diagnosis = seen.diagnoses.get(incident.id);
    if (diagnosis !== undefined) diagnoses.set(id, { ...diagnosis, incidentId: id });
  }
  return { ...known, incidents, diagnoses, signals: new Map([...known.signals, ...seen.signals]) };
}
