import { expect, test } from 'vitest';
import { createAnalysis } from '../../../agent/analyze/analysis-state.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor } from '../../../agent/monitor/monitor.ts';
import { proposePlans } from '../../../agent/plan/playbooks/bind-playbook.ts';
import { parsePlaybook } from '../../../agent/plan/playbooks/playbook.ts';
import { diagnosis, incident } from '../../views/records.ts';
import { workerInstance } from '../analyze/detectors/analysis-harness.ts';

const nowMs = 1_000;

/** The verification of a plan whose playbook has the given extra `verify` keys. */
function verificationOf(written: string, trigger = '') {
  const text = `version: 1
playbook: example
summary: Start what has crashed again
params: { dead: { type: instance, from: cause } }
trigger: { causes: [instance-crash], cooldown: 1m${trigger} }
checks: []
steps: [{ id: restart, each: dead, action: instance.restart, params: { graceMs: 0 }, timeout: 30s }]
verify: { after: 5s, within: 1m, expect: [instance.ready(target)]${written} }
undo: { reason: it ends where it began }
`;
  const parsed = parsePlaybook(text, 'playbook.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const engine = { name: 'engine', trust: 'engine', owns: ['instance'], actions: ['instance.restart'] } as const;
  const monitor = createMonitor({ clusterId: 'test', integrations: [engine] });
  const part = { instances: [workerInstance('worker-3')] };
  ingestObservations(monitor, nowMs, [{ kind: 'inventory', source: 'engine', observedAtMs: nowMs, part }]);
  const playbooks = [parsed.playbook];
  const input = { incident, diagnosis, monitor, analysis: createAnalysis(), playbooks, holds: [], atOnce: 3, nowMs };
  return proposePlans(input).drafts[0]?.verification;
}

test("a plan carries its playbook's setting for an inconclusive outcome", () => {
  const plain = { afterMs: 5_000, withinMs: 60_000, expect: ['instance.ready(target)'] };
  expect(verificationOf('')).toEqual(plain);
  expect(verificationOf(', inconclusive: page')).toEqual(plain);
  expect(verificationOf(', inconclusive: hold')).toEqual({ ...plain, inconclusive: 'hold' });
});

test.each([
  [`workload: "work*", severity: ${incident.severity}`, true],
  ['workload: api', false],
  [`severity: ${(incident.severity % 4) + 1}`, false],
  // The workload is not in the inventory, so that is unknown.
  ['holdsData: false', false],
])('a trigger that selects { %s } makes a plan: %s', (match, plans) => {
  expect(verificationOf('', `, match: { ${match} }`) !== undefined).toBe(plans);
});
