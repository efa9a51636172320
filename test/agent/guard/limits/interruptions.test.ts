import { describe, expect, test } from 'vitest';
import { checkInterruptions, checkTerminating } from '../../../../agent/guard/limits/interruptions.ts';
import type { RestartRisk } from '../../../../model/actions/restart-risk.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import type { NodeGroup } from '../../../../model/capacity/node-group.ts';
import type { Instance, Inventory } from '../../../../model/inventory.ts';
import { statement } from '../../../../model/statement.ts';
import { asking, denying, guardContextFor } from '../expected-checks.ts';
import { actionOn, noonMs, policyWith, testApproval, testCluster, verdictFor } from '../fixture.ts';

const restart = actionOn('instance.restart', 'worker-1');

function factsWith(change: Partial<Instance>, more: Partial<Inventory> = {}) {
  const instances = testCluster().instances.map((one) => (one.id === 'worker-1' ? { ...one, ...change } : one));
  return { inventory: testCluster({ instances, ...more }), unhealthyInstances: new Set(['worker-1']) };
}

test.each([restart, actionOn('instance.stop', 'worker-1'), actionOn('node.reboot', 'node-1')])(
  '$name waits for a shutdown until its grace period ends, even if approved',
  (action) => {
    const given = (change: Partial<Instance>) => ({
      actions: [action],
      facts: factsWith({ state: 'terminating', ...change }),
    });
    expect(verdictFor(given({ graceEndsAtMs: noonMs + 1 }))).toBe('deny terminating');
    expect(verdictFor({ ...given({ graceEndsAtMs: noonMs + 1 }), approval: testApproval() })).toBe('deny terminating');
    expect(verdictFor(given({}))).toBe('deny terminating');
    expect(verdictFor(given({ graceEndsAtMs: noonMs }))).toBe('auto any');
  },
);

test('a shutdown blocks neither the restart of a peer nor the reboot of a dead node', () => {
  const nodes = testCluster().nodes.map((one) => (one.id === 'node-1' ? { ...one, state: 'not-ready' as const } : one));
  const facts = factsWith({ state: 'terminating' }, { nodes });
  expect(verdictFor({ actions: [actionOn('instance.restart', 'worker-2')], facts })).toBe('auto any');
  expect(verdictFor({ actions: [actionOn('node.reboot', 'node-1')], facts })).toBe('auto any');
});

test.each([restart, actionOn('instance.start', 'worker-1'), actionOn('workload.scale', 'worker', { to: 5 })])(
  '$name of a paused instance needs an approval unless the policy says otherwise',
  (action) => {
    const given = { actions: [action], facts: factsWith({ state: 'paused' }) };
    expect(verdictFor(given)).toBe('ask limits.restartPaused');
    expect(verdictFor({ ...given, approval: testApproval() })).toBe('auto any');
    expect(verdictFor({ ...given, policy: policyWith({ restartPaused: 'auto' }) })).toBe('auto any');
    expect(verdictFor({ ...given, policy: policyWith({ restartPaused: 'deny' }) })).toBe('deny limits.restartPaused');
  },
);

test.each([
  ['job-starts-empty', 'stopped', 'ask restartRisk'],
  ['job-starts-empty', 'running', 'ask restartRisk'],
  ['job-is-lost', 'running', 'ask restartRisk'],
  ['job-is-lost', 'stopped', 'auto any'],
] as const)('a restart with risk %s of an instance that is %s: %s', (kind, state, expected) => {
  const facts = factsWith({ state }, { restartRisks: [{ kind, entity: restart.target, job: 'counts' }] });
  expect(verdictFor({ actions: [restart], facts })).toBe(expected);
  expect(verdictFor({ actions: [restart], facts, approval: testApproval() })).toBe('auto any');
  expect(verdictFor({ actions: [actionOn('instance.restart', 'worker-2')], facts })).toBe('auto any');
});

test('a restart of a job that drops its state needs an approval', () => {
  const again = actionOn('job.restart', 'job-1');
  const riskOf = (id: string) =>
    factsWith(
      {},
      { restartRisks: [{ kind: 'restart-drops-state', entity: { kind: 'job', id }, setting: 'stateless' }] },
    );
  expect(verdictFor({ actions: [again], facts: riskOf('job-1') })).toBe('ask restartRisk');
  expect(verdictFor({ actions: [again], facts: riskOf('job-1'), approval: testApproval() })).toBe('auto any');
  expect(verdictFor({ actions: [again], facts: riskOf('job-2') })).toBe('auto any');
});

test.each([
  actionOn('node.drain', 'node-1'),
  actionOn('node.reboot', 'node-1'),
  actionOn('workload.scale', 'worker', { to: 5 }),
])('$name risks the job of an instance that it ends, but reruns no one-shot task', (action) => {
  const verdictWith = (...restartRisks: RestartRisk[]) =>
    verdictFor({ actions: [action], facts: factsWith({}, { restartRisks }) });
  expect(verdictWith({ kind: 'job-starts-empty', entity: restart.target, job: 'counts' })).toBe('ask restartRisk');
  expect(verdictWith({ kind: 'may-be-one-shot', entity: restart.target, exitCode: 1, ranMs: 1 })).toBe('auto any');
});

test.each([
  ['no role', {}, 137, 'ask restartRisk'],
  ['a guessed role', { isDeclaredStateless: true, isRoleGuessed: true }, 137, 'ask restartRisk'],
  ['a confirmed role', { isDeclaredStateless: true }, 137, 'auto any'],
  ['a confirmed role', { isDeclaredStateless: true }, 0, 'ask restartRisk'],
] as const)('a possible job with %s (%j) that exited with %i gets: %s', (_, role, exitCode, verdict) => {
  const restartRisks = [{ kind: 'may-be-one-shot', entity: restart.target, exitCode, ranMs: 1 } as const];
  const workloads = factsWith({}, {}).inventory.workloads.map((workload) => ({ ...workload, ...role }));
  expect(verdictFor({ actions: [restart], facts: factsWith({}, { restartRisks, workloads }) })).toBe(verdict);
});

describe('an instance that is shutting down', () => {
  const nodeGroups = [
    { id: 'pool', control: { by: 'agent' }, members: [{ id: 'i-1', nodeId: 'node-1' }] },
  ] as unknown as NodeGroup[];
  const checksOf = (action: ActionSpec, more: Partial<Inventory> = {}) =>
    checkTerminating(
      guardContextFor({ actions: [action], facts: factsWith({ state: 'terminating' }, { nodeGroups, ...more }) }),
    );

  test.each([
    actionOn('node.park', 'node-1'),
    actionOn('node-group.park-node', 'pool', { member: 'i-1' }),
    actionOn('node-group.remove-node', 'pool', { member: 'i-1' }),
  ])('delays $name, if its node is known to be up', (action) => {
    const why = statement('instance-terminating', { instance: 'worker-1', leftMs: null });
    expect(checksOf(action)).toEqual([denying('terminating', 'GUARD_TERMINATING', why, 2_000)]);
    expect(checksOf(action, { nodes: [] })).toEqual([]);
  });

  test.each([
    actionOn('node.drain', 'node-1'),
    actionOn('workload.restart', 'worker'),
    actionOn('instance.start', 'worker-1'),
    actionOn('job.restart', 'worker-1'),
  ])('does not delay $name', (action) => expect(checksOf(action)).toEqual([]));
});

test('a paused instance is named if it is stopped itself, but not if its node reboots', () => {
  const checksOf = (action: ActionSpec) =>
    checkInterruptions(guardContextFor({ actions: [action], facts: factsWith({ state: 'paused' }) }));
  expect(checksOf(actionOn('instance.stop', 'worker-1'))).toEqual([
    asking(
      'limits.restartPaused',
      'GUARD_INSTANCE_PAUSED',
      statement('instance-paused', { instance: 'worker-1', effect: 'ask' }),
    ),
  ]);
  expect([actionOn('node.reboot', 'node-1'), actionOn('instance.isolate', 'worker-1')].flatMap(checksOf)).toEqual([]);
});

test.each([
  ['may-be-one-shot', 'instance.start', true],
  ['may-be-one-shot', 'instance.isolate', false],
  ['restart-drops-state', 'job.restore', false],
  ['restart-drops-state', 'job.stop', false],
  ['job-is-lost', 'instance.stop', true],
  ['job-starts-empty', 'instance.start', true],
  ['job-starts-empty', 'instance.isolate', false],
] as const)('the risk %s applies to %s: %s', (kind, name, applies) => {
  const action = actionOn(name, 'unlisted');
  const risk = { kind, entity: action.target } as RestartRisk;
  const checks = checkInterruptions(
    guardContextFor({ actions: [action], facts: factsWith({}, { restartRisks: [risk] }) }),
  );
  expect(checks).toEqual(
    applies ? [asking('restartRisk', 'GUARD_RESTART_RISK', statement('restart-risk', { risk }))] : [],
  );
});
