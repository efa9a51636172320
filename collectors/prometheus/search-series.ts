import type { SeriesDeviation, SeriesSearchRequest } from '../../model/investigation/inspection.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import { callPrometheusApi } from './client.ts';
import { labelSelectorToPromqlMatchers } from './rules.ts';
import { joinSeries, type PrometheusSeries, parseQueryResult } from './series.ts';
import { seriesDeviations } from './series-deviations.ts';
import type { PrometheusSource } from './source.ts';

/** Three scrapes at an interval of one minute, which make two rates. */
const recentMs = 3 * minuteMs;
/** If the baseline ended longer ago than this, the time in between is not read. */
const gapMsMax = 6 * minuteMs;
/** About 4,000 series. */
const bytesMax = 8 * 2 ** 20;
const ignoredNames = [
  // Buckets are most of a target's series, and the others here describe the scrape or a point in time.
  '.+_(bucket|created)|up|scrape_.+|promhttp_.+|ALERTS.*',
  // The runtimes' own series move with everything, and would crowd out the program's. Open files are kept.
  '(go|python|nodejs|jvm|dotnet|ruby|erlang_vm|prometheus|net_conntrack)_.+',
  'process_(cpu|resident|virtual|heap|start|network|runtime|uptime).*',
].join('|');

/**
 * Compares every series of an instance or a workload with its own past. Its queries are never split.
 * @throws if a query fails
 */
export async function searchSeries(
  { server, only }: Pick<PrometheusSource, 'server' | 'only'>,
  request: SeriesSearchRequest,
  signal: AbortSignal,
): Promise<SeriesDeviation[]> {
  const { before, toMs } = request;
  const own = workloadMatchersOf(request) ?? matchersOf(request.instanceId);
  const matchers = [...own, ...labelSelectorToPromqlMatchers(only), `__name__!~"${ignoredNames}"`];
  const periods =
    toMs - before.toMs > gapMsMax ? [before, { fromMs: toMs - recentMs, toMs }] : [{ fromMs: before.fromMs, toMs }];
  const parts: PrometheusSeries[][] = [];
  for (const period of periods) {
    // A range selector returns the samples as they were scraped, whatever the interval is.
    const query = `{${matchers.join(',')}}[${Math.ceil((period.toMs - period.fromMs) / secondMs)}s]`;
    const parameters = { query, time: String(period.toMs / secondMs), timeout: '8s' };
    const response = await callPrometheusApi(server, { path: 'query', parameters, signal, bytesMax });
    if (!response.ok) throw new Error(response.why);
    const series = parseQueryResult(response.data);
    if (series === null) throw new Error('the response contains no series');
    parts.push(series);
  }
  return seriesDeviations(joinSeries(parts.flat()), before.toMs, toMs);
}

/** What Kubernetes appends to the name of a workload for a pod: a number, or random letters without vowels. */
const podSuffix = '([0-9]+|([b-df-hj-np-tv-xz2-9]{5,10}-)?[b-df-hj-np-tv-xz2-9]{5})';

/** Selects the present and the earlier replicas of a workload; null if its id does not say how. */
function workloadMatchersOf({ instanceId, workloadId }: SeriesSearchRequest): string[] | null {
  if (workloadId === undefined || workloadId === instanceId) return null;
  if (/:\d+$|:\/\//.test(instanceId)) return labelSelectorToPromqlMatchers({ job: workloadId });
  const [, namespace, name] = /^([\w-]+)\/([\w-]+)$/.exec(workloadId) ?? [];
  if (!new RegExp(`^${namespace}/${name}-${podSuffix}$`).test(instanceId)) return null;
  return [`namespace="${namespace}"`, `pod=~"${name}-${podSuffix}"`, `exported_namespace=~"|${namespace}"`];
}

/** The inverse of the ids in `series-entities.ts`: `[JOB/]HOST:PORT`, `NAMESPACE/POD`, or a container's name. */
function matchersOf(id: string): string[] {
  const [, job, instance] = /^(?:(.+)\/)?([^/]+:\d+)$/.exec(id) ?? [];
  if (id.includes('://')) return labelSelectorToPromqlMatchers({ instance: id });
  if (instance !== undefined) return labelSelectorToPromqlMatchers({ instance, ...(job && { job }) });
  const [, namespace, pod] = /^([\w-]+)\/(.+)$/.exec(id) ?? [];
  if (namespace === undefined || pod === undefined) return labelSelectorToPromqlMatchers({ name: id });
  // An exporter's pod may describe another team's namespace.
  return [...labelSelectorToPromqlMatchers({ namespace, pod }), `exported_namespace=~"|${namespace}"`];
}
