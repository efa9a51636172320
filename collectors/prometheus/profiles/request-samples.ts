import { matchesAnyLabel, type ProfileRequests } from '../../../config/profile.ts';
import type { MetricSample } from '../../../model/observation.ts';
import { sum } from '../../../model/statistics.ts';
import { prometheusSample } from '../metric-sample.ts';
import { type Durations, durationsOf, latencyQuantiles, meanDurationMs } from './latencies.ts';
import { type OwnedRows, type ProfilePoll, rowsByOwner, type SeriesOwner } from './poll.ts';
import { hasValue, type SeriesRead, type SeriesRow, selected, totalOf } from './series-reads.ts';

/** With fewer requests in the window, latencies are too noisy. */
export const requestsMin = 20;
/** Limits the queries on a server where every program has its own metric prefix. */
export const requestMetricsMax = 60;

interface RequestMetric {
  /** A counter, the `_count` of a classic histogram, or a native histogram. */
  readonly metric: string;
  readonly requests: ProfileRequests;
}

/** The requests of one process in one protocol. */
export type CountedRequests = RequestMetric & OwnedRows;

/** The source's metrics that count or time requests, best first. */
export function requestMetricsOf({ profiles, reads }: ProfilePoll, key: 'counters' | 'durations'): RequestMetric[] {
  return profiles.flatMap((profile) => {
    const { requests } = profile;
    if (requests === undefined) return [];
    const own = reads.filter((read) => read.profile === profile);
    return metricsMatching(own, requests, key).map((metric) => ({ metric, requests }));
  });
}

/** The counters, the `_count` of classic histograms, and the native histograms that a profile names, best first. */
export function metricsMatching(
  reads: readonly SeriesRead[],
  patterns: Pick<ProfileRequests, 'counters' | 'durations'>,
  key: 'counters' | 'durations',
): string[] {
  const found = patterns[key].flatMap((pattern) =>
    reads.flatMap(({ metric, type }) => {
      const counter = type === 'native' ? `${metric}_count` : metric;
      const name = key === 'counters' ? counter : /^(.+)_count$/.exec(counter)?.[1];
      return name !== undefined && pattern.test(name) ? metric : [];
    }),
  );
  return [...new Set(found)];
}

const hasStatus = ({ requests, rows }: CountedRequests) =>
  requests.failed.some(({ labels }) => rows.some((row) => labels.some((label) => label in row.labels)));

/** Picks one metric for each process and protocol, since most programs count a request in several. */
export async function chooseRequests(poll: ProfilePoll, key: 'counters' | 'durations'): Promise<CountedRequests[]> {
  const chosen = new Map<string, CountedRequests>();
  for (const { metric, requests } of requestMetricsOf(poll, key).slice(0, requestMetricsMax)) {
    for (const { owner, rows } of rowsByOwner(poll, selected(await poll.rows(metric), requests)).values()) {
      const repeats = [...Map.groupBy(rows, (row) => repeatOf(requests, row)).values()];
      const [busiest = []] = repeats.sort((a, b) => totalOf(b) - totalOf(a));
      const candidate = { metric, requests, owner, rows: busiest };
      const slot = `${owner.key} ${requests.protocol}`;
      const known = chosen.get(slot);
      if (known === undefined || (key === 'counters' && !hasStatus(known) && hasStatus(candidate)))
        chosen.set(slot, candidate);
    }
  }
  return [...chosen.values()];
}

const repeatOf = ({ repeatedBy = '' }: ProfileRequests, row: SeriesRow | undefined) => row?.labels[repeatedBy];

/** The request rate and the error ratio of one workload. */
export function callSamples(id: string, counted: readonly CountedRequests[], atMs: number): MetricSample[] {
  const sample = (name: string, value: number) => prometheusSample(name, { kind: 'workload', id }, atMs, value);
  const all = counted.flatMap(({ rows }) => rows);
  if (all.length > 0 && !all.some(hasValue)) return [];
  const judged = counted.filter(hasStatus);
  const total = totalOf(judged.flatMap(({ rows }) => rows));
  const failed = judged.flatMap(({ rows, requests }) =>
    rows.filter((row) => matchesAnyLabel(requests.failed, row.labels)),
  );
  return [sample('call.rate', totalOf(all)), ...(total > 0 ? [sample('call.failures', totalOf(failed) / total)] : [])];
}

type OwnedDurations = Durations & { readonly owner: SeriesOwner };

const isEnough = (all: readonly Durations[]) => sum(all.map(({ count }) => count)) >= requestsMin;

/** Latency quantiles and the mean of each workload, and the mean of each instance. */
export async function latencySamples(poll: ProfilePoll): Promise<MetricSample[]> {
  const chosen = await chooseRequests(poll, 'durations');
  const recent = await readDurations(poll, chosen, false);
  const sparse = new Set(recent.flatMap((own) => (isEnough([own]) ? [] : own.owner.workloadId)));
  const ofSparse = chosen.filter(({ owner }) => sparse.has(owner.workloadId));
  const longer = await readDurations(poll, ofSparse, true);
  return (['instance', 'workload'] as const).flatMap((kind) => {
    const measured = (all: readonly OwnedDurations[]) =>
      [...Map.groupBy(all, ({ owner }) => owner[`${kind}Id`])].filter(([, own]) => isEnough(own));
    return [...new Map([...measured(longer), ...measured(recent)])].flatMap(([id, own]) => {
      if (id === null) return [];
      const sample = (name: string, value: number) => prometheusSample(name, { kind, id }, poll.atMs, value);
      const mean = sample(kind === 'instance' ? 'work.duration' : 'call.duration', meanDurationMs(own));
      const quantiles = kind === 'instance' ? [] : latencyQuantiles(own);
      return [
        ...(mean.value > 0 ? [mean] : []),
        ...quantiles.map(({ quantile, ms }) => ({ ...sample('work.latency', ms), attributes: { quantile } })),
      ];
    });
  });
}

export const unitMsOf = (histogram: string, { unit }: Pick<ProfileRequests, 'unit'>): number =>
  unit === 'ms' || /_(milliseconds|ms)$/.test(histogram) ? 1 : 1_000;

const poolOf = ({ labels }: SeriesRow) => `${labels.job} ${labels.namespace} ${labels.exported_job}`;

/**
 * Quantiles are kept per workload, so a server may sum the buckets of a job and namespace. That is wrong where they
 * belong to several workloads, or where some of their processes are counted by another job or metric.
 */
function unpoolableJobs(poll: ProfilePoll, counts: readonly SeriesRow[], processes: readonly CountedRequests[]) {
  const byOwner = new Map(processes.map((counted) => [counted.owner.key, counted]));
  const jobs = [...Map.groupBy(counts, poolOf).values()].flatMap((pool) => {
    const uses = pool.map(({ labels }) => {
      const counted = byOwner.get(poll.ownerOf(labels)?.key ?? '');
      if (counted === undefined || counted.rows[0]?.labels.job !== labels.job) return null;
      return `${counted.owner.workloadId} ${repeatOf(counted.requests, counted.rows[0])}`;
    });
    return new Set(uses).size > 1 ? (pool[0]?.labels.job ?? '') : [];
  });
  return [...new Set(jobs)].sort();
}

/** Summed buckets go to one of their processes. */
function bucketsByOwner(poll: ProfilePoll, all: readonly SeriesRow[], processes: readonly CountedRequests[]) {
  const byOwner = rowsByOwner(
    poll,
    all.filter(({ isPooled }) => !isPooled),
  );
  const owners = new Map(processes.flatMap(({ owner, rows }) => rows.map((row) => [poolOf(row), owner] as const)));
  for (const [pool, rows] of Map.groupBy(
    all.filter(({ isPooled }) => isPooled),
    poolOf,
  )) {
    const owner = owners.get(pool);
    if (owner) byOwner.set(owner.key, { owner, rows: [...(byOwner.get(owner.key)?.rows ?? []), ...rows] });
  }
  return byOwner;
}

async function readDurations(poll: ProfilePoll, chosen: readonly CountedRequests[], isSparse: boolean) {
  const found: OwnedDurations[] = [];
  for (const [metric, processes] of Map.groupBy(chosen, (counted) => counted.metric)) {
    const name = metric.replace(/_count$/, '');
    const counts = rowsByOwner(poll, await poll.rows(metric, isSparse));
    const classic = async (part: string, separateJobs?: readonly string[]) =>
      name === metric ? [] : poll.rows(`${name}_${part}`, isSparse, separateJobs);
    const separateJobs = unpoolableJobs(poll, await poll.rows(metric), processes);
    const [sumRows, bucketRows] = await Promise.all([classic('sum'), classic('bucket', separateJobs)]);
    const [sums, buckets] = [rowsByOwner(poll, sumRows), bucketsByOwner(poll, bucketRows, processes)];
    for (const { owner, requests, rows } of processes) {
      const own = (byOwner: ReadonlyMap<string, OwnedRows>) =>
        selected(byOwner.get(owner.key)?.rows ?? [], requests).filter(
          (row) => repeatOf(requests, row) === repeatOf(requests, rows[0]),
        );
      const toMs = unitMsOf(name, requests);
      found.push({ owner, ...durationsOf({ counts: own(counts), sums: own(sums), buckets: own(buckets) }, toMs) });
    }
  }
  return found;
}
