import { expect, test } from 'vitest';
import { ReviewTurns } from '../../../agent/plan/review-turns.ts';
import { recordedChange } from '../recorded-change.ts';
import { range, StormCluster } from './storm-cluster.ts';

test.each([
  ['a storm', 'INC-0009', 3],
  ['no storm', undefined, 25],
])('plans that reach ten workloads, in %s: reviews in one step', (_, stormId, expected) => {
  const turns = new ReviewTurns({ planner: {}, analysis: { shed: [] } } as never, 0);
  const candidate = { plan: { blastRadius: { workloads: range(10) } } };
  let reviews = 0;
  for (; turns.isTurnOf({ pending: null } as never); reviews++) turns.spend({ stormId } as never, [candidate] as never);
  expect(reviews).toBe(expected);
});

test.each([
  ['one deploy is undone whole, by the plan of one fault', { deploy: { name: 'shop' } }, [8]],
  ['the same edit of many workloads is undone by a plan for each', {}, range(8).map(() => 1)],
])('in a storm, %s', (_, more, sizes) => {
  const actions = ['instance.restart', 'change.revert'] as const;
  const owns = ['cluster', 'instance', 'workload', 'node'] as const;
  const integrations = [{ name: 'engine', trust: 'engine', owns, actions }] as const;
  const cluster = new StormCluster(16, { extends: 'ask@2' }, { integrations });
  const recordedChanges = range(8).map((n) => recordedChange(`w${n}`, { atMs: cluster.nowMs, ...more }));
  cluster.more = { ...cluster.more, recordedChanges };
  for (const { entity } of recordedChanges)
    cluster.observe({
      kind: 'event',
      name: 'workload.deployed',
      attributes: {},
      source: 'engine',
      observedAtMs: cluster.nowMs,
      entity,
    });
  for (const n of range(8)) cluster.set(`w${n}-`, { ready: false, startedAtMs: cluster.nowMs });
  cluster.untilAsked().run(30);
  const asking = [...cluster.agent.knowledge.decisions.values()].filter(
    ({ approval, plan }) => approval?.state === 'requested' && plan.parts === undefined,
  );
  expect(asking.map(({ plan }) => plan.undoes?.length)).toEqual(sizes);
  expect(cluster.requests()).toHaveLength(1);
});
