import { join } from 'node:path';
import type { ModelStore } from '../../agent/ports.ts';
import { attachAgentToSimulation, type SimulatedAgentOptions } from '../../chaos/run.ts';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import { dayMs, minuteMs } from '../../model/time.ts';
import { scheduleHealthChecks } from '../../sim/cluster/cluster.ts';
import { leaveConsumerGroups } from '../../sim/cluster/consumers.ts';
import {
  createSimInstance,
  removeSimInstance,
  startSimInstance,
  terminateProcess,
} from '../../sim/cluster/instances.ts';
import { parseScenario } from '../../sim/scenario.ts';
import { createSimWorld, type SimWorld } from '../../sim/world.ts';

const faultKinds = ['instance-crash', 'instance-hang', 'memory-leak, rate: 20MiB/min'];
export const podName = (generation: number, index: number) => `worker-g${generation}-${index}`;

/** A small cluster in which a pod of each day's generation fails, twelve hours into the day. */
export function churningWorld(days: number, seed: number): SimWorld {
  const listed = faultKinds.map((kind) => `{ at: 12h, target: worker-1, kind: ${kind} }`);
  const parsed = parseScenario(
    `{ version: 1, name: long-run, duration: 24h, scrapeInterval: 15s, cluster: { preset: stream-small }, faults: [${listed}] }`,
    'long-run.yaml',
  );
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  // A scenario file can name only the pods that exist at its start.
  const daily = Array.from({ length: days }, (_, day) => parsed.scenario.faults[day % faultKinds.length]!);
  const faults = daily.map((fault, day) => ({
    ...fault,
    atMs: fault.atMs + day * dayMs,
    target: { ...fault.target, id: podName(day + 1, 0) },
  }));
  return createSimWorld({ scenario: { ...parsed.scenario, durationMs: Math.max(1, days) * dayMs, faults }, seed });
}

/** Replaces the workers one by one with pods of new names, as a Deployment does. */
export function replaceWorkers(world: SimWorld, generation: number): void {
  const { state } = world;
  const workload = state.workloads.get('worker')!;
  for (const [index, old] of [...workload.instances].entries()) {
    const fresh = createSimInstance(state, workload, podName(generation, index), old.nodeId);
    scheduleHealthChecks(state, [fresh]);
    startSimInstance(state, fresh);
    world.runUntilMs(world.clock.nowMs() + minuteMs);
    leaveConsumerGroups(state, old);
    terminateProcess(state, old, { exitCode: 143 });
    removeSimInstance(state, old);
    state.emitter.event({ kind: 'instance', id: old.id }, 'instance.removed');
  }
}

export function attachDefaultAgent(world: SimWorld, options: Partial<SimulatedAgentOptions> & { models: ModelStore }) {
  const loaded = loadAgentFiles({ policy: join(packageRoot(), 'sim', 'policy.yaml'), playbooks: [] });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const { policy, playbooks } = loaded.files;
  return attachAgentToSimulation(world, { policy, playbooks, tickMs: 5_000, ...options });
}
