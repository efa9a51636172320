/** Goal COMMANDS: for ten containers, a typical `commands.yaml` costs under 0.05 core, with the engine and the commands. */
import { setTimeout as sleep } from 'node:timers/promises';
import { commandHash } from '../config/commands/acceptance.ts';
import type { CommandKind } from '../config/commands/schema.ts';
import { measureCommandCost } from './command-cost.ts';
import { watchIdleContainers } from './idle-containers.ts';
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

/**
 * Measures minutes with the file and with an empty one in turn.
 * @param rounds how many minutes of each are measured
 */
export async function benchCommands(rounds = 3): Promise<BenchRow[]> {
  await using opened = new AsyncDisposableStack();
  const { agent, enginePids, docker, write } = await watchIdleContainers(opened, containers);
  const file = Object.entries(typical).map(([kind, one]) => [kind, entriesOf(kind as CommandKind, one)]);
  const setCommands = (isOn: boolean) => write('commands.yaml', isOn ? Object.fromEntries(file) : {});
  const cost = await measureCommandCost({ agentPid: agent.pid, enginePids, setCommands, wait: sleep }, rounds);
  if (Number(docker('exec', 'app0', 'sh', '-c', 'wc -l </tmp/runs')) < 4 * rounds)
    throw new Error('the probes have not run at their interval');
  return Object.entries(cost).map(([name, cores]) => goalRow(`commands: ${name}`, 'cores', cores, coresMax, rounds));
}
