import { describe, expect, test } from 'vitest';
import { decideVerdict } from '../../../agent/guard/decide.ts';
import { nodesWorthLeaving } from '../../../agent/monitor/lost-domain.ts';
import { actionOn, type GuardCase, guardInputFor, planFor, policyOf, testCluster } from '../guard/fixture.ts';
import { range } from './storm-cluster.ts';

const policyLimiting = (limits: object = {}) =>
  policyOf(
    JSON.stringify({
      version: 1,
      name: 'test',
      extends: 'ask@2',
      timezone: 'UTC',
      people: { oncall: { users: ['unix:maria'] } },
      limits,
    }),
  );

const deniedBy = (given: GuardCase) =>
  decideVerdict(guardInputFor({ policy: policyLimiting(), ...given }))
    .checks.filter(({ ok, effect, name }) => !ok && effect === 'deny' && name.startsWith('limits.'))
    .map(({ name }) => name);

describe('a plan of a repair in waves, while another plan runs in another zone', () => {
  const running = planFor([actionOn('instance.restart', 'broker-2')], testCluster(), { decisionId: 'D-2' });
  const need = { from: [], need: 1, oneFromEach: false, expiresMs: 60_000 };
  const caseOf = (state: string, otherRepair = 'INC-9 instance.restart', more: GuardCase = {}): GuardCase => ({
    approval: { state, answers: [], need } as never,
    facts: {
      inFlight: [running],
      repairInWavesOf: (plan) => (plan === running ? otherRepair : 'INC-9 instance.restart'),
    },
    ...more,
  });
  const both = ['limits.oneFailureDomainAtATime', 'limits.targetsAtOnce'];

  test('does not wait for a plan of the same repair once it is approved', () => {
    expect(deniedBy(caseOf('approved'))).toEqual([]);
  });

  test('waits without an approval, and for a plan of another repair', () => {
    expect(deniedBy(caseOf('requested'))).toEqual(both);
    expect(deniedBy(caseOf('approved', 'INC-9 workload.scale'))).toEqual(both);
  });

  test('keeps each limit that the policy sets itself', () => {
    const under = (limits: object) => deniedBy(caseOf('approved', undefined, { policy: policyLimiting(limits) }));
    expect(under({ targetsAtOnce: 1 })).toEqual(['limits.targetsAtOnce']);
    expect(under({ oneFailureDomainAtATime: true })).toEqual(['limits.oneFailureDomainAtATime']);
  });
});

/** Fifty nodes in three zones, of which the first are down. */
function clusterLosing(count: number) {
  const [first] = testCluster().nodes;
  const nodes = range(50, 1).map((n) => ({
    ...first!,
    id: `node-${n}`,
    zoneId: `zone-${'abc'[n % 3]}`,
    state: n > 50 - count ? ('not-ready' as const) : ('ready' as const),
  }));
  return testCluster({ nodes });
}

describe('nodes that are lost in several zones', () => {
  const drains = (count: number) => range(count, 51 - count).map((n) => actionOn('node.drain', `node-${n}`));
  const cause = { kind: 'node-crash', entity: { kind: 'node', id: 'node-50' }, confidence: 1, signals: 1 } as const;
  const caseOf = (count: number): GuardCase => ({
    actions: drains(count),
    plan: { cause },
    facts: { inventory: clusterLosing(10) },
  });

  test('are worth leaving only while they are at most a fifth of the cluster', () => {
    expect([10, 11].map((count) => nodesWorthLeaving(clusterLosing(count)).size)).toEqual([10, 0]);
  });

  test('are drained by one plan, as one target and one change', () => {
    expect(deniedBy(caseOf(10))).toEqual([]);
  });

  test('count one by one beside a node that is up, and under limits that the policy sets', () => {
    expect(deniedBy(caseOf(11))).toContain('limits.targetsAtOnce');
    const policy = policyLimiting({ targetsAtOnce: 3, changeBudget: { perCluster: '6 per 1h' } });
    expect(deniedBy({ ...caseOf(10), policy })).toEqual(['limits.targetsAtOnce', 'limits.changeBudget.perCluster']);
  });
});
