import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import type { MetricSample } from '../../model/observation.ts';
import type { HttpFailure } from '../../net/fetch-text.ts';
import { createThrottlingReader } from './cpu-throttling.ts';
import { prometheusSample } from './metric-sample.ts';
import { QueriedProfileSeries } from './profiles/queried-series.ts';
import { ProfileSampler } from './profiles/sampler.ts';
import { isSameServiceName } from './queues/declared-queue.ts';
import { QueueSampler } from './queues/queue-sampler.ts';
import { type QueryRange, querySingleSeries } from './single-series.ts';
import { queriedCounters } from './slis/counter-source.ts';
import { MetricSlis } from './slis/metric-slis.ts';
import type { SliReport } from './slis/rule-reader.ts';
import type { PrometheusSnapshot } from './snapshot.ts';
import { coarseStepMsOf, type PrometheusSource } from './source.ts';
import { WatchedCounters } from './watched-counters.ts';

export interface ServiceSamples {
  readonly samples: readonly MetricSample[];
  readonly conditions?: readonly Condition[];
  readonly edges?: readonly TopologyEdge[];
  readonly failures: readonly HttpFailure[];
}

/** Reads what SLOs rest on: profiles, declared queues and custom series. An empty result never delays the next query. */
export interface ServiceReader {
  current(snapshot: PrometheusSnapshot, signal: AbortSignal): Promise<ServiceSamples>;
  /**
   * Counts the work since the last call.
   * @param failures receives the queries that fail
   */
  work(snapshot: PrometheusSnapshot, signal: AbortSignal, failures: HttpFailure[]): Promise<SliReport[]>;
  /** What the budgets for counters leave out. */
  notes?(): string[];
  /** Reads the past of declared queues. Their current samples continue it, and so begin when it has ended. */
  history?(ranges: readonly QueryRange[], signal: AbortSignal): Promise<ServiceSamples>;
}

export function createServiceReader(source: PrometheusSource): ServiceReader {
  const { queues = [], series: custom = [] } = source;
  const profileSeries = new QueriedProfileSeries(source);
  const profiles = new ProfileSampler(source);
  // Their baseline is the last minutes, which a coarse replay passes over.
  const counters =
    source.watchCounters && coarseStepMsOf(source) === undefined ? new WatchedCounters(source) : undefined;
  const slis = new MetricSlis(source);
  const readThrottling = createThrottlingReader(source);
  let samplers: readonly QueueSampler[] = [];
  /** A custom series replaces what the agent would derive. */
  const isDerived = ({ name, entity }: MetricSample) =>
    !custom.some(
      ({ name: own, of: { kind, id } }) =>
        own === name &&
        kind === entity.kind &&
        (kind === 'workload' ? isSameServiceName(id, entity.id) : id === entity.id),
    );
  return {
    async current(snapshot, signal) {
      const failures: HttpFailure[] = [];
      const samples: MetricSample[] = [];
      for (const { name, of, query } of custom) {
        const result = await querySingleSeries(source, { what: name, query }, signal);
        if (result.ok) samples.push(...result.found.map(({ atMs, value }) => prometheusSample(name, of, atMs, value)));
        else failures.push(result);
      }
      const series = profileSeries.poll(snapshot.scrapes, signal, failures);
      const profiled = await profiles.sample(series, snapshot);
      const counted = await counters?.sample(profiles.pollOf(series, snapshot), profiled.samples, signal, failures);
      const derived = [...profiled.samples, ...(counted ?? []), ...(await readThrottling(snapshot, signal, failures))];
      for (const queue of samplers) derived.push(...(await queue.current({ signal, failures }, profiled.work)));
      return {
        samples: [...samples, ...derived.filter(isDerived)],
        conditions: profiled.conditions,
        edges: profiled.edges,
        failures: [...failures, ...profiled.failures],
      };
    },
    work(snapshot, signal, failures) {
      const poll = profiles.pollOf(profileSeries.poll(snapshot.scrapes, signal, failures), snapshot);
      return slis.read(poll, snapshot.scrapes, queriedCounters(source, signal, failures));
    },
    notes: () => counters?.notes ?? [],
    async history(ranges, signal) {
      samplers = [];
      const fresh = queues.map((queue) => new QueueSampler(source, queue));
      const failures: HttpFailure[] = [];
      const parts: MetricSample[][] = [];
      for (const queue of fresh)
        for (const range of ranges) parts.push(await queue.history({ signal, failures }, range));
      samplers = fresh;
      return { samples: parts.flat().filter(isDerived), failures };
    },
  };
}
