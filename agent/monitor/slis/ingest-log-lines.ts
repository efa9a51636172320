import type { Instance } from '../../../model/inventory.ts';
import { sum } from '../../../model/statistics.ts';
import type { WorkMeasure } from '../../../model/telemetry/sli.ts';
import { logReadUntil, readUntil } from '../activity/log-coverage.ts';
import { periodAt, resolutions } from '../activity/meter.ts';
import type { WorkloadActivity } from '../activity/workload-activity.ts';
import { indexInventory } from '../inventory-index.ts';
import type { Monitor } from '../monitor.ts';
import { ingestWork } from './ingest-work.ts';
import { workloadIdNamed } from './listed-slis.ts';

const { widthMs, length: periodsKept } = resolutions.fine;
/** A period of which less was read would be scaled up too far. */
const watchedShareMin = 0.1;

/** Error lines are not counted as failures, because one failed job may write any number of them. */
export const logLineMeasure = (name: string): WorkMeasure => ({ name, source: 'log', unit: 'jobs' });

/** Whether the template of a line has these words, in this order and with none between them. */
export const hasWords = (templateKey: string, words: string): boolean =>
  ` ${templateKey.toLowerCase()} `.includes(` ${words.toLowerCase()} `);

/** The matching lines of all replicas in one period; null if too little of it was read. */
function linesIn({ templates, loggedMs }: WorkloadActivity, words: string, period: number): number | null {
  const share = Math.min(1, loggedMs.fine.at(period) / widthMs);
  const counts = [...templates].map(([key, { amount }]) => (hasWords(key, words) ? amount.fine.at(period) : 0));
  return share < watchedShareMin ? null : Math.round(sum(counts) / share);
}

/**
 * The period up to which no more lines will be read. The last turn of a replaced replica never comes, and leaving out what
 * its peers logged meanwhile would date a stall to before the deploy that caused it.
 */
function settledUntil(activity: WorkloadActivity, replicas: readonly Instance[], nowMs: number): number {
  const startsMs = replicas.filter(({ state }) => state === 'running').map(({ startedAtMs }) => startedAtMs ?? 0);
  const partlyRead = readUntil(activity.loggedMs, nowMs, watchedShareMin) ?? 0;
  const ofReplaced = Math.min(partlyRead, periodAt(Math.min(nowMs, ...startsMs)));
  return Math.max(ofReplaced, logReadUntil(activity, replicas, nowMs) ?? 0);
}

/** Adds the periods that have been read to the SLIs that count a log line. An SLI begins with its first line. */
export function ingestLogLines(monitor: Monitor, nowMs: number): void {
  const { inventory, countedLogPeriods, sliSettings } = monitor;
  for (const sli of sliSettings.trustedLogs ?? []) {
    if (sli.words === null || inventory === null) continue;
    const id = workloadIdNamed(monitor, sli.workload);
    const activity = monitor.activity.of(id);
    if (activity === undefined) continue;
    const end = settledUntil(activity, indexInventory(inventory).instancesOfWorkload.get(id) ?? [], nowMs);
    const counted = countedLogPeriods.get(sli) ?? 0;
    if (end <= counted) continue;
    for (let period = Math.max(counted, end - periodsKept); period < end; period += 1) {
      const good = linesIn(activity, sli.words, period);
      if (good === null) continue;
      const span = { fromMs: period * widthMs, observedAtMs: (period + 1) * widthMs };
      const about = { kind: 'work', source: 'log', entity: { kind: 'workload', id } } as const;
      ingestWork(monitor, { ...about, ...span, measure: logLineMeasure(sli.name), good, bad: 0 }, 'engine', good > 0);
    }
    countedLogPeriods.set(sli, end);
  }
}
