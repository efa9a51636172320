import { expect, test } from 'vitest';
import { checkInventoryCollapse } from '../../../../agent/guard/limits/safety-checks.ts';
import { serverlessActionViolation, warmUpViolation } from '../../../../agent/guard/limits/serverless.ts';
import { checkActionsSupported } from '../../../../agent/guard/limits/targets.ts';
import type { ActionHistoryEntry } from '../../../../agent/knowledge/track-record.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import { statement } from '../../../../model/statement.ts';
import { denying, guardContextFor } from '../expected-checks.ts';
import { actionOn, noonMs, policyWith, priorAction, testCluster } from '../fixture.ts';

const serverless = {
  platform: 'knative',
  serviceId: 'fn',
  trafficShare: 1,
  ownerMin: 0,
  max: null,
  idleAfterMs: 1,
  warm: 1,
};
const inventory = testCluster({
  workloads: testCluster().workloads.map((one) => (one.id === 'worker' ? { ...one, serverless } : one)),
});
const warm = (to: number, id = 'worker') => actionOn('workload.keep-warm', id, { to });

function violationOf(
  action: ActionSpec,
  service = 'fn: { load: requests, ceiling: 3, mode: act }',
  history: ActionHistoryEntry[] = [],
) {
  const { capacity } = policyWith({}, `capacity: { changesPerHour: 1, serverless: { ${service} } }`);
  return warmUpViolation(action, capacity!, guardContextFor({ facts: { inventory, history } }));
}

test('a serverless workload is kept warm, and any other is scaled', () => {
  const actions = [
    warm(2),
    actionOn('workload.scale', 'gateway'),
    actionOn('workload.restart', 'worker'),
    warm(2, 'gateway'),
    actionOn('workload.scale', 'worker'),
  ];
  expect(actions.map((action) => serverlessActionViolation(action, inventory))).toEqual([
    null,
    null,
    null,
    statement('not-serverless', { target: 'gateway' }),
    statement('scaled-by-platform', { platform: 'knative', target: 'worker' }),
  ]);
});

test('more warm replicas need an entry that acts, and stay within its ceiling', () => {
  expect([violationOf(warm(1), ''), violationOf(warm(3))]).toEqual([null, null]);
  expect(violationOf(warm(4))).toEqual(statement('above-ceiling', { to: 4, ceiling: 3 }));
  for (const why of [violationOf(warm(2), ''), violationOf(warm(1, 'gateway'))])
    expect(why).toEqual(statement('warm-up-not-planned'));
  expect(violationOf(warm(2), 'fn: { load: requests, mode: recommend }')).toEqual(statement('only-recommends'));
});

test("changesPerHour counts other plans' warm-ups of the same workload", () => {
  const after = (more: Partial<ActionHistoryEntry>) =>
    violationOf(warm(2), undefined, [priorAction({ ...warm(1), atMs: noonMs - 3_599_999, ...more })]);
  expect(after({})).toEqual(statement('warmed-too-often', { changes: 1 }));
  for (const more of [
    { atMs: noonMs - 3_600_000 },
    { decisionId: 'D-1' },
    { name: 'workload.restart' },
    warm(1, 'gateway'),
  ] as const)
    expect(after(more)).toBeNull();
});

test('scaling a serverless workload is denied as unsupported', () => {
  const context = guardContextFor({ actions: [warm(2), actionOn('workload.scale', 'worker')], facts: { inventory } });
  expect(checkActionsSupported(context)).toEqual(
    denying(
      'supportedActions',
      'GUARD_UNSUPPORTED_ACTION',
      statement('scaled-by-platform', { platform: 'knative', target: 'worker' }),
    ),
  );
});

test('without any instance, only a warm-up passes, and only if scaling to zero explains it', () => {
  const wanting = (desired: number, { workloads } = inventory) => workloads.map((one) => ({ ...one, desired }));
  const isDenied = (workloads = wanting(0), actions = [warm(2)], baselineInstances = 0) =>
    checkInventoryCollapse(
      guardContextFor({ actions, facts: { baselineInstances, inventory: { ...inventory, instances: [], workloads } } }),
    ).effect === 'deny';
  expect(isDenied()).toBe(false);
  expect(isDenied(wanting(1))).toBe(true);
  expect(isDenied(wanting(0, testCluster()))).toBe(true);
  expect(isDenied(wanting(0), [warm(2), actionOn('workload.restart', 'worker')])).toBe(true);
  expect(isDenied(wanting(0), [warm(2)], 1)).toBe(true);
});
