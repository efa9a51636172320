import { extractFatalDriverException } from './failures.ts';
import {
  type ArchivedSparkApp,
  type ExecutorExit,
  hasJobEnded,
  type SparkRun,
  type SparkRunEnd,
  type SparkTelemetry,
  truncateStackTrace,
} from './run.ts';
import { readSparkStatus, readStreamingQueries } from './status-api.ts';

/** A run with all the telemetry that has been read for it. */
export interface InspectedSparkRun {
  readonly run: SparkRun;
  readonly telemetry: SparkTelemetry;
  /** Whether `telemetry` is from the driver or an event log. If not, it is empty. */
  readonly isRead: boolean;
  /** The exception from a failed driver's log; empty if unknown. */
  readonly exception: string;
  /** How the run ended according to its event log; null until the whole log has been read. */
  readonly archived: SparkRunEnd | null;
  /** The run has changed state and has not been read since. */
  readonly isPending: boolean;
  /** Why the last read failed. */
  readonly problem: string | null;
}

interface Entry {
  telemetry: SparkTelemetry | null;
  exception: string | null;
  archived: InspectedSparkRun['archived'];
  problem: string | null;
  /** The job state of the Spark run when its telemetry was last read; null before the first read. */
  state: string | null;
  readAtMs: number;
  /** Executor exits are cached, because Spark deletes executor pods within seconds. */
  exits: readonly ExecutorExit[];
}

/**
 * Maximum number of runs read per poll, at up to 8 API calls each. This bounds a poll's cost however many applications
 * there are.
 */
const runsPerPoll = 5;
const rereadAfterMs = 10_000;
const readWithinMs = 4_000;
const exitsMax = 200;

const nothing: SparkTelemetry = { conf: {}, exits: [], stages: [], queries: [] };
const keyOf = ({ job, appId }: SparkRun): string => `${job.id} ${job.attempts} ${appId}`;

/** Reads a few runs per poll in rotation: newly failed runs first, and a finished run only once. */
export class SparkRunInspector {
  /** Runs that the last inspection left unread, or read in part. */
  unread = 0;
  readonly #skewedAfterMs: number;
  readonly #entries = new Map<string, Entry>();

  constructor(skewedAfterMs: number) {
    this.#skewedAfterMs = skewedAfterMs;
  }

  /** Forgets every other run. What was read of a driver cannot be read again once that has gone. */
  keepOnly(runs: readonly SparkRun[]): void {
    const keys = new Set(runs.map(keyOf));
    for (const key of this.#entries.keys()) if (!keys.has(key)) this.#entries.delete(key);
  }

  async inspect(
    runs: readonly SparkRun[],
    archive: ReadonlyMap<string, ArchivedSparkApp>,
    nowMs: number,
  ): Promise<InspectedSparkRun[]> {
    const all = runs.map((run) => ({ run, entry: this.#entryOf(run), log: archive.get(run.appId) }));
    for (const { run, entry } of all) this.#entries.set(keyOf(run), entry);
    const hasSource = ({ run, entry, log }: (typeof all)[number]) =>
      run.ui !== null || (log !== undefined && !entry.archived) || (run.readDriverLog && entry.exception === null);
    const isNew = (one: (typeof all)[number]) => one.entry.state !== one.run.job.state && Boolean(hasSource(one));
    const isUrgent = (one: (typeof all)[number]) => Number(isNew(one) && one.run.job.state === 'failed');
    const due = all
      .filter((one) => isNew(one) || (hasSource(one) && Math.abs(nowMs - one.entry.readAtMs) >= rereadAfterMs))
      .sort((a, b) => isUrgent(b) - isUrgent(a) || a.entry.readAtMs - b.entry.readAtMs);
    await Promise.all(due.slice(0, runsPerPoll).map(({ run, entry, log }) => this.#read(run, entry, log, nowMs)));
    this.unread = due.filter(({ entry }, index) => index >= runsPerPoll || entry.readAtMs !== nowMs).length;
    return all.map((one) => {
      const { run, entry } = one;
      const { conf, exits, ...rest } = entry.telemetry ?? nothing;
      return {
        run,
        telemetry: { ...rest, conf: { ...run.conf, ...conf }, exits: [...exits, ...entry.exits] },
        isRead: entry.telemetry !== null,
        exception: entry.exception ?? '',
        archived: entry.archived,
        isPending: isNew(one),
        problem: entry.problem,
      };
    });
  }

  #entryOf(run: SparkRun): Entry {
    const fresh = {
      telemetry: null,
      exception: null,
      archived: null,
      problem: null,
      state: null,
      readAtMs: 0,
      exits: [],
    };
    const entry: Entry = this.#entries.get(keyOf(run)) ?? fresh;
    const exits = new Map([...(run.exits ?? []), ...entry.exits].map((one) => [one.id, one]));
    entry.exits = [...exits.values()].sort((a, b) => a.atMs - b.atMs).slice(-exitsMax);
    return entry;
  }

  /** Reads one run's telemetry from its driver or event log. If the read fails, the earlier telemetry is kept. */
  async #read(run: SparkRun, entry: Entry, log: ArchivedSparkApp | undefined, nowMs: number): Promise<void> {
    const signal = AbortSignal.timeout(readWithinMs);
    let problem: string | null = null;
    const noted = ({ message }: Error) => {
      problem = message;
      return null;
    };
    entry.readAtMs = nowMs;
    const tail = entry.exception === null ? run.readDriverLog?.(signal).catch(noted) : null;
    const live = await this.#readDriver(run, entry.telemetry, nowMs, signal).catch(noted);
    const logged = live || entry.archived ? undefined : await log?.read(signal).catch((error) => void noted(error));
    entry.telemetry = live ?? logged ?? entry.telemetry;
    if (logged && log!.endedAtMs !== null && (hasJobEnded(run.job) || run.endedAtMs !== null))
      entry.archived = { exitCode: logged.exitCode, endedAtMs: logged.endedAtMs };
    const text = await tail;
    if (typeof text === 'string') entry.exception = truncateStackTrace(extractFatalDriverException(text));
    // If the event log was only partly read, make the run due again at the next poll.
    if (logged === null) entry.readAtMs = nowMs - rereadAfterMs;
    entry.state = run.job.state;
    entry.problem = problem;
  }

  async #readDriver({ ui, appId }: SparkRun, before: SparkTelemetry | null, nowMs: number, signal: AbortSignal) {
    if (ui === null) return null;
    const endpoint = { ui, root: `/api/v1/applications/${encodeURIComponent(appId)}`, signal };
    const [status, queries] = await Promise.all([
      readSparkStatus(endpoint, { before, nowMs, skewedAfterMs: this.#skewedAfterMs, measuredMax: 1 }),
      readStreamingQueries(endpoint, before?.queries ?? [], nowMs),
    ]);
    return { ...status, queries };
  }
}
