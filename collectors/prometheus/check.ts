import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { sum } from '../../model/statistics.ts';
import type { EventSlo } from '../../model/telemetry/slo.ts';
import { listAllMetricNames } from './catalog.ts';
import { checkMetricNames } from './check-names.ts';
import { checkUserQueries } from './check-queries.ts';
import { callPrometheusApi } from './client.ts';
import { runPrometheusQueries, runPromqlInstantQuery } from './query.ts';
import { countScrapedSeries, type DirectScrapeSource } from './scrape-reader.ts';
import { queriesForMetric } from './selectors.ts';
import type { PrometheusSeries } from './series.ts';
import { type PrometheusSource, prometheusPollLookbackMs, queryPrometheusInventory } from './server-reader.ts';
import { profilesOf } from './source.ts';

const responseBytesMax = 2 ** 20;
const scrapeTimeoutMs = 5_000;
const containerMemory = 'container_memory_working_set_bytes';
const hostInfo = 'node_uname_info';

/** Checks that a Prometheus server is reachable, allows queries, and has fresh samples of the required metrics. */
export async function checkPrometheus(
  source: PrometheusSource,
  signal: AbortSignal,
  slos: readonly EventSlo[] = [],
): Promise<IntegrationCheckFinding[]> {
  const query = (expression: string, ...names: string[]) =>
    runPrometheusQueries(
      (one) => runPromqlInstantQuery(source, one, signal),
      names.flatMap((name) => queriesForMetric(name, [], expression)),
    );
  const [build, firstTry, ...results] = await Promise.all([
    callPrometheusApi(source.server, { path: 'status/buildinfo', signal, bytesMax: responseBytesMax }),
    queryPrometheusInventory(source, signal),
    query('count($)', 'up'),
    query('count by (job) ($ == 0)', 'up'),
    query('count(group by (id, instance) ($))', containerMemory, hostInfo),
    // Query the age of the newest sample. `timestamp` must wrap the selector directly, or it returns the query's time
    // instead of the sample's.
    query('time() - max(timestamp($))', containerMemory, hostInfo),
  ]);
  const failed = results.find((result) => !result.ok);
  if (failed !== undefined) return [{ result: 'FAIL', what: phrase('server'), says: failed.why, fix: failed.fix }];
  const [targets = [], downByJob = [], measured = [], ages = []] = results.map((result) =>
    result.ok ? result.found : [],
  );
  // Not every Prometheus-compatible server reports its version.
  const { version } = ((build.ok && build.data) || {}) as { readonly version?: string };
  const named = (series: readonly PrometheusSeries[], name: string) =>
    series.filter((one) => one.labels.__name__ === name);
  const countOf = (name: string) => sumOf(named(measured, name));
  const newest = [containerMemory, hostInfo].map((name) => Math.min(...valuesOf(named(ages, name))));
  // Retry a failed inventory query once. If it timed out, the retry gets a longer timeout, as it would in the running
  // agent.
  const inventory = firstTry.ok ? firstTry : await queryPrometheusInventory(source, signal);
  const findings: IntegrationCheckFinding[] = inventory.ok
    ? []
    : [{ result: 'FAIL', what: phrase('inventory'), says: inventory.why, fix: inventory.fix }];
  return [
    { result: 'ok', what: phrase('server'), says: t`version ${version ?? 'unknown'}, queries allowed`, fix: null },
    ...findings,
    targetsFinding(sumOf(targets), downByJob),
    exporterFinding(
      phrase('containers'),
      countOf(containerMemory),
      t`configure the server to scrape cAdvisor, which is built into the kubelet`,
    ),
    exporterFinding(
      phrase('hosts'),
      countOf(hostInfo),
      t`configure the server to scrape a node-exporter on every host`,
    ),
    ...ageFindings(newest.filter(Number.isFinite)),
    ...checkMetricNames(profilesOf(source), (await listAllMetricNames(source, signal)) ?? []),
    ...(await checkUserQueries(source, slos, signal)),
  ];
}

/** Checks that directly scraped endpoints are reachable and expose recognised series. */
export async function checkScrapeTargets(
  source: Pick<DirectScrapeSource, 'scrape' | 'access' | 'profiles' | 'isStopped'>,
  signal: AbortSignal,
): Promise<IntegrationCheckFinding[]> {
  const endpoints = Object.entries(source.scrape).flatMap(([job, urls]) => urls.map((url) => ({ job, url })));
  return Promise.all(
    endpoints.map(async ({ job, url }): Promise<IntegrationCheckFinding> => {
      const what = `${job} ${new URL(url).host}`;
      const result = await countScrapedSeries(
        source,
        url,
        AbortSignal.any([signal, AbortSignal.timeout(scrapeTimeoutMs)]),
      );
      if (!result.ok) return { result: result.isUnsent ? 'WARN' : 'FAIL', what, says: result.why, fix: result.fix };
      const length = result.found;
      if (length > 0) return { result: 'ok', what, says: t`${length} recognised series`, fix: null };
      const fix = t`docs/integrations/prometheus.md lists the exporters that are known`;
      return { result: 'WARN', what, says: t`no recognised series`, fix };
    }),
  );
}

const valuesOf = (series: readonly PrometheusSeries[]): number[] =>
  series.flatMap(({ points }) => points[0]?.value ?? []);
const sumOf = (series: readonly PrometheusSeries[]): number => sum(valuesOf(series));

function targetsFinding(count: number, downByJob: readonly PrometheusSeries[]): IntegrationCheckFinding {
  const what = phrase('targets');
  if (downByJob.length === 0) return { result: 'ok', what, says: t`all ${count} are up`, fix: null };
  const down = sumOf(downByJob);
  const jobs = [...new Set(downByJob.map(({ labels }) => labels.job))].join(', ');
  const fix = t`its \`/targets\` page shows why`;
  return { result: 'WARN', what, says: t`${down} of ${count} are down, in ${jobs}`, fix };
}

function exporterFinding(what: string, count: number, fix: string): IntegrationCheckFinding {
  if (count > 0) return { result: 'ok', what, says: t`${count} measured`, fix: null };
  return { result: 'WARN', what, says: t`none measured`, fix };
}

/** Checks how fresh the samples are, judging by the exporter whose newest sample is oldest. */
function ageFindings(agesS: readonly number[]): IntegrationCheckFinding[] {
  if (agesS.length === 0) return [];
  const ageS = Math.max(0, ...agesS);
  const message = t`the newest is ${Math.round(ageS)} s old`;
  if (ageS * 1_000 <= prometheusPollLookbackMs)
    return [{ result: 'ok', what: phrase('samples'), says: message, fix: null }];
  return [{ result: 'WARN', what: phrase('samples'), says: message, fix: t`set its scrape interval to 1 min or less` }];
}
