import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../config/package-root.ts';
import { daemonCommandLines } from '../test/cli/daemon-command-lines.ts';
import { until } from '../test/servers/until.ts';
import { type BenchRow, rowOfPairs } from './pair.ts';

const lines = [
  '--version',
  '--help',
  'status --lang ko',
  'status -o yaml',
  'status --jq .mode',
  // Reads get ids that exist. The daemon refuses the others at once, so no command waits for a repair.
  ...daemonCommandLines.map((line) => line.replace(/^(why|incident show) \S+/, '$1 1')),
];

/**
 * The CPU time of each built command that only asks the daemon, beside that of `node -e 0`. Wall time would include
 * the daemon's own work.
 */
export async function benchCliStart(): Promise<BenchRow[]> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'homeostat-status-'));
  const [cwd, launcher] = [folder.path, join(packageRoot(), 'bin/homeostat')];
  const example = (name: string) => join(packageRoot(), 'examples/simulated-cluster', name);
  for (const name of ['homeostat.yaml', 'policy.yaml']) cpSync(example(name), join(cwd, name));
  const scenario = readFileSync(example('first-hour.yaml'), 'utf8');
  writeFileSync(join(cwd, 'first-hour.yaml'), scenario.replace('at: 1m', 'at: 1s'));
  // Not the whole environment: NODE_EXTRA_CA_CERTS, for one, can slow the reference down.
  const options = { cwd, env: { PATH: process.env.PATH, HOME: cwd, HOMEOSTAT_API_PORT: '0' } };
  const daemon = spawn(process.execPath, [launcher, 'run'], { ...options, stdio: 'ignore' });
  const exited = once(daemon, 'exit');
  const cpuMsOf = (script: string, line: string) => {
    const timed = `TIMEFORMAT='%U %S'; time "$0" "$1" ${line} 2>&1`;
    const { stdout, stderr } = spawnSync('bash', ['--norc', '-c', timed, process.execPath, script], options);
    if (/not reachable|add --help|^Node\.js v/m.test(String(stdout))) throw new Error(`${line}: ${stdout}`);
    return String(stderr)
      .split(' ')
      .reduce((sum, seconds) => sum + 1_000 * Number(seconds), 0);
  };
  try {
    await until(
      'the daemon has decided',
      () => spawnSync(process.execPath, [launcher, 'why', 'D-1'], options).status === 0,
    );
    return lines.map((line) => {
      const [candidates, references]: [number[], number[]] = [[], []];
      // No warm-up, to stay within a minute. The median leaves out the run that fills the cache.
      for (let pair = 0; pair < 3; pair++) {
        candidates.push(cpuMsOf(launcher, line));
        references.push(cpuMsOf('-e', '0'));
      }
      return rowOfPairs(`${line} against node -e 0`, 'CPU ms', candidates, references);
    });
  } finally {
    daemon.kill();
    await exited;
  }
}
