import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { logLevelOf } from '../../../model/logs/error-lines.ts';
import { minuteMs } from '../../../model/time.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import { redactText } from '../../knowledge/redact.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import type { LogExample } from './log-examples.ts';
import { examplesNewDuring, type LogStreams } from './log-streams.ts';

export interface LogLineSources {
  readonly knowledge: Pick<Knowledge, 'diagnoses' | 'incidents' | 'signals'>;
  readonly monitor: Monitor;
  readonly analysis?: { readonly logs?: LogStreams };
  readonly pushed?: { readonly logs: LogStreams };
}

const linesPerServiceMax = 3;
const linesMax = 8;

/** The most telling new lines of an incident's culprit, then of the services with symptoms: errors first, then the earliest. */
export function logLinesOfIncident(
  sources: LogLineSources,
  incident: Incident,
  mayRead: (service: EntityRef) => boolean = () => true,
): Omit<LogExample, 'handle'>[] {
  const { knowledge, monitor, analysis, pushed } = sources;
  const during = {
    fromMs: incident.openedAtMs,
    toMs: incident.resolvedAtMs ?? Number.POSITIVE_INFINITY,
    lastsUntilMs: endOfEarlierIncidentMs(knowledge, incident),
  };
  const examplesOf = (service: EntityRef): LogExample[] =>
    [
      ...(analysis?.logs ? examplesNewDuring(analysis.logs, monitor.logs, service, during) : []),
      ...(pushed ? examplesNewDuring(pushed.logs, monitor.pushed.logs, service, during) : []),
    ].sort((a, b) => Number(b.isError) - Number(a.isError) || a.atMs - b.atMs);
  const linesOf = (service: EntityRef) => {
    const examples = examplesOf(service);
    const isExplained = incident.resolvedAtMs !== null || examples.some(({ isError }) => isError);
    const last = isExplained ? null : (lineBeforeExit(monitor, service) ?? recentErrorOf(monitor, service, incident));
    return last ? [last, ...examples.filter(({ text }) => !text.startsWith(last.text))] : examples;
  };
  return servicesOf(incident, sources)
    .filter(mayRead)
    .flatMap((service) => linesOf(service).slice(0, linesPerServiceMax))
    .slice(0, linesMax);
}

/** A line that stopped before an earlier incident ended is of that fault. The end of one that this incident overlaps says nothing. */
function endOfEarlierIncidentMs({ incidents }: LogLineSources['knowledge'], { openedAtMs }: Incident): number {
  return incidents
    .values()
    .reduce(
      (latest, { resolvedAtMs }) =>
        resolvedAtMs && resolvedAtMs < openedAtMs ? Math.max(latest, resolvedAtMs) : latest,
      0,
    );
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

/** An error that began this long before an incident opened may still be its first sign. */
const leadsIncidentMs = 2 * minuteMs;

/**
 * The latest error that a service has begun to log around the start of an incident, and has logged since it opened. A log
 * that has been read for only a few minutes has no baseline, so none of its lines counts as new.
 */
function recentErrorOf(
  { logHistory }: Monitor,
  service: EntityRef,
  { openedAtMs }: Incident,
): Omit<LogExample, 'handle'> | null {
  const log = logHistory.workloads.get(entityKey(service));
  const [latest] = [...(log?.recurring.values() ?? [])]
    .filter(({ counts }) => counts.firstAtMs >= openedAtMs - leadsIncidentMs && counts.lastAtMs >= openedAtMs)
    .filter(({ sample }) => logLevelOf(sample) === 'error')
    .sort((a, b) => b.counts.lastAtMs - a.counts.lastAtMs);
  return latest
    ? { entity: service, atMs: latest.counts.firstAtMs, isError: true, text: redactText(latest.sample) }
    : null;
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
