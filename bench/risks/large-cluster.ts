import { RandomStream } from '../../sim/twin/kernel/random.ts';

/**
 * A scenario file with 40 instances in 4 workloads for each application, on shared nodes. No two applications have the
 * same load. With `isConnected`, all call the first one's cache, so that no part can be simulated alone.
 */
export function largeClusterText(applications: number, isConnected = false): string {
  const random = new RandomStream('bench/risks');
  const apps = Array.from({ length: applications }, (_, index) => ({
    name: `app${index}`,
    perS: Math.round(random.between(20, 70)),
  }));
  const zones = ['a', 'b', 'c'];
  const cluster = {
    model: 'queueing',
    sites: [{ id: 'core', kind: 'core' }],
    zones: zones.map((id) => ({ id, site: 'core' })),
    nodes: Array.from({ length: 2 * applications }, (_, index) => ({
      id: `node-${index}`,
      zone: zones[index % 3],
      cpuCores: 32,
      memory: '64GiB',
    })),
    workloads: apps.flatMap(({ name, perS }) => [
      {
        id: `${name}-api`,
        role: 'gateway',
        replicas: 12,
        serviceMs: 20,
        concurrency: 8,
        requestsPerS: perS,
        produces: name,
        dependsOn: [`${isConnected ? 'app0' : name}-cache`],
      },
      {
        id: `${name}-worker`,
        role: 'worker',
        replicas: 22,
        serviceMs: 500,
        concurrency: 2,
        consumes: name,
        dependsOn: [`${name}-db`, `${name}-cache`],
      },
      { id: `${name}-cache`, role: 'worker', replicas: 5, serviceMs: 1, concurrency: 16 },
      { id: `${name}-db`, role: 'storage', replicas: 1, serviceMs: 5, concurrency: 20 },
    ]),
    queues: apps.map(({ name, perS }) => ({ id: name, messagesPerS: perS })),
    slos: apps.flatMap(({ name }) => [
      { id: `${name}-on-time`, queue: name, below: 30_000 },
      { id: `${name}-ok`, workload: `${name}-api`, metric: 'slo.errors' },
    ]),
  };
  return JSON.stringify({ version: 1, name: 'large', duration: '10m', cluster });
}
