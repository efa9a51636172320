import { expect, test } from 'vitest';
import { finalizePlan } from '../../../agent/plan/playbooks/bind-playbook.ts';
import { actionOn, planFor, testCluster } from '../guard/fixture.ts';
import { clusterWith } from '../guard/state-after/cluster.ts';
import { SteppedExecution } from './stepped-execution.ts';

function afterFirstRestart(): SteppedExecution {
  const plan = finalizePlan(planFor([1, 2].map((n) => actionOn('instance.restart', `worker-${n}`))), 'D-1', 1);
  return new SteppedExecution(plan, { inventory: clusterWith({ 'worker-1': { ready: false } }) }).succeed();
}

test.each([false, true])('a restart in turn waits for the previous instance (agent restarted: %s)', (crashes) => {
  const run = crashes ? afterFirstRestart().restart() : afterFirstRestart();
  expect(run.facts().poll(4_000).sent).toEqual(['apply s1']);
  expect(run.given({ inventory: testCluster() }).poll(8_000).sent).toEqual(['apply s1', 'apply s2']);
});

test('an instance that does not come back ends the plan', () => {
  expect(afterFirstRestart().facts().poll(180_000)).toMatchObject({
    sent: ['apply s1'],
    outcome: { result: 'failed' },
  });
});
