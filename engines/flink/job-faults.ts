import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import type { EntityRef } from '../../model/entity.ts';
import { sum } from '../../model/statistics.ts';
import { sanitizeErrorLine } from '../shared/error-text.ts';
import {
  type FlinkRunDetails,
  isBatchJob,
  repeatedCheckpointFailureMessage,
  type SubtaskCounters,
  subtaskCountersOf,
} from './api.ts';
import type { FlinkRunSummary } from './runs.ts';

const loopRestarts = 5;
/**
 * A restart loop counts as over after this long without a failure. Flink's default restart strategy waits up to a
 * minute between attempts.
 */
export const loopEndsAfterMs = 150_000;
const busyRatioMax = 0.9;
/**
 * A job is catching up if its lag shrinks by at least this fraction of the elapsed time. Such a job is not reported as
 * saturated, because a rescale would interrupt its recovery.
 */
const catchUpRatio = 0.25;
/** Sampling window for busy time. By default Flink fetches metrics every 10 s. */
const busyOverMs = 20_000;

/** A saturated subtask counts as skew if the other subtasks are on average less busy than this. */
const skewedBelowRatio = 0.5;

/** The busy time of an idle subtask falls slightly at times. A larger fall means that a restart reset the counters. */
const resetBelowRatio = -0.5;

export interface DataSkew {
  readonly vertex: string;
  readonly subtask: number;
  readonly busyRatio: number;
  readonly othersRatio: number;
}

function skewIn(vertex: string, ratios: readonly number[]): DataSkew | null {
  const busyRatio = Math.max(...ratios);
  const othersRatio = Math.max(0, sum(ratios) - busyRatio) / (ratios.length - 1);
  const isSkewed =
    busyRatio > busyRatioMax && othersRatio < skewedBelowRatio && ratios.every((ratio) => ratio > resetBelowRatio);
  return isSkewed
    ? { vertex: sanitizeErrorLine(vertex.slice(0, 100)), subtask: ratios.indexOf(busyRatio), busyRatio, othersRatio }
    : null;
}

/** Detects faults of a job run that show only across several polls: restart loops, saturation and data skew. */
export class FlinkJobFaultDetector {
  #checkpoint: { id: number | undefined; atMs: number; progressedAtMs: number } | null = null;
  #busy: {
    atMs: number;
    counters: readonly SubtaskCounters[][];
    /** The busiest subtask of each vertex. */
    busiest: number[];
    /** Busy ratios by vertex. `ratios` holds the busiest subtask's ratio, and `means` the average over all subtasks. */
    ratios: number[];
    means: number[];
    skews: (DataSkew | null)[];
    behindMs: number;
    isCatchingUp: boolean;
  } | null = null;

  /** Whether subtask busy times should be sampled now. Never for a batch job, which is expected to be busy. */
  isSampleDue(run: FlinkRunDetails): boolean {
    return !isBatchJob(run) && (this.#busy === null || run.now - this.#busy.atMs >= busyOverMs);
  }

  /**
   * Returns the fault conditions of a job run.
   * @param behindMs watermark lag; 0 if unknown
   * @param subtasks accumulated busy time of each subtask, by vertex; if absent, the vertex's mean is used
   */
  of(
    entity: EntityRef,
    { state }: FlinkRunSummary,
    run: FlinkRunDetails,
    behindMs: number,
    subtasks?: SubtaskCounters[][],
  ): EngineCondition[] {
    const failing = repeatedCheckpointFailureMessage(run);
    const restarts = this.#restarts(run);
    if (restarts.length >= loopRestarts && run.now - restarts[0]!.atMs < loopEndsAfterMs)
      return [{ kind: 'job-looping', entity, restarts: restarts.length, detail: restarts[0]!.root }];
    if (state !== 'RUNNING') {
      this.#busy = null;
      return state === 'CREATED' ? [{ kind: 'job-waiting', entity, detail: 'no slots' }] : [];
    }
    const all = isBatchJob(run) ? [] : this.#busyRatios(run, behindMs, subtasks);
    const ratios = all.map((ratio, i) => (this.#busy?.skews[i] ? 0 : ratio));
    const busyRatio = Math.min(1, Math.max(...ratios));
    const detail = run.vertices[ratios.indexOf(Math.max(...ratios))]?.name.slice(0, 100) ?? '';
    return [
      ...(busyRatio > busyRatioMax && !this.#busy?.isCatchingUp
        ? [{ kind: 'job-saturated', entity, busyRatio, detail } as const]
        : []),
      ...(failing === null ? [] : [{ kind: 'checkpoints-fail', entity, detail: failing } as const]),
    ];
  }

  /**
   * The data skew in the job, or null. Skew means that one subtask is saturated while the others are mostly idle, so
   * more parallelism would not help.
   */
  get skew(): DataSkew | null {
    return this.#busy?.isCatchingUp ? null : (this.#busy?.skews.find(Boolean) ?? null);
  }

  /** Indexes of the last saturated vertex, which holds up those before it, and of its busiest subtask. */
  get saturated(): { readonly vertex: number; readonly subtask: number; readonly isSkewed: boolean } | null {
    if (this.#busy === null || this.#busy.isCatchingUp) return null;
    const { ratios, busiest, skews } = this.#busy;
    const vertex = ratios.findLastIndex((ratio) => ratio > busyRatioMax);
    return vertex < 0 ? null : { vertex, subtask: busiest[vertex]!, isSkewed: skews[vertex] !== null };
  }

  /** Busy ratio of the busiest subtask; null until the job has run long enough. */
  get busyRatio(): number | null {
    return Math.min(1, Math.max(0, ...(this.#busy?.ratios ?? []))) || null;
  }

  /**
   * Returns how many subtasks' worth of work the most loaded vertex does (mean busy ratio times parallelism). Returns
   * `{}` if that is unknown, as it is just after a restart.
   */
  busyTasks({ vertices }: FlinkRunDetails): { readonly busyTasks?: number } {
    const tasks = (this.#busy?.means ?? []).map((ratio, i) => Math.min(1, ratio) * (vertices[i]?.parallelism ?? 0));
    return tasks.some((busy) => busy > 0) && tasks.every((busy) => busy >= 0) ? { busyTasks: Math.max(...tasks) } : {};
  }

  /**
   * Returns the failures that the job itself caused since it last made progress, newest first. The job's state cannot
   * show a restart loop, because a looping job is often `RUNNING` when polled.
   */
  #restarts({ latest, failures, now }: FlinkRunDetails): FlinkRunDetails['failures'] {
    // The adaptive scheduler lists no checkpoint while it restarts the job.
    const id = latest.completed?.id ?? this.#checkpoint?.id;
    const since = (atMs: number) => failures.filter((one) => one.isOwn && one.atMs > atMs);
    const last = this.#checkpoint ?? { id, atMs: now, progressedAtMs: now };
    // A new checkpoint counts as progress only if the job has not failed since the previous one. A looping job can
    // complete one checkpoint between two failures.
    const progressedAtMs = since(last.atMs).length === 0 ? now : last.progressedAtMs;
    this.#checkpoint = last.id === id ? last : { id, atMs: now, progressedAtMs };
    return since(this.#checkpoint.progressedAtMs);
  }

  /**
   * Computes each vertex's busy ratio from the accumulated busy time of its subtasks. Flink's own gauge is not used: it
   * reacts slowly and starts at 100 %.
   */
  #busyRatios(run: FlinkRunDetails, behindMs: number, subtasks: readonly SubtaskCounters[][] | undefined): number[] {
    const { vertices, now } = run;
    if (this.#busy !== null && !this.isSampleDue(run)) return this.#busy.ratios;
    const counters = subtasks ?? vertices.map(({ metrics, parallelism }) => [subtaskCountersOf(metrics, parallelism)]);
    const before = this.#busy ?? { atMs: now, counters: [], behindMs };
    const overMs = now - before.atMs;
    const isCached = counters.some(
      ([one], i) =>
        one?.clockMs && one.clockMs === before.counters[i]?.[0]?.clockMs && vertices[i]?.status === 'RUNNING',
    );
    if (isCached && overMs < 3 * busyOverMs) return this.#busy!.ratios;
    // An earlier sample is usable only if some subtask had busy time. All zeros means that Flink had no metrics yet.
    const isComparable = (earlier: SubtaskCounters[] | undefined, all: SubtaskCounters[]) =>
      earlier?.length === all.length && earlier.some(({ busyMs }) => busyMs > 0);
    // The subtask's own clock is exact, whereas the JobManager's cached metrics vary in age.
    const ratioOf = (from: SubtaskCounters, to: SubtaskCounters) =>
      to.clockMs < from.clockMs ? -1 : (to.busyMs - from.busyMs) / (to.clockMs - from.clockMs || overMs);
    const bySubtask = counters.map((all, i) =>
      all.map((one, j) => (isComparable(before.counters[i], all) ? ratioOf(before.counters[i]![j]!, one) : 0)),
    );
    const busiest = bySubtask.map((all) => all.indexOf(Math.max(...all)));
    const ratios = bySubtask.map((all) => Math.max(0, ...all));
    const means = bySubtask.map((all) => all.reduce((sum, ratio) => sum + ratio / all.length, 0));
    const isCatchingUp = before.behindMs - behindMs > catchUpRatio * overMs;
    const skews = bySubtask.map((all, i) => skewIn(vertices[i]?.name ?? '', all));
    this.#busy = { atMs: now, counters, busiest, ratios, means, skews, behindMs, isCatchingUp };
    return ratios;
  }
}
