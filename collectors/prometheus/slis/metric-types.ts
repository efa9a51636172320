import { z } from 'zod';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { minuteMs } from '../../../model/time.ts';
import { rateLimitedPrometheusRequest } from '../query.ts';
import type { PrometheusSource } from '../source.ts';
import { isConventionalMetric } from './conventions.ts';

export type MetricType = 'counter' | 'gauge';

/** The series that a `# TYPE` line describes. OpenMetrics leaves out a counter's `_total`. */
export function typedNamesOf(family: string, type: string): [name: string, MetricType][] {
  if (type === 'gauge') return [[family, 'gauge']];
  if (type === 'histogram' || type === 'summary') return [[`${family}_count`, 'counter']];
  return type === 'counter'
    ? [...new Set([family, family.replace(/(_total)?$/, '_total')])].map((name) => [name, type])
    : [];
}

const metadataSchema = z.record(z.string(), z.array(z.object({ type: z.string().default('') })));
const bytesMax = 8 * 2 ** 20;
const keptMs = 10 * minuteMs;

const stateOf = memoizeWeak((_: PrometheusSource) => ({ types: new Map<string, MetricType>(), readAtMs: -Infinity }));

/** The types on which all of a server's targets agree. Many compatible servers have none, and names then have to do. */
export async function queryMetricTypes(
  source: PrometheusSource,
  signal: AbortSignal,
  nowMs: number,
): Promise<ReadonlyMap<string, MetricType>> {
  const state = stateOf(source);
  if (Math.abs(nowMs - state.readAtMs) < keptMs) return state.types;
  state.readAtMs = nowMs;
  const result = await rateLimitedPrometheusRequest(source, { path: 'metadata', signal, bytesMax });
  const { data } = metadataSchema.safeParse(result.ok && result.data);
  if (data === undefined) return state.types;
  const typed = Object.entries(data).flatMap(([family, entries]) => {
    const [type, other] = new Set(entries.map((entry) => entry.type));
    return type === undefined || other !== undefined ? [] : typedNamesOf(family, type);
  });
  state.types = new Map(typed.filter(([name]) => isConventionalMetric(name)));
  return state.types;
}
