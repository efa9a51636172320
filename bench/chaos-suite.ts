/** Goal SUITE: `homeostat chaos run` needs at most 0.75 of the CPU time of release 0.3.0. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { ChaosRunOutput } from '../chaos/suite/document.ts';
import { type BenchRow, goalRow, rowOfPairs } from './pair.ts';
import { buildsToCompare } from './reference-build.ts';

const reportCpu =
  'data:text/javascript,import{isMainThread}from"node:worker_threads";' +
  'if(isMainThread)process.on("exit",()=>console.error("cpu",...Object.values(process.cpuUsage())))';

/**
 * Runs the scenarios that both builds have, in both at the same time.
 * @param reference the other build: an installed package, or a built checkout
 * @param count number of scenarios, evenly spread; all by default
 */
export async function benchChaosSuite(reference?: string, count?: number, rounds = 1): Promise<BenchRow[]> {
  const roots = buildsToCompare('chaos-suite', reference);
  if (roots === null) return [];
  const [ours, theirs] = roots.map((root) => readdirSync(join(root, 'sim/scenarios')));
  const shared = ours!.filter((name) => theirs!.includes(name));
  const length = Math.min(count ?? shared.length, shared.length);
  const files = Array.from({ length }, (_, i) => shared[Math.floor((i * shared.length) / length)]!);
  const pairs: SuiteRun[][] = [];
  while (pairs.length < rounds) pairs.push(await Promise.all(roots.map((root) => runSuite(root, files))));
  const cpuOf = (side: number) => pairs.map((pair) => pair[side]!.cpuSeconds);
  const [candidate, other] = pairs[0]!;
  const same = candidate!.scores.filter((score, i) => score === other!.scores[i]).length;
  return [
    rowOfPairs(`SUITE CPU time of ${length} scenarios, beside the reference`, 's', cpuOf(0), cpuOf(1)),
    goalRow('SUITE runs with the same final state and scores', 'runs', same, length, length),
  ];
}

interface SuiteRun {
  /** Of all threads, from the start of the process. */
  readonly cpuSeconds: number;
  readonly scores: readonly string[];
}

async function runSuite(root: string, files: readonly string[]): Promise<SuiteRun> {
  const command = ['chaos', 'run', ...files.map((name) => join('sim/scenarios', name)), '--seeds', '1', '-o', 'json'];
  const child = spawn(process.execPath, ['--import', reportCpu, 'dist/cli/main.js', ...command], { cwd: root });
  const [output, log, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  const cpu = /^cpu (\d+) (\d+)$/m.exec(log);
  // Exit code 8 reports a harmful action in a suite that ran to its end.
  if (cpu === null || (code !== 0 && code !== 8)) throw new Error(`${root}: the suite ended with ${code}: ${log}`);
  const { runs } = JSON.parse(output) as ChaosRunOutput;
  return { cpuSeconds: (Number(cpu[1]) + Number(cpu[2])) / 1e6, scores: runs.map((run) => JSON.stringify(run)) };
}
