import type { AnalysisState } from '../agent/analyze/analysis-state.ts';
import type { LogExample } from '../agent/analyze/detectors/log-examples.ts';
import { examplesNewDuring } from '../agent/analyze/detectors/log-streams.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { redactText } from '../agent/knowledge/redact.ts';
import { indexInventory } from '../agent/monitor/inventory-index.ts';
import type { Monitor } from '../agent/monitor/monitor.ts';
import { type EntityRef, entityKey, type IncidentId } from '../model/entity.ts';
import type { Incident } from '../model/incident.ts';
import { entityDisplayName, escapeForDisplay, formatTimeOfDay } from '../model/text.ts';
import type { ReadAccess } from './query/read-access.ts';

/** A log line of a kind that its service had not written before the incident, or one before an exit. Redacted and escaped. */
export interface NewLogLine {
  readonly entity: string;
  readonly atMs: number;
  readonly isError: boolean;
  readonly text: string;
}

interface LogLineSources {
  readonly knowledge: Pick<Knowledge, 'incidents' | 'diagnoses' | 'signals'>;
  readonly monitor: Monitor;
  readonly analysis: Pick<AnalysisState, 'logs'>;
  readonly pushed: Pick<AnalysisState, 'logs'>;
}

const linesPerServiceMax = 3;
const linesMax = 8;

/**
 * The most telling new lines of an incident's culprit, then of the services with symptoms: errors first, then the
 * earliest. They are read from memory for each reader, so that no journal, report or prompt holds them.
 */
export function newLogLinesOf(sources: LogLineSources, id: IncidentId, reader: ReadAccess): NewLogLine[] {
  const { knowledge, monitor, analysis, pushed } = sources;
  const incident = knowledge.incidents.get(id);
  if (incident === undefined) return [];
  const during = { fromMs: incident.openedAtMs, toMs: incident.resolvedAtMs ?? Number.POSITIVE_INFINITY };
  const examplesOf = (service: EntityRef): LogExample[] =>
    [
      ...examplesNewDuring(analysis.logs, monitor.logs, service, during),
      ...examplesNewDuring(pushed.logs, monitor.pushed.logs, service, during),
    ].sort((a, b) => Number(b.isError) - Number(a.isError) || a.atMs - b.atMs);
  const linesOf = (service: EntityRef) => {
    const examples = examplesOf(service);
    const isExplained = incident.resolvedAtMs !== null || examples.some(({ isError }) => isError);
    const last = isExplained ? null : lineBeforeExit(monitor, service);
    return last ? [last, ...examples.filter(({ text }) => !text.startsWith(last.text))] : examples;
  };
  return servicesOf(incident, sources)
    .filter((service) => reader.mayRead(service))
    .flatMap((service) => linesOf(service).slice(0, linesPerServiceMax))
    .slice(0, linesMax)
    .map(({ entity, atMs, isError, text }) => ({
      entity: escapeForDisplay(entityDisplayName(entity)),
      atMs,
      isError,
      text: escapeForDisplay(text.replace(/\s+/g, ' ')),
    }));
}

const namesFailure = /error|fatal|panic|exception|fail/i;

/**
 * What an instance that is down wrote before it gave up. A service that is silent until it fails has no baseline, so
 * none of its lines counts as new. An exit code above 128 is a signal's, which the lines before it do not explain.
 */
function lineBeforeExit({ observedInventory, logs }: Monitor, service: EntityRef): Omit<LogExample, 'handle'> | null {
  if (service.kind !== 'workload') return null;
  for (const { id, workloadId, state, exits } of observedInventory?.instances ?? []) {
    const exit = exits.at(-1);
    if (workloadId !== service.id || state === 'running' || !exit?.code || (exit.code > 128 && exit.code < 255))
      continue;
    const entity = { kind: 'instance', id } as const;
    const lines = logs.lastLines(entity).filter((line) => line.trim() !== '');
    const text = lines.findLast((line) => namesFailure.test(line)) ?? lines.at(-1);
    if (text) return { entity, atMs: exit.atMs, isError: true, text: redactText(text).trim() };
  }
  return null;
}

/** The culprit comes first. An instance stands for its workload, whose instances share one log stream. */
function servicesOf(incident: Incident, { knowledge, monitor }: LogLineSources): EntityRef[] {
  const diagnosis = knowledge.diagnoses.get(incident.id);
  const culprit = diagnosis?.causes[0] ?? diagnosis?.suspects?.[0];
  const instances = monitor.observedInventory && indexInventory(monitor.observedInventory).instances;
  const services = [
    ...(culprit ? [culprit.entity] : []),
    incident.entity,
    ...incident.signalIds.flatMap((signalId) => knowledge.signals.get(signalId)?.entity ?? []),
    ...(incident.workloadIds ?? []).map((id): EntityRef => ({ kind: 'workload', id })),
  ].map((entity): EntityRef => {
    const id = entity.kind === 'instance' ? instances?.get(entity.id)?.workloadId : undefined;
    return id === undefined ? entity : { kind: 'workload', id };
  });
  return [...new Map(services.map((service) => [entityKey(service), service])).values()];
}

/** The `>` marks where the program's own text begins, as in a page. */
export const newLogLineText = ({ atMs, entity, text }: NewLogLine): string =>
  `${formatTimeOfDay(atMs)} ${entity} > ${text}`;
