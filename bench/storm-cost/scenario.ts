import { largeClusterText } from '../risks/large-cluster.ts';

export const stormKinds = ['crashes', 'lost-nodes', 'bad-release', 'shared-database'] as const;
export type StormKind = (typeof stormKinds)[number];

export const faultAtMs = 60_000;

interface WorkloadText {
  id: string;
  role: string;
  replicas: number;
  concurrency: number;
  dependsOn?: string[];
}

/** A scenario file in which a storm hits a tenth of the workloads, or of the nodes. `calm` has the same cluster and no fault. */
export function stormScenarioText(workloadCount: number, kind: StormKind | 'calm'): string {
  const scenario = JSON.parse(largeClusterText(Math.ceil(workloadCount / 4)));
  const hitCount = Math.ceil(workloadCount / 10);
  const workers = Array.from({ length: hitCount }, (_, n) => `app${n}-worker`);
  for (const workload of scenario.cluster.workloads as WorkloadText[]) {
    if (workload.role !== 'storage') workload.replicas = 3;
    if (workload.id.endsWith('worker')) workload.concurrency = 16;
    if (kind === 'shared-database' && workers.slice(1).includes(workload.id)) workload.dependsOn?.push('app0-db');
  }
  scenario.cluster.nodes = scenario.cluster.nodes.slice(0, hitCount);
  const faults = {
    calm: [],
    crashes: workers.map((id) => ({ kind: 'instance-crash', target: `${id}-1` })),
    'lost-nodes': Array.from({ length: Math.ceil(hitCount / 10) }, (_, n) => ({
      kind: 'node-crash',
      target: `node-${n}`,
    })),
    'bad-release': workers.map((target) => ({ kind: 'bad-deploy', target })),
    'shared-database': [{ kind: 'instance-crash', target: 'app0-db-1' }],
  }[kind];
  return JSON.stringify({
    ...scenario,
    duration: '30m',
    faults: faults.map((one) => ({ at: `${faultAtMs}ms`, ...one })),
  });
}

export const stormPolicyText = JSON.stringify({
  version: 1,
  name: 'storm',
  extends: 'autonomous@2',
  timezone: 'UTC',
  people: { oncall: { users: ['token:local'] } },
});
