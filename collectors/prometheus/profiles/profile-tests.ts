import { dirname, resolve } from 'node:path';
import type { IntegrationCheckFinding } from '../../../agent/integration.ts';
import { readTextOrProblem } from '../../../config/files/read-text.ts';
import type { Profile } from '../../../config/profile.ts';
import { builtInProfiles, loadProfiles } from '../../../config/profile-files.ts';
import { phrase, t } from '../../../model/messages/language.ts';
import { scrapedResources } from '../resources/scraped-resources.ts';
import { scrapedProfileSeries } from '../scrape/profile-series.ts';
import { ScrapeParser } from '../scrape/scrape-parser.ts';
import { buildPrometheusSnapshot } from '../snapshot.ts';
import { ProfileSampler } from './sampler.ts';

const toleranceRatio = 0.01;

/** Replays the scrapes of one target. Returns each metric's value after the last one; for a counter, its rate. */
export async function replayScrapes(
  profiles: readonly Profile[],
  scrapes: readonly string[],
  everyMs: number,
): Promise<Record<string, number>> {
  const labels = { job: 'recorded', instance: 'recorded' };
  const reader = new ScrapeParser({ wanted: () => true, targetLabels: labels, budget: { leftBytes: 2 ** 28 } });
  const seriesAt = scrapedProfileSeries([{ labels, reader, failure: null }]);
  const snapshot = buildPrometheusSnapshot(new Map([['up', seriesAt(0).scrapes]]));
  const sampler = new ProfileSampler(profiles);
  let values: Record<string, number> = {};
  for (const [index, text] of scrapes.entries()) {
    reader.begin();
    reader.write(Buffer.from(`${text}\n`));
    reader.commit(index * everyMs, 1);
    const { samples, work } = await sampler.sample(seriesAt(index * everyMs), snapshot);
    const rateOf = (metric: string) =>
      work.reduce((total, { name, value }) => total + (name === metric ? value : 0), 0);
    values = {};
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

/** Runs a profile's tests among all profiles, and returns a message for each expectation that fails. */
export async function failedProfileTests({ file, tests }: Profile, profiles: readonly Profile[]): Promise<string[]> {
  const failed: string[] = [];
  for (const { name, scrapes, every, expect } of tests) {
    const files = scrapes.map((path) => readTextOrProblem(resolve(dirname(file), path)));
    const unreadable = files.flatMap((read) => (read.ok ? [] : read.problems));
    failed.push(...unreadable.map(({ where, message }) => `${name}: ${where}: ${message}`));
    if (unreadable.length > 0) continue;
    const texts = files.flatMap((read) => (read.ok ? read.text : []));
    const values = await replayScrapes(profiles, texts, every);
    for (const [metric, wanted] of Object.entries(expect)) {
      const found = values[metric] ?? null;
      const isClose =
        found === null || wanted === null ? found === wanted : Math.abs(found - wanted) <= toleranceRatio * wanted;
      if (!isClose) failed.push(t`${name}: ${metric} is ${found ?? t`none`}, expected ${wanted ?? t`none`}`);
    }
  }
  return failed;
}

/** Loads the user's profiles and runs their tests. If one is invalid, only the built-in profiles are returned. */
export async function checkProfiles(
  folders: readonly string[] | undefined,
): Promise<{ profiles: readonly Profile[]; findings: IntegrationCheckFinding[] }> {
  const loaded = loadProfiles(folders);
  const profiles = loaded.ok ? loaded.profiles : builtInProfiles();
  const what = phrase('profiles');
  const findings: IntegrationCheckFinding[] = [];
  for (const { where, message, hint } of loaded.ok ? [] : loaded.problems)
    findings.push({ result: 'FAIL', what, says: `${where}: ${message}`, fix: hint });
  for (const profile of profiles.filter((candidate) => !builtInProfiles().includes(candidate))) {
    const failed = await failedProfileTests(profile, profiles);
    findings.push(
      failed.length === 0
        ? { result: 'ok', what, says: t`${profile.name} is valid; tests passed: ${profile.tests.length}`, fix: null }
        : {
            result: 'FAIL',
            what,
            says: `${profile.file}: ${failed.join('; ')}`,
            fix: t`correct the mapping or its test`,
          },
    );
  }
  return { profiles, findings };
}
