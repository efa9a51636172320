import { type Sli, sumWork } from '../../../model/telemetry/sli.ts';
import { secondMs } from '../../../model/time.ts';
import { resultsOfSli } from '../../monitor/command-results.ts';
import type { WorkPeriod } from '../../monitor/slis/work-history.ts';
import type { ServiceScope } from '../services/readings.ts';

/** One run may fail, or pass, by chance. */
const runsMin = 2;
/** A slow engine delays the start of a run. */
const lateMs = 20 * secondMs;

/**
 * The state of a command probe, by its last runs in a row. One that is suspect, or that has not run lately, is unknown.
 * @param steps its runs, oldest first
 */
export function readProbeRuns({ monitor, nowMs }: ServiceScope, sli: Sli, steps: readonly WorkPeriod[]) {
  const { last, suspicion } = resultsOfSli(monitor, sli) ?? {};
  const gapMsMax = (last?.probe?.nextWithinMs ?? 0) + lateMs;
  const newest = steps.at(-1);
  const none = { state: 'unknown', counts: sumWork([]), sinceMs: newest?.toMs ?? nowMs } as const;
  if (suspicion || (newest && nowMs - newest.toMs > gapMsMax)) return { ...none, reason: 'unmeasured' } as const;
  if (newest === undefined) return { ...none, reason: 'too-little' } as const;
  const hasFailed = newest.bad > 0;
  const before = steps.findLastIndex(
    ({ bad, toMs }, index) => bad > 0 !== hasFailed || (steps[index + 1]?.toMs ?? toMs) - toMs > gapMsMax,
  );
  const row = steps.slice(before + 1);
  const found = { counts: sumWork(row), sinceMs: row[0]?.fromMs ?? newest.fromMs };
  if (found.counts.bad >= runsMin) return { ...found, state: 'bad', reason: 'failing' } as const;
  return !hasFailed && found.counts.good >= runsMin
    ? ({ ...found, state: 'good', reason: null } as const)
    : ({ ...found, state: 'unknown', reason: 'too-little' } as const);
}
