import { expect, test } from 'vitest';
import { hasFailedSince } from '../../../agent/guard/recovery-pace.ts';
import { act, noonMs, past, planFor } from './fixture.ts';

test.each([
  ['failed', true],
  ['inconclusive', true],
  ['succeeded', false],
  ['error', false],
] as const)('a first group that ended as %s says that the cause is elsewhere: %s', (outcome, says) => {
  const plan = planFor([act('instance.restart', 'worker-4')]);
  const first = past({
    name: 'instance.restart',
    incidentId: plan.incidentId,
    decisionId: 'D-99',
    atMs: noonMs - 30_000,
    outcome,
  });
  expect(hasFailedSince([first], plan, noonMs)).toBe(says);
});

test('a generic scale-out that did not help its SLO holds back no restart', () => {
  const plan = planFor([act('instance.restart', 'worker-4')]);
  const scaled = past({ name: 'workload.scale', incidentId: plan.incidentId, outcome: 'failed' });
  expect(hasFailedSince([scaled], plan, noonMs)).toBe(true);
  expect(hasFailedSince([{ ...scaled, cause: 'suspected-capacity' }], plan, noonMs)).toBe(false);
});
