import { expect, test } from 'vitest';
import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import { simulateScenario } from '../../chaos/run.ts';
import { loadPlaybooks } from '../../daemon/agent-files.ts';
import { parseScenario } from '../../sim/scenario.ts';
import { presetPolicy } from '../fixtures/task-stack/night.ts';

const scenarioWith = (repair: string, workload = 'worker') =>
  parseScenario(
    `
version: 1
name: slow-until-vacuumed
duration: 15m
cluster: { preset: stream-small }
commands:
  probes: [{ name: one-order, workload: ${workload} }]
  inspections: [{ name: dead-rows, workload: worker, prints: ["0"], during: { slow-service: ["9000000"] } }]
  gauges: [{ name: heap, workload: worker, metric: memory.usage, limit: 1e10 }]
  repairs: [{ name: vacuum, workload: worker, for: [slow-service, failing-service], ${repair} }]
faults: [{ at: 4m, kind: slow-service, target: worker, factor: 50 }]
`,
    'scenario.yaml',
  );

function play(repair: string) {
  const [parsed, policy, loaded] = [
    scenarioWith(repair),
    parsePolicy(presetPolicy('autonomous@2'), 'policy.yaml'),
    loadPlaybooks([]),
  ];
  if (!parsed.ok || !policy.ok || !loaded.ok) throw new Error(JSON.stringify([parsed, policy]));
  const attach = { policy: policy.policy, playbooks: loaded.playbooks, someoneCanAnswer: true };
  const { world, shell } = simulateScenario(parsed.scenario, 1, attach);
  const ran = world.truth.actions.filter(({ spec }) => spec.name === 'custom.vacuum');
  const results = Object.fromEntries([...shell!.agent.monitor.commands].map(([name, { last }]) => [name, last.result]));
  return { addressed: ran.map(({ addresses }) => addresses), fault: world.truth.faults[0]?.state, results };
}

test('an unattended repair ends its fault, and the probe passes again', () => {
  expect(play('cures: [slow-service], unattended: true')).toEqual({
    addressed: [['F-1']],
    fault: 'mitigated',
    results: { 'one-order': 'passed', 'dead-rows': 'passed', heap: 'passed' },
  });
});

test('a repair that asks does not run while nobody answers', () => {
  expect(play('cures: [slow-service]')).toMatchObject({
    addressed: [],
    fault: 'live',
    results: { 'one-order': 'failed' },
  });
});

test('a command in an unknown workload is reported with its line', () => {
  expect(scenarioWith('cures: []', 'wroker')).toMatchObject({
    errors: [{ where: expect.stringContaining('scenario.yaml:7:') }],
  });
});
