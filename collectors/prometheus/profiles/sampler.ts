import { idNamed } from '../../../model/cluster/entity-alias.ts';
import type { TopologyEdge } from '../../../model/cluster/topology-edge.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import { t } from '../../../model/messages/language.ts';
import type { MetricSample } from '../../../model/observation.ts';
import { sum } from '../../../model/statistics.ts';
import { wellKnownMetrics } from '../../../model/telemetry/metrics.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import type { HttpFailure } from '../../../net/fetch-text.ts';
import { prometheusSample } from '../metric-sample.ts';
import type { DeclaredQueue } from '../queues/declared-queue.ts';
import type { PrometheusLabels } from '../series.ts';
import { podIdOf, scrapeTargetEntityOf } from '../series-entities.ts';
import type { PrometheusSnapshot } from '../snapshot.ts';
import { confirmedProfilesOf, type PrometheusSource, profilesOf } from '../source.ts';
import { scrapeTargetKey } from '../targets.ts';
import { CallGraph, withCallersView } from './call-graph.ts';
import { readCalls } from './measured-calls.ts';
import { measuredConditions } from './measured-conditions.ts';
import type { ProfilePoll, SeriesOwner } from './poll.ts';
import {
  type CountedRequests,
  callSamples,
  chooseRequests,
  latencySamples,
  requestMetricsMax,
  requestMetricsOf,
} from './request-samples.ts';
import {
  type ProfileSeries,
  type SeriesRead,
  type SeriesRow,
  seriesReadsOf,
  withoutTargetLabels,
} from './series-reads.ts';
import { TargetHealth } from './target-health.ts';
import { readWork, type WorkReading } from './work-readings.ts';

/** A replaced target still counts while its requests are in a rate's window. */
const departedMs = 3 * minuteMs;

export interface ProfileSamples {
  readonly samples: readonly MetricSample[];
  readonly conditions: readonly Condition[];
  readonly edges: readonly TopologyEdge[];
  readonly work: readonly WorkReading[];
  readonly failures: readonly HttpFailure[];
}

const podsByName = memoizeWeak(({ part }: PrometheusSnapshot) =>
  Map.groupBy(part.instances ?? [], ({ id }) => id.split('/')[1]),
);

/** Turns exporters' series into the agent's metrics, as the profiles say. */
export class ProfileSampler {
  readonly #source: Pick<PrometheusSource, 'profiles'>;
  readonly #queues: readonly DeclaredQueue[];
  readonly #targets = new Map<string, { owner: SeriesOwner; atMs: number }>();
  /** The workloads that have answered requests, with the jobs and metrics that showed it. */
  readonly #serving = new Map<string, { jobs: Set<string | undefined>; reads: SeriesRead[]; atMs: number }>();
  readonly #counters = new Map<string, { total: number; atMs: number }>();
  readonly #health = new TargetHealth();
  readonly #graph = new CallGraph();

  constructor(source: Pick<PrometheusSource, 'profiles' | 'queues'>) {
    this.#source = source;
    this.#queues = source.queues ?? [];
  }

  async sample(series: ProfileSeries, snapshot: PrometheusSnapshot): Promise<ProfileSamples> {
    if (series.scrapes.length === 0) return { samples: [], conditions: [], edges: [], work: [], failures: [] };
    forgetBefore(this.#targets, series.atMs - departedMs);
    for (const kept of [this.#serving, this.#counters]) forgetBefore(kept, series.atMs - hourMs);
    const poll = this.pollOf(series, snapshot, confirmedProfilesOf(this.#source));
    const counted = await chooseRequests(poll, 'counters');
    const served = this.#callSamples(poll, series, counted);
    const calls = await readCalls(poll);
    const requests = [
      ...withCallersView(served, calls, this.#serving.keys(), poll),
      ...this.#graph.observe(calls, poll.atMs),
      ...(await this.#health.sample(poll, series, counted)),
    ];
    const latencies = (await latencySamples(poll)).filter(
      ({ name, entity }) => name !== 'call.duration' || this.#serving.has(entity.id),
    );
    const work = await readWork(poll, this.#queues);
    const samples = [...requests, ...latencies, ...this.#workSamples(work, poll.atMs)];
    const conditions = await measuredConditions(poll);
    return { samples, work, conditions, edges: this.#graph.edges, failures: unreadMetrics(poll) };
  }

  pollOf(series: ProfileSeries, snapshot: PrometheusSnapshot, profiles = profilesOf(this.#source)): ProfilePoll {
    const readOf = seriesReadsOf(profiles);
    const reads = withoutTargetLabels(
      series.names.flatMap((name) => readOf(name) ?? []),
      series.scrapes,
    );
    return {
      atMs: series.atMs,
      profiles,
      reads,
      ...cachedRows(series, reads),
      ownerOf: this.#ownerFinder(series, snapshot),
      workloadNamed: (name) => idNamed([snapshot.part], 'workload', name),
      podNamed(name) {
        const [pod, other] = podsByName(snapshot).get(name) ?? [];
        return pod && !other ? { workloadId: pod.workloadId, instanceId: pod.id, key: pod.id } : null;
      },
    };
  }

  #ownerFinder({ scrapes, atMs }: ProfileSeries, snapshot: PrometheusSnapshot): ProfilePoll['ownerOf'] {
    const { part, names } = snapshot;
    const byInstance = Map.groupBy(scrapes, ({ labels }) => scrapeTargetEntityOf(labels, names)?.entity.id);
    for (const { id, workloadId } of part.instances?.filter(({ id }) => byInstance.has(id)) ?? [])
      for (const { labels } of byInstance.get(id) ?? [])
        this.#targets.set(scrapeTargetKey(labels), { owner: { workloadId, instanceId: id, key: id }, atMs });
    const scrapedJobs = new Set(scrapes.map(({ labels }) => labels.job));
    return (labels) => {
      const key = scrapeTargetKey(labels);
      const target = labels.exported_job === undefined ? this.#targets.get(key) : undefined;
      if (target !== undefined) return target.atMs === atMs ? target.owner : { ...target.owner, instanceId: null };
      // Pushed and federated series have no target of their own.
      const pods = labels.exported_job === undefined && labels.pod ? podsByName(snapshot).get(labels.pod) : [];
      const pod = pods?.find(({ id }) => id === podIdOf(labels));
      if (pod !== undefined) return { workloadId: pod.workloadId, instanceId: pod.id, key: pod.id };
      const service = labels.exported_job ?? (scrapedJobs.has(labels.job) ? undefined : labels.job);
      return service === undefined
        ? null
        : { workloadId: service, instanceId: null, key: `${key} ${service}`, isPushed: true };
    };
  }

  #callSamples(poll: ProfilePoll, { scrapes, atMs }: ProfileSeries, all: readonly CountedRequests[]): MetricSample[] {
    const byWorkload = Map.groupBy(all, ({ owner }) => owner.workloadId);
    for (const [id, counted] of byWorkload) {
      const jobs = new Set(counted.map(({ rows }) => rows[0]?.labels.job));
      const reads = poll.reads.filter((read) => counted.some(({ metric }) => metric === read.metric));
      this.#serving.set(id, { jobs, reads, atMs });
    }
    // A restarted process has no labelled series until its first request. That is a rate of 0 if it answers scrapes.
    const targets = Map.groupBy(scrapes, ({ labels }) => poll.ownerOf(labels)?.workloadId);
    for (const [id, served] of this.#serving) {
      // What a rejected draft has counted has not stopped.
      if (byWorkload.has(id) || served.reads.some(({ profile }) => !poll.profiles.includes(profile))) continue;
      const own = targets.get(id)?.filter(({ labels }) => served.jobs.has(labels.job)) ?? [];
      if (own.length > 0) served.atMs = atMs;
      // A separate exporter without series has lost its program, which says nothing about the traffic.
      const isUnknown = served.reads.some(({ metric, profile }) => poll.hasFailed(metric) || profile.up !== undefined);
      if (!isUnknown && own.some(({ value }) => value > 0)) byWorkload.set(id, []);
    }
    return [...byWorkload].flatMap(([id, counted]) => callSamples(id, counted, atMs));
  }

  #workSamples(work: readonly WorkReading[], atMs: number): MetricSample[] {
    const placed = work.flatMap((reading) => entitiesOf(reading).map((entity) => ({ ...reading, entity })));
    return [...Map.groupBy(placed, ({ entity, name }) => `${entityKey(entity)} ${name}`)].flatMap(([key, own]) => {
      const [first] = own;
      if (first === undefined) return [];
      let value = sum(own.map((reading) => reading.value));
      if (first.name === 'work.duration') value /= sum(own.map(({ weight }) => weight));
      if (wellKnownMetrics[first.name].type === 'counter') {
        // Integrate the rate, since a sum of the exporter's counters falls whenever one of them is reset.
        const before = this.#counters.get(key) ?? { total: 0, atMs };
        value = before.total + (value * Math.max(0, atMs - before.atMs)) / 1_000;
        this.#counters.set(key, { total: value, atMs });
      }
      return Number.isFinite(value) ? prometheusSample(first.name, first.entity, atMs, value) : [];
    });
  }
}

function entitiesOf({ name, instanceId, workloadId, isRemote }: WorkReading): EntityRef[] {
  const workload: EntityRef = { kind: 'workload', id: workloadId };
  if (!wellKnownMetrics[name].of.includes('instance')) return [workload];
  const instances: EntityRef[] = instanceId === null ? [] : [{ kind: 'instance', id: instanceId }];
  return isRemote ? [...instances, workload] : instances;
}

/** Reads each metric once per poll, without the rows of workers that their exporter reports as down. */
function cachedRows(series: ProfileSeries, reads: readonly SeriesRead[]): Pick<ProfilePoll, 'rows' | 'hasFailed'> {
  const known = new Map<string, readonly SeriesRow[]>();
  const failed = new Set<string>();
  const load = async (read: SeriesRead, isSparse: boolean, separateJobs?: readonly string[]) => {
    const { up, workerLabel } = read.profile;
    const found = await series.read(read, isSparse, separateJobs);
    if (found === null) failed.add(read.metric);
    if (found === null || up === undefined || up === read.metric || workerLabel === undefined) return found ?? [];
    const workerOf = (labels: PrometheusLabels) => `${scrapeTargetKey(labels)} ${labels[workerLabel]}`;
    const down = new Set((await rows(up)).flatMap(({ labels, value }) => (value === 0 ? workerOf(labels) : [])));
    // The rate of a worker that has just left still belongs to the queue's throughput.
    return found.filter(({ labels, value }) => !down.has(workerOf(labels)) || (read.type !== 'gauge' && value > 0));
  };
  const rows: ProfilePoll['rows'] = async (metric, isSparse = false, separateJobs) => {
    const key = `${metric} ${isSparse} ${separateJobs}`;
    const read = reads.find((candidate) => candidate.metric === metric);
    const found = known.get(key) ?? (read === undefined ? [] : await load(read, isSparse, separateJobs));
    known.set(key, found);
    return found;
  };
  return { rows, hasFailed: (metric) => failed.has(metric) };
}

function unreadMetrics(poll: ProfilePoll): HttpFailure[] {
  const unread = (['counters', 'durations'] as const).flatMap((key) =>
    requestMetricsOf(poll, key).slice(requestMetricsMax),
  );
  if (unread[0] === undefined) return [];
  const why = t`${unread.length} request metrics are not read, such as ${unread[0].metric}; the limit is ${requestMetricsMax}`;
  return [{ ok: false, why, fix: t`name the ones that matter in a profile of your own` }];
}

function forgetBefore(kept: Map<string, { readonly atMs: number }>, fromMs: number): void {
  for (const [key, { atMs }] of kept) if (atMs < fromMs) kept.delete(key);
}
