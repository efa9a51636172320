import { minuteMs } from '../time.ts';
import { withoutClientNoise } from './client-noise.ts';
import { errorSignatureOf } from './error-signatures.ts';

export interface TimedLine {
  readonly atMs: number;
  readonly text: string;
}

interface ErrorTail {
  readonly readAtMs: number;
  readonly errors: readonly TimedLine[];
  /** All lines from the first of `errors` on. */
  readonly linesSinceError: number;
  readonly errorsSinceMs: number;
}

const levelField = /\b(?:level|severity|lvl|levelname)\\?"?\s*[=:]\s*\\?"?(\w+)/i;
const levelWord =
  /\b(TRACE|DEBUG|INFO|NOTICE|LOG|WARN(?:ING)?|ERR(?:OR)?|SEVERE|CRIT(?:ICAL)?|FATAL|PANIC|EMERG)\b|\[(trace|debug|info|notice|warn(?:ing)?|error|crit|emerg)\]|^([IWEF])\d{4} /;
const errorStart = /^(\S+ ){0,2}(error|fatal|panic)\b[: ]|^Traceback|^[\w.$]*(Error|Exception)\b/i;
/** A client has given up waiting. A healthy server logs that all day. */
export const clientDisconnect =
  /client (closed|disconnected|aborted|went away)|connection from client lost|broken pipe|context cancell?ed/i;
/** Client errors and other routine. */
const routine =
  /client (error|sent)|handshake error from|favicon|(status|code|HTTP\S*)\W{1,3}(400|404|409|422|499)\b|\b(404 not found|400 bad request)|validation (failed|error)|the object has been modified|\b(0|no) (errors|failures)\b/i;
/** How a script, or a library without levels, reports a failure and its reason. */
const statedFailure = /\b(error|failed|rejected)"?: ?"?(?!null|nil|none|false)[a-z{]/i;
const recovered = /succeeded|recovered|reconnected|success/i;

export function logLevelOf(text: string): 'error' | 'warning' | 'info' | null {
  const level = levelField.exec(text)?.[1] ?? levelWord.exec(text.slice(0, 120))?.slice(1).find(Boolean);
  if (level === undefined) return errorStart.test(text) ? 'error' : null;
  if (/^(e|f|sev|crit|panic|alert|[56]0$)/i.test(level)) return 'error';
  return /^(w|40$)/i.test(level) ? 'warning' : 'info';
}

/**
 * True if a log line counts as an error. A warning or a line without a level counts only if it matches a known error
 * pattern and the log shows no successful retries.
 */
function isError(text: string, recovers: boolean): boolean {
  const level = logLevelOf(text);
  if (level === 'info' || clientDisconnect.test(text) || routine.test(text)) return false;
  if (level === 'error') return true;
  return !recovers && (errorSignatureOf(text) !== undefined || (level === null && statedFailure.test(text)));
}

/** @param isFailing the process is known to fail, so what it logs about its clients may matter too */
export function errorLinesOf<Line extends TimedLine>(lines: readonly Line[], isFailing = false): Line[] {
  const recovers =
    lines.filter(({ text }) => recovered.test(text) && /retr|attempt|again|recover|reconnect/i.test(text)).length > 1;
  const relevant = isFailing ? lines : withoutClientNoise(lines, (line) => logLevelOf(line) === 'error');
  return relevant.filter(({ text }) => isError(text, recovers));
}

export const logTemplateOf = (text: string): string => text.replace(/[0-9a-f-]*\d[0-9a-f-]*/gi, '#');

export const meanGapMs = (lines: readonly TimedLine[]): number =>
  lines.length < 2 ? minuteMs : (lines.at(-1)!.atMs - lines[0]!.atMs) / (lines.length - 1);

/** Whether the errors continued at their previous rate until the log was read. */
export function hasOngoingErrors({ errors, readAtMs }: ErrorTail): boolean {
  if (errors.length < 2) return false;
  // Errors become rare when users give up. That takes two long gaps, since one may be a straggler after a repair.
  const latestGapMs = Math.min(meanGapMs(errors.slice(-2)), meanGapMs(errors.slice(-3, -1)));
  return readAtMs - errors.at(-1)!.atMs < Math.min(Math.max(20_000, 3 * meanGapMs(errors), 3 * latestGapMs), 180_000);
}

/**
 * True if errors have continued for long enough and make up a significant share of the log. Only then are
 * logged errors reported without other evidence.
 */
export function hasPersistentErrors(excerpt: ErrorTail, durationMsMin = 2 * minuteMs): boolean {
  const { errors, linesSinceError, errorsSinceMs } = excerpt;
  if (errors.length < 4 || !hasOngoingErrors(excerpt)) return false;
  const isKnown = errors.filter(({ text }) => errorSignatureOf(text)).length >= errors.length / 2;
  const durationMs = errors.at(-1)!.atMs - errorsSinceMs;
  return durationMs >= durationMsMin && errors.length / linesSinceError >= (isKnown ? 0.05 : 0.2);
}

const quotedField = /\b(\w{1,40})"?(?:=|(?<="): ?)"(?:[^"\\]|\\.)*"/g;
const ownWordsField = /msg|message|err|exc|reason|cause|detail|stack|trace|log|event|^m$/i;

/** An informational line without the data that it quotes, such as a ticket's title, which may read like an error. */
export function withoutQuotedData(text: string): string {
  if (!text.includes('"') || text.includes('\n') || logLevelOf(text) !== 'info') return text;
  return text.replace(quotedField, (field, key: string) => (ownWordsField.test(key) ? field : key));
}
