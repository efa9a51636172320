import type { SecurityObservation } from '../../model/observation.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { auditLacksPodSpecs, parseAuditEvent } from './audit-events.ts';
import { parseFalcoEvent } from './falco-events.ts';
import { journalSecurityEvents } from './journal-events.ts';
import { asBoundedString, asJsonArray, asJsonObject } from './json-fields.ts';
import { parseSyslogEvents } from './syslog-events.ts';

const source = 'file';

/**
 * Extracts security events from a syslog, journal JSON, Kubernetes audit or Falco file. The file is assumed to be
 * genuine. Only journal entries that another program wrote under a false name are skipped.
 * @returns null if most of the file is in none of these formats
 */
export function parseSecurityLogFile(
  lines: readonly string[],
  nowMs: number,
): { events: SecurityObservation[]; skipped: number; lacksPodSpecs: boolean } | null {
  const syslog = parseSyslogEvents(lines, nowMs);
  const values = syslog.lines > 0 ? [] : recordsOf(lines);
  const records = values.map(eventsOfRecord);
  const [known, all] =
    syslog.lines > 0 ? [syslog.lines, lines.length] : [records.filter((one) => one !== null).length, records.length];
  if (known === 0 || 2 * known < all) return null;
  const fromSyslog = syslog.events.map(({ atMs, host, event }): SecurityObservation => {
    return { kind: 'security', source, entity: { kind: 'node', id: host }, observedAtMs: atMs, proof: 'kernel', event };
  });
  return {
    events: [...fromSyslog, ...records.flatMap((one) => one ?? [])],
    skipped: all - known,
    lacksPodSpecs: auditLacksPodSpecs(values),
  };
}

/**
 * Splits a file into JSON records. Accepts JSON Lines, a JSON array, an audit webhook `EventList`, or `journalctl -o
 * json-pretty` output.
 */
function recordsOf(lines: readonly string[]): unknown[] {
  const isDocument = tryParseJson(lines[0] ?? '') === undefined && /^\s*[[{]/.test(lines[0] ?? '');
  const texts = isDocument ? lines.join('\n').split(/(?<=\n\})\n(?=\{)/) : [];
  const documents = texts.map(tryParseJson);
  const values = documents.some((one) => one !== undefined) ? documents : lines.map(tryParseJson);
  return values.flatMap((value) =>
    asJsonObject(value).kind === 'EventList' ? asJsonArray(asJsonObject(value).items) : value,
  );
}

function eventsOfRecord(value: unknown): SecurityObservation[] | null {
  const fields = asJsonObject(value);
  if (fields.__REALTIME_TIMESTAMP !== undefined) {
    const entity = { kind: 'node', id: asBoundedString(fields._HOSTNAME) ?? 'host' } as const;
    return journalSecurityEvents(fields, { source, entity }).map((one) => ({ ...one, proof: 'kernel' }));
  }
  const timed = parseAuditEvent(value) ?? parseFalcoEvent(value);
  if (timed === null) return null;
  const host = timed.event.type === 'runtime-alert' ? timed.event.host : null;
  const entity = host === null ? ({ kind: 'cluster', id: 'cluster' } as const) : ({ kind: 'node', id: host } as const);
  return [{ kind: 'security', source, entity, observedAtMs: timed.atMs, proof: 'api-server', event: timed.event }];
}
