import { type LookName, lookNames } from '../../model/investigation/look.ts';
import type { Monitor } from './monitor.ts';
import { lookKey } from './recent-looks.ts';

/** What one inspection of one instance found when it last ran. */
export interface InspectionSummary {
  readonly name: LookName;
  readonly atMs: number;
  /** Redacted, with the most important first. The container wrote parts of them, so they have the trust of log text. */
  readonly lines: readonly string[];
}

const linesMax = 8;
const lineCharsMax = 300;

const shortened = (line: string): string => (line.length > lineCharsMax ? `${line.slice(0, lineCharsMax - 1)}…` : line);

/**
 * The last result of each inspection of an instance, also if it found nothing wrong. A result may be older than the
 * incident, so check `atMs`. If an inspection failed, its last line says why. Show the lines only to a reader who has
 * the scope `inspect`.
 */
export function inspectionsOf(monitor: Pick<Monitor, 'looks'>, instanceId: string): readonly InspectionSummary[] {
  return lookNames.flatMap((name) => {
    const seen = monitor.looks.latest.get(lookKey(name, instanceId));
    if (seen === undefined) return [];
    const problems = seen.problem === undefined ? [] : [seen.problem];
    const room = linesMax - problems.length;
    const found =
      seen.lines.length > room
        ? [...seen.lines.slice(0, room - 1), `${seen.lines.length - room + 1} more lines are left out`]
        : seen.lines;
    return { name, atMs: seen.observedAtMs, lines: [...found, ...problems].map(shortened) };
  });
}

/** What an accepted inspection printed when it last ran; undefined if that run failed, or if there was none. */
export function lastInspection(
  monitor: Pick<Monitor, 'commands'>,
  name: string,
): { readonly observedAtMs: number; readonly lines: readonly string[] } | undefined {
  const last = monitor.commands.get(name)?.last;
  return last?.list === 'inspections' && last.result === 'passed' ? last : undefined;
}
