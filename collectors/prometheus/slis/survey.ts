import { sum } from '../../../model/statistics.ts';
import type { SurveyedSli } from '../../../model/telemetry/metric-survey.ts';
import { sumWork } from '../../../model/telemetry/sli.ts';
import { minuteMs } from '../../../model/time.ts';
import { createDirectScrapeReader, type DirectScrapeSource } from '../scrape-reader.ts';
import type { SliReport } from './rule-reader.ts';
import { countsOf } from './target-counts.ts';

const presentMs = 2 * minuteMs;

/** The present value of each SLI that has ever counted anything. After a single scrape, that is all work since the process began. */
export function surveyedSlisOf(reports: readonly SliReport[], atMs: number): SurveyedSli[] {
  const counting = reports.filter(({ series }) => series.some(({ points }) => points.some(({ value }) => value > 0)));
  const distinct = new Map(counting.map((own) => [`${own.workloadId} ${own.measure.name} ${own.reporter}`, own]));
  return [...distinct.values()].map(({ workloadId: workload, instanceId: instance, measure, periods, series }) => {
    const recent = periods.filter(({ toMs }) => toMs > atMs - presentMs);
    const counted =
      periods.length > 0
        ? { ...sumWork(recent), overMs: sum(recent.map(({ fromMs, toMs }) => toMs - fromMs)) }
        : { ...countsOf(series.map((own) => ({ ...own, count: own.points.at(-1)?.value ?? 0 }))), overMs: null };
    return { workload, instance, measure, ...counted };
  });
}

/** Scrapes endpoints once. Those that do not answer have no SLIs. */
export async function surveyScrapedSlis(source: DirectScrapeSource, signal: AbortSignal): Promise<SurveyedSli[]> {
  const reader = createDirectScrapeReader(source);
  const inventory = await reader.readInventory(signal);
  if (!inventory.ok || inventory.found === null) return [];
  return surveyedSlisOf(await reader.services.work(inventory.found, signal, []), source.clock.nowMs());
}
