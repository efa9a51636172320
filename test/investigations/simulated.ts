import { join } from 'node:path';
import { type SimulatedAgentOptions, startSteppedSimulation } from '../../chaos/run.ts';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import { recordIncidentChartsAndNarratives } from '../../investigate/incidents/follow-incidents.ts';
import { Investigations } from '../../investigate/investigations.ts';
import { readScenario } from '../../sim/read-scenario.ts';
import { parseScenario, type Scenario } from '../../sim/scenario.ts';
import type { SimWorld } from '../../sim/world.ts';

const loaded = loadAgentFiles({ policy: join(packageRoot(), 'sim', 'policy.yaml'), playbooks: [] });
if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));

/** The simulator's policy and the built-in playbooks. */
export const simAgentFiles = loaded.files;

export function builtInScenario(name: string): Scenario {
  const read = readScenario(join(packageRoot(), 'sim', 'scenarios', `${name}.yaml`));
  if (!read.ok) throw new Error(JSON.stringify(read.errors));
  return read.scenario;
}

/** A stepped run, together with its simulated world. */
export function steppedRunOf(scenario: Scenario, seed: number, more: Partial<SimulatedAgentOptions> = {}) {
  const worlds: SimWorld[] = [];
  const run = startSteppedSimulation(scenario, seed, {
    ...simAgentFiles,
    ...more,
    onWorld: (world) => worlds.push(world),
  });
  return { ...run, world: worlds[0]! };
}

/** A finished run with a crash and two memory leaks, all remediated, whose series are stored as by a daemon. */
export function twoLeaks() {
  const faults = `[
    { at: 2m, kind: instance-crash, target: worker-1 },
    { at: 6m, kind: memory-leak, target: worker-3, rate: 20MiB/min },
    { at: 22m, kind: memory-leak, target: worker-5, rate: 20MiB/min }]`;
  const read = parseScenario(
    `{ version: 1, name: t, duration: 40m, cluster: { preset: stream-small }, faults: ${faults} }`,
    't.yaml',
  );
  if (!read.ok) throw new Error(JSON.stringify(read.errors));
  const { api, world, finish } = steppedRunOf(read.scenario, 7);
  const investigations = new Investigations(api);
  recordIncidentChartsAndNarratives(api, investigations, world, null);
  finish();
  return { investigations, ...api.queryContext() };
}
