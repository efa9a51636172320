import { describe, expect, test } from 'vitest';
import type { ClusterFacts } from '../../../../agent/guard/facts.ts';
import { checkDataSourcesAgree } from '../../../../agent/guard/limits/agreement.ts';
import { unmatchedMemberVeto } from '../../../../agent/guard/limits/unmatched.ts';
import { checkVetoes } from '../../../../agent/guard/limits/vetoes.ts';
import type { MemberMatch } from '../../../../agent/monitor/match-members.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import type { MemberClue } from '../../../../model/cluster/membership.ts';
import type { EntityRef } from '../../../../model/entity.ts';
import type { Instance, SourceContradiction, Veto } from '../../../../model/inventory.ts';
import type { Approval } from '../../../../model/plans/approval.ts';
import { statement } from '../../../../model/statement.ts';
import { asking, denying, guardContextFor, passing } from '../expected-checks.ts';
import { actionOn, noonMs, planFor, testApproval, testCluster, testInstance } from '../fixture.ts';

describe('an integration that does not answer', () => {
  const silentFor = (ms: number, approval: Approval | null = null) =>
    checkVetoes(
      guardContextFor({
        actions: [actionOn('node.drain', 'node-1')],
        approval,
        facts: { silences: [{ by: 'kafka', about: new Set(['broker-1']), sinceMs: noonMs - ms }] },
      }),
    );
  const unheard = (silentMs: number) => statement('source-unheard', { source: 'kafka', silentMs });

  test('denies for 15 s, and then needs an approval that was given since', () => {
    const why = unheard(15_000);
    expect(silentFor(14_999)).toEqual(denying('objections', 'GUARD_OBJECTION', unheard(14_999), 2_000));
    for (const approval of [null, testApproval(), testApproval({ atMs: 0, state: 'requested' })])
      expect(silentFor(15_000, approval)).toEqual(asking('objections', 'GUARD_OBJECTION', why));
    expect(silentFor(15_000, testApproval({ atMs: noonMs - 1 }))).toEqual(
      denying('objections', 'GUARD_OBJECTION', statement('approved-before-silence', { why })),
    );
  });
});

test('a veto can be limited to some actions, or spare rollouts, and says how to waive it', () => {
  const checkOf = (more: Partial<Veto>, ...actions: ActionSpec[]) => {
    const veto = {
      by: 'k8s',
      instanceId: 'worker-1',
      code: 'DO_NOT_DISRUPT',
      of: { kind: 'job', id: 'j' },
      values: { n: 1 },
      ...more,
    } as const;
    return checkVetoes(guardContextFor({ actions, facts: { inventory: testCluster({ objections: [veto] }) } }));
  };
  const [restart, roll] = [actionOn('instance.restart', 'worker-1'), actionOn('workload.restart', 'worker')];
  const texts = { detail: 'annotated', waivedBy: 'a label' };
  const why = statement('objection', {
    source: 'k8s',
    instance: 'worker-1',
    of: 'job/j',
    objection: 'DO_NOT_DISRUPT',
    numbers: { n: 1 },
    ...texts,
  });
  expect(checkOf({ ...texts, onlyAgainst: ['instance.restart'] }, restart, roll)).toEqual(
    denying('objections', 'GUARD_OBJECTION', why),
  );
  expect([checkOf({ onlyAgainst: ['node.drain'] }, restart).ok, checkOf({ exceptRollouts: true }, roll).ok]).toEqual([
    true,
    true,
  ]);
  for (const check of [
    checkOf({}, roll),
    checkOf({ exceptRollouts: true }, restart),
    checkOf({ exceptHandovers: true }, actionOn('instance.drain', 'worker-1'), restart),
  ])
    expect(check.ok).toBe(false);
});

describe('an instance that could be an unmatched member', () => {
  const members = [...'abcdefg'].map((id) => ({ id, endpoint: { host: id, isUp: id !== 'a' } }) as MemberMatch);
  const clue = 'port';
  const suspects = new Map<string, MemberClue>([['pod', clue]]);
  const vetoOf = (state: Instance['state'], more: Partial<ClusterFacts> = {}) => {
    const unmatched = [
      { by: 'flink', members: null, suspects },
      { by: 'kafka', members, suspects },
    ];
    const inventory = testCluster({ instances: [testInstance('pod', 'broker', 'node-1', { state })] });
    return unmatchedMemberVeto(
      guardContextFor({ facts: { inventory, unmatched, ...more } }),
      new Set(['other', 'pod']),
    );
  };
  const veto = statement('members-unmatched', {
    source: 'kafka',
    instance: 'pod',
    clue,
    count: 6,
    members: [...'bcdef'],
  });

  test('is protected while it may be serving', () => {
    expect([vetoOf('running'), vetoOf('running', { inventory: testCluster() })]).toEqual([veto, veto]);
    for (const state of ['stopped', 'paused', 'pending', 'evicted'] as const) expect(vetoOf(state)).toBeNull();
  });

  test('is not protected if it is unhealthy and its own engine is unreachable', () => {
    const silent = (...names: string[]) => ({ silences: names.map((by) => ({ by, about: null, sinceMs: 0 })) });
    const unhealthy = { unhealthyInstances: new Set(['pod']) };
    expect(vetoOf('running', { ...unhealthy, ...silent('flink', 'kafka') })).toBeNull();
    for (const more of [unhealthy, silent('kafka'), { ...unhealthy, ...silent('flink') }])
      expect(vetoOf('running', more)).toEqual(veto);
  });
});

describe('sources that disagree', () => {
  const dispute = (entity: EntityRef, agoMs = 15_000) => ({
    entity,
    field: 'state',
    said: { docker: 'up' },
    sinceMs: noonMs - agoMs,
  });
  const [peer, group, queue] = [
    { kind: 'instance', id: 'broker-2' },
    { kind: 'replica-group', id: 'orders' },
    { kind: 'queue', id: 'orders' },
  ] as const;
  const restart = actionOn('instance.restart', 'broker-1');
  const checkOf = (action: ActionSpec, ...contradictions: SourceContradiction[]) =>
    checkDataSourcesAgree(
      guardContextFor({
        actions: [action],
        plan: { cause: { ...planFor([]).cause, entity: queue } },
        facts: { inventory: testCluster({ contradictions }) },
      }),
    );

  test('are judged by their oldest disagreement', () => {
    const why = statement('contradiction', {
      target: 'replica-group/orders',
      field: 'state',
      said: [{ source: 'docker', text: 'up' }],
    });
    expect(checkOf(restart, dispute(peer, 1), dispute(group), dispute(peer, 2))).toEqual(
      asking('agreement', 'GUARD_CONTRADICTED', why),
    );
    expect(checkOf(restart, dispute(group, 14_999))).toEqual(denying('agreement', 'GUARD_CONTRADICTED', why, 1));
  });

  test('matter for the cause and the target, and for peers only if something healthy is disrupted', () => {
    const cordon = actionOn('node.cordon', 'node-1');
    for (const check of [
      checkOf(restart, dispute(peer)),
      checkOf(cordon, dispute(queue)),
      checkOf(cordon, dispute(cordon.target)),
    ])
      expect(check.effect).toBe('ask');
    expect(checkOf(cordon, dispute(peer))).toEqual(passing('agreement', statement('sources-agree')));
  });
});
