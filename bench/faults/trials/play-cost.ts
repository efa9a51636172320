import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { measureCommandCost } from '../../command-cost.ts';
import type { Trial } from './catalogue.ts';
import { type PlayOptions, playWithAgent } from './with-agent.ts';

const rounds = 2;

/** Kubernetes has a containerd and shims of its own, in another namespace. */
const engineCommandLine = '^(\\S*/)?dockerd|^containerd --config /var/run/docker/|containerd-shim\\S* -namespace moby ';

/** Measures what the stored draft costs on the healthy stack. Nothing else may use the Docker Engine meanwhile. */
export async function playCost(trial: Trial, options: PlayOptions) {
  const healthy = { ...trial, truth: { ...trial.truth, faults: [] } };
  const { notes, loadAverage } = await playWithAgent(healthy, options, (run, agent) => {
    const file = join(dirname(agent.stateDir), 'commands.yaml');
    const accepted = readFileSync(file, 'utf8');
    const setup = {
      agentPid: agent.pid,
      enginePids: execFileSync('pgrep', ['-f', engineCommandLine], { encoding: 'utf8' }).trim().split('\n'),
      setCommands: (isOn: boolean) => writeFileSync(file, isOn ? accepted : '{}'),
      wait: (ms: number) => run.watch(Date.now() + ms),
    };
    return measureCommandCost(setup, rounds);
  });
  return { ...notes, load: loadAverage };
}
