import { expect, test } from 'vitest';
import { checkManualChange } from '../../../../agent/guard/limits/operator-activity.ts';
import { checkStateAfter } from '../../../../agent/guard/limits/state-after.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import type { FieldSource } from '../../../../model/changes/field-source.ts';
import type { Inventory } from '../../../../model/inventory.ts';
import { guardContextFor } from '../expected-checks.ts';
import { actionOn, noonMs, priorAction } from '../fixture.ts';
import { clusterWith, revertWith } from './cluster.ts';

const helm: FieldSource = { owner: 'Helm release shop/web', field: 'spec', reverts: 'at-deploy' };
const scale = actionOn('workload.scale', 'gateway', { to: 9 });
const rollback = actionOn('workload.rollback', 'gateway', { toVersion: 'v0' });
const enlarge = actionOn('storage.enlarge', 'worker-1', { volumeId: 'data', bytes: 2 ** 31 });
const checksOf = (action: ActionSpec, inventory: Inventory) =>
  checkStateAfter(guardContextFor({ actions: [action], facts: { inventory } })).map(
    ({ effect, code }) => `${effect} ${code}`,
  );

test.each([
  [helm, 'auto null'],
  [{ ...helm, resolve: 'helm upgrade --force-conflicts' }, 'ask GUARD_BREAKS_DEPLOY'],
])('a change of what %j declares is %s', (source, expected) => {
  const { action: revert, revertibleChanges } = revertWith({}, { source });
  const inventory = clusterWith(
    {
      gateway: { sources: [{ action: scale.name, ...source }] },
      'worker-1': { volumes: [{ id: 'data', bytes: 1, source }] },
    },
    { revertibleChanges },
  );
  for (const action of [scale, revert, enlarge]) expect(checksOf(action, inventory)).toEqual([expected]);
  expect(checksOf(rollback, inventory)).toEqual([]);
});

const gateway = { rollout: 'rolling', rolloutOutage: true } as const;

test('the rollback of an outage asks until an instance fails or the deadline passes', () => {
  expect(checksOf(rollback, clusterWith({ gateway }))).toEqual(['ask GUARD_STATE_UNKNOWN']);
  expect(checksOf(rollback, clusterWith({ gateway, 'gateway-1': { state: 'crash-looping' } }))).toEqual([]);
  expect(checksOf(rollback, clusterWith({ gateway: { ...gateway, rollout: 'stuck' } }))).toEqual([]);
});

test("after an operator's deploy, only the rollback of an outage may be approved at once", () => {
  const history = [priorAction({ by: 'person', target: rollback.target, atMs: noonMs - 60_000 })];
  const effectOf = (action: ActionSpec, inventory: Inventory) =>
    checkManualChange(guardContextFor({ actions: [action], facts: { inventory, history } })).effect;
  const down = clusterWith({ gateway });
  expect([effectOf(rollback, down), effectOf(scale, down), effectOf(rollback, clusterWith({}))]).toEqual([
    'ask',
    'deny',
    'deny',
  ]);
});
