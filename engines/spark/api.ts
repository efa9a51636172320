import { readFile } from 'node:fs/promises';
import { z } from 'zod';
import type { Translate } from '../../model/messages/language.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { findActiveServer, type RestClient } from '../../net/rest-client.ts';
import { sparkTimeShape } from './status-api.ts';

/*
 * Schemas for the fields that the agent reads from the Spark master's `/json` and from the drivers' REST API
 * (https://spark.apache.org/docs/latest/monitoring.html#rest-api).
 */

const [text, number] = [z.string(), z.number()];
const worker = z.object({ id: text, host: text, state: text, memory: number, coresused: number.optional() });
const app = z.object({
  id: text,
  name: text,
  state: text,
  starttime: number,
  duration: number.default(0),
  cores: number,
  memoryperexecutor: number,
});
const driver = z.object({ id: text, state: text, starttime: z.coerce.number(), mainclass: text, worker: text });
const master = z.object({
  status: z.literal('ALIVE', { error: 'it is a standby' }),
  workers: z.array(worker),
  activeapps: z.array(app),
  completedapps: z.array(app),
  activedrivers: z.array(driver),
  completeddrivers: z.array(driver),
});
const executor = z.object({
  id: text,
  hostPort: text,
  isActive: z.boolean(),
  activeTasks: number,
  completedTasks: number,
  failedTasks: number,
  totalShuffleWrite: number,
  totalDuration: number.default(0),
  maxTasks: number.default(1),
  removeTime: sparkTimeShape.optional(),
  removeReason: text.optional(),
});
const submission = z.looseObject({
  mainClass: text,
  sparkProperties: z.object({ 'spark.app.name': text }).catchall(text),
});

export type SparkApp = z.output<typeof app>;
export type SparkDriver = z.output<typeof driver>;
export type SparkExecutor = z.output<typeof executor> & { readonly host: string };
export type SparkSubmission = z.output<typeof submission>;

/** Reads the active master's state, with applications and drivers oldest first. */
export async function readSparkMaster(servers: readonly RestClient[], signal: AbortSignal) {
  const [rest, state] = await findActiveServer(servers, (one) => one.get('/json/', master, signal));
  const byAge = (a: SparkApp | SparkDriver, b: SparkApp | SparkDriver) => a.starttime - b.starttime;
  const apps = [...state.completedapps.sort(byAge), ...state.activeapps.sort(byAge)];
  return {
    rest,
    workers: state.workers,
    apps,
    drivers: [...state.completeddrivers.sort(byAge), ...state.activedrivers.sort(byAge)],
  };
}
export type SparkMasterState = Awaited<ReturnType<typeof readSparkMaster>>;

/**
 * Finds a driver's URL by scraping the master's HTML page for the application. The master's JSON does not include it.
 */
export async function readSparkDriverUrl(
  master: RestClient,
  { id }: SparkApp,
  signal: AbortSignal,
): Promise<string | undefined> {
  const html = await master.text(`/app/?appId=${encodeURIComponent(id)}`, signal);
  const link = /href="(https?:[^"]{1,300})"[^<>]{0,100}>\s{0,100}Application Detail UI/.exec(html)?.[1];
  return URL.parse(link ?? '')?.origin;
}

export async function readSparkExecutors(
  rest: RestClient,
  { id }: SparkApp,
  signal: AbortSignal,
): Promise<SparkExecutor[]> {
  const all = await rest.get(`/api/v1/applications/${id}/allexecutors`, z.array(executor), signal);
  return all.map((one) => ({ ...one, host: one.hostPort.replace(/:\d+$/, '') }));
}

const work = z.object({
  stageIds: z.array(number),
  numSkippedStages: number,
  numTasks: number,
  numSkippedTasks: number,
  numCompletedIndices: number,
});
/** A job in Spark's sense: the stages that compute one result of an application. */
export type SparkJobProgress = z.output<typeof work>;

export async function readOldestRunningSparkJob(
  rest: RestClient,
  { id }: SparkApp,
  signal: AbortSignal,
): Promise<SparkJobProgress | undefined> {
  return (await rest.get(`/api/v1/applications/${id}/jobs?status=running`, z.array(work), signal)).at(-1);
}

const stage = z.object({
  stageId: number,
  attemptId: number,
  status: text,
  numTasks: number,
  numCompleteTasks: number,
});
const stagesShown = 3;

/** Describes the newest stages with their median and slowest task time; a straggler shows as a gap between the two. */
export async function describeSparkStages(
  rest: RestClient,
  { id }: SparkApp,
  signal: AbortSignal,
  t: Translate,
): Promise<string[]> {
  const root = `/api/v1/applications/${id}/stages`;
  const newest = (await rest.get(root, z.array(stage), signal))
    .filter((one) => one.numCompleteTasks > 0)
    .slice(0, stagesShown);
  const lines = newest.toReversed().map(async ({ stageId, attemptId, status, numTasks, numCompleteTasks }) => {
    const path = `${root}/${stageId}/${attemptId}/taskSummary?quantiles=0.5,1.0`;
    const { duration } = await rest.get(path, z.object({ duration: z.array(number) }), signal);
    return t`stage ${stageId} ${status}: ${numCompleteTasks} of ${numTasks} tasks, median ${duration[0]} ms, slowest ${duration[1]} ms`;
  });
  return Promise.all(lines);
}

export async function readSparkSubmissionFile(file: string): Promise<SparkSubmission> {
  const read = submission.safeParse(tryParseJson(await readFile(file, 'utf8')));
  if (!read.success)
    throw new Error(`${file} is not a request for /v1/submissions/create with a mainClass and a spark.app.name`);
  return read.data;
}
