import { expect, test } from 'vitest';
import { effectsOf } from '../../../agent/guard/effects.ts';
import { undoesAnEdit } from '../../../agent/guard/evidence/regression.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { undoPlanParts } from '../../../agent/plan/undo/undo-plan.ts';
import { recordedChange } from '../recorded-change.ts';
import { noonMs, testCluster } from './fixture.ts';

test.each([
  ['env.MAINTENANCE_MODE', false],
  ['env.DB_USER', false],
  ['spec.template.spec.containers[name=app].env[name=AWS_ACCESS_KEY_ID].value', false],
  ['env.USER_SERVICE_URL', true],
  ['env.PORT', true],
])('a change of %s may be undone unattended: %s', (path, holds) => {
  const change = recordedChange('worker', { fields: [{ path, before: '0', after: '1' }] });
  const inventory = testCluster({ recordedChanges: [change] });
  const targets = effectsOf(
    undoPlanParts([change]).steps.map(({ action }) => action),
    inventory,
  ).filter(({ isTarget }) => isTarget);
  expect(undoesAnEdit({ targets, topology: topologyOf(inventory), nowMs: noonMs } as never).holds).toBe(holds);
});
