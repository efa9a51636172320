import { ProfileSampler } from '../../../collectors/prometheus/profiles/sampler.ts';
import { scrapedProfileSeries } from '../../../collectors/prometheus/scrape/profile-series.ts';
import { ScrapeParser } from '../../../collectors/prometheus/scrape/scrape-parser.ts';
import { wantedBy } from '../../../collectors/prometheus/scrape-reader.ts';
import { scrapedCounters } from '../../../collectors/prometheus/slis/counter-source.ts';
import { MetricSlis } from '../../../collectors/prometheus/slis/metric-slis.ts';
import type { SliReport } from '../../../collectors/prometheus/slis/rule-reader.ts';
import { buildPrometheusSnapshot } from '../../../collectors/prometheus/snapshot.ts';
import type { MetricSli } from '../../../model/telemetry/metric-sli.ts';

/** Reads one response after the other for each workload, 15 s apart and without a network. Returns the last reports. */
export async function scrapeSlis(
  responses: Readonly<Record<string, readonly string[]>>,
  metricSlis: readonly MetricSli[] = [],
): Promise<SliReport[]> {
  const wanted = wantedBy({});
  const targets = Object.entries(responses).map(([job, texts], index) => {
    const labels = { job, instance: `10.0.0.${index}:9100` };
    const reader = new ScrapeParser({ wanted, targetLabels: labels, budget: { leftBytes: 2 ** 28 } });
    return { labels, reader, texts, failure: null };
  });
  const seriesAt = scrapedProfileSeries(targets);
  const [sampler, slis] = [new ProfileSampler({}), new MetricSlis({ metricSlis })];
  let reports: SliReport[] = [];
  for (const round of targets[0]?.texts.keys() ?? []) {
    const atMs = 1e12 + 15_000 * round;
    for (const { reader, texts } of targets) {
      reader.begin();
      reader.write(Buffer.from(`${texts[round]}\n`));
      reader.commit(atMs, 1);
    }
    const series = seriesAt(atMs);
    const poll = sampler.pollOf(series, buildPrometheusSnapshot(new Map([['up', series.scrapes]])));
    reports = await slis.read(poll, series.scrapes, scrapedCounters(targets));
  }
  return reports;
}
