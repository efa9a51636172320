import { expect, test } from 'vitest';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { withStopTimeout } from '../../../agent/plan/playbooks/stop-timeout.ts';
import { actionOn, testCluster, testInstance, testStep } from '../guard/fixture.ts';

test.each([
  ['works', { stopTimeoutMs: 120_000 }, 120_000, 170_000],
  ['declares less than the playbook', { stopTimeoutMs: 1_000 }, 10_000, 60_000],
  ['declares nothing', {}, 10_000, 60_000],
  ['hangs', { stopTimeoutMs: 120_000, ready: false }, 10_000, 60_000],
])('the grace period of a restart for an instance that %s', (_, more, graceMs, timeoutMs) => {
  const topology = topologyOf(testCluster({ instances: [testInstance('broker-1', 'broker', 'node-1', more)] }));
  const bound = withStopTimeout(testStep(actionOn('instance.restart', 'broker-1')), topology, []);
  expect(bound).toMatchObject({ action: { params: { graceMs } }, timeoutMs });
});
