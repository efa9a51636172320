import type { Timer } from '../../agent/ports.ts';
import { attachAgentToSimulation } from '../../chaos/run.ts';
import type { SimWorld } from '../../sim/world.ts';
import { serveJobs } from '../process-pool.ts';
import { loadStorm } from '../storms/storm-run.ts';
import { type StormKind, stormAtMs } from '../storms/storms.ts';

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
  const { world, files } = loadStorm({ kind, workloads });
  const aloneMib = retainedMib();
  const stepsS: number[] = [];
  attachAgentToSimulation(world, {
    ...files,
    timer: meteredTimer(world, (cpuS) => stepsS.push(cpuS)),
  });
  world.runUntilMs(world.startMs + stormAtMs - 1);
  stepsS.length = 0;
  let peakMib = 0;
  for (let sample = 1; sample <= memorySamples; sample++) {
    world.runUntilMs(world.startMs + stormAtMs + (watchMs * sample ** 2) / memorySamples ** 2);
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
