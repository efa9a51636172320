/** A Compose project of its own on the machine's Docker Engine, with the built agent beside it. */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { homeostatIn, startAgentIn } from '../../test/e2e/fixture/approving-owner.ts';
import { docker } from '../../test/e2e/fixture/docker.ts';
import { buildBusyboxImage, busyboxImage } from '../../test/servers/busybox-image.ts';
import { startPager } from '../../test/servers/pager.ts';
import type { Overview } from '../../views/overview.ts';
import { initArguments } from '../faults/engines.ts';
import { incidentsPath, type ReceivedMessage, type Stage, type StormOptions } from './stage.ts';

const replicas = 2;
/** It crashes on SIGUSR1. A `docker kill` would show the agent that an operator is at work. */
const server = "trap 'echo panic: lost its state; exit 2' USR1; httpd -f -p 8080 -h / & wait";

/** A quarter of the containers crash, each in another service. No restart policy brings them back. */
export async function stageCrashes(
  opened: AsyncDisposableStack,
  { containers, folder, policy }: StormOptions,
): Promise<Stage> {
  const project = `storm${randomBytes(3).toString('hex')}`;
  const names = Array.from({ length: Math.ceil(containers / replicas) }, (_, index) => `app${index}`);
  // Docker Engine 20.10 can miscount a network's endpoints when many go at once, and then never removes that network.
  const service = { image: busyboxImage, command: ['sh', '-c', server], network_mode: 'bridge', deploy: { replicas } };
  const file = join(folder, 'compose.yaml');
  writeFileSync(file, JSON.stringify({ services: Object.fromEntries(names.map((name) => [name, service])) }));
  const compose = (...args: string[]) => promisify(execFile)('docker', ['compose', '-p', project, '-f', file, ...args]);
  if (docker('images', '-q', busyboxImage) === '') await buildBusyboxImage(process.env);
  opened.defer(async () => void (await compose('down', '--timeout', '0')));
  await compose('--parallel', '4', 'up', '--detach');

  const pager = await startPager();
  opened.defer(pager.close);
  const said = await homeostatIn(folder, ...initArguments(['--compose', project], null, '.', policy));
  writeFileSync(join(folder, 'init.txt'), said);
  appendFileSync(join(folder, 'homeostat.yaml'), `\nnotify: { webhookUrl: "${pager.url}" }\n`);
  const agent = await startAgentIn(folder, 'bin/homeostat');
  opened.defer(agent.stop);
  const { port } = parse(readFileSync(agent.config, 'utf8')).api;
  const get = async (path: string) => (await fetch(`http://127.0.0.1:${port}${path}`)).json();

  const victims = names.filter((_, index) => index % 2 === 0).map((name) => `${project}-${name}`);
  const running = () => docker('ps', '-q', '--filter', `label=com.docker.compose.project=${project}`).split('\n');
  const messages: ReceivedMessage[] = [];
  return {
    description: `${victims.length} of ${names.length * replicas} containers crash`,
    struck: new Set(victims),
    processes: async () => ({ agent: agent.pid }),
    async strike() {
      const pids = docker('inspect', '--format', '{{.State.Pid}}', ...victims.map((name) => `${name}-1`));
      for (const pid of pids.split('\n').map(Number)) {
        if (!(pid > 0)) throw new Error('a container had stopped before the storm');
        process.kill(pid, 'SIGUSR1');
      }
    },
    isRepaired: async () => running().length === names.length * replicas,
    async messages() {
      for (const call of pager.calls.slice(messages.length))
        messages.push({ atMs: Date.now(), ...JSON.parse(call.slice(call.indexOf(' '))) });
      return messages;
    },
    incidents: async () => ((await get(incidentsPath)) as { incidents: [] }).incidents,
    approve: (args) => homeostatIn(folder, 'approve', ...args),
    // Nothing restarts the process, and the measurement fails if it ends.
    restarts: async () => 0,
    async calls() {
      const { callsPerMinute, callsPerMinuteMax } = ((await get('/v1/status')) as Overview).status.own!;
      return { used: callsPerMinute, budget: callsPerMinuteMax };
    },
  };
}
