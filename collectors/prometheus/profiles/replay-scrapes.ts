import type { Profile } from '../../../config/profile.ts';
import { scrapedResources } from '../resources/scraped-resources.ts';
import { scrapedProfileSeries } from '../scrape/profile-series.ts';
import { ScrapeParser } from '../scrape/scrape-parser.ts';
import { buildPrometheusSnapshot } from '../snapshot.ts';
import { ProfileSampler } from './sampler.ts';

/** Replays one target's scrapes. Returns each metric's last value, a counter's rate, and 1 for a condition that holds. */
export async function replayScrapes(
  profiles: readonly Profile[],
  scrapes: readonly string[],
  everyMs: number,
): Promise<Record<string, number>> {
  const labels = { job: 'recorded', instance: 'recorded' };
  const reader = new ScrapeParser({ wanted: () => true, targetLabels: labels, budget: { leftBytes: 2 ** 28 } });
  const seriesAt = scrapedProfileSeries([{ labels, reader, failure: null }]);
  const snapshot = buildPrometheusSnapshot(new Map([['up', seriesAt(0).scrapes]]));
  // A draft is replayed as it will work once it is confirmed.
  const sampler = new ProfileSampler({ profiles: profiles.map(({ draft: _, ...profile }) => profile) });
  let values: Record<string, number> = {};
  for (const [index, text] of scrapes.entries()) {
    reader.begin();
    reader.write(Buffer.from(`${text}\n`));
    reader.commit(index * everyMs, 1);
    const { samples, work, conditions } = await sampler.sample(seriesAt(index * everyMs), snapshot);
    const rateOf = (metric: string) =>
      work.reduce((total, { name, value }) => total + (name === metric ? value : 0), 0);
    values = Object.fromEntries(conditions.map(({ type }) => [type, 1]));
    for (const { name, entity, type, value, attributes: { quantile = '0.95' } = {} } of samples)
      if (quantile === '0.95' && (entity.kind === 'workload' || !(name in values)))
        values[name] = type === 'counter' ? rateOf(name) : value;
    for (const { type, part, role, used, limit } of scrapedResources(profiles, [reader], snapshot, 0)) {
      const name = `${role === 'ceiling' ? 'ceiling' : 'resource'}.${type.name}${part === null ? '' : `{${part}}`}`;
      values[name] = used;
      if (limit !== null) values[`${name}.limit`] = limit;
    }
  }
  return values;
}
