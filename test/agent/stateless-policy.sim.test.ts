import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { Workload } from '../../model/inventory.ts';
import { type StackSetup, WatchedStack } from '../fixtures/task-stack/watch.ts';

const stateless = readFileSync('examples/policies/stateless.yaml', 'utf8');
const watch = (setup: StackSetup) => new WatchedStack(setup).run(140);
const api = ({ stack }: WatchedStack) => stack.workloads.get('api')!;

function mark({ stack }: WatchedStack, id: string, change: Partial<Workload>): void {
  stack.workloads.set(id, { ...stack.workloads.get(id)!, ...change });
}

describe('under stateless.yaml, with nobody to approve', () => {
  const unattended = { policy: stateless, approvesAfterMs: 1e9 };

  test.each<[string, Partial<Workload>]>([
    ['control: it has a volume', { dataVolumes: ['data'] }],
    ['its owner forbids a second replica', { labels: { 'homeostat.surge': 'false' } }],
  ])('an only replica is not multiplied (%s)', (_, facts) => {
    const watched = watch(unattended);
    mark(watched, 'api', facts);
    watched.stack.readsPerS = 60;
    expect(api(watched.run(240)).desired).toBe(1);
  });

  // A Deployment or a container without a role label is a `worker`. Its profile sets `isDataStore`.
  test.each([
    ['control: with a volume', ['data']],
    ['with the queue in its memory', []],
  ])('a running Redis that fails its health check is not restarted (%s)', (_, dataVolumes) => {
    const watched = watch(unattended);
    mark(watched, 'redis', { role: 'worker', isDataStore: true, dataVolumes });
    watched.stack.set('redis-1', { ready: false });
    expect(watched.run(60).actions).toEqual([]);
  });
});
