import type { IntegrationStateStore } from '../../agent/ports.ts';
import type { Job } from '../../model/cluster/job.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import type { EntityIdentity, InventoryPart } from '../../model/inventory.ts';
import type { Translate } from '../../model/messages/language.ts';
import type { Statement } from '../../model/statement.ts';
import { isoTime } from '../../model/text.ts';
import type { RestClient } from '../../net/rest-client.ts';
import { storeSection } from '../shared/store-section.ts';
import { type FlinkCluster, type FlinkRunDetails, isBatchJob, readFlinkCluster, readFlinkJobRun } from './api.ts';
import {
  conditionsOfFindings,
  dataSkewCondition,
  flinkJobSubject,
  ioFailureCondition,
  jobExceptionCondition,
} from './conditions.ts';
import { hasHighAvailability } from './deployment.ts';
import { JobFlowTracker } from './flow/job-flow.ts';
import { flinkStagesOf } from './flow/stages.ts';
import { readSourceGroups } from './flow/threads.ts';
import { FlinkJobFaultDetector } from './job-faults.ts';
import { flinkJobStatusOf } from './job-state.ts';
import { measureLiveJob } from './live-job.ts';
import { LoopRecovery } from './loop-recovery.ts';
import type { ObservedFlinkJob } from './observed-job.ts';
import {
  flinkRescaleRefusalReason,
  flinkRestoreRefusalReason,
  flinkSubmitRefusalReason,
  savepointAgeAndIoErrorOf,
} from './refusals.ts';
import { RescaleGap } from './rescale-gap.ts';
import { JobRestorePoints } from './restore-points.ts';
import { failoverPointOf, flinkSnapshotAt, snapshotsOfFlinkRun } from './resume-point.ts';
import { type FlinkRunSummary, hasDuplicateJobName, hasRunEnded, StableJobIds } from './runs.ts';
import { SchedulingDelay } from './scheduling.ts';
import { type FlinkJobSettings, type FlinkSettings, flinkJobSettingsOf } from './settings.ts';
import { type FlinkPollPacing, isFlinkReadDue } from './source.ts';
import { isStatelessRun, lostJobWindowMs, StateLossDetector } from './state-loss.ts';

/** A job whose lifecycle the Kubernetes operator owns. */
export interface OperatorManagedJob {
  readonly id: string;
  readonly owns: (run: FlinkRunSummary) => boolean;
  /**
   * The revision of the job's spec, if `upgradeMode` is `stateless`. Such a job restarts without state on every new
   * revision, which must not be reported as state loss.
   */
  readonly statelessRevision: string | undefined;
}

export interface FlinkClusterJobsOptions {
  readonly servers: readonly RestClient[];
  /** Prefix for each job id. */
  readonly prefix?: string;
  readonly isBehindYarnProxy?: boolean;
  readonly jobs: FlinkSettings['jobs'];
  readonly store: IntegrationStateStore;
  readonly pathOf: (written: string) => string;
}

interface TrackedRun {
  readonly faults: FlinkJobFaultDetector;
  readonly delay: SchedulingDelay;
  readonly gap: RescaleGap;
  readonly recovery: LoopRecovery;
  readonly flows: JobFlowTracker;
  /** Cached details of a finished run, which are read only once. */
  ended?: FlinkRunDetails;
  seen?: ObservedFlinkJob & { readonly atMs: number };
}

/** Tracks the jobs of one Flink cluster across polls. */
export class FlinkClusterJobs {
  readonly saved: JobRestorePoints;
  readonly options: FlinkClusterJobsOptions;
  managed: readonly OperatorManagedJob[] = [];
  readonly #ids: StableJobIds;
  readonly #stateLoss: StateLossDetector;
  /** Keyed by `runKey`. */
  #tracked = new Map<string, TrackedRun>();
  /** Shared by the jobs of one poll. */
  #groups: Promise<string[]> | undefined;

  constructor(options: FlinkClusterJobsOptions) {
    this.options = options;
    this.saved = new JobRestorePoints(storeSection(options.store, 'saved'));
    this.#ids = new StableJobIds(storeSection(options.store, 'ids'));
    this.#stateLoss = new StateLossDetector(storeSection(options.store, 'stateful'));
  }

  /** API requests per poll: details, checkpoints, exceptions and watermark for each live job, plus up to three per vertex. */
  get cost(): number {
    const live = [...this.#tracked.values()].filter(({ ended }) => ended === undefined);
    return live.reduce((sum, { seen }) => sum + 4 + (seen?.flow ? 3 : 1) * (seen?.last?.run.vertices.length ?? 0), 0);
  }

  settingsOf(id: string, name?: string): FlinkJobSettings | undefined {
    return flinkJobSettingsOf(this.options.jobs, id, name);
  }

  async read(signal: AbortSignal): Promise<FlinkCluster> {
    const { servers, prefix = '', isBehindYarnProxy = false } = this.options;
    const cluster = await readFlinkCluster(servers, signal);
    const owned = Map.groupBy(cluster.listed, (run) => this.managed.find(({ owns }) => owns(run))?.id);
    const runs = new Map<string, FlinkRunSummary[]>();
    for (const [id, all] of owned)
      if (id !== undefined)
        runs.set(
          id,
          all.toSorted((a, b) => a['start-time'] - b['start-time']),
        );
    for (const [name, all] of this.#ids.assign(owned.get(undefined) ?? [])) {
      const isTaken = this.managed.some(({ id }) => id === prefix + name);
      runs.set(isTaken ? `${prefix}${name}#${all[0]!.jid.slice(0, 8)}` : prefix + name, all);
    }
    return { ...cluster, runs, isBehindYarnProxy };
  }

  async observe(cluster: FlinkCluster, pace: FlinkPollPacing, signal: AbortSignal): Promise<ObservedFlinkJob[]> {
    const latestRuns = [...cluster.runs].map(([id, runs]) => [id, runs.at(-1)!] as const);
    // Track runs by job id and start time, because in application mode a JobManager can rerun a job under the same id.
    const tracked = (run: FlinkRunSummary) =>
      this.#tracked.get(runKey(run)) ?? {
        faults: new FlinkJobFaultDetector(),
        flows: new JobFlowTracker(),
        delay: new SchedulingDelay(),
        gap: new RescaleGap(),
        recovery: new LoopRecovery(),
      };
    this.#groups = undefined;
    this.#tracked = new Map(latestRuns.map(([, run]) => [runKey(run), tracked(run)]));
    const seen = await Promise.all(
      latestRuns.map(async ([id, listed]) => {
        const one = this.#tracked.get(runKey(listed))!;
        if (hasRunEnded(listed) || one.seen?.job.id !== id || isFlinkReadDue(one.seen.atMs, pace))
          one.seen = { ...(await this.#observeJob(id, listed, one, cluster, pace.nowMs, signal)), atMs: pace.nowMs };
        return one.seen;
      }),
    );
    this.#stateLoss.persist(pace.nowMs);
    this.saved.markUnreportedEnded(cluster);
    return [...seen, ...this.#unlistedJobs(cluster, pace.nowMs)];
  }

  async describe(id: string, signal: AbortSignal, t: Translate): Promise<string[]> {
    const { rest, runs, listed } = await this.read(signal);
    // If no job has this id, match on the job name and Flink run id that the id contains. Ad hoc queries need this,
    // because they run without the agent's stored ids.
    const last = runs.get(id)?.at(-1) ?? listed.find(({ name, jid }) => id.endsWith(`${name}#${jid.slice(0, 8)}`));
    if (last === undefined) return [t`the JobManager has no record of the job`];
    const { latest, failures } = await readFlinkJobRun(rest, last, signal);
    return [
      t`completed: ${latest.completed?.external_path ?? t`none`}`,
      t`savepoint: ${latest.savepoint?.external_path ?? t`none`}`,
      t`restored: ${latest.restored?.external_path ?? t`none`}`,
      ...(latest.failed ? [t`checkpoint ${latest.failed.id} failed: ${latest.failed.failure_message}`] : []),
      ...failures.toReversed().map(({ atMs, root }) => `${isoTime(atMs)} ${root}`),
    ];
  }

  async #observeJob(
    id: string,
    listed: FlinkRunSummary,
    tracked: TrackedRun,
    cluster: FlinkCluster,
    nowMs: number,
    signal: AbortSignal,
  ) {
    const run = (hasRunEnded(listed) && tracked.ended) || (await readFlinkJobRun(cluster.rest, listed, signal));
    const settings = this.settingsOf(id, listed.name);
    const managed = this.managed.find((one) => one.id === id);
    if (settings?.jar !== undefined && !managed)
      this.saved.record(id, listed, run, nowMs, hasDuplicateJobName(cluster.runs, id));
    const restore = savepointAgeAndIoErrorOf(run, this.saved.all.get(id), settings);
    const isRescalable = flinkRescaleRefusalReason(run, cluster, settings) === null;
    const job = {
      ...this.#jobBaseOf(id, cluster, restore),
      ...this.#resumePointsOf(id, { listed, run }),
      ...flinkJobStatusOf(listed, run, cluster, isRescalable),
    };
    const lost = this.#stateLoss.observe(id, listed, run, cluster, managed?.statelessRevision);
    const reported = snapshotsOfFlinkRun(listed, run);
    const snapshots = reported.length > 0 ? reported : (tracked.seen?.snapshots ?? []);
    const seen: ObservedFlinkJob = { job, last: { listed, run }, snapshots, engineConditions: lost, conditions: [] };
    if (hasRunEnded(listed)) {
      tracked.ended = run;
      return withException({ ...seen, flow: tracked.flows.flow }, flinkSubmitRefusalReason(id, cluster, settings));
    }
    const { faults, flows, delay, gap, recovery } = tracked;
    const readGroups = () => (this.#groups ??= readSourceGroups(cluster.rest));
    const context = { cluster, faults, flows, delay, gap, recovery, settings, readGroups, nowMs, signal };
    const { engineConditions, progress, findings, bottleneck, throughput } = await measureLiveJob(
      id,
      listed,
      run,
      context,
    );
    const loop = engineConditions.find((one) => one.kind === 'job-looping');
    const affected = flinkJobSubject(id, listed.jid);
    // Data skew is a mere advisory (it pages nobody) only if the job has no other fault. Otherwise the advisory could
    // end up heading the incident, and nobody would be paged for the real fault.
    const isOtherwiseHealthy = lost.length + engineConditions.length + findings.length === 0;
    return {
      ...seen,
      // For a job that can be rescaled, add the number of busy tasks, which capacity planning needs.
      job: { ...job, ...(isRescalable && !bottleneck && faults.busyTasks(run)), ...(throughput && { throughput }) },
      flow: flows.flow,
      metricsProblem: flows.problem,
      engineConditions: [...lost, ...engineConditions.map((one) => (one === loop ? { ...loop, ...restore } : one))],
      conditions: [
        ...conditionsOfFindings(affected, findings),
        ...(loop && restore.isIoError ? [ioFailureCondition(affected, loop.detail)] : []),
        ...(faults.skew && !loop && !bottleneck ? [dataSkewCondition(affected, faults.skew, isOtherwiseHealthy)] : []),
      ],
      progress: { ...progress, atMs: nowMs },
    };
  }

  #resumePointsOf(id: string, last?: ObservedFlinkJob['last']): Partial<Job> {
    if (last && (isBatchJob(last.run) || isStatelessRun(last.run))) return {};
    const { checkpoint, checkpointAtMs = null, savepoint, savepointAtMs = null } = this.saved.all.get(id) ?? {};
    const stored = checkpoint ? flinkSnapshotAt(checkpoint, checkpointAtMs) : ({ kind: 'unknown' } as const);
    const resumeMaxAgeMs = this.settingsOf(id, last?.listed.name)?.savepointMaxAge;
    return {
      resumesFrom: last && !hasRunEnded(last.listed) ? failoverPointOf(last.listed, last.run) : stored,
      savesOnStop: true,
      ...(savepoint && { restoresFrom: flinkSnapshotAt(savepoint, savepointAtMs) }),
      ...(resumeMaxAgeMs !== undefined && { resumeMaxAgeMs }),
    };
  }

  #jobBaseOf(
    id: string,
    cluster: FlinkCluster,
    restore: ReturnType<typeof savepointAgeAndIoErrorOf> = {},
  ): Omit<Job, 'state'> {
    const { runs, taskManagers } = cluster;
    const canSubmit = flinkSubmitRefusalReason(id, cluster, this.settingsOf(id)) === null;
    const attempts = Math.max(1, runs.get(id)?.filter(({ state }) => state === 'FAILED').length ?? 0);
    return {
      id,
      workloadId: '',
      attempts,
      repeatable: canSubmit && this.saved.all.get(id)?.checkpoint != null && taskManagers.length > 0,
      restorable: canSubmit && flinkRestoreRefusalReason(restore) === null,
    };
  }

  /**
   * Reports jobs that were running recently but have vanished from the JobManager. Without high availability, a restart
   * lost them, so they are `failed`. With it, Flink may still recover them, so they are `unknown`.
   */
  #unlistedJobs(cluster: FlinkCluster, nowMs: number): ObservedFlinkJob[] {
    const state = hasHighAvailability(cluster) ? 'unknown' : 'failed';
    return [...this.saved.all]
      .filter(([id, { ranAtMs }]) => !cluster.runs.has(id) && ranAtMs !== null && nowMs - ranAtMs < lostJobWindowMs)
      .map(([id]) => ({
        job: {
          ...this.#jobBaseOf(id, cluster),
          ...this.#resumePointsOf(id),
          state,
          reason: 'the JobManager no longer lists the job',
        },
        engineConditions: [],
        conditions: [],
      }));
  }
}

const runKey = (run: FlinkRunSummary): string => `${run.jid}@${run['start-time']}`;

function withException(seen: ObservedFlinkJob, whyNotRestarted: Statement | null): ObservedFlinkJob {
  const { job, last } = seen;
  const root = job.state === 'failed' ? last?.run.failures[0]?.root : undefined;
  if (root === undefined) return seen;
  return {
    ...seen,
    conditions: [
      jobExceptionCondition(
        flinkJobSubject(job.id, last!.listed.jid),
        root,
        whyNotRestarted,
        last!.run.failures[0]!.cause?.advice,
      ),
    ],
  };
}

/** @param members the cluster's processes; each job is assumed to run on all of them */
export function flinkJobsInventoryPart(
  seen: readonly ObservedFlinkJob[],
  members: readonly EntityIdentity[],
  settings: FlinkSettings['jobs'],
) {
  const edgesOf = ({ job: { id }, last }: ObservedFlinkJob): TopologyEdge[] => {
    const from = { kind: 'job', id } as const;
    const reads = flinkJobSettingsOf(settings, id, last?.listed.name)?.reads ?? [];
    return [
      ...members.map(({ entity: to }): TopologyEdge => ({ kind: 'runs-on', from, to })),
      ...reads.map((queue): TopologyEdge => ({ kind: 'consumes-from', from, to: { kind: 'queue', id: queue } })),
    ];
  };
  return {
    jobs: seen.map(({ job }) => job),
    edges: seen.flatMap(edgesOf),
    stages: seen.flatMap(({ job, flow, last }) =>
      flinkStagesOf(job, flow, flinkJobSettingsOf(settings, job.id, last?.listed.name)),
    ),
    identities: members,
    complaints: seen.flatMap(({ engineConditions }) => engineConditions),
    conditions: seen.flatMap(({ conditions }) => conditions),
  } satisfies InventoryPart;
}
