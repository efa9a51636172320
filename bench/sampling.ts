/** Goal SAMPLING: sampling what runs out adds at most 0.002 core for each container, with the engine and the commands. */
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { stateFiles } from '../config/state-files.ts';
import { minuteMs } from '../model/time.ts';
import { measureCommandCost } from './command-cost.ts';
import { watchIdleContainers } from './idle-containers.ts';
import { type BenchRow, goalRow } from './pair.ts';

const coresPerContainer = 0.002;
/** All samples are due when the emergency stop ends. A period that is shorter than their pause would miss the next ones. */
const measuredMinutes = 4;
const looks = ['processes', 'connections', 'space', 'growth', 'certificates'];

/** @returns a function that says how many commands the engine has started in containers */
async function countCommands(opened: AsyncDisposableStack, socketPath: string): Promise<() => number> {
  const path = `/events?${new URLSearchParams({ filters: JSON.stringify({ event: ['exec_start'] }) })}`;
  const [response] = (await once(get({ socketPath, path }), 'response')) as [IncomingMessage];
  let count = 0;
  const lines = createInterface(response).on('line', () => count++);
  opened.defer(() => {
    lines.close();
    response.destroy();
  });
  return () => count;
}

/**
 * Measures periods with the sampling and without it in turn. The emergency stop turns it off.
 * @param rounds how many periods of each are measured
 */
export async function benchSampling(containers = 10, rounds = 1): Promise<BenchRow[]> {
  await using opened = new AsyncDisposableStack();
  const { agent, enginePids, socketPath } = await watchIdleContainers(opened, containers, { looks });
  const commands = await countCommands(opened, socketPath);
  const { stop } = stateFiles(agent.stateDir);
  let isOn = true;
  const setCommands = (wanted: boolean) => {
    isOn = wanted;
    if (isOn) rmSync(stop, { force: true });
    else writeFileSync(stop, '');
  };
  let samples = 0;
  const wait = async (ms: number) => {
    const before = commands();
    await sleep(ms);
    if (ms < minuteMs) return;
    if (isOn) samples += commands() - before;
    else if (commands() > before) throw new Error('commands have run under the emergency stop');
  };
  // The first minute also compiles the agent's code, and reads every container's settings.
  await sleep(minuteMs);
  const cost = await measureCommandCost(
    { agentPid: agent.pid, enginePids, setCommands, wait },
    rounds,
    measuredMinutes * minuteMs,
  );
  if (samples === 0) throw new Error('no container was sampled');
  const goal = coresPerContainer * Math.max(10, containers);
  return [
    ...Object.entries(cost).map(([name, cores]) => goalRow(`sampling: ${name}`, 'cores', cores, goal, rounds)),
    goalRow(
      'sampling: commands for each container',
      'a minute',
      samples / containers / rounds / measuredMinutes,
      1,
      rounds,
    ),
  ];
}
