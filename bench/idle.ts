/** Goal IDLE: on ten healthy containers, the agent needs at most a tenth more CPU and memory than the previous release. */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { minuteMs } from '../model/time.ts';
import { startAgentIn } from '../test/e2e/fixture/approving-owner.ts';
import { initArguments } from './faults/engines.ts';
import { type BenchRow, rowOfPairs } from './pair.ts';
import { buildsToCompare } from './reference-build.ts';
import { type ProcessUsage, processUsageOf } from './scrape/daemon.ts';

/** By then the agents have their baselines, and most of their code is compiled. */
const warmUpMs = 5 * minuteMs;
const worker = 'job=0; while sleep 2; do job=$((job + 1)); echo "finished job $job"; done';

const run = (cwd: string, program: string, ...args: string[]) => promisify(execFile)(program, args, { cwd });

/** Starts a Compose project of workers that each log a finished job every 2 s, and returns its name. */
async function startWorkers(folder: string, count: number, opened: AsyncDisposableStack): Promise<string> {
  const project = `idle${randomBytes(3).toString('hex')}`;
  await run(folder, 'sh', '-c', `cp "$(command -v busybox)" sh && tar c sh | docker import - ${project}`);
  opened.defer(async () => void (await run(folder, 'docker', 'rmi', project)));
  const service = { image: project, command: ['/sh', '-c', worker.replaceAll('$', '$$$$')], stop_signal: 'SIGKILL' };
  const services = Object.fromEntries(Array.from({ length: count }, (_, index) => [`worker${index}`, service]));
  writeFileSync(join(folder, 'compose.yaml'), JSON.stringify({ name: project, services }));
  opened.defer(async () => void (await run(folder, 'docker', 'compose', 'down')));
  await run(folder, 'docker', 'compose', 'up', '--detach');
  return project;
}

/**
 * Lets two builds watch the same containers at the same time, each with the files that its own `init` writes. It needs
 * Docker with Compose, and a static `busybox`.
 * @param rounds how many minutes are measured
 */
export async function benchIdle(reference?: string, count = 10, rounds = 11): Promise<BenchRow[]> {
  const roots = buildsToCompare('idle', reference);
  if (roots === null) return [];
  await using opened = new AsyncDisposableStack();
  const folder = opened.use(mkdtempDisposableSync(join(tmpdir(), 'homeostat-idle-'))).path;
  const project = await startWorkers(folder, count, opened);
  const agents = [];
  for (const [index, root] of roots.entries()) {
    const [home, program] = [join(folder, `agent-${index}`), join(root, 'bin/homeostat')];
    mkdirSync(home);
    await run(home, process.execPath, program, ...initArguments(['--compose', project], null, home));
    const agent = await startAgentIn(home, program);
    opened.defer(async () => void (await agent.stop()));
    agents.push(agent);
  }
  const readings: ProcessUsage[][] = [];
  while (readings.length <= rounds) {
    await sleep(readings.length === 0 ? warmUpMs : minuteMs);
    readings.push(agents.map(({ pid }) => processUsageOf(pid)));
  }
  if (agents.some(({ records }) => records('incident').length > 0))
    throw new Error('an agent opened an incident, so it was not idle; run this again on an idle machine');
  const usageOf = (side: number) => readings.flatMap((reading) => reading[side] ?? []);
  const cpuOf = (side: number) =>
    usageOf(side).flatMap(({ cpuMs }, index, all) => (index === 0 ? [] : cpuMs - all[index - 1]!.cpuMs));
  const memoryOf = (side: number) =>
    usageOf(side)
      .map(({ residentMiB }) => residentMiB)
      .slice(1);
  return [
    rowOfPairs('idle: CPU', 'ms per minute', cpuOf(0), cpuOf(1)),
    rowOfPairs('idle: memory', 'MiB', memoryOf(0), memoryOf(1)),
  ];
}
