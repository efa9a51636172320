import { z } from 'zod';
import { sum } from '../../../model/statistics.ts';
import { tryParseJson } from '../../../model/strings/json.ts';
import { SparkEventReplay, sparkEventName } from '../event-replay.ts';
import type { SparkConf } from '../run.ts';
import { type SparkFileCount, SparkSqlFileCounts } from './file-counts.ts';

const [text, number] = [z.string(), z.number()];
const count = number.default(0);
const heap = z.object({ JVMHeapMemory: count }).optional();
const executor = z.object({ Timestamp: number, 'Executor ID': text });
const taskEnd = z.object({
  'Stage ID': number,
  'Task Info': z.object({ 'Launch Time': number, 'Finish Time': number }),
  'Task Executor Metrics': heap,
  'Task Metrics': z
    .object({
      'Executor Run Time': count,
      'JVM GC Time': count,
      'Input Metrics': z.object({ 'Bytes Read': count }).prefault({}),
      'Output Metrics': z.object({ 'Bytes Written': count }).prefault({}),
      'Shuffle Write Metrics': z.object({ 'Shuffle Bytes Written': count }).prefault({}),
    })
    .prefault({}),
});
const stageStart = z.object({
  'Stage Info': z.object({
    'Stage ID': number,
    'Stage Name': text,
    'RDD Info': z.array(
      z.object({
        Name: text,
        Scope: text.default(''),
        'Storage Level': z.object({ 'Use Memory': z.boolean(), 'Use Disk': z.boolean() }),
      }),
    ),
  }),
});

const usedSettings =
  /^spark\.(executor\.(instances|memory)|driver\.memory|task\.cpus|cores\.max|dynamicAllocation\.(enabled|minExecutors))$/;

const on =
  <Shape extends z.ZodType>(shape: Shape, handle: (event: z.output<Shape>) => unknown) =>
  (line: string) => {
    const read = shape.safeParse(tryParseJson(line));
    if (read.success) handle(read.data);
  };

/** What one application was given and what it used, folded from the lines of its event log. */
export class SparkProfile {
  readonly replay = new SparkEventReplay();
  events = 0;
  appId = '';
  name = '';
  conf: SparkConf = {};
  peakHeapBytes = 0;
  /** Summed over all tasks. */
  readonly totals = { tasks: 0, busyMs: 0, runMs: 0, gcMs: 0, shuffledBytes: 0 };
  /** From the first task to the end, since every application idles while it starts. */
  readonly #span = { fromMs: Number.POSITIVE_INFINITY, toMs: 0 };
  readonly #executors = new Map<string, { cores: number; fromMs: number; toMs?: number }>();
  readonly #sqlFiles = new SparkSqlFileCounts();
  /** By stage of an RDD job, in which a task reads or writes one file. */
  readonly #rddFiles = new Map<number, SparkFileCount[]>();

  readonly #handlers = new Map(
    Object.entries({
      SparkListenerApplicationStart: on(z.object({ 'App Name': text, 'App ID': text.default('') }), (event) => {
        [this.name, this.appId] = [event['App Name'], event['App ID']];
      }),
      SparkListenerApplicationEnd: on(
        z.object({ Timestamp: number }),
        ({ Timestamp }) => (this.#span.toMs = Timestamp),
      ),
      SparkListenerEnvironmentUpdate: on(z.object({ 'Spark Properties': z.record(text, text) }), (event) => {
        this.conf = Object.fromEntries(
          Object.entries(event['Spark Properties']).filter(([key]) => usedSettings.test(key)),
        );
      }),
      SparkListenerExecutorAdded: on(
        executor.extend({ 'Executor Info': z.object({ 'Total Cores': number }) }),
        (event) =>
          this.#executors.set(event['Executor ID'], {
            cores: event['Executor Info']['Total Cores'],
            fromMs: event.Timestamp,
          }),
      ),
      SparkListenerExecutorRemoved: on(executor, (event) => {
        const one = this.#executors.get(event['Executor ID']);
        if (one) one.toMs ??= event.Timestamp;
      }),
      SparkListenerStageExecutorMetrics: on(z.object({ 'Executor ID': text, 'Executor Metrics': heap }), (event) => {
        if (this.#executors.has(event['Executor ID'])) this.#sawHeap(event['Executor Metrics']);
      }),
      SparkListenerStageSubmitted: on(stageStart, (event) => this.#stageStarted(event)),
      SparkListenerTaskEnd: on(taskEnd, (event) => this.#taskEnded(event)),
    }),
  );

  add(line: string): void {
    const event = sparkEventName(line);
    if (event === '') return;
    this.events++;
    this.replay.add(line);
    this.#sqlFiles.add(event, line);
    this.#handlers.get(event)?.(line);
  }

  get durationMs(): number {
    return Math.max(0, this.#span.toMs - this.#span.fromMs);
  }

  get isLocal(): boolean {
    return this.#executors.has('driver');
  }

  get allocatedCoreMs(): number {
    const span = this.#span;
    return sum(
      [...this.#executors.values()].map(
        ({ cores, fromMs, toMs = span.toMs }) => cores * Math.max(0, toMs - Math.max(fromMs, span.fromMs)),
      ),
    );
  }

  get fileCounts(): SparkFileCount[] {
    return [...this.#sqlFiles.all, ...[...this.#rddFiles.values()].flat()];
  }

  #sawHeap(metrics: z.output<typeof heap>): void {
    this.peakHeapBytes = Math.max(this.peakHeapBytes, metrics?.JVMHeapMemory ?? 0);
  }

  #stageStarted({
    'Stage Info': { 'Stage ID': id, 'Stage Name': where, 'RDD Info': rdds },
  }: z.output<typeof stageStart>): void {
    // Reading from the cache counts as input too.
    const isCached = rdds.some(({ 'Storage Level': level }) => level['Use Memory'] || level['Use Disk']);
    const readsFiles =
      !isCached &&
      rdds.some(({ Name, Scope }) => /HadoopRDD/.test(Name) || /"(text|sequence|hadoop|newAPIHadoop)File"/.test(Scope));
    const directions = readsFiles ? (['read', 'written'] as const) : (['written'] as const);
    this.#rddFiles.set(
      id,
      directions.map((direction) => ({ direction, where, files: 0, bytes: 0 })),
    );
  }

  #taskEnded({
    'Stage ID': id,
    'Task Info': info,
    'Task Metrics': metrics,
    'Task Executor Metrics': memory,
  }: z.output<typeof taskEnd>): void {
    const { totals } = this;
    this.#sawHeap(memory);
    this.#span.fromMs = Math.min(this.#span.fromMs, info['Launch Time']);
    this.#span.toMs = Math.max(this.#span.toMs, info['Finish Time']);
    totals.tasks++;
    totals.busyMs += Math.max(0, info['Finish Time'] - info['Launch Time']);
    totals.runMs += metrics['Executor Run Time'];
    totals.gcMs += metrics['JVM GC Time'];
    totals.shuffledBytes += metrics['Shuffle Write Metrics']['Shuffle Bytes Written'];
    for (const one of this.#rddFiles.get(id) ?? []) {
      const bytes =
        one.direction === 'read' ? metrics['Input Metrics']['Bytes Read'] : metrics['Output Metrics']['Bytes Written'];
      if (bytes > 0) [one.files, one.bytes] = [one.files + 1, one.bytes! + bytes];
    }
  }
}
