import { expect, test } from 'vitest';
import { runPlaybookTests } from '../../../agent/plan/playbooks/playbook-tests.ts';
import { loadPlaybooks } from '../../../daemon/agent-files.ts';
import type { ClusterNode, Instance } from '../../../model/inventory.ts';
import { noonMs, testCluster, testInstance } from '../guard/fixture.ts';

test.each<[string, Partial<ClusterNode>, Partial<Instance>, string]>([
  ['at every start', {}, {}, 'workload.set-resources worker'],
  ['on a node that is too small for more', { memoryBytes: 1.4 * 2 ** 30 }, {}, 'no plan'],
  ['on a node that is short of memory', { shortOf: ['memory'] }, {}, 'no plan'],
  ['once, after it had leaked for hours', {}, { state: 'running', startedAtMs: noonMs }, 'no plan'],
])('the plan for an instance that is OOM-killed %s', (_, node, overrides, expected) => {
  const exits = [{ atMs: noonMs, code: 137, reason: 'out-of-memory' }] as const;
  const first = testInstance('worker-1', 'worker', 'node-1', {
    state: 'crash-looping',
    memoryLimitBytes: 2 ** 30,
    exits,
    ...overrides,
  });
  const { nodes, workloads, instances } = testCluster();
  const part = { nodes: nodes.with(0, { ...nodes[0]!, ...node }), workloads, instances: instances.with(0, first) };
  const lines = [0, 5_000].map((ms) =>
    JSON.stringify({ kind: 'inventory', source: 'engine', observedAtMs: noonMs + ms, part }),
  );
  const loaded = loadPlaybooks([]);
  const playbook = loaded.ok && loaded.playbooks.find(({ name }) => name === 'raise-memory-limit');
  const [result] = playbook
    ? runPlaybookTests({ ...playbook, tests: [{ name: '', fixture: '', expect: null }] }, () => lines.join('\n'))
    : [];
  expect(result?.why.split('got ').at(-1)).toBe(expected);
});
