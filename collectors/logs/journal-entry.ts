import { type JournalFields, securityFields } from '../security/journal-events.ts';

/** What is kept of one entry of the journal of systemd; its fields are those of systemd.journal-fields(7). */
export interface JournalEntry {
  /** The unit of whoever logged; the name by which that calls itself where it belongs to none. */
  readonly unit: string;
  /** Empty where it was too long for `journalctl` to say. */
  readonly text: string;
  /** As syslog counts, 0 being the gravest. */
  readonly priority: number;
  readonly pid: string;
  readonly writtenAtMs: number;
}

/** What is asked for beside the time and the cursor, which always come. */
export const entryFields = ['PRIORITY', ...securityFields];

/** What programs that only write lines get. */
const usualPriority = 6;

/**
 * Reads one line of `journalctl --output=json`.
 * @returns null where it is no entry
 */
export function readEntry(
  line: string,
): { readonly cursor: string; readonly entry: JournalEntry; readonly fields: JournalFields } | null {
  const said = parse(line);
  const cursor = said?.__CURSOR;
  const field = (name: string) => textOf(said?.[name]);
  const writtenAtMs = Math.floor(Number(field('__REALTIME_TIMESTAMP') || Number.NaN) / 1_000);
  if (typeof cursor !== 'string' || !Number.isFinite(writtenAtMs)) return null;
  const priority = Number(field('PRIORITY') || usualPriority);
  const entry = {
    unit: field('_SYSTEMD_UNIT') || field('SYSLOG_IDENTIFIER'),
    text: field('MESSAGE'),
    priority: Number.isInteger(priority) ? priority : usualPriority,
    pid: field('_PID') || field('SYSLOG_PID'),
    writtenAtMs,
  };
  return { cursor, entry, fields: said! };
}

function parse(line: string): Readonly<Record<string, unknown>> | null {
  try {
    const said: unknown = JSON.parse(line);
    return typeof said === 'object' && said !== null ? (said as Readonly<Record<string, unknown>>) : null;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return null;
  }
}

/** Text that is not UTF-8 comes as a list of bytes; a field that an entry has several times, as a list of its values. */
function textOf(value: unknown): string {
  if (typeof value === 'string') return value;
  if (!Array.isArray(value)) return '';
  if (value.every((one) => typeof one === 'number')) return Buffer.from(value).toString('utf8');
  return textOf(value[0]);
}
