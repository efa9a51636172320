import { expect, test } from 'vitest';
import { workloadRef } from '../../../agent/analyze/services/service-graph.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { dependencyAtFault } from '../../../agent/plan/vetoes/dependency-at-fault.ts';
import { actionOn, planFor, testCluster } from '../guard/fixture.ts';
import { keptBy } from './veto-fixture.ts';

const edges = [{ kind: 'depends-on', from: workloadRef('gateway'), to: workloadRef('broker') }] as const;

test.each([
  ['its caller', 'gateway', false, 0],
  ['its caller, if only a log says so,', 'gateway', true, 1],
  ['itself', 'broker', false, 1],
  ['another workload', 'worker', false, 1],
])('while a service hangs, the revert of %s (%s, %s) leaves %i plans', (_, id, suspected, count) => {
  const causes = [{ kind: 'unresponsive-service', entity: workloadRef('broker'), suspected }];
  const analysis = { context: { topology: topologyOf(testCluster({ edges })) } };
  const plan = planFor([actionOn('change.revert', id)]);
  const revert = { ...plan, cause: { ...plan.cause, entity: workloadRef(id) } };
  expect(keptBy(dependencyAtFault, [revert], { diagnosis: { causes } }, { analysis })).toHaveLength(count);
});
