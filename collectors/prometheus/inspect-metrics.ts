import { z } from 'zod';
import type { Inspection, MetricRequest } from '../../model/investigation/inspection.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import { secondMs } from '../../model/time.ts';
import { callPrometheusApi } from './client.ts';
import { confinePromql } from './confine-query.ts';
import { labelSelectorToPromqlMatchers } from './rules.ts';
import { type PrometheusSeries, parseQueryResult } from './series.ts';
import type { PrometheusSource } from './source.ts';

const bytesMax = 2 * 2 ** 20;
const steps = 60;
const shownPointsMax = 12;

/**
 * Lists metric names, or evaluates a query over a period, within `only` and the caller's namespaces.
 * @throws if the query is refused or fails
 */
export async function inspectMetrics(
  { server, only }: Pick<PrometheusSource, 'server' | 'only'>,
  { query, namespaces, fromMs, toMs }: MetricRequest,
  signal: AbortSignal,
): Promise<Inspection> {
  const matchers = [...labelSelectorToPromqlMatchers(only), ...namespaceMatchers(namespaces)];
  const gaps = namespaces === null ? [] : [`series outside the namespaces ${namespaces.slice(0, 10).join(', ')}`];
  const get = async (path: string, given: Record<string, string>) => {
    const parameters = { ...given, start: String(fromMs / secondMs), end: String(toMs / secondMs) };
    const response = await callPrometheusApi(server, { path, parameters, signal, bytesMax });
    if (response.ok) return response.data;
    throw new Error(response.isTooLong ? `${response.why}; select fewer series, or aggregate them` : response.why);
  };
  if (query === null) {
    const names = await get(
      'label/__name__/values',
      matchers.length === 0 ? {} : { 'match[]': `{__name__!="",${matchers}}` },
    );
    return { found: z.array(z.string()).parse(names ?? []), gaps };
  }
  const confined = confinePromql(query, matchers);
  if ('refused' in confined) throw new Error(confined.refused);
  const step = String((toMs - fromMs) / steps / secondMs);
  const series = parseQueryResult(await get('query_range', { ...confined, step, timeout: '8s' }));
  if (series === null) throw new Error('the response contains no series');
  const latest = ({ points }: PrometheusSeries) => points.at(-1)?.value ?? 0;
  return { found: series.toSorted((a, b) => latest(b) - latest(a)).map(seriesLine), gaps };
}

/** An exporter in one namespace may describe the objects of another, which `exported_namespace` then names. */
function namespaceMatchers(namespaces: MetricRequest['namespaces']): string[] {
  if (namespaces === null) return [];
  const names = namespaces.filter((name) => /^[\w-]+$/.test(name)).join('|');
  return ['namespace!=""', `namespace=~"${names}"`, `exported_namespace=~"|${names}"`];
}

/** The values come first, because long labels are cut. */
function seriesLine({ labels: { __name__: name = '', ...labels }, points }: PrometheusSeries): string {
  const series = `${name}{${labelSelectorToPromqlMatchers(labels).join(', ')}}`;
  const [first, last] = [points[0], points.at(-1)];
  if (first === undefined || last === undefined) return `no finite value: ${series}`;
  const values = points.map(({ value }) =>
    Math.abs(value) >= 1_000 ? Math.round(value) : Number(value.toPrecision(4)),
  );
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const stride = Math.ceil(values.length / shownPointsMax);
  const shown = values.filter((_, index) => index % stride === 0 || index === values.length - 1);
  const course = low === high ? `constant ${low}` : `${shown.join(' ')} (min ${low}, max ${high})`;
  return `${formatTimeOfDay(first.atMs)} to ${formatTimeOfDay(last.atMs)} ${course}: ${series}`;
}
