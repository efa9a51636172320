/* What accepted commands add to the CPU time of the agent, the Docker Engine and the containers. */
import { readFileSync } from 'node:fs';
import { median, sum } from '../model/statistics.ts';
import { minuteMs } from '../model/time.ts';

/** For the agent to read the file, and to take its healthy outputs. */
const settleMs = 20_000;

export interface CostSetup {
  readonly agentPid: number;
  /** The engine, its containerd and its shims. */
  readonly enginePids: readonly string[];
  /** Gives the agent its commands, or an empty file. */
  setCommands(isOn: boolean): void;
  wait(ms: number): Promise<unknown>;
}

/** With the children that it has reaped. A shim reaps each command. */
function cpuMsOf(pid: string | number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ');
  return 10 * sum(fields.slice(11, 15).map(Number));
}

/**
 * Measures periods with the commands and without them in turn.
 * @returns the median of each figure, in cores
 */
export async function measureCommandCost(setup: CostSetup, rounds: number, measuredMs = minuteMs) {
  const { agentPid, enginePids, setCommands, wait } = setup;
  const read = () => ({ agent: cpuMsOf(agentPid), engine: sum(enginePids.map(cpuMsOf)) });
  const coresIf = async (isOn: boolean) => {
    setCommands(isOn);
    await wait(settleMs);
    const before = read();
    await wait(measuredMs);
    const after = read();
    return { agent: (after.agent - before.agent) / measuredMs, engine: (after.engine - before.engine) / measuredMs };
  };
  const pairs: Record<'on' | 'off', { agent: number; engine: number }>[] = [];
  while (pairs.length < rounds) pairs.push({ on: await coresIf(true), off: await coresIf(false) });
  return {
    'added in all': median(pairs.map(({ on, off }) => on.agent + on.engine - off.agent - off.engine)),
    'added in the agent': median(pairs.map(({ on, off }) => on.agent - off.agent)),
    'added in the engine and the containers': median(pairs.map(({ on, off }) => on.engine - off.engine)),
    'the whole agent and engine, with the commands': median(pairs.map(({ on }) => on.agent + on.engine)),
  };
}
