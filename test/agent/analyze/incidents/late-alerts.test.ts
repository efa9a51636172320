import { expect, test } from 'vitest';
import { createIncidentRegistry, updateIncidents } from '../../../../agent/analyze/incidents/incidents.ts';
import type { Signal } from '../../../../model/signal.ts';
import { verbatimStatement } from '../../../../model/statement.ts';
import { ReportHarness } from '../../report-harness.ts';

test.each([
  [true, ['INC-0001']],
  [false, ['INC-0001', 'INC-0002']],
])('an alert joins an incident that rests on log text only after a repair: %s', (isRepaired, open) => {
  const { agent, nowMs } = new ReportHarness().watch(5);
  const entity = { kind: 'workload', id: 'worker' } as const;
  const summary = verbatimStatement('it fails');
  const raised = {
    type: 'signal',
    entity,
    atMs: nowMs,
    sinceMs: nowMs,
    clearedAtMs: null,
    score: 10,
    severity: 'critical',
    model: 'rules',
    explanation: summary,
  };
  const condition = {
    type: 'errors-logged',
    key: 'errors',
    entity,
    object: { kind: 'workload', namespace: null, name: 'worker' },
    explains: [],
    evidence: [],
    summary,
    severity: 3,
    suspected: true,
  };
  const signals = [
    { ...raised, id: 'condition:errors', kind: 'condition', metric: null, condition },
    { ...raised, id: 'alert:workload/worker:Errors', kind: 'alert', metric: 'Errors', trust: 'queried' },
  ] as unknown as Signal[];
  const registry = createIncidentRegistry();
  updateIncidents(registry, {
    signals,
    monitor: agent.monitor,
    nowMs,
    nextIncidentNumber: 1,
    wasRepaired: () => isRepaired,
  });
  expect([...registry.cases.keys()]).toEqual(open);
});
