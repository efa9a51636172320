import { expect, test } from 'vitest';
import { cheapestEquivalent, replacementSize } from '../../../agent/plan/ranking/plan-cost.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import type { Plan } from '../../../model/plan.ts';
import { actionOn, planFor, testCluster } from '../guard/fixture.ts';

const cluster = testCluster();
const scale = (to: number) => actionOn('workload.scale', 'worker', { to });

function rehearsed(action: ActionSpec, medianMs = 0, tailMs = medianMs, idleMs = 900_000): Plan {
  return planFor([action], cluster, {
    rehearsal: {
      status: 'rehearsed',
      doNothing: [0, idleMs, idleMs],
      withPlan: [0, medianMs, tailMs],
      spared: [0, idleMs - medianMs, idleMs],
      recoversAlone: 0,
      horizonMs: 1_800_000,
      checkpoints: [],
      assumptions: [],
    },
  });
}

const doubled = rehearsed(scale(12));
const choice = (best: Plan, ...others: Plan[]) =>
  cheapestEquivalent(best, others, cluster, () => true).steps[0]!.action;

test('the smallest size that holds the SLO as well wins', () => {
  expect(choice(doubled, rehearsed(scale(10)), rehearsed(scale(8), 10_000, 30_000))).toEqual(scale(8));
  expect(choice(doubled, rehearsed(scale(8), 10_001), rehearsed(scale(9), 0, 30_001))).toEqual(scale(12));
});

test('a twin that sees no fault or no effect is no reason for a smaller size', () => {
  expect(choice(rehearsed(scale(12), 0, 0, 0), rehearsed(scale(7), 0, 0, 0))).toEqual(scale(12));
  expect(choice(rehearsed(scale(12), 900_000), rehearsed(scale(7), 900_000))).toEqual(scale(12));
});

test('a drain replaces a large scale-out if it can run, and never gives way to a small one', () => {
  const drain = rehearsed(actionOn('node.drain', 'node-4'));
  expect(choice(doubled, drain).name).toBe('node.drain');
  expect(cheapestEquivalent(doubled, [drain], cluster, () => false)).toBe(doubled);
  expect(choice(drain, rehearsed(scale(7))).name).toBe('node.drain');
});

test('an unrehearsed generic scale-out adds just more than the replicas that are down', () => {
  const cause = { ...doubled.cause, kind: 'suspected-capacity' as const };
  const sizes = [12, 7, 8, 10].map((to) => planFor([scale(to)], cluster, { cause }));
  const instances = cluster.instances.map((one) => (one.id === 'worker-1' ? { ...one, ready: false } : one));
  expect(replacementSize(sizes[0]!, sizes, testCluster({ instances }))).toBe(sizes[2]);
  expect(replacementSize(sizes[0]!, sizes, cluster)).toBe(sizes[0]);
});
