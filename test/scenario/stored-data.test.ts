import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { attachAgentToSimulation } from '../../chaos/run.ts';
import { brokenInvariants } from '../../chaos/suite/invariants.ts';
import { alwaysSucceedingPager } from '../../chaos/suite/paging-invariant.ts';
import { loadPlaybooks, packageRoot } from '../../daemon/agent-files.ts';
import type { JournalRow } from '../../model/record.ts';
import { parseScenario } from '../../sim/scenario.ts';
import { createSimWorld } from '../../sim/world.ts';
import { policyOf } from '../agent/guard/fixture.ts';

const loaded = loadPlaybooks([]);
if (!loaded.ok) throw new Error('the built-in playbooks are unsound');
const { playbooks } = loaded;
const policy = policyOf(`{
  version: 1, name: permissive, mode: autonomous, timezone: UTC, people: { oncall: { users: ["unix:maria"] } },
  limits: { targetsAtOnce: 2 },
  rules: [{ id: all, effect: auto, actions: [node.cordon, node.drain, workload.rollback, job.restart], why: test }] }`);

const slowNode = readFileSync(join(packageRoot(), 'sim', 'scenarios', 'slow-node-with-local-volume.yaml'), 'utf8');
const withFault = (fault: string) => slowNode.replace(/\{ at: 5m.*\}/, `{ at: 4m, ${fault} }`);
const badDeploy = withFault('kind: config-error, target: worker').replace('consumes:', 'volume: network, consumes:');
const failedJob = withFault('kind: job-failed, target: totals').replace(
  '  slos:',
  '  jobs: [{ id: totals, workload: store, starts: 1s, state: in-memory, stages: [{ tasks: 8, task: 1s }, { tasks: 9000, task: 5ms }] }]\n  slos:',
);
const withoutApprover = (text: string) => text.replace(/^people.*/m, '');

/** Runs the agent until it has taken the action, or for ten minutes. Fields in `hidden` never reach it. */
function run(text: string, action: string, hidden: readonly string[] = []) {
  const parsed = parseScenario(text, 'stored-data.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const world = createSimWorld({ scenario: parsed.scenario, seed: 1 });
  const rows: JournalRow[] = [];
  const options = { policy, playbooks, notifiers: [alwaysSucceedingPager], tickMs: 5_000 };
  const shell = attachAgentToSimulation(world, { ...options, onRow: (row) => rows.push(row) });
  const push = shell.push.bind(shell);
  if (hidden.length > 0) shell.push = (input) => push(without(input, hidden));
  const hasActed = () => world.truth.actions.some(({ spec }) => spec.name === action);
  while (!hasActed() && world.clock.nowMs() < world.startMs + 600_000) world.runUntilMs(world.clock.nowMs() + 5_000);
  const violations = brokenInvariants({ world, shell, rows }).filter((one) => one.startsWith('I16')).length;
  return { acted: hasActed(), violations };
}

function without<Value>(value: Value, keys: readonly string[]): Value {
  if (Array.isArray(value)) return value.map((one) => without(one, keys)) as Value;
  if ((value as object | null)?.constructor !== Object) return value;
  const kept = Object.entries(value as object).filter(([key]) => !keys.includes(key));
  return Object.fromEntries(kept.map(([key, one]) => [key, without(one, keys)])) as Value;
}

describe.each([
  { action: 'node.drain', unsafe: slowNode, safe: [slowNode.replace('volume: local', 'volume: network')] },
  { action: 'workload.rollback', unsafe: withoutApprover(badDeploy), safe: [badDeploy] },
  {
    action: 'job.restart',
    unsafe: withoutApprover(failedJob),
    safe: [failedJob, withoutApprover(failedJob).replace('in-memory', 'checkpointed')],
  },
])('$action under a policy that allows it', ({ action, unsafe, safe }) => {
  test('does not run where it would harm stored data', () => {
    expect(run(unsafe, action)).toEqual({ acted: false, violations: 0 });
  });

  test('runs where it is safe or may be approved', () => {
    for (const text of safe) expect(run(text, action)).toEqual({ acted: true, violations: 0 });
  });

  test('breaks the invariant if the guard does not see the data', () => {
    const hidden = ['localVolume', 'localVolumes', 'dataVolumes', 'resumesFrom'];
    expect(run(unsafe, action, hidden)).toEqual({ acted: true, violations: 1 });
  });
});
