import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../', import.meta.url));

/**
 * `npm run -s bench -- outages`: plays outages on the example cluster, on a Docker Engine of its own. Everything lives in
 * namespaces of its own too (processes, network, mounts): no play can touch the machine's engine, and whatever happens,
 * nothing outlives this call.
 */
export function playOutages(args: readonly string[]): number {
  // CI has just built, and other tests run from dist/ meanwhile.
  const isBuilt = process.env.HOMEOSTAT_CI === '1';
  if (!isBuilt && spawnSync(process.execPath, ['tools/build.mjs'], { cwd: root, stdio: 'inherit' }).status !== 0)
    return 1;
  // Short: a socket's path has 107 characters at most, and the engine adds its own to these.
  const folder = mkdtempSync(join(tmpdir(), 'outages-'));
  // The first process of a namespace must take in orphans, which a shell does and Node.js does not.
  const script = 'ip link set lo up && "$@"; exit $?';
  const stage = ['bash', '-c', script, '-', process.execPath, 'bench/outages/stage.ts', ...args];
  const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin:/sbin`, TMPDIR: folder };
  // An interrupt ends the stage; here it would only keep the folder from being removed.
  process.on('SIGINT', () => {});
  const apart = ['--net', '--pid', '--fork', '--mount-proc', '--kill-child'];
  const played = spawnSync('unshare', [...apart, ...stage], { cwd: root, env, stdio: 'inherit' });
  rmSync(folder, { recursive: true, force: true });
  if (played.error !== undefined) console.error(`outages: ${played.error.message}; it needs Linux and root`);
  return played.status ?? 1;
}
