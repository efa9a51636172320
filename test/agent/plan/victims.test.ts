import { expect, test } from 'vitest';
import { workloadRef } from '../../../agent/analyze/services/service-graph.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { withoutRevertsOfVictims } from '../../../agent/plan/vetoes/victims.ts';
import { testCluster } from '../guard/fixture.ts';

const edges = [{ kind: 'depends-on', from: workloadRef('gateway'), to: workloadRef('broker') }] as const;

test.each([
  ['its caller', 'gateway', false, 0],
  ['its caller, if only a log says so,', 'gateway', true, 1],
  ['itself', 'broker', false, 1],
  ['another workload', 'worker', false, 1],
])('while a service hangs, the revert of %s (%s, %s) leaves %i plans', (_, id, suspected, count) => {
  const causes = [{ kind: 'unresponsive-service', entity: workloadRef('broker'), suspected }];
  const agent = {
    knowledge: { diagnoses: new Map([['INC-0001', { causes }]]) },
    analysis: { context: { topology: topologyOf(testCluster({ edges })) } },
  };
  const draft = {
    incidentId: 'INC-0001',
    cause: { entity: workloadRef(id) },
    steps: [{ action: { name: 'change.revert' } }],
  };
  expect(withoutRevertsOfVictims(agent as never, [draft as never])).toHaveLength(count);
});
