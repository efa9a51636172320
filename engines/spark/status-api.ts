import { z } from 'zod';
import {
  relevantSparkConf,
  type SparkStage,
  type SparkTelemetry,
  type SparkUi,
  type StreamingQuery,
  truncateStackTrace,
} from './run.ts';
import { parseStreamingQueriesHtml, recordStreamingQueryBatch } from './streaming-queries.ts';

/*
 * The schemas in this file follow Spark's REST API, which drivers and the History Server both serve
 * (https://spark.apache.org/docs/latest/monitoring.html#rest-api).
 */

const [text, number] = [z.string(), z.number()];
export const sparkTimeShape = text.transform((one) => Date.parse(one.replace('GMT', 'Z'))).pipe(number);
const environment = z.object({ sparkProperties: z.array(z.tuple([text, text])) });
const executors = z.array(
  z.object({ id: text, removeTime: sparkTimeShape.optional(), removeReason: text.default('') }),
);
const stage = z.object({
  stageId: number,
  attemptId: number,
  name: text.default(''),
  status: text,
  numTasks: number,
  numCompleteTasks: number,
  firstTaskLaunchedTime: sparkTimeShape.optional(),
  completionTime: sparkTimeShape.optional(),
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
const jobs = z.array(z.object({ description: text.default(''), submissionTime: sparkTimeShape.optional() }));
const metrics = z.object({ gauges: z.record(text, z.object({ value: z.unknown().optional() })) });

/** Where to query one Spark application: its driver's UI or the History Server. */
export interface SparkAppEndpoint {
  readonly ui: SparkUi;
  /** `/api/v1/applications/ID`, with the attempt where the History Server needs it. */
  readonly root: string;
  readonly signal: AbortSignal;
}

interface ReadOptions {
  readonly before: SparkTelemetry | null;
  readonly nowMs: number;
  readonly skewedAfterMs: number;
  /** Maximum number of stages whose task durations are fetched. Each stage costs two API calls. */
  readonly measuredMax: number;
}

export async function readSparkStatus(endpoint: SparkAppEndpoint, options: ReadOptions): Promise<SparkTelemetry> {
  const { ui, root, signal } = endpoint;
  const [conf, all, stages] = await Promise.all([
    options.before?.conf ??
      ui.get(`${root}/environment`, environment, signal).then((one) => relevantSparkConf(one.sparkProperties)),
    ui.get(`${root}/allexecutors`, executors, signal),
    readStages(endpoint, options),
  ]);
  const exits = all.flatMap(({ id, removeTime: atMs, removeReason }) =>
    atMs === undefined ? [] : { id, atMs, reason: truncateStackTrace(removeReason) },
  );
  return { conf, exits, stages, queries: [] };
}

async function readStages(endpoint: SparkAppEndpoint, { before, nowMs, skewedAfterMs, measuredMax }: ReadOptions) {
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
    listed.map(async (one): Promise<SparkStage> => {
      const known = isSettled(one) || one.completionTime === undefined ? earlierOf(one)?.tasks : undefined;
      const measured = due.includes(one) ? await measure(endpoint, one).catch(() => known) : known;
      return {
        id: one.stageId,
        attempt: one.attemptId,
        name: one.name.slice(0, 100),
        endedAtMs: one.completionTime ?? null,
        failure: one.failureReason === undefined ? null : truncateStackTrace(one.failureReason),
        spilledBytes: one.diskBytesSpilled,
        ...(measured && { tasks: measured }),
      };
    }),
  );
}

/**
 * Reads a stage's median and slowest task. The slowest comes from the task list, because Spark's quantiles omit tasks
 * that are still running.
 */
async function measure(
  { ui, root, signal }: SparkAppEndpoint,
  { stageId, attemptId, status }: Listed,
): Promise<SparkStage['tasks']> {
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

/** A query with no job and no new batch for this long is idle, whatever its last rates were. */
const idleAfterMs = 60_000;

/** Reads the streaming queries of a live driver. An application without queries has no Structured Streaming tab. */
export async function readStreamingQueries(
  endpoint: SparkAppEndpoint,
  before: readonly StreamingQuery[],
  nowMs: number,
) {
  const { ui, root, signal } = endpoint;
  const html = await ui.text('/StreamingQuery/', signal).catch(() => null);
  // A page that came too late does not show that there is no query, and only a batch is restarted unattended.
  signal.throwIfAborted();
  if (html === null) return before;
  const listed = parseStreamingQueriesHtml(html, nowMs);
  if (!listed.some(({ state }) => state === 'running')) return listed;
  const [running, { gauges }] = await Promise.all([
    ui.get(`${root}/jobs?status=running`, jobs, signal),
    ui.get('/metrics/json/', metrics, signal).catch(() => ({ gauges: {} })),
  ]);
  const rates = new Map(Object.entries(gauges).map(([key, { value }]) => [key.split('.spark.streaming.')[1], value]));
  return listed.map(({ batch, ...query }): StreamingQuery => {
    if (query.state !== 'running') return query;
    const earlier = before.find(({ runId }) => runId === query.runId);
    const busySinceMs = running.findLast(
      ({ description }) => description.includes(query.runId) && /batch = \d/.test(description),
    )?.submissionTime;
    const now = { ...query, batch: earlier?.batch, behind: earlier?.behind, busySinceMs };
    if (batch === undefined) return now;
    if (batch.id === now.batch?.id && busySinceMs === undefined && nowMs - now.batch.atMs > idleAfterMs)
      return { ...now, behind: undefined };
    // Prefer the rates from the metrics gauges, which cover the last batch rather than an average. They exist only if
    // `spark.sql.streaming.metricsEnabled` is set.
    const gauge = (name: string) => number.safeParse(rates.get(`${query.name || query.id}.${name}-total`)).data;
    return recordStreamingQueryBatch(now, {
      ...batch,
      inputRate: gauge('inputRate') ?? batch.inputRate,
      processingRate: gauge('processingRate') ?? batch.processingRate,
    });
  });
}
