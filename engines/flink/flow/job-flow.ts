import type { JobThroughput } from '../../../model/capacity/throughput.ts';
import type { FlinkRunDetails, SubtaskCounters } from '../api.ts';
import type { FlinkFinding } from '../conditions.ts';
import type { FlinkJobFaultDetector } from '../job-faults.ts';
import type { FlinkJobSettings } from '../settings.ts';
import { BottleneckProbe } from './bottleneck.ts';
import { CheckpointFailures } from './checkpoints.ts';
import { ConnectorFailures, uncommittedSinkFinding } from './connectors.ts';
import { LossTracker } from './losses.ts';
import { type CheckpointConfig, type FlinkJobApi, readCheckpointConfig } from './metrics.ts';
import { isBacklogShrinking, jobThroughputOf } from './rates.ts';
import { growthOf, type JobSample, sampleJob } from './sample.ts';
import type { JobFlow } from './stages.ts';
import { StateGrowth } from './state-growth.ts';
import { ThroughputCeiling } from './throughput-ceiling.ts';
import { WatermarkTracker } from './watermarks.ts';

const samplesMax = 5;
/** The first interval after a start includes the time in which the buffers fill, so no task looks saturated in it. */
const settledSamples = 3;
/** How long a bottleneck outlives a restart of the job, which it may have caused by expiring checkpoints. */
const carriedOverMs = 90_000;

export interface JobFlowInput {
  readonly api: FlinkJobApi;
  readonly run: FlinkRunDetails;
  readonly isRunning: boolean;
  /** Present when a sample is due. */
  readonly subtasks: readonly SubtaskCounters[][] | undefined;
  readonly faults: Pick<FlinkJobFaultDetector, 'saturated' | 'busyRatio'>;
  readonly settings: FlinkJobSettings | undefined;
  readonly heapBytes: number;
  readonly readGroups: () => Promise<string[]>;
  readonly nowMs: number;
}

const newAttempt = (key: string) => ({
  key,
  samples: [] as JobSample[],
  watermarks: new WatermarkTracker(),
  connectors: new ConnectorFailures(),
  probe: null as BottleneckProbe | null,
  watermark: null as FlinkFinding | null,
  findings: [] as FlinkFinding[],
  throughput: null as JobThroughput | null,
});

/** Follows the records through one run of a streaming job. */
export class JobFlowTracker {
  /** Why metrics or thread dumps could not be read. The job's state is still monitored. */
  problem: string | null = null;
  /** Counters start again with each restart. */
  #attempt = newAttempt('');
  #sampled: Pick<JobFlow, 'sample' | 'measuredAtMs'> | undefined;
  #config: CheckpointConfig | null | undefined;
  #groups: string[] | undefined;
  #bottleneck: { finding: FlinkFinding; atMs: number } | null = null;
  #growing: FlinkFinding | null = null;
  readonly #checkpoints = new CheckpointFailures();
  readonly #losses = new LossTracker();
  readonly #growth = new StateGrowth();
  readonly #ceiling = new ThroughputCeiling();

  get flow(): JobFlow | undefined {
    const checkpointIntervalMs = this.#config ? Math.max(this.#config.interval, this.#config.min_pause) : undefined;
    return this.#sampled && { ...this.#sampled, groups: this.#groups ?? [], checkpointIntervalMs };
  }

  async observe(input: JobFlowInput) {
    const { run, isRunning, subtasks, api } = input;
    const key = `${isRunning} ${run.vertices.map((one) => [one['start-time'], one.parallelism, one.status])}`;
    if (key !== this.#attempt.key) this.#restart(key);
    const noteProblem = ({ message }: Error) => {
      this.problem = message;
    };
    if (subtasks !== undefined) {
      this.problem = null;
      await this.#sample(input).catch(noteProblem);
      await this.#readSetup(input).catch(noteProblem);
      await this.#checkpoints.observe(api, run).catch(noteProblem);
    }
    const isCatchingUp = isBacklogShrinking(this.#attempt.samples);
    await this.#probe(input, isCatchingUp).catch(noteProblem);
    const { samples, watermark, findings, probe, throughput } = this.#attempt;
    const bottleneck = this.#bottleneckAt(run.now, input.faults.saturated?.isSkewed === true);
    const checkpoints = this.#checkpoints.finding(run, samples.length > 0, this.#config?.checkpoint_storage);
    const uncommitted = this.#config === null && samples[0] ? uncommittedSinkFinding(samples.at(-1)!) : null;
    // A task that hangs cannot be cancelled, so a rescale would make Flink kill its TaskManager.
    const isStill = samples.length === 1 || jobThroughputOf(samples, null)?.steps[0]?.perS === 0;
    // A bottleneck also holds up watermarks and checkpoint barriers.
    const others = [
      bottleneck || (probe && !input.faults.saturated?.isSkewed) ? null : watermark,
      bottleneck && checkpoints?.type === 'flink-checkpoint-expired' ? null : checkpoints,
    ];
    return {
      throughput,
      bottleneck,
      isMeasuring:
        this.flow !== undefined &&
        bottleneck === null &&
        (samples.length < settledSamples || probe?.isPending === true),
      /** A saturated job is no case for a rescale, or not yet. */
      isRescaleInDoubt: bottleneck !== null || isCatchingUp || probe?.isPending === true || (probe !== null && isStill),
      findings: [
        bottleneck,
        ...others,
        uncommitted,
        ...findings,
        watermark ? null : this.#growing,
        ...this.#losses.findings(run.now),
      ].filter((one) => one !== null),
    };
  }

  #restart(key: string): void {
    this.#attempt = newAttempt(key);
    this.#sampled &&= { ...this.#sampled, measuredAtMs: null };
  }

  async #sample({ api, run, subtasks, settings, faults, heapBytes, nowMs }: JobFlowInput): Promise<void> {
    this.#attempt.throughput = null;
    const sample = await sampleJob(api, run, subtasks);
    if (sample === null) return;
    const last = this.#attempt.samples.at(-1);
    const elapsedMs = Math.min(...sample.vertices.map((one, i) => one.clockMs - (last?.vertices[i]?.clockMs ?? 0)));
    // The JobManager goes on serving the last metrics of a TaskManager that it cannot reach.
    if (elapsedMs === 0) return;
    if (last && (elapsedMs < 0 || growthOf(last, sample, /numRecordsIn$/) < 0)) this.#restart(this.#attempt.key);
    const attempt = this.#attempt;
    attempt.samples = [...attempt.samples, sample].slice(-samplesMax);
    this.#sampled = { sample, measuredAtMs: nowMs };
    const { trigger_timestamp: atMs, state_size: bytes } = run.latest.completed ?? {};
    const isOnHeap = heapBytes > 0 && /HashMap|Memory|Fs/.test(this.#config?.state_backend ?? '');
    if (atMs && bytes) this.#growing = this.#growth.observe({ atMs, bytes }, isOnHeap ? heapBytes : null);
    this.#losses.observeCommits(sample);
    const before = attempt.samples.at(-2);
    if (before === undefined) return;
    attempt.throughput = jobThroughputOf(attempt.samples, faults.busyRatio);
    attempt.findings = attempt.connectors.observe(before, sample);
    this.#losses.observeLateRecords(attempt.samples, settings?.lateRecordsMax);
    attempt.watermark = await attempt.watermarks.observe(api, before, sample, settings?.lateAfter);
  }

  /** Reads what does not change during a run. */
  async #readSetup({ api, readGroups }: JobFlowInput): Promise<void> {
    if (this.flow === undefined) return;
    if (this.#config === undefined) this.#config = await readCheckpointConfig(api);
    if (this.#groups !== undefined || this.flow.sample.vertices.every(({ partitions }) => partitions === 0)) return;
    // A later poll uses the answer, so that a slow thread dump does not hold up the poll.
    readGroups().then(
      (groups) => {
        this.#groups = groups;
      },
      ({ message }: Error) => {
        this.problem = message;
      },
    );
  }

  async #probe({ api, run, faults: { saturated } }: JobFlowInput, isCatchingUp: boolean): Promise<void> {
    const attempt = this.#attempt;
    const isSteady = run.vertices.every(({ status }) => status === 'RUNNING' || status === 'FINISHED');
    const vertex = saturated && isSteady && !isCatchingUp ? run.vertices[saturated.vertex] : undefined;
    if (vertex?.id !== attempt.probe?.vertexId)
      attempt.probe = vertex ? new BottleneckProbe(vertex.id, saturated!.subtask) : null;
    await attempt.probe?.observe(api, vertex!.name, run.now);
    this.problem = attempt.probe?.problem ?? this.problem;
  }

  #bottleneckAt(nowMs: number, isSkewed: boolean): FlinkFinding | null {
    const { probe, samples } = this.#attempt;
    const perS = probe && jobThroughputOf(samples, null)?.steps.find(({ id }) => id === probe.vertexId)?.perS;
    const vertex = samples.at(-1)?.vertices.find(({ id }) => id === probe?.vertexId);
    const ceiling = vertex && perS && !isSkewed ? this.#ceiling.observe({ ...vertex, perS, atMs: nowMs }) : null;
    const finding = perS == null ? null : (probe?.finding(samples, perS, isSkewed) ?? ceiling);
    const isUnknown = samples.length < 2 || probe?.isPending;
    if (finding) this.#bottleneck = { finding, atMs: nowMs };
    else if (!isUnknown || nowMs - (this.#bottleneck?.atMs ?? 0) > carriedOverMs) this.#bottleneck = null;
    return this.#bottleneck?.finding ?? null;
  }
}
