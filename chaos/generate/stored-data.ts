import type { WorkloadRole } from '../../model/inventory.ts';
import type { RandomStream } from '../../sim/twin/kernel/random.ts';
import type { GeneratedCluster } from './cluster.ts';
import { pickRandom } from './random-values.ts';

/** Share of the workloads of each stateful role whose volumes are local. The others have network volumes. */
const localRatios: Readonly<Partial<Record<WorkloadRole, number>>> = { broker: 0.1, storage: 0.3 };
const jobRatio = 0.2;

/** Gives brokers and databases their volumes, and some clusters a stateful job. */
export function withGeneratedStoredData(cluster: GeneratedCluster, random: RandomStream): GeneratedCluster {
  const workloads = cluster.workloads.map((workload): typeof workload => {
    const localRatio = localRatios[workload.role];
    if (localRatio === undefined) return workload;
    return { ...workload, volume: random.next() < localRatio ? 'local' : 'network' };
  });
  if (random.next() >= jobRatio) return { ...cluster, workloads };
  const { id, replicas = 1 } = workloads.find(({ role }) => role === 'worker')!;
  // An instance takes one task per second, so each stage lasts ten minutes and adds 0.5 % to the load.
  const stages = Array.from({ length: 4 }, () => ({ tasks: replicas * 600, task: '5ms' }));
  const state = pickRandom(random, ['checkpointed', 'in-memory'] as const);
  const job = { id: `${id}-totals`, workload: id, starts: '1s', state, stages };
  return { ...cluster, workloads, jobs: [...(cluster.jobs ?? []), job] };
}
