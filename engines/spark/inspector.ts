import { fatalException } from './failures.ts';
import { type Archived, clipped, type Ending, type ExecutorExit, hasEnded, type Run, type Telemetry } from './run.ts';
import { readQueries, readStatus } from './status-api.ts';

/** A run with all that has been read of it. */
export interface Inspected {
  readonly run: Run;
  readonly telemetry: Telemetry;
  /** From the log of a failed driver; empty if unknown. */
  readonly exception: string;
  /** Null until its complete event log has been read. */
  readonly archived: Ending | null;
  /** It has changed state, and waits for its turn to be read. */
  readonly isPending: boolean;
  /** Why the last read failed. */
  readonly problem: string | null;
}

interface Entry {
  telemetry: Telemetry | null;
  exception: string | null;
  archived: Inspected['archived'];
  problem: string | null;
  /** The state in which the run was last read, and when. */
  state: string | null;
  readAtMs: number;
  /** Spark deletes the pods of executors within seconds. */
  exits: readonly ExecutorExit[];
}

/** At 8 calls each at most, this bounds a poll whatever the number of applications. */
const runsPerPoll = 5;
const rereadAfterMs = 10_000;
const readWithinMs = 4_000;
const exitsMax = 200;

const nothing: Telemetry = { conf: {}, exits: [], stages: [], queries: [] };
const keyOf = ({ job, appId }: Run): string => `${job.id} ${job.attempts} ${appId}`;

/** Reads a few runs per poll, in turn: first those that have just failed, and a finished one only once. */
export class Inspector {
  readonly #skewedAfterMs: number;
  #entries = new Map<string, Entry>();

  constructor(skewedAfterMs: number) {
    this.#skewedAfterMs = skewedAfterMs;
  }

  async inspect(runs: readonly Run[], archive: ReadonlyMap<string, Archived>, nowMs: number): Promise<Inspected[]> {
    const all = runs.map((run) => ({ run, entry: this.#entryOf(run), log: archive.get(run.appId) }));
    this.#entries = new Map(all.map(({ run, entry }) => [keyOf(run), entry]));
    const hasSource = ({ run, entry, log }: (typeof all)[number]) =>
      run.ui !== null || (log !== undefined && !entry.archived) || (run.readDriverLog && entry.exception === null);
    const isNew = (one: (typeof all)[number]) => one.entry.state !== one.run.job.state && Boolean(hasSource(one));
    const isUrgent = (one: (typeof all)[number]) => Number(isNew(one) && one.run.job.state === 'failed');
    const due = all
      .filter((one) => isNew(one) || (hasSource(one) && Math.abs(nowMs - one.entry.readAtMs) >= rereadAfterMs))
      .sort((a, b) => isUrgent(b) - isUrgent(a) || a.entry.readAtMs - b.entry.readAtMs);
    await Promise.all(due.slice(0, runsPerPoll).map(({ run, entry, log }) => this.#read(run, entry, log, nowMs)));
    return all.map((one) => {
      const { run, entry } = one;
      const { conf, exits, ...rest } = entry.telemetry ?? nothing;
      return {
        run,
        telemetry: { ...rest, conf: { ...run.conf, ...conf }, exits: [...exits, ...entry.exits] },
        exception: entry.exception ?? '',
        archived: entry.archived,
        isPending: isNew(one),
        problem: entry.problem,
      };
    });
  }

  #entryOf(run: Run): Entry {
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

  /** What was read earlier stays if this fails. */
  async #read(run: Run, entry: Entry, log: Archived | undefined, nowMs: number): Promise<void> {
    const signal = AbortSignal.timeout(readWithinMs);
    const noted = ({ message }: Error) => {
      entry.problem = message;
      return null;
    };
    Object.assign(entry, { readAtMs: nowMs, problem: null });
    const tail = entry.exception === null ? run.readDriverLog?.(signal).catch(noted) : null;
    const live = await this.#readDriver(run, entry.telemetry, nowMs, signal).catch(noted);
    const logged = live || entry.archived ? undefined : await log?.read(signal).catch((error) => void noted(error));
    entry.telemetry = live ?? logged ?? entry.telemetry;
    if (logged && log!.endedAtMs !== null && (hasEnded(run.job) || run.endedAtMs !== null))
      entry.archived = { exitCode: logged.exitCode, endedAtMs: logged.endedAtMs };
    const text = await tail;
    if (typeof text === 'string') entry.exception = clipped(fatalException(text));
    // A long event log is continued at the next poll.
    if (logged === null) entry.readAtMs = nowMs - rereadAfterMs;
    entry.state = run.job.state;
  }

  async #readDriver({ ui, appId }: Run, before: Telemetry | null, nowMs: number, signal: AbortSignal) {
    if (ui === null) return null;
    const endpoint = { ui, root: `/api/v1/applications/${encodeURIComponent(appId)}`, signal };
    const [status, queries] = await Promise.all([
      readStatus(endpoint, { before, nowMs, skewedAfterMs: this.#skewedAfterMs, measuredMax: 1 }),
      readQueries(endpoint, before?.queries ?? [], nowMs),
    ]);
    return { ...status, queries };
  }
}
