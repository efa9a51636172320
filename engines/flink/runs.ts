import { z } from 'zod';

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

/**
 * The runs of each job, oldest first, by the job's id. A job that is submitted again has a new run id and the same name, so a
 * run continues the one that ended before it began. Runs that overlapped are different jobs: the oldest has the plain name,
 * the others `NAME#` and the start of their first run's id.
 */
export function runsByJob(listed: readonly Listed[]): Map<string, Listed[]> {
  const oldestFirst = listed.toSorted((a, b) => a['start-time'] - b['start-time'] || (a.jid < b.jid ? -1 : 1));
  return new Map(
    [...Map.groupBy(oldestFirst, ({ name }) => name)].flatMap(([name, runs]) => {
      const all = successions(runs);
      // One that was cancelled or has finished gives up the name, as in a blue-green deployment.
      const wanted = all.filter((job) => !hasEnded(job.at(-1)!) || job.at(-1)!.state === 'FAILED');
      const jobs = wanted.length > 0 ? wanted : [all.find((job) => job.includes(runs.at(-1)!))!];
      return jobs.map((job, i): [string, Listed[]] => [i === 0 ? name : `${name}#${job[0]!.jid.slice(0, 8)}`, job]);
    }),
  );
}

function successions(runs: readonly Listed[]): Listed[][] {
  const jobs: Listed[][] = [];
  for (const run of runs) {
    const free = jobs.filter((job) => hasEnded(job.at(-1)!) && (job.at(-1)!['end-time'] ?? 0) <= run['start-time']);
    const continued = free.find((job) => job.at(-1)!.state === 'FAILED') ?? free[0];
    if (continued === undefined) jobs.push([run]);
    else continued.push(run);
  }
  return jobs;
}

/** Whether another job has this one's name: the configured `jar` may then be either's, or the other may do the same work. */
export const sharesName = (runs: ReadonlyMap<string, readonly Listed[]>, name: string): boolean =>
  [...runs.values()].filter(([first]) => first!.name === name).length > 1;
