import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { PostgresConfig } from '../../config/store.ts';

export type Figures = Record<'memory' | 'start' | 'takeover' | 'status' | 'weekly report', number>;

/** CPU time of the children that have ended, from proc(5): `cutime` and `cstime`, in ticks of 10 ms. */
function childrenCpuMs(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]!.split(' ');
  return 10 * (Number(fields[13]) + Number(fields[14]));
}

function launch(launcher: string, cwd: string) {
  const child = spawn(process.execPath, [launcher, 'run'], { cwd, timeout: 900_000 });
  const exited = once(child, 'exit');
  const proc = (file: string) => readFileSync(`/proc/${child.pid}/${file}`, 'utf8');
  let log = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => {
      log += chunk;
    });
  return {
    /** Of the thread that runs the loop. */
    cpuMs: () => Number.parseInt(proc('schedstat'), 10) / 1e6,
    peakMib: () => Number(/VmHWM:\s*(\d+)/.exec(proc('status'))![1]) / 1_024,
    signal: (name: NodeJS.Signals) => child.kill(name),
    async logged(text: string) {
      for (; !log.includes(text); await pause(2))
        if ((child.exitCode ?? child.signalCode) !== null) throw new Error(log);
    },
    async [Symbol.asyncDispose]() {
      child.kill();
      await exited;
    },
  };
}

/**
 * Installs a build on a history: alone on SQLite, and as two replicas on PostgreSQL.
 * @returns a function that measures it once
 */
export function installAgedAgent(build: string, folder: string, postgres: PostgresConfig): () => Promise<Figures> {
  const launcher = join(build, 'bin/homeostat');
  const [a, b] = [`${folder}-a`, `${folder}-b`];
  const cli = (cwd: string, ...args: string[]) => {
    const beforeMs = childrenCpuMs();
    execFileSync(process.execPath, [launcher, ...args], { cwd, stdio: ['ignore', 'ignore', 'pipe'] });
    return childrenCpuMs() - beforeMs;
  };
  const config = {
    version: 1,
    cluster: { id: 'aged' },
    stateDir: '.',
    policy: join(build, 'sim/policy.yaml'),
    integrations: [{ kind: 'sim' }],
    api: { port: 0 },
  };
  writeFileSync(join(folder, 'homeostat.yaml'), JSON.stringify(config));
  for (const replica of [a, b]) {
    cpSync(folder, replica, { recursive: true });
    writeFileSync(join(replica, 'homeostat.yaml'), JSON.stringify({ ...config, store: { postgres } }));
  }
  cli(a, 'store', 'copy', '--to', 'postgres');
  const alone = async () => {
    await using daemon = launch(launcher, folder);
    await daemon.logged('now active');
    const start = daemon.cpuMs();
    await pause(1_500);
    const beforeMs = daemon.cpuMs();
    const status = (cli(folder, 'status') + cli(folder, 'status') + daemon.cpuMs() - beforeMs) / 2;
    return { start, status, memory: daemon.peakMib() };
  };
  const takeover = async () => {
    await using leader = launch(launcher, a);
    await leader.logged('now active');
    await using standby = launch(launcher, b);
    await standby.logged('on standby');
    await pause(1_500);
    const beforeMs = standby.cpuMs();
    leader.signal('SIGTERM');
    await standby.logged('now active');
    return standby.cpuMs() - beforeMs;
  };
  return async () => ({
    ...(await alone()),
    takeover: await takeover(),
    'weekly report': cli(folder, 'report', '--period', 'week'),
  });
}
