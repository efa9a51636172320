import { execFileSync, spawn } from 'node:child_process';
import { connect, createServer, type NetConnectOpts } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';

/*
 * Usage: node isolate.ts outside ISOLATION PROGRAM ARGUMENT...
 * Most controllers listen on all interfaces, on fixed ports. This runs one in a network namespace with loopback only, and
 * relays the listed ports through Unix sockets. It must lead its process group, which it ends when its input closes.
 */

export interface Isolation {
  /** A folder for the sockets. */
  readonly folder: string;
  /** Ports of this machine's loopback that the program reaches, under the same numbers. */
  readonly reach: readonly number[];
  /** The program's ports that answer on this machine's loopback, as `{ [outside]: inside }`. */
  readonly expose: Readonly<Record<number, number>>;
}

const [side, json, program, ...args] = process.argv.slice(2) as [string, string, string, ...string[]];
const { folder, reach, expose } = JSON.parse(json) as Isolation;
const tcp = (port: number | string) => ({ host: '127.0.0.1', port: Number(port) });
const unix = (port: number | string) => ({ path: join(folder, `${port}.sock`) });
const end = () => process.kill(0, 'SIGKILL');
const run = (file: string, rest: string[]) => spawn(file, rest, { stdio: ['ignore', 1, 2] }).on('exit', end);

function relay(from: NetConnectOpts, to: NetConnectOpts): void {
  createServer({ noDelay: true }, (client) =>
    pipeline(client, connect(to).setNoDelay(), client, () => client.destroy()),
  ).listen(from);
}

if (side === 'outside') {
  for (const port of reach) relay(unix(port), tcp(port));
  for (const port of Object.keys(expose)) relay(tcp(port), unix(port));
  process.stdin.on('close', end).resume();
  const asRoot = process.getuid?.() === 0 ? [] : ['--map-root-user'];
  run('unshare', [...asRoot, '--net', process.execPath, import.meta.filename, 'inside', json, program, ...args]);
} else {
  execFileSync('ip', ['link', 'set', 'lo', 'up'], { env: { PATH: `${process.env.PATH}:/usr/sbin:/sbin` } });
  for (const port of reach) relay(tcp(port), unix(port));
  for (const [outside, inside] of Object.entries(expose)) relay(unix(outside), tcp(inside));
  run(program, args);
}
