import { truncateLogText } from '../../collectors/log-text.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import type { HostPollSection, HostPollSectionScript, RunningHostFeature, SshHost } from './feature.ts';
import type { HostJournalEntry } from './journal-entry.ts';

/** Maximum number of entries per poll. The rest follow in later polls. */
const entriesMax = 1_000;
/** A reader that lags by more than this skips to the present. */
const lagMsMax = 600_000;
const cursorPattern = '[a-z]=[0-9a-f]{1,32}(;[a-z]=[0-9a-f]{1,32}){0,9}';
const isCursor = new RegExp(`^${cursorPattern}$`);
const fields = 'MESSAGE,PRIORITY,SYSLOG_IDENTIFIER,_UID,_PID,_COMM,_EXE,_SYSTEMD_UNIT,_TRANSPORT,_AUDIT_LOGINUID';

const sectionName = (feature: string) => `${feature}-journal`;

export function journalctlSectionScript(feature: string, matches: string): HostPollSectionScript {
  return {
    name: sectionName(feature),
    reads: `journal entries of any age, unredacted, that match ${matches}`,
    argument: { pattern: `@[0-9]{1,12}|${cursorPattern}` },
    script: `case $1 in @*) from=--since=$1 ;; ?*) from=--after-cursor=$1 ;; *) from=--since=now ;; esac
set -- ${matches}
[ $# -eq 0 ] || journalctl -q -o json --output-fields=${fields} "$from" "$@" | head -n ${entriesMax}`,
  };
}

/** Reads the systemd journal for one feature, resuming from its last position on each host. */
export function systemdJournalPollSection(
  name: string,
  feature: RunningHostFeature,
  startedAtMs: number,
): HostPollSection {
  const positions = new Map<string, string>();
  const since = (host: SshHost, atMs: number) => `@${Math.floor((atMs - (host.system?.clockOffsetMs ?? 0)) / 1_000)}`;
  return {
    name: sectionName(name),
    everyMs: 0,
    // The first poll sends no position and reads no entries, because the host's clock offset is not known yet.
    argument: (host) => positions.get(host.name) ?? null,
    read(host, { lines }, atMs) {
      if (!positions.has(host.name)) {
        positions.set(host.name, since(host, startedAtMs));
        return feature.journal?.(host, []);
      }
      const entries = lines.flatMap((line) => parseHostJournalEntry(line, host.system?.clockOffsetMs ?? 0) ?? []);
      const last = entries.at(-1);
      const isBehind = lines.length >= entriesMax && atMs - (last?.atMs ?? 0) > lagMsMax;
      if (isBehind) positions.set(host.name, since(host, atMs));
      else if (last !== undefined) positions.set(host.name, last.cursor);
      feature.journal?.(host, entries);
    },
  };
}

/** Parses one line of `journalctl -o json`; null if it is not a journal entry. */
export function parseHostJournalEntry(line: string, clockOffsetMs = 0): HostJournalEntry | null {
  const entry = line.startsWith('{')
    ? (tryParseJson(line) as Readonly<Record<string, unknown>> | undefined)
    : undefined;
  // A repeated field is encoded as an array, and is not trusted.
  const text = (name: string) => (typeof entry?.[name] === 'string' ? (entry[name] as string) : null);
  const number = (name: string) => (/^\d{1,18}$/.test(text(name) ?? '') ? Number(text(name)) : null);
  const [cursor, atUs] = [text('__CURSOR'), number('__REALTIME_TIMESTAMP')];
  if (entry === undefined || cursor === null || !isCursor.test(cursor) || atUs === null) return null;
  const bytes = Array.isArray(entry.MESSAGE) ? entry.MESSAGE.filter(Number.isInteger) : [];
  return {
    cursor,
    atMs: Math.floor(atUs / 1_000) + clockOffsetMs,
    message: truncateLogText(text('MESSAGE') ?? Buffer.from(bytes).toString('utf8')),
    identifier: text('SYSLOG_IDENTIFIER'),
    priority: number('PRIORITY') ?? 6,
    trusted: {
      uid: number('_UID'),
      pid: number('_PID'),
      comm: text('_COMM'),
      exe: text('_EXE'),
      unit: text('_SYSTEMD_UNIT'),
      transport: text('_TRANSPORT'),
      bootId: text('_BOOT_ID'),
    },
  };
}
