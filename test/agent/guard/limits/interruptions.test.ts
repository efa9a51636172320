import { expect, test } from 'vitest';
import type { Instance, Inventory } from '../../../../model/inventory.ts';
import { act, answer, approval, cluster, noonMs, policyWith } from '../fixture.ts';

const restart = act('instance.restart', 'worker-1');

function factsWith(change: Partial<Instance>, more: Partial<Inventory> = {}) {
  const instances = cluster().instances.map((one) => (one.id === 'worker-1' ? { ...one, ...change } : one));
  return { inventory: cluster({ instances, ...more }), unhealthyInstances: new Set(['worker-1']) };
}

test.each([restart, act('instance.stop', 'worker-1'), act('node.reboot', 'node-1')])(
  '$name waits for a shutdown until its grace period ends, even if approved',
  (action) => {
    const given = (change: Partial<Instance>) => ({
      actions: [action],
      facts: factsWith({ state: 'terminating', ...change }),
    });
    expect(answer(given({ graceEndsAtMs: noonMs + 1 }))).toBe('deny terminating');
    expect(answer({ ...given({ graceEndsAtMs: noonMs + 1 }), approval: approval() })).toBe('deny terminating');
    expect(answer(given({}))).toBe('deny terminating');
    expect(answer(given({ graceEndsAtMs: noonMs }))).toBe('auto any');
  },
);

test('a shutdown holds back neither the restart of a peer nor the reboot of a dead node', () => {
  const nodes = cluster().nodes.map((one) => (one.id === 'node-1' ? { ...one, state: 'not-ready' as const } : one));
  const facts = factsWith({ state: 'terminating' }, { nodes });
  expect(answer({ actions: [act('instance.restart', 'worker-2')], facts })).toBe('auto any');
  expect(answer({ actions: [act('node.reboot', 'node-1')], facts })).toBe('auto any');
});

test.each([restart, act('instance.start', 'worker-1'), act('workload.scale', 'worker', { to: 5 })])(
  '$name of a paused instance needs an approval unless the policy says otherwise',
  (action) => {
    const given = { actions: [action], facts: factsWith({ state: 'paused' }) };
    expect(answer(given)).toBe('ask limits.restartPaused');
    expect(answer({ ...given, approval: approval() })).toBe('auto any');
    expect(answer({ ...given, policy: policyWith({ restartPaused: 'auto' }) })).toBe('auto any');
    expect(answer({ ...given, policy: policyWith({ restartPaused: 'deny' }) })).toBe('deny limits.restartPaused');
  },
);

test.each([
  ['job-starts-empty', 'stopped', 'ask restartRisk'],
  ['job-starts-empty', 'running', 'ask restartRisk'],
  ['job-is-lost', 'running', 'ask restartRisk'],
  ['job-is-lost', 'stopped', 'auto any'],
] as const)('a restart where the %s and the instance is %s: %s', (kind, state, expected) => {
  const facts = factsWith({ state }, { restartRisks: [{ kind, entity: restart.target, job: 'counts' }] });
  expect(answer({ actions: [restart], facts })).toBe(expected);
  expect(answer({ actions: [restart], facts, approval: approval() })).toBe('auto any');
  expect(answer({ actions: [act('instance.restart', 'worker-2')], facts })).toBe('auto any');
});

test('a restart of a job that drops its state needs an approval', () => {
  const again = act('job.restart', 'job-1');
  const riskOf = (id: string) =>
    factsWith(
      {},
      { restartRisks: [{ kind: 'restart-drops-state', entity: { kind: 'job', id }, setting: 'stateless' }] },
    );
  expect(answer({ actions: [again], facts: riskOf('job-1') })).toBe('ask restartRisk');
  expect(answer({ actions: [again], facts: riskOf('job-1'), approval: approval() })).toBe('auto any');
  expect(answer({ actions: [again], facts: riskOf('job-2') })).toBe('auto any');
});
