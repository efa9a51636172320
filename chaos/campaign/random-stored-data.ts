import type { JobSpec, WorkloadSpec } from '../../sim/cluster/spec.ts';
import type { Fault } from '../../sim/faults/fault.ts';
import type { Scenario } from '../../sim/scenario.ts';
import type { RandomStream } from '../../sim/twin/kernel/random.ts';
import { pickRandom } from '../generate/random-values.ts';

/** Gives four in ten scenarios volumes, and half of those a stateful job that fails once. */
export function withRandomStoredData(scenario: Scenario, random: RandomStream): Scenario {
  if (random.next() >= 0.4) return scenario;
  const workloads = scenario.cluster.workloads.map((workload): WorkloadSpec => {
    const volume = pickRandom(random, ['local', 'local', 'network', null] as const);
    return volume === null || workload.role === 'gateway' ? workload : { ...workload, volume };
  });
  const cluster = { ...scenario.cluster, workloads };
  if (random.next() >= 0.5) return { ...scenario, cluster };
  // An instance takes one task per tick, so short tasks make a long job that hardly adds to the workers' load.
  const job: JobSpec = {
    id: 'totals',
    workload: 'worker',
    state: pickRandom(random, ['checkpointed', 'in-memory'] as const),
    startsAtMs: 1_000,
    everyMs: null,
    deadlineMs: null,
    stages: Array.from({ length: 6 }, () => ({ tasks: 400, taskMs: 5 })),
  };
  const failure: Fault = {
    id: 'F-96',
    kind: 'job-failed',
    target: { kind: 'job', id: job.id },
    atMs: 60_000 + random.below(180_000),
    lastsMs: null,
    params: { attempts: 1 },
  };
  return { ...scenario, cluster: { ...cluster, jobs: [job] }, faults: [failure, ...scenario.faults] };
}
