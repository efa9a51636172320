import { DateTime, FixedOffsetZone, IANAZone, type Zone } from 'luxon';
import { t } from '../../model/messages/language.ts';
import { minuteMs } from '../../model/time.ts';
import { parseTimeOfDay, parseTimeZone } from './date-cell.ts';
import type { ParsedTable } from './table.ts';
import { UnreadableFile } from './unreadable-file.ts';

/** An abbreviation in brackets that is no date format, or one after the column's name. */
const mentionsZone = [
  /[([](?!ISO|UNIX|[YMDHS]+\W)([A-Z]{2,5}|[A-Za-z]{2,3}[tz]|[A-Z][a-z]+\/\w+)[)\]]/,
  /^(time|date)\w*[ _]([a-z]{1,2}[se]t|mes?z)$/i,
];
const zoneLabel = /time[ _]?zone|\btz\b|시간대/i;

/**
 * Returns a function from a local time, read as if it were UTC, to Unix ms. The zone is the one that the header of
 * these columns names, or else a title, or else UTC.
 * @throws UnreadableFile
 */
export function localTimeReader(table: ParsedTable, columns: readonly number[]): (localMs: number) => number {
  const names = columns.map((column) => table.header?.[column] ?? '');
  // The zone in "Exported at 10:00 KST" need not be that of the data.
  const titles = table.titles.filter(
    (text) => zoneLabel.test(text) || parseTimeOfDay(text.replace(/[-+][\d:]+/, '')) === null,
  );
  for (const text of [...names, ...titles]) {
    // In a title, "est" may be a word.
    const zone = zoneNamedIn(
      names.includes(text) || zoneLabel.test(text) ? text : text.replace(/\b[a-z]+\b|\bZ\b/g, ''),
    );
    if (zone?.equals(FixedOffsetZone.utcInstance)) break;
    if (zone) {
      table.notes.push(t`times without a zone are read as ${zone.name}`);
      return (localMs) =>
        DateTime.fromMillis(localMs, { zone: 'utc' }).setZone(zone, { keepLocalTime: true }).toMillis();
    }
    if (!(names.includes(text) ? mentionsZone : [zoneLabel]).some((pattern) => pattern.test(text))) continue;
    const message = t`the time zone in "${text.slice(0, 60)}" is unknown, or is the name of several zones`;
    const hint = t`write an offset or a full name there, such as UTC+05:30 or Europe/Berlin`;
    throw new UnreadableFile({ code: 'TIME_INVALID', message, where: table.source.file, hint });
  }
  return (localMs) => localMs;
}

function zoneNamedIn(text: string): Zone | null {
  const name = text.match(/[a-z]+(\/[\w+-]+)+/gi)?.find((one) => IANAZone.isValidZone(one));
  if (name !== undefined) return IANAZone.create(name);
  // The hyphen in "time-1" is no sign.
  const { offsetMs } = parseTimeZone(text.replace(/_|(?<!(UTC|GMT) ?)[-+](?!\d\d:\d\d|0\d[03]0\b)/gi, ' '));
  return offsetMs === null ? null : FixedOffsetZone.instance(offsetMs / minuteMs);
}
