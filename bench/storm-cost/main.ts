import { join } from 'node:path';
import { type BenchRow, goalRow, rowOfPairs } from '../pair.ts';
import { ProcessPool } from '../process-pool.ts';
import { stormKinds } from '../storms/storms.ts';
import type { StormCost, StormJob } from './play.ts';

/** For ten times the workloads and ten times the faults. */
const growthMax = 12;
/** `/healthz` waits for the step that is running. */
const stepSecondsMax = 1;

/** Each has a process of its own, so that none inherits another's heap. */
async function play(name: StormJob['name'], workloads: number): Promise<StormCost> {
  using pool = new ProcessPool<StormJob, StormCost>(join(import.meta.dirname, 'play.ts'), 1, ['--expose-gc']);
  return (await pool.run([{ name, workloads }]))[0]!;
}

/** The agent's cost in each kind of storm, beside the same in a tenth of the cluster. Fails if a goal is missed. */
export async function benchStormCost(workloads = 1_000): Promise<BenchRow[]> {
  const rows: BenchRow[] = [];
  const few = Math.ceil(workloads / 10);
  for (const kind of stormKinds) {
    const [small, large] = [await play(kind, few), await play(kind, workloads)];
    const about = `storm-cost: ${kind}, ${workloads} workloads`;
    const growth = [
      rowOfPairs(`${about} against ${few}, CPU`, 's', [large.cpuS], [small.cpuS]),
      rowOfPairs(`${about} against ${few}, added memory`, 'MiB', [large.memoryMib], [small.memoryMib]),
    ];
    const step = goalRow(`${about}, longest step`, 'CPU s', large.longestStepS, stepSecondsMax, large.steps);
    if (step.ratioMedian > 1 || growth.some(({ ratioMedian }) => ratioMedian > growthMax)) process.exitCode = 1;
    rows.push(...growth, step);
  }
  return rows;
}
