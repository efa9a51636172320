import { type LogLineSources, logLinesOfIncident } from '../agent/analyze/detectors/incident-log-lines.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import type { IncidentId } from '../model/entity.ts';
import { entityDisplayName, escapeForDisplay, formatTimeOfDay } from '../model/text.ts';
import type { ReadAccess } from './query/read-access.ts';

/** A log line of a kind that its service had not written before the incident, or one before an exit. Redacted and escaped. */
export interface NewLogLine {
  readonly entity: string;
  readonly atMs: number;
  readonly isError: boolean;
  readonly text: string;
}

/** The telling lines of an incident. They are read from memory for each reader, so that no report or prompt holds them. */
export function newLogLinesOf(
  sources: LogLineSources & { readonly knowledge: Pick<Knowledge, 'incidents'> },
  id: IncidentId,
  reader: ReadAccess,
): NewLogLine[] {
  const incident = sources.knowledge.incidents.get(id);
  if (incident === undefined) return [];
  return logLinesOfIncident(sources, incident, (service) => reader.mayRead(service)).map(
    ({ entity, atMs, isError, text }) => ({
      entity: escapeForDisplay(entityDisplayName(entity)),
      atMs,
      isError,
      text: escapeForDisplay(text),
    }),
  );
}

/** The `>` marks where the program's own text begins, as in a page. */
export const newLogLineText = ({ atMs, entity, text }: NewLogLine): string =>
  `${formatTimeOfDay(atMs)} ${entity} > ${text}`;
