import { parseRequestLine, type RequestLine } from '../model/logs/access-line.ts';
import type { LogLine } from '../model/observation.ts';

/** Maximum stored length of a log line. Log content is untrusted, and this much is enough to derive a log template. */
const textCharsMax = 2_000;

const severityPatterns: readonly (readonly [LogLine['severity'], RegExp])[] = [
  ['fatal', /\b(fatal|panic|crit(ical)?|ftl)\b/i],
  ['error', /\b(\w{0,60}(error|exception)|err|traceback)\b/i],
  ['warn', /\b(warn(ing)?|wrn)\b/i],
  ['info', /\b(info|inf|notice)\b/i],
  ['debug', /\b(debug|dbg)\b/i],
  ['trace', /\b(trace|trc)\b/i],
];
/** Numeric log levels used by pino and bunyan. */
const levels: Readonly<Record<string, LogLine['severity']>> = {
  '10': 'trace',
  '20': 'debug',
  '30': 'info',
  '40': 'warn',
  '50': 'error',
  '60': 'fatal',
};

/** Truncates log text, and strips NUL bytes and trailing whitespace. */
export function truncateLogText(text: string): string {
  return text.slice(0, textCharsMax).replaceAll('\0', '').trimEnd();
}

/** Reads the request in a line that is too long to keep, since its status may come after the cut. */
export function requestBeforeCut(text: string, charsMax = textCharsMax): Pick<LogLine, 'request'> {
  const request = text.length > charsMax ? parseRequestLine(text) : undefined;
  return request === undefined ? {} : { request: withoutQuery(request) };
}

/** A query may hold a secret, and counting does not need it. */
export const withoutQuery = (request: RequestLine): RequestLine => ({ ...request, path: request.path?.split('?')[0] });

/** Adds a line to a stack trace. The exception comes last in Python, and the root cause in Java, so those displace frames. */
export function withNextLine(trace: string, line: string): string {
  const reserved = /^\S/.test(line) ? Math.min(line.length + 1, textCharsMax / 4) : 0;
  return truncateLogText(`${trace.slice(0, textCharsMax - reserved)}\n${line}`);
}

/** Detects the severity from the start of a log line, where loggers put it. The first severity keyword wins. */
export function parseLogSeverity(text: string): LogLine['severity'] {
  const head = text.slice(0, 120);
  const level = /"level":\s*(\d+)/.exec(head)?.[1];
  if (level !== undefined) return levels[level] ?? 'unknown';
  const found = severityPatterns
    .map(([severity, word]) => ({ severity, at: head.search(word) }))
    .filter(({ at }) => at >= 0);
  found.sort((a, b) => a.at - b.at);
  return found[0]?.severity ?? 'unknown';
}
