import type { IncidentId } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { t } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { Plan } from '../../../model/plan.ts';
import type { AgentRecord } from '../../../model/record.ts';
import type { Signal } from '../../../model/signal.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { durationText, entityDisplayName } from '../../../model/text.ts';
import { progressLine, recordProgressLine } from '../../../views/record-line.ts';
import { causeText } from '../../../views/short-descriptions.ts';

/** Prints the records that move a story on. Repeats and waits are left to the report, which has every step. */
export function createDemoProgressPrinter(out: (line: string) => void): (record: AgentRecord) => void {
  const open = new Map<IncidentId, Incident>();
  const causes = new Map<IncidentId, string>();
  const unprinted = new Map<string, Plan>();
  const failsAtMs = new Map<string, number>();
  const print = (record: AgentRecord, suffix = '') => {
    const line = recordProgressLine(record);
    if (line !== null) out(line + suffix);
  };
  const printIncident = (incident: Incident) => {
    const cause = causes.get(incident.id);
    print(cause === undefined ? incident : { ...incident, title: verbatimStatement(cause) });
  };
  return (record) => {
    if (record.type === 'signal') {
      if (open.size === 0 && record.severity !== 'info' && record.clearedAtMs === null) out(signalLine(record));
    } else if (record.type === 'forecast' && record.exhaustion && record.limit?.crossMsP50) {
      if (!failsAtMs.has(record.entity.id)) print(record);
      failsAtMs.set(record.entity.id, record.atMs + record.limit.crossMsP50);
    } else if (record.type === 'incident') {
      if (record.resolvedAtMs === null) open.set(record.id, record);
      else if (open.delete(record.id)) printIncident(record);
    } else if (record.type === 'diagnosis') {
      const [incident, cause] = [open.get(record.incidentId), record.causes[0]];
      if (!incident || !cause || causes.get(incident.id) === causeText(cause)) return;
      causes.set(incident.id, causeText(cause));
      printIncident({ ...incident, atMs: record.atMs });
    } else if (record.type === 'call') {
      const incident = open.get(record.incidentId);
      if (incident) print({ ...incident, atMs: record.atMs, title: verbatimStatement(t`Paged on-call.`) });
    } else if (record.type === 'plan') {
      unprinted.set(record.decisionId, record);
    } else if (record.type === 'verdict') {
      const plan = unprinted.get(record.decisionId);
      if (record.effect === 'deny' && !plan?.proposal && (plan?.waits || record.retryAfterMs !== null)) return;
      if (plan) print(plan, horizonNote(plan, failsAtMs.get(plan.cause.entity.id)));
      unprinted.delete(record.decisionId);
      print(record);
    } else if (record.type === 'outcome' || (record.type === 'action' && record.state !== 'unknown')) print(record);
  };
}

/** Names what was measured, since a detector's name means nothing to a new user. */
function signalLine(signal: Signal): string {
  const text = renderStatement(signal.explanation);
  const metric = signal.metric && !text.includes(signal.metric) ? ` ${signal.metric}` : '';
  return progressLine(signal, `${entityDisplayName(signal.entity)}${metric}: ${text}`);
}

/** A rehearsal that ends before the predicted failure shows only what the plan may cost. */
function horizonNote({ rehearsal, atMs }: Plan, failsAtMs = 0): string {
  if (rehearsal.status !== 'rehearsed' || failsAtMs <= atMs + rehearsal.horizonMs) return '';
  return `; ${t`the failure lies beyond the ${durationText(rehearsal.horizonMs)} rehearsed`}`;
}
