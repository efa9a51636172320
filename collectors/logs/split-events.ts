import { createLogEventStartDetector } from '../stack-traces.ts';

/** One log event: a single line, or a stack trace with all of its lines. */
export interface RawLogEvent {
  readonly text: string;
  /** Length of the event in the file, including line endings. */
  readonly bytes: number;
}

/**
 * Whether a log file has stopped growing.
 * - `no`: it is still growing
 * - `quiet`: it stopped recently
 * - `abandoned`: it stopped so long ago that an unfinished last line will stay unfinished
 */
export type LogFileIdleState = 'no' | 'quiet' | 'abandoned';

const newline = 0x0a;

/**
 * Splits file content into log events. An unfinished line is left for the next poll. So is the last event while the
 * file is growing, because more stack trace lines may follow.
 * @param eventsMax maximum number of events to return
 */
export function splitLogEvents(
  bytes: Buffer,
  idleState: LogFileIdleState,
  eventsMax: number,
  lineBytesMax = defaultLineBytesMax,
): RawLogEvent[] {
  const events: { lines: string[]; bytes: number }[] = [];
  const starts = createLogEventStartDetector();
  let from = 0;
  while (from < bytes.length && events.length <= eventsMax) {
    const end = bytes.indexOf(newline, from);
    if (end < 0 && idleState !== 'abandoned') break;
    const to = end < 0 ? bytes.length : end + 1;
    const line = endsOf(bytes.subarray(from, to), lineBytesMax)
      .toString('utf8')
      .replace(/\r?\n$/, '');
    if (starts(line)) events.push({ lines: [], bytes: 0 });
    const event = events.at(-1)!;
    event.lines.push(line);
    event.bytes += to - from;
    from = to;
  }
  if (idleState === 'no' || events.length > eventsMax) events.pop();
  return events.map((event) => ({ text: event.lines.join('\n'), bytes: event.bytes }));
}

/** The agent stores only the beginning of a line, and an access log may have the status at its end. */
const defaultLineBytesMax = 16_384;

/** A line of at most `bytesMax` bytes. A longer one loses its middle. */
export function endsOf(line: Buffer, bytesMax = defaultLineBytesMax): Buffer {
  const half = Math.floor(bytesMax / 2);
  return line.length <= bytesMax ? line : Buffer.concat([line.subarray(0, half), line.subarray(-half)]);
}
