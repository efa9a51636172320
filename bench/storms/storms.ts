import { largeClusterText } from '../risks/large-cluster.ts';

/** A fault as a scenario file has it. */
type FaultText = Readonly<Record<string, string | number>>;

export const stormAtMs = 60_000;

const range = (count: number) => Array.from({ length: count }, (_, index) => index);

/** The faults of each kind of storm, given how many applications it hits. */
const faultsOf = {
  crashes: (hit) => range(hit).map((n) => ({ kind: 'instance-crash', target: `app${n}-worker-1` })),
  hangs: (hit) => range(hit).map((n) => ({ kind: 'instance-hang', target: `app${n}-worker-1` })),
  'lost-nodes': (hit) => range(Math.ceil(hit / 10)).map((n) => ({ kind: 'node-crash', target: `node-${n}` })),
  'bad-release': (hit) => range(hit).map((n) => ({ kind: 'bad-deploy', target: `app${n}-api` })),
  'shared-database': () => [{ kind: 'instance-crash', target: 'app0-db-1' }],
} satisfies Record<string, (hit: number) => FaultText[]>;

export type StormKind = keyof typeof faultsOf;
export const stormKinds = Object.keys(faultsOf) as StormKind[];

export interface StormSettings {
  /** `calm` is the same cluster without a fault. */
  readonly kind: StormKind | 'calm';
  readonly workloads: number;
  /** How many applications, of four workloads each, it hits. By default a tenth of the number of workloads. */
  readonly hit?: number;
}

export const operatorId = 'token:local';

/** A policy file that extends `autonomous@2`, unless these keys say otherwise. */
export function stormPolicyText(keys: Readonly<Record<string, unknown>> = {}): string {
  const people = { oncall: { users: [operatorId], role: 'admin' } };
  return JSON.stringify({ version: 1, name: 'storm', extends: 'autonomous@2', timezone: 'UTC', people, ...keys });
}

/** A scenario file with ten instances for every four workloads, on one node for every ten workloads or more. */
export function stormScenarioText({ kind, workloads, hit = Math.ceil(workloads / 10) }: StormSettings): string {
  const scenario = JSON.parse(largeClusterText(Math.ceil(workloads / 4)));
  const users = range(hit).flatMap((n) => [`app${n}-api`, ...(n > 0 ? [`app${n}-worker`] : [])]);
  for (const workload of scenario.cluster.workloads) {
    if (workload.role !== 'storage') workload.replicas = 3;
    if (workload.id.endsWith('worker')) workload.concurrency = 16;
    if (kind === 'shared-database' && users.includes(workload.id)) workload.dependsOn.push('app0-db');
    if (kind === 'shared-database' && workload.id === 'app0-db') workload.concurrency = 20 * hit;
  }
  scenario.cluster.nodes = scenario.cluster.nodes.slice(0, Math.max(hit, workloads / 10));
  const faults = (kind === 'calm' ? [] : faultsOf[kind](hit)).map((fault) => ({ at: `${stormAtMs}ms`, ...fault }));
  return JSON.stringify({ ...scenario, duration: '4h', faults });
}
