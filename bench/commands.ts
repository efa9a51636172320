/** Goal COMMANDS: for ten containers, a typical `commands.yaml` costs under 0.05 core, with the engine and the commands. */
import { mkdtempDisposableSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { commandHash } from '../config/commands/acceptance.ts';
import type { CommandKind } from '../config/commands/schema.ts';
import { startAgentIn } from '../test/e2e/fixture/approving-owner.ts';
import { startPrivateDockerEngine } from '../test/e2e/fixture/private-docker-engine.ts';
import { buildBusyboxImage, busyboxImage } from '../test/servers/busybox-image.ts';
import { measureCommandCost } from './command-cost.ts';
import { type BenchRow, goalRow } from './pair.ts';

const coresMax = 0.05;
const containers = 10;

/** Each starts a few small programs. A real client, such as `psql`, costs more. */
const typical = {
  probes: { count: 2, script: 'date >/tmp/job && grep -q . /tmp/job && rm /tmp/job && echo >>/tmp/runs' },
  inspections: { count: 10, script: 'ps | sort | head -n 20; df' },
  gauges: { count: 8, script: "df /tmp | awk 'NR == 2 { print $3, $2 }'" },
};

function entriesOf(kind: CommandKind, { count, script }: { count: number; script: string }) {
  return Array.from({ length: count }, (_, index) => {
    const entry = { name: `${kind}-${index}`, workload: `app${index}`, purpose: 'a load', exec: ['sh', '-c', script] };
    return { ...entry, accepted: { by: 'bench', at: new Date().toISOString(), hash: commandHash({ kind, entry }) } };
  });
}

/** The private engine, its containerd and its shims are alone in their network namespace. */
function engineProcesses(socketPath: string): string[] {
  const networkOf = (pid: string) => {
    try {
      return readlinkSync(`/proc/${pid}/ns/net`);
    } catch {
      return null;
    }
  };
  const own = networkOf(readFileSync(join(socketPath, '../pid'), 'utf8').trim());
  const pids = readdirSync('/proc').filter((pid) => /^\d+$/.test(pid) && networkOf(pid) === own);
  if (pids.length < containers + 2) throw new Error('the engine shares this machine’s containerd; stop that first');
  return pids;
}

/**
 * Measures minutes with the file and with an empty one in turn. It needs root, `dockerd` and a static `busybox`.
 * @param rounds how many minutes of each are measured
 */
export async function benchCommands(rounds = 3): Promise<BenchRow[]> {
  await using opened = new AsyncDisposableStack();
  const folder = opened.use(mkdtempDisposableSync(join(tmpdir(), 'homeostat-commands-'))).path;
  const { socketPath, docker, stop } = await startPrivateDockerEngine();
  opened.defer(stop);
  await buildBusyboxImage({ ...process.env, DOCKER_HOST: `unix://${socketPath}` });
  for (let index = 0; index < containers; index++) {
    const labels = ['project=bench', `service=app${index}`, 'container-number=1'];
    const options = labels.flatMap((label) => ['--label', `com.docker.compose.${label}`]);
    docker('run', '-d', '--network', 'none', '--name', `app${index}`, ...options, busyboxImage, 'sleep', '1000000');
  }
  const enginePids = engineProcesses(socketPath);
  const write = (name: string, content: object) => writeFileSync(join(folder, name), JSON.stringify(content));
  const integrations = [{ kind: 'docker', socketPath, label: 'com.docker.compose.project=bench' }];
  const files = { policy: 'policy.yaml', commands: 'commands.yaml' };
  write('homeostat.yaml', { version: 1, cluster: { id: 'bench' }, ...files, integrations });
  write('policy.yaml', { version: 1, name: 'bench', mode: 'observe', timezone: 'UTC', rules: [] });
  write('commands.yaml', {});
  const agent = await startAgentIn(folder, join(import.meta.dirname, '../cli/main.ts'));
  opened.defer(async () => void (await agent.stop()));
  const file = Object.entries(typical).map(([kind, one]) => [kind, entriesOf(kind as CommandKind, one)]);
  const setCommands = (isOn: boolean) => write('commands.yaml', isOn ? Object.fromEntries(file) : {});
  const cost = await measureCommandCost({ agentPid: agent.pid, enginePids, setCommands, wait: sleep }, rounds);
  if (Number(docker('exec', 'app0', 'sh', '-c', 'wc -l </tmp/runs')) < 4 * rounds)
    throw new Error('the probes have not run at their interval');
  return Object.entries(cost).map(([name, cores]) => goalRow(`commands: ${name}`, 'cores', cores, coresMax, rounds));
}
