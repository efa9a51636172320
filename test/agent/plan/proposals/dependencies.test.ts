import { expect, test } from 'vitest';
import { topologyOf } from '../../../../agent/monitor/topology.ts';
import { sparesBystanders } from '../../../../agent/plan/menu/suspects.ts';
import { testCluster } from '../../guard/fixture.ts';

test.each([
  [undefined, false],
  [['dependencies'], true],
])(
  'with the wider repairs %j, a healthy instance of a dependency is offered to a model: %s',
  (widerRepairs, isTarget) => {
    const from = { kind: 'workload', id: 'gateway' } as const;
    const context = {
      agent: { guard: { policy: { limits: { widerRepairs } } } },
      topology: topologyOf(testCluster({ edges: [{ kind: 'connects-to', from, to: { ...from, id: 'worker' } }] })),
      incident: { entity: from },
      signals: [],
      facts: { signals: [] },
    };
    const target = { kind: 'instance', id: 'worker-1' } as const;
    const action = { name: 'instance.restart', target, params: { graceMs: 0 } } as const;
    expect(sparesBystanders(context as never, [{ action }])).toBe(isTarget);
  },
);
