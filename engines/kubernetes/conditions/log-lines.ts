import { requestBeforeCut } from '../../../collectors/log-text.ts';
import type { LogCause } from '../../../model/conditions/user-cause.ts';
import { errorLinesOf, logTemplateOf } from '../../../model/logs/error-lines.ts';
import type { LogLine } from '../../../model/observation.ts';
import { withoutSecrets } from '../../../model/secrets/secret-patterns.ts';
import { withoutColourCodes } from '../../../model/strings/colour-codes.ts';
import { truncateMiddle } from './field-paths.ts';
import type { ContainerLogRequest, LogExcerpt, LogExcerptLine, LogOpening } from './snapshot.ts';

const holdsAll = (text: string, parts: readonly string[]): boolean =>
  parts.every((part) => text.toLowerCase().includes(part.toLowerCase()));

const openingMs = 60_000;
const limits = { errors: 30, last: 4, lineLength: 320, scannedLength: 2_000 } as const;

export function timedLinesOf(text: string): (LogExcerptLine & Pick<LogLine, 'request'>)[] {
  return text.split('\n').flatMap((line) => {
    const [, time = '', rest = ''] = /^(\d{4}-\S+) (.*)/.exec(line.slice(0, limits.scannedLength)) ?? [];
    const plain = withoutColourCodes(rest).trim();
    if (plain === '') return [];
    const request = requestBeforeCut(line.slice(time.length + 1), limits.scannedLength - time.length - 1);
    return { atMs: Date.parse(time), text: plain, ...request };
  });
}

function parseLog(text: string, isFailing: boolean) {
  const lines = timedLinesOf(text);
  return { lines, allErrors: errorLinesOf(lines, isFailing) };
}

/** Where and when a JSON line was written. */
const originField = /"(?:ts|time|@?timestamp|caller|logger|thread|pid|hostname)": ?(?:"[^"\\]*"|[\d.]+), ?/g;

/** A line that must be cut loses these fields before any of its message. */
const shortened = (text: string): string =>
  truncateMiddle(text.length > limits.lineLength ? text.replace(originField, '') : text, limits.lineLength);

const shown = ({ atMs, text }: LogExcerptLine) => ({
  atMs,
  text: shortened(withoutSecrets(text)),
});

/** @param text the beginning of a log */
export function logOpeningOf(text: string): LogOpening | undefined {
  const { lines, allErrors } = parseLog(text, false);
  const atMs = lines[0]?.atMs;
  if (atMs === undefined) return undefined;
  const errors = allErrors.filter((line) => line.atMs - atMs <= openingMs);
  const templates = [...new Set(errors.map((line) => logTemplateOf(shown(line).text)))].slice(0, limits.errors);
  // Errors that stopped within the first minute belong to the start, and are no baseline for later ones.
  const spanMs = Math.min(lines.at(-1)!.atMs - atMs, openingMs);
  const hasStopped = lines.at(-1)!.atMs - (allErrors.at(-1)?.atMs ?? atMs) > 2 * openingMs;
  return structuredClone({ atMs, templates: hasStopped ? [] : templates, gapMs: spanMs / Math.max(errors.length, 1) });
}

/** @param text lines that each start with their RFC 3339 timestamp, as the kubelet returns them */
export function logExcerptOf(
  request: ContainerLogRequest,
  text: string,
  readAtMs: number,
  causes: readonly LogCause[] = [],
): LogExcerpt {
  const { lines, allErrors } = parseLog(text, request.isFailing);
  const errors = allErrors.slice(-limits.errors);
  const listening = lines.findLast((line) => /\b(listen(s|ing)?|serving|bound|started) .*\d{2}/i.test(line.text));
  // Clone the excerpt, because its string slices would keep the whole response alive.
  return structuredClone({
    ...request,
    readAtMs,
    askedAtMs: readAtMs,
    linesSinceError: errors.length === 0 ? 0 : lines.length - lines.indexOf(errors[0]!),
    errorsSinceMs: allErrors[0]?.atMs ?? readAtMs,
    errors: errors.map(shown),
    last: lines.slice(-limits.last).map(shown),
    listening: listening ? shown(listening).text : null,
    matches: causes.flatMap((cause) => {
      const found = lines.filter(
        (line) => readAtMs - line.atMs <= cause.withinMs && holdsAll(line.text, cause.contains),
      );
      return found.length >= cause.atLeast ? { cause, last: shown(found.at(-1)!) } : [];
    }),
  });
}

/** The newest line of each log template (lines that differ only in numbers), newest last. */
export function distinctLogLines(lines: readonly LogExcerptLine[], countMax: number): string[] {
  const kinds = new Map(lines.map(({ text }) => [logTemplateOf(text), text]));
  return [...kinds.values()].slice(-countMax);
}
