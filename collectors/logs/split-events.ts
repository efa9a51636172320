import { eventStarts } from '../stack-traces.ts';

/** What a program wrote at once: a line, or a stack trace with all of its lines. */
export interface WrittenEvent {
  readonly text: string;
  /** Its length in the file, line ends included. */
  readonly bytes: number;
}

/** How much of what was read is over: nobody has written for a moment, or for so long that no line end will come. */
export type Ended = 'no' | 'quiet' | 'abandoned';

const newline = 0x0a;

/**
 * Splits bytes of a file into events. The last one is left out while more of it may come, and so is a line without its
 * end; the caller reads both again with what follows.
 * @param eventsMax no more than these are taken
 */
export function splitEvents(
  bytes: Buffer,
  ended: Ended,
  eventsMax: number,
  lineBytesMax = usualLineBytesMax,
): WrittenEvent[] {
  const events: { lines: string[]; bytes: number }[] = [];
  const starts = eventStarts();
  let from = 0;
  while (from < bytes.length && events.length <= eventsMax) {
    const end = bytes.indexOf(newline, from);
    if (end < 0 && ended !== 'abandoned') break;
    const to = end < 0 ? bytes.length : end + 1;
    const line = bytes.toString('utf8', from, Math.min(to, from + lineBytesMax)).replace(/\r?\n$/, '');
    if (starts(line)) events.push({ lines: [], bytes: 0 });
    const event = events.at(-1)!;
    event.lines.push(line);
    event.bytes += to - from;
    from = to;
  }
  if (ended === 'no' || events.length > eventsMax) events.pop();
  return events.map((event) => ({ text: event.lines.join('\n'), bytes: event.bytes }));
}

/** More of a line is not looked at: all that is kept of it fits. */
const usualLineBytesMax = 8_192;
