import type { SeriesDeviation, SeriesSearchRequest } from '../../model/investigation/inspection.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import { callPrometheusApi } from './client.ts';
import { labelSelectorToPromqlMatchers } from './rules.ts';
import { parseQueryResult } from './series.ts';
import { seriesDeviations } from './series-deviations.ts';
import type { PrometheusSource } from './source.ts';

const periodMs = 30 * minuteMs;
const stepMs = 30 * secondMs;
/** About 2,500 series. */
const bytesMax = 4 * 2 ** 20;
/** Buckets are most of a target's series, and the others here describe the scrape or a point in time. */
const ignoredNames = '.+_(bucket|created)|up|scrape_.+|promhttp_.+|ALERTS.*';

/**
 * Compares every series of one instance with its own past, in one range query that is never split.
 * @throws if the query fails
 */
export async function searchSeries(
  { server, only }: Pick<PrometheusSource, 'server' | 'only'>,
  { instanceId, onsetAtMs, toMs }: SeriesSearchRequest,
  signal: AbortSignal,
): Promise<SeriesDeviation[]> {
  const matchers = [...matchersOf(instanceId), ...labelSelectorToPromqlMatchers(only), `__name__!~"${ignoredNames}"`];
  const parameters = {
    query: `{${matchers.join(',')}}`,
    start: String((toMs - periodMs) / secondMs),
    end: String(toMs / secondMs),
    step: String(stepMs / secondMs),
    timeout: '8s',
  };
  const response = await callPrometheusApi(server, { path: 'query_range', parameters, signal, bytesMax });
  if (!response.ok) throw new Error(response.why);
  const series = parseQueryResult(response.data);
  if (series === null) throw new Error('the response contains no series');
  return seriesDeviations(series, onsetAtMs);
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
