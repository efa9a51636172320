import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../daemon/agent-files.ts';
import { until } from '../test/servers/until.ts';
import { type BenchRow, runPairs } from './pair.ts';

/** The wall time of the built `homeostat status` against a running daemon, beside that of `node -e 0`. */
export async function benchCliStart(): Promise<BenchRow[]> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'homeostat-status-'));
  const [cwd, launcher] = [folder.path, join(packageRoot(), 'bin/homeostat')];
  for (const name of ['homeostat.yaml', 'policy.yaml', 'first-hour.yaml'])
    cpSync(join(packageRoot(), 'examples/simulated-cluster', name), join(cwd, name));
  const options = { cwd, env: { ...process.env, HOMEOSTAT_API_PORT: '0' } };
  const daemon = spawn(process.execPath, [launcher, 'run'], { ...options, stdio: 'ignore' });
  const exited = once(daemon, 'exit');
  const timed =
    (...args: string[]) =>
    () => {
      const startMs = performance.now();
      execFileSync(process.execPath, args, options);
      return performance.now() - startMs;
    };
  try {
    await until('the daemon answers', () => spawnSync(process.execPath, [launcher, 'status'], options).status === 0);
    return [['status'], ['status', '-o', 'json'], ['hold', 'ls']].map((args) =>
      runPairs({
        name: `${args.join(' ')} against node -e 0`,
        unit: 'ms',
        candidate: timed(launcher, ...args),
        reference: timed('-e', '0'),
      }),
    );
  } finally {
    daemon.kill();
    await exited;
  }
}
