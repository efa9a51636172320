import { expect, test } from 'vitest';
import { topologyOf } from '../../../../agent/monitor/topology.ts';
import { sparesBystanders } from '../../../../agent/plan/menu/suspects.ts';
import { testCluster } from '../../guard/fixture.ts';

test.each([
  ['broker', false],
  ['worker', true],
])('if the failing workload calls %s, a healthy worker is no bystander: %s', (callee, isTarget) => {
  const from = { kind: 'workload', id: 'gateway' } as const;
  const context = {
    topology: topologyOf(testCluster({ edges: [{ kind: 'connects-to', from, to: { ...from, id: callee } }] })),
    incident: { entity: from },
    signals: [],
    facts: { signals: [] },
  };
  const target = { kind: 'instance', id: 'worker-1' } as const;
  const action = { name: 'instance.restart', target, params: { graceMs: 0 } } as const;
  expect(sparesBystanders(context as never, [{ action }])).toBe(isTarget);
});
