import type { Clock } from '../../agent/ports.ts';
import { entityKey } from '../../model/entity.ts';
import type { MetricSample } from '../../model/observation.ts';
import { isWaiting } from '../../model/time.ts';
import { formatHttpFailure } from '../../net/fetch-text.ts';
import { type MetricMappingRule, sourceMetricNamesOfRule } from './rules.ts';
import type { PrometheusMetricsReader } from './server-reader.ts';
import type { ServiceSamples } from './service-reader.ts';
import type { PrometheusSnapshot } from './snapshot.ts';

/** The result of polling all metrics once. */
export interface PrometheusPollResult extends Pick<ServiceSamples, 'conditions' | 'edges'> {
  /** The latest sample, by series key. */
  readonly newest: ReadonlyMap<string, MetricSample>;
  /** For each metric mapping rule that returned samples, the number of Prometheus series behind them. */
  readonly rules: ReadonlyMap<MetricMappingRule, number>;
  /** Distinct error messages. */
  readonly problems: readonly string[];
}

/**
 * A query that has never returned anything, and that no SLO needs, is repeated less and less often, but at least this
 * often. Such queries are common, because most servers scrape only some of the supported exporters.
 */
const emptyBackoffMsMax = 300_000;

interface EmptyBackoff {
  readonly sinceMs: number;
  readonly retryAtMs: number;
}

/**
 * Returns a function that polls the latest samples, optionally only for some entity `kinds`.
 * - Queries run one at a time, so that the agent can do other work in between.
 * - If several mapping rules give the same series, the first rule wins.
 * - If a query fails, other rules for the same metric are skipped.
 */
export function createPrometheusSamplePoller(
  reader: PrometheusMetricsReader,
  clock: Clock,
  sloMetrics: readonly string[] = [],
): (snapshot: PrometheusSnapshot, signal: AbortSignal, kinds?: ReadonlySet<string>) => Promise<PrometheusPollResult> {
  const backoffs = new Map<MetricMappingRule, EmptyBackoff>();
  const inUse = new Set<MetricMappingRule>();
  let services: ServiceSamples = { samples: [], failures: [] };
  return async (snapshot, signal, kinds) => {
    // These samples build on those of the poll before, so a read before an action gets the last ones.
    if (kinds === undefined) services = await reader.services.current(snapshot, signal);
    const { conditions = [], edges = [] } = services;
    const newest = new Map(services.samples.map((sample) => [sampleSeriesKey(sample), sample]));
    const problems = new Set([...(reader.partialFailures?.() ?? []), ...services.failures].map(formatHttpFailure));
    // Skip the queries if the agent scrapes endpoints itself. The collector then gets new samples from
    // `reader.unreported`.
    if (reader.unreported !== undefined && kinds === undefined)
      return { newest, conditions, edges, rules: new Map(), problems: [...problems] };
    const failed = new Set<string>();
    const activeRules = new Map<MetricMappingRule, number>();
    for (const rule of snapshot.rules.filter(({ of }) => kinds?.has(of) ?? true)) {
      const what = `${rule.of} ${rule.metric}`;
      if (failed.has(what) || isWaiting(backoffs.get(rule)?.retryAtMs ?? 0, clock.nowMs(), emptyBackoffMsMax)) continue;
      const result = await reader.readCurrent(rule, snapshot.names, signal);
      if (!result.ok) {
        problems.add(formatHttpFailure(result));
        failed.add(what);
        continue;
      }
      if (result.found.length > 0) inUse.add(rule);
      if (inUse.has(rule) || sloMetrics.includes(rule.metric)) backoffs.delete(rule);
      else backoffs.set(rule, nextBackoff(clock.nowMs(), backoffs.get(rule)));
      // Samples are in time order, so the latest of each series wins.
      const latest = new Map(result.found.map((sample) => [sampleSeriesKey(sample), sample]));
      if (latest.size > 0) activeRules.set(rule, latest.size * sourceMetricNamesOfRule(rule).length);
      for (const [series, sample] of latest) if (!newest.has(series)) newest.set(series, sample);
    }
    return { newest, conditions, edges, rules: activeRules, problems: [...problems] };
  };
}

function nextBackoff(nowMs: number, { sinceMs }: Pick<EmptyBackoff, 'sinceMs'> = { sinceMs: nowMs }): EmptyBackoff {
  return { sinceMs, retryAtMs: nowMs + Math.min(emptyBackoffMsMax, nowMs - sinceMs) };
}

export function sampleSeriesKey({ entity, name, attributes = {} }: MetricSample): string {
  return `${entityKey(entity)} ${name} ${Object.values(attributes).join(' ')}`;
}
