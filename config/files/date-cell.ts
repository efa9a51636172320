import { DateTime } from 'luxon';
import { hourMs } from '../../model/time.ts';

export const dateOrders = ['dmy', 'mdy', 'ymd'] as const;
export type DateOrder = (typeof dateOrders)[number];

/** A date from a table cell, parsed but with the order of day and month still undecided. */
export interface DateCell {
  /** Midnight in Unix ms, or, if that depends on the order of day and month, for each order (NaN if it is no date). */
  readonly day: number | Readonly<Record<DateOrder, number>>;
  /** Time since midnight; null if the cell has no time of day. */
  readonly clockMs: number | null;
  /** UTC offset; null if the cell names no time zone. */
  readonly offsetMs: number | null;
}

/** CST, IST and BST are left out: each is the name of several zones. */
const zones: Readonly<Record<string, number>> = {
  ...{ Z: 0, UT: 0, UTC: 0, GMT: 0, CET: 1, CEST: 2, EET: 2, EEST: 3, SGT: 8, HKT: 8, KST: 9, JST: 9 },
  ...{ AEST: 10, AEDT: 11, EST: -5, EDT: -4, CDT: -5, MST: -7, MDT: -6, PST: -8, PDT: -7 },
};
const zone = new RegExp(
  String.raw`(?<![A-Za-z])(?:(?:UTC|GMT)? ?([-+])(\d\d?):?(\d\d)?(?: \(?[A-Z][A-Za-z ]+\)?$|\[.*\]$|(?!\d))|(${Object.keys(zones).join('|')})\b)`,
);

/** The offset of the zone that a text names, and the text without it. */
export function parseTimeZone(text: string): { offsetMs: number | null; rest: string } {
  const [found, sign, hours, minutes = 0, name] = zone.exec(text.toUpperCase()) ?? [];
  if (found === undefined) return { offsetMs: null, rest: text };
  const offset = name ? zones[name]! : Number(`${sign}1`) * (Number(hours) + Number(minutes) / 60);
  return { offsetMs: offset * hourMs, rest: text.toUpperCase().replace(found, ' ') };
}

/** Returns a function that reads a text, as UTC, in the first of these Luxon formats that fits. It gives NaN if none does. */
function parserOf(...formats: string[]): (text: string) => number {
  const options = { zone: 'utc', locale: 'en-US' };
  const parsers = formats.map((format) => DateTime.buildFormatParser(format, options));
  const read = (text: string) => parsers.values().map((parser) => DateTime.fromFormatParser(text, parser, options));
  // A table repeats its days and its times of day, and Luxon takes several times as long as the rest of a row.
  const known = new Map<string, number>();
  return (text) => {
    if (known.size > 100_000) known.clear();
    if (!known.has(text)) known.set(text, Number(read(text).find(({ year }) => year >= 1_900) ?? Number.NaN));
    return known.get(text)!;
  };
}

const parseClock = parserOf('yyyy H:m:s.u', 'yyyy h:m:s.u a');
const parseClearDay = parserOf('yyyy M d', 'yyyy MMM d', 'd MMM yy', 'MMM d yy', 'yyyy M');
const [dmy, mdy, ymd] = [parserOf('d M yy'), parserOf('M d yy'), parserOf('yy M d')];

const clock =
  /(?:(오전|오후|上午|下午|午前|午後|\b[AP]M) ?)?(?<!\d)(\d\d?)(?::(\d\d?)(?::(\d\d?)(?:[.,](\d+))?)?|[시時](?: ?(\d\d?)[분分](?: ?(\d\d?)[초秒])?)?)(?: ?([AP])\.?M\b\.?)?/i;

/** Finds the time of day in a text, and returns it with the text before and after it. */
export function parseTimeOfDay(text: string): { clockMs: number; before: string; after: string } | null {
  const found = clock.exec(text);
  if (found === null) return null;
  const half = found[1] ?? found[8];
  const meridiem = half === undefined ? '' : /^(P|오후|下午|午後)/i.test(half) ? ' PM' : ' AM';
  const time = [found[2], found[3] ?? found[6] ?? 0, found[4] ?? found[7] ?? 0].join(':');
  // Luxon knows no leap second.
  const clockMs = parseClock(`1970 ${time.replace(/:60$/, ':59')}.${found[5]?.slice(0, 3) ?? 0}${meridiem}`);
  if (Number.isNaN(clockMs)) return null;
  return { clockMs, before: text.slice(0, found.index), after: text.slice(found.index + found[0].length) };
}

/** Null if the cell is not a date. */
export function parseDateCell(cell: string): DateCell | null {
  if (cell.length < 6 || cell.length > 80) return null;
  const text = cell
    .normalize('NFKC')
    .replace(/^'?(\d{4})(\d\d)(\d\d)[T _-](\d\d):?(\d\d):?(\d\d)?/i, '$1-$2-$3 $4:$5:$6')
    .replace(/(?<=:\d\d):(?!\d)/, '')
    .replace(/(?<=\d{4} )\d\d?(\.\d\d){1,2}$/, (time) => time.replaceAll('.', ':'));
  const { clockMs = null, before = text, after = '' } = parseTimeOfDay(text) ?? {};
  const { offsetMs, rest } = parseTimeZone(after);
  const day = parseDay(`${before} ${rest}`);
  return day === null ? null : { day, clockMs, offsetMs };
}

const filler =
  /\b(mon|tue|wed|thu|fri|sat|sun)[a-z]*|\([월화수목금토일]\)|[월화수목금토일]요일|(?<=\d)(st|nd|rd|th|T\b)|\bat\b|[-/.'년월일年月日@,:_[\]]/gi;

function parseDay(written: string): DateCell['day'] | null {
  // `1 234 567` is a number.
  if (!/[-/.\p{L}]/u.test(written)) return null;
  const words = written.replace(/(?<!\d)\d\d[년年]/, '20$&').replace(filler, ' ');
  const text = (words.match(/\d+|[^\d\s]+/g) ?? []).join(' ').replace(/(?<=[a-z]{3})[a-z]+/i, '');
  const clear = parseClearDay(text);
  if (!Number.isNaN(clear)) return clear;
  const day = { dmy: dmy(text), mdy: mdy(text), ymd: ymd(text) };
  return Object.values(day).some(Number.isFinite) ? day : null;
}

/** Converts a parsed date to Unix ms, reading its fields in the given order. NaN if the result is not a real date. */
export const dateCellToEpochMs = ({ day, clockMs, offsetMs }: DateCell, order: DateOrder): number =>
  (typeof day === 'number' ? day : day[order]) + (clockMs ?? 0) - (offsetMs ?? 0);
