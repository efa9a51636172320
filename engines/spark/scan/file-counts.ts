import { z } from 'zod';
import { tryParseJson } from '../../../model/strings/json.ts';

export interface SparkFileCount {
  readonly direction: 'read' | 'written';
  /** The operator or stage. */
  readonly where: string;
  files: number;
  bytes: number | undefined;
}

const planEvent = z.object({ sparkPlanInfo: z.unknown() });
const planNode = z.object({
  nodeName: z.string(),
  children: z.array(z.unknown()),
  metrics: z.array(z.object({ name: z.string(), accumulatorId: z.number() })),
});
const updateEvent = z.object({ accumUpdates: z.array(z.tuple([z.number(), z.number()])) });
const metricNames = [
  ['read', 'number of files read', 'size of files read'],
  ['written', 'number of written files', 'written output'],
] as const;

/** The files of each SQL scan and write. Tasks do not tell, since Spark packs many small files into one. */
export class SparkSqlFileCounts {
  readonly all: SparkFileCount[] = [];
  readonly #byAccumulator = new Map<number, readonly [SparkFileCount, 'files' | 'bytes']>();

  add(event: string, line: string): void {
    if (event === 'SparkListenerSQLExecutionStart' || event === 'SparkListenerSQLAdaptiveExecutionUpdate')
      this.#addPlan(line);
    if (event !== 'SparkListenerDriverAccumUpdates') return;
    for (const [id, value] of updateEvent.safeParse(tryParseJson(line)).data?.accumUpdates ?? []) {
      const [count, field] = this.#byAccumulator.get(id) ?? [];
      if (count && field) count[field] = value;
    }
  }

  #addPlan(line: string): void {
    const queue = [planEvent.safeParse(tryParseJson(line)).data?.sparkPlanInfo];
    for (const one of queue) {
      const { nodeName = '', children = [], metrics = [] } = planNode.safeParse(one).data ?? {};
      for (const child of children) queue.push(child);
      for (const [direction, ...names] of metricNames) {
        const [files, bytes] = names.map((wanted) => metrics.find(({ name }) => name === wanted)?.accumulatorId);
        if (files === undefined || bytes === undefined || this.#byAccumulator.has(files)) continue;
        const count: SparkFileCount = { direction, where: nodeName, files: 0, bytes: undefined };
        this.all.push(count);
        this.#byAccumulator.set(files, [count, 'files']).set(bytes, [count, 'bytes']);
      }
    }
  }
}
