import { indexInventory } from '../../agent/monitor/inventory-index.ts';
import { hasWords, logLineMeasure } from '../../agent/monitor/slis/ingest-log-lines.ts';
import { lineKindOf, lineTemplateOf } from '../../model/logs/output-lines.ts';
import { sum } from '../../model/statistics.ts';
import type { SurveyedSli } from '../../model/telemetry/metric-survey.ts';
import { resultOfValue } from '../../model/telemetry/results.ts';
import { minuteMs } from '../../model/time.ts';
import { type JoinedScans, serviceIdOf } from './join-scans.ts';

/** What a scan shows as the present. */
export const presentMs = 2 * minuteMs;
/** A line is steady if it came this often, and over this long. The lines of a start come at once. */
const steady = { linesMin: 6, overMsMin: 8_000 };

interface WorkLine {
  /** The words of its template. */
  readonly words: string;
  readonly count: number;
  readonly overMs: number;
}

/** The templates of a workload's recent lines that may show work, the most frequent first. */
function workLinesOf({ monitor, logs, nowMs }: JoinedScans, workloadId: string): WorkLine[] {
  const instances = monitor.inventory && indexInventory(monitor.inventory).instances;
  const recent = logs.filter(
    ({ entity, observedAtMs }) =>
      instances?.get(entity.id)?.workloadId === workloadId && observedAtMs >= nowMs - presentMs,
  );
  return [...Map.groupBy(recent, ({ text }) => lineTemplateOf(text).key)]
    .filter(([words, [first]]) => words !== '' && first && isWorkText(first.text))
    .map(([words, lines]) => {
      const times = lines.map(({ observedAtMs }) => observedAtMs).sort((a, b) => a - b);
      return { words, count: lines.length, overMs: (times.at(-1) ?? 0) - (times[0] ?? 0) };
    })
    .sort((a, b) => b.count - a.count);
}

const isWorkText = (text: string): boolean =>
  lineTemplateOf(text).kind === undefined && ['progress', 'handover'].includes(lineKindOf(text));

/**
 * The words of the steady line that best shows a workload's finished jobs; undefined if it has none. A line that names a
 * success is best. One that names a start or a failure goes on while jobs fail, and is never chosen.
 */
export function finishedJobWordsOf(joined: JoinedScans, workloadId: string): string | undefined {
  const resultsOf = ({ words }: WorkLine) => words.split(' ').map((word) => resultOfValue(word, 'unknown'));
  const lines = workLinesOf(joined, workloadId).filter(
    ({ count, overMs }) => count >= steady.linesMin && overMs >= steady.overMsMin,
  );
  const succeeds = (line: WorkLine) => resultsOf(line).includes('good') && !resultsOf(line).includes('bad');
  const namesNoResult = (line: WorkLine) => resultsOf(line).every((result) => result === 'unknown');
  const neutral = lines.filter(namesNoResult);
  // Of several lines that name no result, any may be the first of a job and not its last.
  return (lines.find(succeeds) ?? (neutral.length === 1 ? neutral[0] : undefined))?.words;
}

/** The present counts of the SLIs that count a log line. */
export const countLogLines = (joined: JoinedScans): SurveyedSli[] =>
  (joined.monitor.sliSettings.trustedLogs ?? []).flatMap(({ workload, name, words }) => {
    if (words === null) return [];
    const lines = workLinesOf(joined, serviceIdOf(joined, workload)).filter((line) => hasWords(line.words, words));
    const good = sum(lines.map(({ count }) => count));
    return good === 0
      ? []
      : { workload, instance: null, measure: logLineMeasure(name), good, bad: 0, overMs: presentMs };
  });
