import type { SecurityObservation } from '../../model/observation.ts';
import { auditEvent } from './audit-events.ts';
import { falcoEvent } from './falco-events.ts';
import { journalEvents } from './journal-events.ts';
import { fieldsOf, listOf, parseJson, stringOf } from './json-fields.ts';
import { syslogEvents } from './syslog-events.ts';

const source = 'file';

/**
 * The events of a syslog, journal JSON, audit or Falco file, as if a trusted source had sent them. Journal entries whose
 * trusted fields show that they are forged stay out.
 * @returns null where most of the file is none of these
 */
export function fileEvents(
  lines: readonly string[],
  nowMs: number,
): { events: SecurityObservation[]; skipped: number } | null {
  const syslog = syslogEvents(lines, nowMs);
  const records = syslog.lines > 0 ? [] : recordsOf(lines).map(eventsOfRecord);
  const [known, all] =
    syslog.lines > 0 ? [syslog.lines, lines.length] : [records.filter((one) => one !== null).length, records.length];
  if (known === 0 || 2 * known < all) return null;
  const fromSyslog = syslog.events.map(({ atMs, host, event }): SecurityObservation => {
    return { kind: 'security', source, entity: { kind: 'node', id: host }, observedAtMs: atMs, proof: 'kernel', event };
  });
  return { events: [...fromSyslog, ...records.flatMap((one) => one ?? [])], skipped: all - known };
}

/** One object a line, one document (an array, or the webhook's `EventList`), or indented objects as `json-pretty` prints. */
function recordsOf(lines: readonly string[]): unknown[] {
  const isDocument = parseJson(lines[0] ?? '') === undefined && /^\s*[[{]/.test(lines[0] ?? '');
  const texts = isDocument ? lines.join('\n').split(/(?<=\n\})\n(?=\{)/) : [];
  const documents = texts.map(parseJson);
  const values = documents.some((one) => one !== undefined) ? documents : lines.map(parseJson);
  return values.flatMap((value) => (fieldsOf(value).kind === 'EventList' ? listOf(fieldsOf(value).items) : value));
}

function eventsOfRecord(value: unknown): SecurityObservation[] | null {
  const fields = fieldsOf(value);
  if (fields.__REALTIME_TIMESTAMP !== undefined) {
    const entity = { kind: 'node', id: stringOf(fields._HOSTNAME) ?? 'host' } as const;
    return journalEvents(fields, { source, entity }).map((one) => ({ ...one, proof: 'kernel' }));
  }
  const timed = auditEvent(value) ?? falcoEvent(value);
  if (timed === null) return null;
  const host = timed.event.type === 'runtime-alert' ? timed.event.host : null;
  const entity = host === null ? ({ kind: 'cluster', id: 'cluster' } as const) : ({ kind: 'node', id: host } as const);
  return [{ kind: 'security', source, entity, observedAtMs: timed.atMs, proof: 'api-server', event: timed.event }];
}
