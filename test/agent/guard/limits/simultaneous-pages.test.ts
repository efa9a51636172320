import { expect, test } from 'vitest';
import { buildGuardContext } from '../../../../agent/guard/guard-input.ts';
import { checkNoOverlappingPlan } from '../../../../agent/guard/limits/safety-checks.ts';
import { actionOn, guardInputFor, planFor, testCluster } from '../fixture.ts';

const inventory = testCluster();
const page = actionOn('person.page', inventory.clusterId, { summary: 'look', severity: 3 });
const plans = { page: [page], restart: [actionOn('instance.restart', inventory.instances[0]!.id), page] };

test.each([
  ['page', 'page', 'INC-2', true],
  ['page', 'page', 'INC-1', false],
  ['page', 'restart', 'INC-2', false],
  ['restart', 'page', 'INC-2', false],
] as const)('a %s of INC-1 may start beside a %s of %s: %s', (own, other, incidentId, ok) => {
  const inFlight = [planFor(plans[other], inventory, { decisionId: 'D-7', incidentId })];
  const input = guardInputFor({ actions: plans[own], plan: { incidentId: 'INC-1' }, facts: { inFlight } });
  expect(checkNoOverlappingPlan(buildGuardContext({ ...input, suppose: null })).ok).toBe(ok);
});
