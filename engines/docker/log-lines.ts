import {
  parseLogSeverity,
  requestBeforeCut,
  truncateLogText,
  withNextLine,
  withoutQuery,
} from '../../collectors/log-text.ts';
import { createLogEventStartDetector } from '../../collectors/stack-traces.ts';
import { parseRequestLine, type RequestLine } from '../../model/logs/access-line.ts';
import type { LogLine } from '../../model/observation.ts';

/** Buffers the log lines of one container. */
export interface ContainerLog {
  /** Docker timestamp of the last line returned by `take`; empty if there was none. */
  readonly cursor: string;
  /** @param line a Docker log line: an RFC 3339 timestamp, a space and the text */
  append(line: string, nowMs: number): void;
  /** The lines since the last call, with each stack trace joined into one. The last trace may be incomplete. */
  take(): LogLine[];
}

const eventsPerSecondMax = 100;
/** Lines beyond that limit are only read for their requests, so that a busy server's work is still counted. */
const omittedLinesPerSecondMax = 2_000;

interface LogEvent extends Pick<LogLine, 'request'> {
  readonly at: string;
  text: string;
}

/** @param before timestamp up to which lines were already read */
export function containerLog(instanceId: string, before: string): ContainerLog {
  const isWithinBudget = lineRateLimiter(eventsPerSecondMax, 1_000);
  let starts = createLogEventStartDetector();
  const mayReadOmitted = lineRateLimiter(omittedLinesPerSecondMax, 1_000);
  let events: LogEvent[] = [];
  let omitted: RequestLine[] = [];
  let isLeftOut = false;
  let lastAt = before;
  let cursor = before;
  return {
    get cursor() {
      return cursor;
    },
    append(line, nowMs) {
      const space = line.indexOf(' ');
      const at = line.slice(0, space);
      // Skip lines that were already read; Docker's `since` has only second resolution, so it repeats some. The
      // timestamps have a fixed format and can be compared as strings.
      if (space < 0 || at <= before) return;
      lastAt = at;
      // Docker repeats the timestamp after every 16 KiB of a line.
      const written = line.slice(space + 1).replaceAll(`${at} `, '');
      const text = truncateLogText(written);
      const last = events.at(-1);
      if (starts(text) || last === undefined) {
        isLeftOut = !isWithinBudget(nowMs);
        if (!isLeftOut) events.push({ at, text, ...requestBeforeCut(written) });
      } else if (!isLeftOut) last.text = withNextLine(last.text, text);
      const hasRoom = isLeftOut && omitted.length < 2 * omittedLinesPerSecondMax && mayReadOmitted(nowMs);
      const request = hasRoom ? parseRequestLine(written) : undefined;
      if (request !== undefined) omitted.push(withoutQuery(request));
    },
    take() {
      const taken = events;
      cursor = lastAt;
      events = [];
      starts = createLogEventStartDetector();
      const lines = taken.flatMap((event) => toLogLine(instanceId, event) ?? []);
      const last = lines.at(-1);
      if (last === undefined || omitted.length === 0) return lines;
      const omittedRequests = omitted;
      omitted = [];
      return lines.with(-1, { ...last, omittedRequests });
    },
  };
}

/** @returns null for a line without a time or without text */
function toLogLine(instanceId: string, { at, text, ...more }: LogEvent): LogLine | null {
  const observedAtMs = Date.parse(at);
  if (Number.isNaN(observedAtMs) || text === '') return null;
  const entity = { kind: 'instance', id: instanceId } as const;
  return { kind: 'log', source: 'docker', observedAtMs, entity, severity: parseLogSeverity(text), text, ...more };
}

/** Allows at most `linesMax` log lines per `windowMs`, so that one noisy container cannot overload the agent. */
export function lineRateLimiter(linesMax: number, windowMs: number): (nowMs: number) => boolean {
  let windowStartMs = Number.NEGATIVE_INFINITY;
  let taken = 0;
  return (nowMs) => {
    if (nowMs - windowStartMs >= windowMs) {
      windowStartMs = nowMs;
      taken = 0;
    }
    taken += 1;
    return taken <= linesMax;
  };
}
