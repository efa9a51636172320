import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { secondMs } from '../../model/time.ts';
import { failureText, ProcessPool } from '../process-pool.ts';
import { buildUpMsOf } from './draw.ts';
import { tableText } from './funnel.ts';
import { readTruths } from './recording.ts';
import type { ReplayJob } from './replay/replay-process.ts';
import type { SlowFaultScore } from './replay/slow-fault.ts';
import { requireKnown } from './require-known.ts';
import { loadStack, stackNames, stacksFolderOf } from './stack.ts';

const usage = 'usage: npm run bench -- faults --slow-faults [--sealed] [STACK...] [--only CASE]... [--jobs N]';

/** The recordings of a single fault that builds up. */
const slowFaultsIn = (folder: string): ReplayJob[] =>
  stackNames(folder)
    .map((name) => loadStack(name, join(folder, name)))
    .flatMap((stack) =>
      readTruths(stack)
        .filter((truth) => truth.hurts && truth.faults.length === 1 && buildUpMsOf(stack, truth) > 0)
        .map((truth) => ({ name: `${stack.name}/${truth.id}`, stack, truth })),
    );

function parseOptions(argv: readonly string[]) {
  const { values, positionals } = parseArgs({
    args: [...argv],
    options: {
      'slow-faults': { type: 'boolean' },
      sealed: { type: 'boolean' },
      only: { type: 'string', multiple: true },
      jobs: { type: 'string', default: '2' },
    },
    allowPositionals: true,
  });
  if (!/^[1-9]\d*$/.test(values.jobs)) throw new Error(`--jobs takes a whole number above 0, not ${values.jobs}`);
  const open = [stacksFolderOf(), join(import.meta.dirname, 'extra'), import.meta.dirname];
  const all = (values.sealed ? [stacksFolderOf(true)] : open).flatMap(slowFaultsIn);
  requireKnown('stack', positionals, [...new Set(all.map(({ stack }) => stack.name))]);
  const ofStacks = all.filter(({ stack }) => positionals.length === 0 || positionals.includes(stack.name));
  requireKnown(
    'case',
    values.only ?? [],
    ofStacks.map(({ truth }) => truth.id),
  );
  const jobs = ofStacks.filter(({ truth }) => values.only?.includes(truth.id) ?? true);
  return { jobs, processes: Number(values.jobs), isSealed: values.sealed === true };
}

const ahead = (ms: number | null) => (ms === null ? '-' : `${Math.round(ms / secondMs)} s`);

/**
 * Replays the recorded faults that build up, without a model. Of sealed ones, it prints only the totals.
 * @returns the exit code: 1 if a replay fails, and 2 for bad arguments
 */
export async function runSlowFaults(argv: readonly string[]): Promise<number> {
  let options: ReturnType<typeof parseOptions> | undefined;
  try {
    options = parseOptions(argv);
    const { jobs, processes, isSealed } = options;
    const file = join(import.meta.dirname, 'replay/slow-fault-process.ts');
    using pool = new ProcessPool<ReplayJob, SlowFaultScore>(file, processes);
    const scores = await pool.run(jobs, (score, { name }) =>
      console.error(isSealed ? 'replayed' : `${name}: ${JSON.stringify(score)}`),
    );
    const rows = scores.map(({ predictedAheadMs, toldAheadMs, title }, index) => [
      jobs[index]?.name ?? '',
      ahead(predictedAheadMs),
      ahead(toldAheadMs),
      title ?? '',
    ]);
    if (!isSealed) console.log(tableText(['case', 'incident ahead', 'message ahead', 'first message'], rows));
    const countOf = (key: 'predictedAheadMs' | 'toldAheadMs') => scores.filter((one) => (one[key] ?? 0) > 0).length;
    console.log(
      `${countOf('predictedAheadMs')} of ${jobs.length} slow faults were predicted before their harm, and for ${countOf('toldAheadMs')} a message was sent by then.`,
    );
    return 0;
  } catch (error) {
    console.error(failureText(error));
    if (options === undefined) console.error(usage);
    return options === undefined ? 2 : 1;
  }
}
