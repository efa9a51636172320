import { z } from 'zod';
import { queriesOnPage, withBatch } from './queries.ts';
import { clipped, confOf, type Query, type Stage, type Telemetry, type Ui } from './run.ts';

/* https://spark.apache.org/docs/latest/monitoring.html#rest-api, which drivers and the History Server both serve. */

const [text, number] = [z.string(), z.number()];
export const time = text.transform((one) => Date.parse(one.replace('GMT', 'Z'))).pipe(number);
const environment = z.object({ sparkProperties: z.array(z.tuple([text, text])) });
const executors = z.array(z.object({ id: text, removeTime: time.optional(), removeReason: text.default('') }));
const stage = z.object({
  stageId: number,
  attemptId: number,
  name: text.default(''),
  status: text,
  numTasks: number,
  numCompleteTasks: number,
  firstTaskLaunchedTime: time.optional(),
  completionTime: time.optional(),
  failureReason: text.optional(),
  diskBytesSpilled: number.default(0),
});
type Listed = z.output<typeof stage>;
const quantile = z.tuple([number]).transform(([median]) => median);
const medians = z.object({
  duration: quantile,
  inputMetrics: z.object({ recordsRead: quantile }),
  shuffleReadMetrics: z.object({ readRecords: quantile }),
});
const read = z.object({ recordsRead: number });
const tasks = z.array(
  z.object({
    duration: number.default(0),
    taskMetrics: z.object({ inputMetrics: read, shuffleReadMetrics: read }).optional(),
  }),
);
const jobs = z.array(z.object({ description: text.default(''), submissionTime: time.optional() }));
const metrics = z.object({ gauges: z.record(text, z.object({ value: z.unknown().optional() })) });

/** One application behind a UI. */
export interface Endpoint {
  readonly ui: Ui;
  /** `/api/v1/applications/ID`, with the attempt where the History Server needs it. */
  readonly root: string;
  readonly signal: AbortSignal;
}

interface Reading {
  readonly before: Telemetry | null;
  readonly nowMs: number;
  readonly skewedAfterMs: number;
  /** How many stages have their tasks measured, at two calls each. */
  readonly measuredMax: number;
}

export async function readStatus(endpoint: Endpoint, reading: Reading): Promise<Telemetry> {
  const { ui, root, signal } = endpoint;
  const [conf, all, stages] = await Promise.all([
    reading.before?.conf ??
      ui.get(`${root}/environment`, environment, signal).then((one) => confOf(one.sparkProperties)),
    ui.get(`${root}/allexecutors`, executors, signal),
    readStages(endpoint, reading),
  ]);
  const exits = all.flatMap(({ id, removeTime: atMs, removeReason }) =>
    atMs === undefined ? [] : { id, atMs, reason: clipped(removeReason) },
  );
  return { conf, exits, stages, queries: [] };
}

async function readStages(endpoint: Endpoint, { before, nowMs, skewedAfterMs, measuredMax }: Reading) {
  const { ui, root, signal } = endpoint;
  const listed = (await ui.get(`${root}/stages`, z.array(stage), signal)).filter(
    ({ status }) => status !== 'PENDING' && status !== 'SKIPPED',
  );
  const earlier = new Map(before?.stages.map((one) => [`${one.id}/${one.attempt}`, one]));
  const earlierOf = ({ stageId, attemptId }: Listed) => earlier.get(`${stageId}/${attemptId}`);
  const isSettled = (one: Listed) => earlierOf(one)?.tasks !== undefined && earlierOf(one)!.endedAtMs !== null;
  const tookMs = (one: Listed) => (one.completionTime ?? nowMs) - (one.firstTaskLaunchedTime ?? nowMs);
  const due = listed
    .filter((one) => tookMs(one) >= skewedAfterMs && one.numCompleteTasks >= Math.max(2, one.numTasks / 2))
    .filter((one) => !isSettled(one))
    .sort((a, b) => tookMs(b) - tookMs(a))
    .slice(0, measuredMax);
  return Promise.all(
    listed.map(async (one): Promise<Stage> => {
      const known = isSettled(one) || one.completionTime === undefined ? earlierOf(one)?.tasks : undefined;
      const measured = due.includes(one) ? await measure(endpoint, one).catch(() => known) : known;
      return {
        id: one.stageId,
        attempt: one.attemptId,
        name: one.name.slice(0, 100),
        endedAtMs: one.completionTime ?? null,
        failure: one.failureReason === undefined ? null : clipped(one.failureReason),
        spilledBytes: one.diskBytesSpilled,
        ...(measured && { tasks: measured }),
      };
    }),
  );
}

/** Spark's quantiles leave out running tasks, and the run time of one is 0 until it ends. */
async function measure(
  { ui, root, signal }: Endpoint,
  { stageId, attemptId, status }: Listed,
): Promise<Stage['tasks']> {
  const path = `${root}/stages/${stageId}/${attemptId}`;
  const query = status === 'ACTIVE' ? 'status=running&length=20' : 'sortBy=-runtime&length=1';
  const [median, slow] = await Promise.all([
    ui.get(`${path}/taskSummary?quantiles=0.5`, medians, signal),
    ui.get(`${path}/taskList?${query}`, tasks, signal),
  ]);
  const { duration = 0, taskMetrics: own } = slow.sort((a, b) => b.duration - a.duration)[0] ?? {};
  return {
    median: {
      durationMs: median.duration,
      records: median.inputMetrics.recordsRead + median.shuffleReadMetrics.readRecords,
    },
    slowest: {
      durationMs: duration,
      records: own ? own.inputMetrics.recordsRead + own.shuffleReadMetrics.recordsRead : 0,
    },
  };
}

/** A query without a job and without a new batch for so long is idle, whatever its last rates were. */
const idleAfterMs = 60_000;

/** Of a live driver. An application without queries has no such tab. */
export async function readQueries(endpoint: Endpoint, before: readonly Query[], nowMs: number) {
  const { ui, root, signal } = endpoint;
  const html = await ui.text('/StreamingQuery/', signal).catch(() => null);
  if (html === null) return before;
  const listed = queriesOnPage(html, nowMs);
  if (!listed.some(({ state }) => state === 'running')) return listed;
  const [running, { gauges }] = await Promise.all([
    ui.get(`${root}/jobs?status=running`, jobs, signal),
    ui.get('/metrics/json/', metrics, signal).catch(() => ({ gauges: {} })),
  ]);
  const rates = new Map(Object.entries(gauges).map(([key, { value }]) => [key.split('.spark.streaming.')[1], value]));
  return listed.map(({ batch, ...query }): Query => {
    if (query.state !== 'running') return query;
    const earlier = before.find(({ runId }) => runId === query.runId);
    const busySinceMs = running.findLast(
      ({ description }) => description.includes(query.runId) && /batch = \d/.test(description),
    )?.submissionTime;
    const now = { ...query, batch: earlier?.batch, behind: earlier?.behind, busySinceMs };
    if (batch === undefined) return now;
    if (batch.id === now.batch?.id && busySinceMs === undefined && nowMs - now.batch.atMs > idleAfterMs)
      return { ...now, behind: undefined };
    // The gauges, where `spark.sql.streaming.metricsEnabled` is set, are of the last batch alone.
    const gauge = (name: string) => number.safeParse(rates.get(`${query.name || query.id}.${name}-total`)).data;
    return withBatch(now, {
      ...batch,
      inputRate: gauge('inputRate') ?? batch.inputRate,
      processingRate: gauge('processingRate') ?? batch.processingRate,
    });
  });
}
