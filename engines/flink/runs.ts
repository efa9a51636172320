import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Kept } from '../../agent/ports.ts';

export const listedRun = z.object({
  jid: z.string(),
  name: z.string(),
  state: z.string(),
  'start-time': z.number(),
  'end-time': z.number().optional(),
  'last-modification': z.number().optional(),
});
export type Listed = z.output<typeof listedRun>;
export const hasEnded = ({ state }: Listed): boolean => ['FINISHED', 'CANCELED', 'FAILED'].includes(state);

/** The longest that the two versions of a blue-green deployment run side by side, ms. */
const handoverMs = 3_600_000;

/**
 * Gives each job an id that lasts. A job that is submitted again has a new run id and the same name, so a run continues the one
 * that ended before it began. Runs that overlapped are different jobs: the first has the plain name, the others `NAME#` and a
 * part of their first run's id. A job keeps its id when the others end.
 */
export class JobIds {
  readonly #kept: Kept;
  readonly #suffixOf: (runId: string) => string;
  /** By the id of each run that is listed. */
  #ids: Map<string, string>;

  constructor(kept: Kept, suffixOf = (runId: string) => runId.slice(0, 8)) {
    this.#kept = kept;
    this.#suffixOf = suffixOf;
    this.#ids = new Map(kept.read() as [string, string][] | null);
  }

  /** @returns the runs of each job, oldest first, by the job's id */
  assign<Run extends Listed>(listed: readonly Run[]): Map<string, Run[]> {
    const oldestFirst = listed.toSorted((a, b) => a['start-time'] - b['start-time'] || (a.jid < b.jid ? -1 : 1));
    const jobs = new Map<string, Run[]>();
    for (const [name, runs] of Map.groupBy(oldestFirst, (run) => run.name)) this.#addNamesakes(name, runs, jobs);
    const ids = new Map([
      ...listed.flatMap(({ jid }) => (this.#ids.has(jid) ? [[jid, this.#ids.get(jid)!] as const] : [])),
      ...[...jobs].flatMap(([id, runs]) => runs.map(({ jid }) => [jid, id] as const)),
    ]);
    // A JobManager that is still recovering its jobs lists none.
    if (listed.length > 0 && !isDeepStrictEqual(ids, this.#ids)) {
      this.#ids = ids;
      this.#kept.write([...ids]);
    }
    return jobs;
  }

  #addNamesakes<Run extends Listed>(name: string, runs: readonly Run[], jobs: Map<string, Run[]>): void {
    const all = successions(runs);
    const knownId = (job: readonly Run[]) => job.map(({ jid }) => this.#ids.get(jid)).findLast(Boolean);
    const wanted = all.filter((job) => !hasEnded(job.at(-1)!) || job.at(-1)!.state === 'FAILED');
    const shown = wanted.length > 0 ? wanted : [all.find((job) => job.includes(runs.at(-1)!))!];
    const retired = all.find((job) => !shown.includes(job) && knownId(job) === name);
    const heir = retired && shown.length === 1 && replaces(shown[0]![0]!, retired.at(-1)!) ? shown[0] : undefined;
    for (const job of shown.toSorted((a, b) => Number(!knownId(a)) - Number(!knownId(b)))) {
      const preferred = job === heir ? name : (knownId(job) ?? name);
      jobs.set(jobs.has(preferred) ? `${name}#${this.#suffixOf(job[0]!.jid)}` : preferred, job);
    }
  }
}

/** A blue-green deployment: the old run was stopped soon after the new one began, and had run alone for longer than that. */
function replaces(next: Listed, old: Listed): boolean {
  const overlapMs = (old['end-time'] ?? 0) - next['start-time'];
  return overlapMs <= Math.min(handoverMs, next['start-time'] - old['start-time']);
}

function successions<Run extends Listed>(runs: readonly Run[]): Run[][] {
  const jobs: Run[][] = [];
  for (const run of runs) {
    const free = jobs.filter((job) => hasEnded(job.at(-1)!) && (job.at(-1)!['end-time'] ?? 0) <= run['start-time']);
    const continued = free.find((job) => job.at(-1)!.state === 'FAILED') ?? free[0];
    if (continued === undefined) jobs.push([run]);
    else continued.push(run);
  }
  return jobs;
}

/** Whether another job has this one's name: the configured `jar` may then be either's, or the other may do the same work. */
export function sharesName(runs: ReadonlyMap<string, readonly Listed[]>, id: string): boolean {
  // A job that its JobManager has forgotten has no run left to give its name.
  const name = runs.get(id)?.[0]?.name;
  const isNamesake = (other: string, [first]: readonly Listed[]) =>
    name === undefined ? other.split('#')[0] === id.split('#')[0] : first!.name === name;
  return [...runs].some(([other, all]) => other !== id && isNamesake(other, all));
}
