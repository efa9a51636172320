import { expect, test } from 'vitest';
import { workloadRef } from '../../../agent/analyze/services/service-graph.ts';
import { createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { WorkHistory } from '../../../agent/monitor/slis/work-history.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { dependencyAtFault } from '../../../agent/plan/vetoes/dependency-at-fault.ts';
import { actionOn, planFor, testCluster } from '../guard/fixture.ts';
import { ReportHarness } from '../report-harness.ts';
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

test.each([
  ['gateway', 20, true],
  ['gateway', 0, false],
  ['broker', 20, false],
])(
  'with %s blamed and %i failures in the access log of the server, a guess at its client is dropped: %s',
  (id, bad, isDropped) => {
    const [topology, work] = [topologyOf(testCluster({ edges })), new WorkHistory()];
    const sli = {
      id: 'log',
      name: 'log',
      source: 'access-log',
      unit: 'requests',
      application: 'app',
      workloadId: 'broker',
      isTrusted: false,
    } as const;
    work.add(sli, { fromMs: 0, toMs: 30_000, good: 5, bad });
    const agent = { knowledge: createKnowledge(), analysis: { context: { topology } } };
    const services = { monitor: { ...new ReportHarness(0).agent.monitor, work }, topology, nowMs: 30_000 };
    const fault = { agent, topology, services, onsetMs: 0, cause: { entity: workloadRef(id) } };
    const guess = {
      draft: planFor([actionOn('workload.restart', 'gateway')]),
      effect: { kind: 'restart', workloadId: 'gateway' },
      evidence: 'guess',
    };
    expect(dependencyAtFault(guess as never, { agent, fault } as never, []) !== null).toBe(isDropped);
  },
);
