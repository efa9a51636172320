import { z } from 'zod';
import { sum, upperMedian } from '../../model/statistics.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import {
  type ExecutorExit,
  relevantSparkConf,
  type SparkConf,
  type SparkRunEnd,
  type SparkStage,
  type SparkTaskLoad,
  type SparkTelemetry,
  type StreamingQuery,
  truncateStackTrace,
} from './run.ts';
import { recordStreamingQueryBatch } from './streaming-queries.ts';

const [text, number] = [z.string(), z.number()];
const count = number.default(0);
/** Spark writes a rate that it cannot compute as "NaN" or "Infinity". */
const rate = number.catch(0);
const attempt = { 'Stage ID': number, 'Stage Attempt ID': count };
const query = z.object({ id: text, runId: text, name: text.nullish() });

const events = {
  SparkListenerEnvironmentUpdate: z.object({ 'Spark Properties': z.record(text, text) }),
  SparkListenerApplicationEnd: z.object({ Timestamp: number, ExitCode: number.nullish() }),
  SparkListenerJobStart: z.object({ 'Job ID': number, 'Submission Time': number }),
  SparkListenerJobEnd: z.object({ 'Job ID': number, 'Completion Time': number }),
  SparkListenerExecutorRemoved: z.object({ Timestamp: number, 'Executor ID': text, 'Removed Reason': text }),
  SparkListenerTaskEnd: z.object({
    ...attempt,
    'Task Info': z.object({ 'Launch Time': number, 'Finish Time': number, Failed: z.boolean(), Killed: z.boolean() }),
    'Task Metrics': z.object({
      'Disk Bytes Spilled': count,
      'Input Metrics': z.object({ 'Records Read': count }),
      'Shuffle Read Metrics': z.object({ 'Total Records Read': count }),
    }),
  }),
  SparkListenerStageCompleted: z.object({
    'Stage Info': z.object({
      ...attempt,
      'Stage Name': text,
      'Completion Time': number,
      'Failure Reason': text.optional(),
    }),
  }),
  QueryStartedEvent: query,
  QueryIdleEvent: query,
  QueryTerminatedEvent: query.extend({ exception: text.nullish() }),
  QueryProgressEvent: z.object({
    progress: query.extend({
      timestamp: text.transform(Date.parse).pipe(number),
      batchId: number,
      sources: z.array(
        z.object({
          inputRowsPerSecond: rate,
          processedRowsPerSecond: rate,
          metrics: z.object({ maxOffsetsBehindLatest: z.coerce.number().catch(0) }).optional(),
        }),
      ),
    }),
  }),
};
type Events = { [Name in keyof typeof events]: z.output<(typeof events)[Name]> };

/** Maximum number of stages, executors and queries to keep, each. Spark's own UI keeps the same number of stages. */
const retainedMax = 1_000;
const tasksMax = 100_000;

/** Moves the entry to the end, and drops the oldest one beyond the limit. */
function retain<Value>(map: Map<string, Value>, key: string, value: Value): Value {
  map.delete(key);
  map.set(key, value);
  if (map.size > retainedMax) map.delete(map.keys().next().value!);
  return value;
}

/** The event's class without its package; empty if the line is no event. */
export const sparkEventName = (line: string): string =>
  /^\{\s*"Event": ?"(?:[\w.]{1,100}[$.])?(\w{1,100})"/.exec(line)?.[1] ?? '';

/** Folds the lines of an event log into telemetry, in bounded memory. Unknown lines are skipped. */
export class SparkEventReplay {
  #conf: SparkConf = {};
  #ending: SparkRunEnd = { exitCode: null, endedAtMs: null };
  #longestJobMs = 0;
  readonly #jobsSinceMs = new Map<string, number>();
  readonly #exits = new Map<string, ExecutorExit>();
  readonly #stages = new Map<string, SparkStage>();
  readonly #queries = new Map<string, StreamingQuery>();
  readonly #open = new Map<string, { spilledBytes: number; tasks: SparkTaskLoad[] }>();

  readonly #handlers: { [Name in keyof Events]: (event: Events[Name]) => void } = {
    SparkListenerEnvironmentUpdate: (event) => {
      this.#conf = relevantSparkConf(Object.entries(event['Spark Properties']));
    },
    SparkListenerApplicationEnd: (event) => {
      this.#ending = { exitCode: event.ExitCode ?? null, endedAtMs: event.Timestamp };
    },
    SparkListenerJobStart: (event) => retain(this.#jobsSinceMs, `${event['Job ID']}`, event['Submission Time']),
    SparkListenerJobEnd: ({ 'Job ID': id, 'Completion Time': atMs }) => {
      this.#longestJobMs = Math.max(this.#longestJobMs, atMs - (this.#jobsSinceMs.get(`${id}`) ?? atMs));
      this.#jobsSinceMs.delete(`${id}`);
    },
    SparkListenerExecutorRemoved: ({ 'Executor ID': id, Timestamp: atMs, 'Removed Reason': reason }) =>
      retain(this.#exits, id, { id, atMs, reason: truncateStackTrace(reason) }),
    SparkListenerTaskEnd: (event) => this.#taskEnded(event),
    SparkListenerStageCompleted: (event) => this.#stageEnded(event),
    QueryStartedEvent: (event) => this.#update(event, (one) => one),
    QueryIdleEvent: (event) => this.#update(event, (one) => ({ ...one, behind: undefined })),
    QueryTerminatedEvent: ({ exception, ...event }) =>
      this.#update(event, (one) => ({
        ...one,
        state: exception ? 'failed' : 'finished',
        error: truncateStackTrace(exception ?? ''),
      })),
    QueryProgressEvent: ({ progress: { batchId: id, timestamp: atMs, sources, ...event } }) =>
      this.#update(event, (one) =>
        recordStreamingQueryBatch(one, {
          id,
          atMs,
          inputRate: sum(sources.map((source) => source.inputRowsPerSecond)),
          processingRate: sum(sources.map((source) => source.processedRowsPerSecond)),
          lag: sum(sources.map((source) => source.metrics?.maxOffsetsBehindLatest ?? 0)),
        }),
      ),
  };

  add(line: string): void {
    // Check the event name before parsing the JSON. Most lines are query plans and task starts, which are not needed.
    const name = sparkEventName(line);
    if (!Object.hasOwn(events, name)) return;
    const { data } = events[name as keyof Events].safeParse(tryParseJson(line));
    if (data !== undefined) this.#handlers[name as keyof Events](data as never);
  }

  get telemetry(): SparkTelemetry & SparkRunEnd {
    return {
      conf: this.#conf,
      ...this.#ending,
      ...(this.#ending.endedAtMs === null && {
        unfinished: { jobs: this.#jobsSinceMs.size, longestJobMs: this.#longestJobMs },
      }),
      exits: [...this.#exits.values()],
      stages: [...this.#stages.values()],
      queries: [...this.#queries.values()].reverse(),
    };
  }

  #update({ id, runId, name }: z.output<typeof query>, change: (query: StreamingQuery) => StreamingQuery): void {
    const known = this.#queries.get(runId) ?? { id, runId, name: name?.slice(0, 200) ?? '', state: 'running' };
    retain(this.#queries, runId, change(known));
  }

  #taskEnded({ 'Task Info': info, 'Task Metrics': metrics, ...stage }: Events['SparkListenerTaskEnd']): void {
    const key = `${stage['Stage ID']}/${stage['Stage Attempt ID']}`;
    const open = this.#open.get(key) ?? retain(this.#open, key, { spilledBytes: 0, tasks: [] });
    open.spilledBytes += metrics['Disk Bytes Spilled'];
    if (info.Failed || info.Killed || open.tasks.length >= tasksMax) return;
    open.tasks.push({
      durationMs: info['Finish Time'] - info['Launch Time'],
      records: metrics['Input Metrics']['Records Read'] + metrics['Shuffle Read Metrics']['Total Records Read'],
    });
  }

  #stageEnded({ 'Stage Info': info }: Events['SparkListenerStageCompleted']): void {
    const { 'Stage ID': id, 'Stage Attempt ID': attempt, 'Failure Reason': failure } = info;
    const key = `${id}/${attempt}`;
    const { spilledBytes = 0, tasks = [] } = this.#open.get(key) ?? {};
    this.#open.delete(key);
    const measured = tasks.length > 2 && {
      median: {
        durationMs: upperMedian(tasks.map((one) => one.durationMs)),
        records: upperMedian(tasks.map((one) => one.records)),
      },
      slowest: tasks.reduce((a, b) => (b.durationMs > a.durationMs ? b : a)),
    };
    retain(this.#stages, key, {
      id,
      attempt,
      name: info['Stage Name'].slice(0, 100),
      endedAtMs: info['Completion Time'],
      failure: failure === undefined ? null : truncateStackTrace(failure),
      spilledBytes,
      ...(measured && { tasks: measured }),
    });
  }
}
