import { mkdtempDisposableSync, readdirSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { packageRoot } from '../../daemon/agent-files.ts';
import { startPostgres } from '../../test/servers/postgres.ts';
import { type BenchRow, goalRow, rowOfPairs } from '../pair.ts';
import { type Figures, installAgedAgent } from './aged-agent.ts';
import { recordBusyDay, writeHistory } from './history.ts';

const growthMax = 1.3;

/**
 * The built daemon on a year of history beside the same on a month. Fails if a goal is missed.
 * @param against the folder of another build, to compare at 30 days
 */
export async function benchAgeing(rounds = 5, against?: string, day = recordBusyDay()): Promise<BenchRow[]> {
  await using opened = new AsyncDisposableStack();
  const { path } = opened.use(mkdtempDisposableSync(join(tmpdir(), 'homeostat-ageing-')));
  const postgres = opened.adopt(await startPostgres(), (one) => one.end());
  const install = async (name: string, days: number, other?: string) => {
    const folder = join(path, name);
    // Another build may not read this one's snapshots; it writes its own while warming up.
    writeHistory(folder, day, days, Date.now(), other ? Infinity : undefined);
    const mib = readdirSync(folder).reduce((sum, file) => sum + statSync(join(folder, file)).size, 0) / 2 ** 20;
    const measure = installAgedAgent(resolve(other ?? packageRoot()), folder, await postgres.database());
    await measure();
    return { mib, measure, runs: [] as Figures[] };
  };
  const others = against === undefined ? [] : [await install('other', 30, against)];
  const [month, year] = [await install('month', 30), await install('year', 365)];
  const all = [month, year, ...others];
  for (let round = 0; round < rounds; round++) for (const one of all.reverse()) one.runs.push(await one.measure());
  const compare = (what: string, candidate: Figures[], reference: Figures[]) =>
    (Object.keys(candidate[0]!) as (keyof Figures)[]).map((name) =>
      rowOfPairs(
        `ageing: ${name}, ${what}`,
        name === 'memory' ? 'MiB' : 'CPU ms',
        candidate.map((run) => run[name]),
        reference.map((run) => run[name]),
      ),
    );
  const growth = compare('365 days against 30', year.runs, month.runs);
  const disk = goalRow('ageing: journal and snapshot after 365 days against 1 GiB', 'MiB', year.mib, 1_024, 1);
  if (disk.ratioMedian > 1 || growth.some(({ ratioMedian }) => ratioMedian > growthMax)) process.exitCode = 1;
  return [
    ...growth,
    disk,
    ...others.flatMap(({ runs }) => compare('30 days against the other build', month.runs, runs)),
  ];
}
