import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../', import.meta.url));

/**
 * `npm run -s bench -- outages`: injects outages into the example cluster on a private Docker Engine. Everything runs
 * in separate PID, network and mount namespaces, so it cannot touch the machine's engine and no process outlives this
 * call.
 */
export function runOutageBench(args: readonly string[]): number {
  // CI has just built, and other tests run from dist/ meanwhile.
  const isBuilt = process.env.HOMEOSTAT_CI === '1';
  if (!isBuilt && spawnSync(process.execPath, ['tools/build.ts'], { cwd: root, stdio: 'inherit' }).status !== 0)
    return 1;
  // Keep the path short: a socket path is limited to 107 characters, and Docker appends to this one.
  const folder = mkdtempSync(join(tmpdir(), 'outages-'));
  // PID 1 of a namespace must reap orphans, which a shell does and Node.js does not.
  const script = 'ip link set lo up && "$@"; exit $?';
  const stage = ['bash', '-c', script, '-', process.execPath, 'bench/outages/stage.ts', ...args];
  const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin:/sbin`, TMPDIR: folder };
  // Ignore SIGINT here: it stops the child process, and this one must still remove the folder.
  process.on('SIGINT', () => {});
  const namespaceFlags = ['--net', '--pid', '--fork', '--mount-proc', '--kill-child'];
  const result = spawnSync('unshare', [...namespaceFlags, ...stage], { cwd: root, env, stdio: 'inherit' });
  rmSync(folder, { recursive: true, force: true });
  if (result.error !== undefined) console.error(`outages: ${result.error.message}; it needs Linux and root`);
  return result.status ?? 1;
}
