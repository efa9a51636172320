import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { sum } from '../../../model/statistics.ts';
import { RequestRejected } from '../../../net/rest-client.ts';
import { sanitizeErrorLine } from '../../shared/error-text.ts';
import type { FlinkFinding } from '../conditions.ts';
import type { FlinkJobApi } from './metrics.ts';
import { growthOf, type JobSample, metricsOf, sinkRecords, type VertexSample } from './sample.ts';
import { activityOf, readThreads, type ThreadActivity } from './threads.ts';

/** A thread dump pauses a TaskManager, so the first few are taken quickly and later ones seldom. */
const dumps = {
  first: 4,
  firstEveryMs: 3_000,
  laterEveryMs: 120_000,
  kept: 5,
  failuresMax: 4,
  timeoutMs: 30_000,
  awaitedMs: 1_500,
};
const waitingRatioMin = 0.75;
const gcRatioMax = 0.4;
const hungAfterMs = 60_000;

const placement = z.object({ subtasks: z.array(z.object({ 'taskmanager-id': z.string() })) });
const memory = z.object({
  metrics: z.object({
    heapUsed: z.number(),
    heapMax: z.number(),
    garbageCollectors: z.array(z.object({ name: z.string(), time: z.number() })),
  }),
});

/** Finds out what a saturated vertex does. Flink counts waiting inside an operator, and GC pauses, as busy time. */
export class BottleneckProbe {
  readonly vertexId: string;
  readonly #subtask: number;
  #taskManager: string | undefined;
  #dumps: { atMs: number; threads: ThreadActivity[]; gcMs: number; heapRatio: number }[] = [];
  #triedAtMs = Number.NEGATIVE_INFINITY;
  #failures = 0;
  #isReading = false;
  /** Why the last dump failed. */
  problem: string | null = null;

  constructor(vertexId: string, subtask: number) {
    this.vertexId = vertexId;
    this.#subtask = subtask;
  }

  get isPending(): boolean {
    return this.#failures < dumps.failuresMax && this.#dumps.length < dumps.first;
  }

  /** @param taskName the vertex's full name, which its threads bear */
  async observe(api: FlinkJobApi, taskName: string, nowMs: number): Promise<void> {
    if (this.#isReading) this.#triedAtMs = nowMs;
    if (Math.abs(nowMs - this.#triedAtMs) < (this.isPending ? dumps.firstEveryMs : dumps.laterEveryMs)) return;
    [this.#triedAtMs, this.#isReading] = [nowMs, true];
    const reading = this.#read({ ...api, signal: AbortSignal.timeout(dumps.timeoutMs) }, taskName, nowMs)
      .catch((error: Error) => {
        this.problem = error.message;
        this.#failures += error instanceof RequestRejected ? dumps.failuresMax : 1;
      })
      .finally(() => {
        this.#isReading = false;
      });
    // A saturated TaskManager can take longer to answer than a poll may last.
    await Promise.race([reading, sleep(dumps.awaitedMs, null, { ref: false })]);
  }

  async #read({ rest, jid, signal }: FlinkJobApi, taskName: string, nowMs: number): Promise<void> {
    this.#taskManager ??= (await rest.get(`/jobs/${jid}/vertices/${this.vertexId}`, placement, signal)).subtasks[
      this.#subtask
    ]?.['taskmanager-id'];
    const process = `/taskmanagers/${encodeURIComponent(this.#taskManager ?? '').replaceAll('%3A', ':')}`;
    const [all, { metrics }] = await Promise.all([
      readThreads(rest, process, signal),
      rest.get(process, memory, signal),
    ]);
    const threads = all
      .filter(({ threadName }) => threadName.startsWith(`${taskName} (`))
      .flatMap((one) => activityOf(one.stringifiedThreadInfo) ?? []);
    const pauses = metrics.garbageCollectors.filter(({ name }) => !/^All$|Concurrent|Cycles/.test(name));
    const gcMs = sum(pauses.map(({ time }) => time));
    this.#dumps = [...this.#dumps, { atMs: nowMs, threads, gcMs, heapRatio: metrics.heapUsed / metrics.heapMax }].slice(
      -dumps.kept,
    );
    this.problem = null;
  }

  /** Why more parallelism would not help; null if the vertex works, or if that is unknown. */
  finding(samples: readonly JobSample[], perS: number, isSkewed: boolean): FlinkFinding | null {
    const vertex = samples.at(-1)?.vertices.find(({ id }) => id === this.vertexId);
    if (vertex === undefined || this.isPending) return null;
    return this.#collecting() ?? this.#hung(samples, vertex) ?? (isSkewed ? null : this.#waiting(vertex, perS));
  }

  #collecting(): FlinkFinding | null {
    const [first, last] = [this.#dumps.at(-dumps.first), this.#dumps.at(-1)!];
    const ratio = first ? (last.gcMs - first.gcMs) / (last.atMs - first.atMs) : 0;
    if (ratio <= gcRatioMax) return null;
    return {
      type: 'flink-gc-pressure',
      summary: templated(
        phrase('TaskManager {0} spends {1} % of its time on garbage collection, and its heap is {2} % full'),
        sanitizeErrorLine(this.#taskManager!),
        Math.min(100, Math.round(100 * ratio)),
        Math.round(100 * last.heapRatio),
      ),
      advice: phrase(
        'Raise `taskmanager.memory.process.size`, or move the state off the heap with `state.backend.type: rocksdb`',
      ),
    };
  }

  #hung(samples: readonly JobSample[], vertex: VertexSample): FlinkFinding | null {
    const last = samples.at(-1)!;
    const from = samples.findLast(({ atMs }) => last.atMs - atMs >= hungAfterMs);
    const thread = this.#dumps.at(-1)?.threads[0];
    // A source may block for want of records.
    if (from === undefined || (vertex.inputs.length === 0 && thread === undefined)) return null;
    const [before, now] = [from.vertices.find(({ id }) => id === vertex.id)!, vertex].map(
      ({ subtasks }) => subtasks[this.#subtask]?.records,
    );
    const standsAlone = vertex.parallelism > 1 && Boolean(now) && before === now && thread?.does !== 'work';
    if (!standsAlone && growthOf(from, last, /numRecords(In|Out)$/, vertex.id) > 0) return null;
    return {
      type: 'flink-operator-hung',
      summary: templated(
        phrase('Subtask {0} of {1} is busy, and has processed no record for over a minute'),
        this.#subtask,
        vertex.name,
      ),
      evidence: thread ? [templated(phrase('Its thread is in {0}'), thread.frame)] : [],
      advice:
        thread?.does === 'work'
          ? phrase('Look for an endless loop in that call')
          : phrase('Check the system that this operator calls, and give its client a timeout'),
    };
  }

  #waiting(vertex: VertexSample, perS: number): FlinkFinding | null {
    const threads = this.#dumps.flatMap((one) => one.threads);
    // A sink sleeps to back off. Elsewhere a sleep points to no other system, and a verified rescale decides.
    const mayBackOff = metricsOf([vertex], sinkRecords).length > 0 || threads.some(({ does }) => does === 'wait');
    const waiting = threads.filter(({ does }) => does === 'wait' || (does === 'sleep' && mayBackOff));
    if (waiting.length < waitingRatioMin * Math.max(dumps.first, threads.length)) return null;
    return {
      type: 'flink-slow-sink',
      summary: templated(
        phrase('{0} waits for another system, and takes only {1} records/s'),
        vertex.name,
        Number(perS.toPrecision(2)),
      ),
      evidence: [templated(phrase('Its thread is in {0}'), waiting.at(-1)!.frame)],
      advice: phrase(
        'Check the system that this operator calls. Only if it has spare capacity, batch the calls or raise the parallelism',
      ),
    };
  }
}
