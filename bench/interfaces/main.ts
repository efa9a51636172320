import { join } from 'node:path';
import { recordBusyDay } from '../ageing/history.ts';
import { type BenchRow, rowOfPairs } from '../pair.ts';
import { ProcessPool } from '../process-pool.ts';
import type { CallCost, Situation } from './measure.ts';

/** For ten times the input. */
const growthMax = 12;
/** A shorter time is mostly noise, so growth is counted from here. */
const noiseMs = 5;

/** Each has a process of its own, so that none inherits another's heap. */
async function measure(situation: Situation): Promise<CallCost[]> {
  using pool = new ProcessPool<Situation, CallCost[]>(join(import.meta.dirname, 'measure.ts'), 1);
  return (await pool.run([situation]))[0]!;
}

/**
 * The CPU time of everything that users call, beside the same with a tenth of the workloads or of the history; the costliest
 * first. Fails if a call grows faster than its input, or does not end.
 * @param workloads of the larger cluster. The longer history has 3 days for every 10 of them.
 */
export async function benchInterfaces(workloads = 1_000, rounds = 3, day = recordBusyDay()): Promise<BenchRow[]> {
  const cluster = (count: number, isStorm: boolean): Situation => ({
    name: `${count} workloads ${isStorm ? 'in a storm' : 'at rest'}`,
    ...{ workloads: count, isStorm, rounds },
  });
  const aged = (days: number): Situation => ({ ...cluster(12, false), name: `${days} days`, history: { day, days } });
  const [few, fewDays] = [Math.ceil(workloads / 10), Math.ceil(0.03 * workloads)];
  const pairs = [
    [cluster(few, false), cluster(workloads, false)],
    [cluster(few, true), cluster(workloads, true)],
    [aged(fewDays), aged(10 * fewDays)],
  ] as const;
  const rows: BenchRow[] = [];
  for (const [small, large] of pairs) {
    const before = await measure(small);
    for (const [index, { name, cpuMs, status }] of (await measure(large)).entries()) {
      const label = `interfaces: ${name} (${status ?? 'no answer'}), ${large.name} against ${small.name}`;
      const smallMs = before[index]!.cpuMs;
      rows.push(rowOfPairs(label, 'CPU ms', [cpuMs], [smallMs]));
      if (status === null || cpuMs > growthMax * Math.max(noiseMs, smallMs)) process.exitCode = 1;
    }
  }
  return rows.sort((a, b) => b.candidate - a.candidate);
}
