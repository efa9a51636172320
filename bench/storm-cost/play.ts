import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import type { Timer } from '../../agent/ports.ts';
import { attachAgentToSimulation, type SimulatedAgentOptions } from '../../chaos/run.ts';
import { loadPlaybooks } from '../../daemon/agent-files.ts';
import { parseScenario, type Scenario } from '../../sim/scenario.ts';
import { createSimWorld, type SimWorld } from '../../sim/world.ts';
import { serveJobs } from '../process-pool.ts';
import { faultAtMs, type StormKind, stormPolicyText, stormScenarioText } from './scenario.ts';

export interface StormJob {
  readonly name: StormKind;
  readonly workloads: number;
}

export interface StormCost {
  /** Of the agent and its twin, from the first fault on. */
  readonly cpuS: number;
  readonly longestStepS: number;
  readonly steps: number;
  /** The most that the agent retained, beyond what the simulator needed at its start. */
  readonly memoryMib: number;
}

const watchMs = 150_000;
const memorySamples = 3;

function loadStorm(workloads: number, kind: StormKind): { scenario: Scenario; files: SimulatedAgentOptions } {
  const parsed = parseScenario(stormScenarioText(workloads, kind), 'storm.yaml');
  const [policy, playbooks] = [parsePolicy(stormPolicyText, 'policy.yaml'), loadPlaybooks([])];
  if (!parsed.ok || !policy.ok || !playbooks.ok)
    throw new Error(JSON.stringify([parsed, policy, playbooks].find(({ ok }) => !ok)));
  return {
    scenario: parsed.scenario,
    files: { policy: policy.policy, playbooks: playbooks.playbooks, someoneCanAnswer: true },
  };
}

/** Needs `--expose-gc`. */
function retainedMib(): number {
  globalThis.gc?.();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return (heapUsed + arrayBuffers) / 2 ** 20;
}

/** A timer that reports the CPU time of each callback, in seconds. */
function meteredTimer(world: SimWorld, report: (cpuS: number) => void): Timer {
  return {
    setAt: (atMs, run) =>
      world.timer.setAt(atMs, () => {
        const before = process.threadCpuUsage();
        run();
        const { user, system } = process.threadCpuUsage(before);
        report((user + system) / 1e6);
      }),
  };
}

/** Plays one storm in virtual time. All of the agent's work runs on its timer, which sets it apart from the simulator's. */
function playStorm({ name: kind, workloads }: StormJob): StormCost {
  const { scenario, files } = loadStorm(workloads, kind);
  const world = createSimWorld({ scenario, seed: 1 });
  const aloneMib = retainedMib();
  const stepsS: number[] = [];
  attachAgentToSimulation(world, {
    ...files,
    timer: meteredTimer(world, (cpuS) => stepsS.push(cpuS)),
  });
  world.runUntilMs(world.startMs + faultAtMs - 1);
  stepsS.length = 0;
  let peakMib = 0;
  for (let sample = 1; sample <= memorySamples; sample++) {
    world.runUntilMs(world.startMs + faultAtMs + (watchMs * sample ** 2) / memorySamples ** 2);
    peakMib = Math.max(peakMib, retainedMib());
  }
  return {
    cpuS: stepsS.reduce((a, b) => a + b),
    longestStepS: stepsS.reduce((a, b) => Math.max(a, b)),
    steps: stepsS.length,
    memoryMib: peakMib - aloneMib,
  };
}

if (import.meta.main) serveJobs(playStorm);
