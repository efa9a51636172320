import type { SecurityEvent } from '../../model/security/event.ts';
import { parseAuthEvent } from './auth-message.ts';

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const clock = String.raw`\d\d:\d\d:\d\d(?:\.\d+)?`;
const iso = String.raw`(?<iso>\d{4}-\d\d-\d\d[T ]${clock})(?<zone>Z|[+-]\d\d:?\d\d)?`;
const yearless = String.raw`(?<month>${months.join('|')}) +(?<day>\d\d?) (?<clock>${clock})`;
/**
 * RFC 3164, with its own timestamp format or RFC 3339. BusyBox adds the facility; old PAM appends its module to the
 * program name; Solaris adds a message id; `journalctl --utc -o short-full` adds the weekday.
 */
const traditional = new RegExp(
  String.raw`^(?:<\d+>)?(?:${yearless}|(?:[A-Z][a-z]{2} (?=\S+ \S+ UTC ))?${iso}(?: UTC)?) (?<host>\S+) (?:\w+\.\w+ )?(?:(?<program>[^\s[(:]+)(?:\(\w+\))?(?:\[(?<pid>\d+)\])?: (?:\[ID \d+ \w+\.\w+\] )?)?(?<message>.*)$`,
  's',
);
const rfc5424 = new RegExp(
  String.raw`^<\d+>1 ${iso} (?<host>\S+) (?<program>\S+) (?<pid>\S+) \S+ (?:-|(?:\[[^\]]*\])+) ?(?<message>.*)$`,
  's',
);
const repeatsMax = 1_000;

export interface SyslogEvent {
  readonly atMs: number;
  readonly host: string;
  readonly event: SecurityEvent;
}

type Line = Readonly<Record<string, string | undefined>>;

/**
 * Extracts the security events from a syslog file, and counts its valid lines. Timestamps without a zone are read as
 * UTC. Timestamps without a year get the most recent year that does not put the last line in the future.
 */
export function parseSyslogEvents(texts: readonly string[], nowMs: number): { events: SyslogEvent[]; lines: number } {
  const lines = texts.flatMap((text): Line[] => {
    const groups = (traditional.exec(text) ?? rfc5424.exec(text))?.groups;
    return groups === undefined ? [] : [groups];
  });
  const times = timesOf(lines, nowMs);
  const last = new Map<string, SecurityEvent | null>();
  const events = lines.flatMap(({ host, program = '', pid = null, message }, index) => {
    const [, again] = (program === '' && /^last message repeated (\d+) times?$/.exec(message!)) || [];
    const [, count, inner] = /^message repeated (\d+) times: \[ ?(.*)\]\s*$/.exec(message!) ?? [];
    const event =
      again === undefined ? parseAuthEvent(program.replace(/.*\//, ''), inner ?? message!, pid) : last.get(host!);
    last.set(host!, event ?? null);
    if (!event || Number.isNaN(times[index])) return [];
    const repeats = Math.min(Number(again ?? count ?? 1), repeatsMax);
    const repeated = event.type === 'login-failure' ? { ...event, count: event.count * repeats } : event;
    return [{ atMs: times[index]!, host: host!, event: repeated }];
  });
  return { events, lines: lines.length };
}

function timesOf(lines: readonly Line[], nowMs: number): number[] {
  let [year, before] = [0, -1];
  // Lines are nearly in order, so a jump of more than six months, in either direction, crosses a year boundary.
  const years = lines.map(({ month }) => {
    const index = months.indexOf(month ?? '');
    if (index >= 0 && before >= 0 && Math.abs(index - before) > 6) year += Math.sign(before - index);
    if (index >= 0) before = index;
    return year;
  });
  const timeIn = (lastYear: number, index: number) => {
    const { month, day, clock: time, iso: dated, zone = 'Z' } = lines[index]!;
    if (dated !== undefined) return Date.parse(`${dated.replace(' ', 'T')}${zone}`);
    const midnightMs = Date.UTC(lastYear + years[index]! - year, months.indexOf(month!), Number(day));
    return midnightMs + Date.parse(`1970-01-01T${time}Z`);
  };
  const end = lines.findLastIndex(({ month }) => month !== undefined);
  // Allow timestamps up to a day in the future, because the file's time zone may be ahead of UTC.
  const latestMs = nowMs + 86_400_000;
  let lastYear = new Date(latestMs).getUTCFullYear();
  if (end >= 0 && timeIn(lastYear, end) > latestMs) lastYear -= 1;
  const leapDay = lines.findIndex(({ month, day }) => month === 'Feb' && day === '29');
  while (leapDay >= 0 && new Date(timeIn(lastYear, leapDay)).getUTCMonth() === 2) lastYear -= 1;
  return lines.map((_, index) => timeIn(lastYear, index));
}
