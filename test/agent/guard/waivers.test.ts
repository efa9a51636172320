import { expect, test } from 'vitest';
import { failedCheck, passedCheck } from '../../../agent/guard/check.ts';
import { checkLimits } from '../../../agent/guard/check-limits.ts';
import { limitTable } from '../../../agent/guard/limit-table.ts';
import { limitWaivers, listWaivedChecks, onlyRestoresCapacity } from '../../../agent/guard/waivers.ts';
import type { ActionName } from '../../../model/actions.ts';
import type { Instance } from '../../../model/inventory.ts';
import type { PlanKind } from '../../../model/plans/plan-kind.ts';
import { type Statement, statement, verbatimStatement } from '../../../model/statement.ts';
import { guardContextFor } from './expected-checks.ts';
import { actionOn, type GuardCase, policyWith, testCluster, testInstance } from './fixture.ts';

const restores = (given: GuardCase) => onlyRestoresCapacity(guardContextFor(given));

test.each<[ActionName, string, Partial<Instance>, boolean]>([
  ['instance.start', 'a', { state: 'stopped' }, true],
  ['instance.restart', 'a', { state: 'stopped' }, true],
  ['instance.stop', 'a', { state: 'stopped' }, false],
  ['instance.restart', 'a', {}, true],
  ['instance.restart', 'a', { state: 'paused' }, true],
  ['instance.restart', 'a', { state: 'pending' }, false],
  ['instance.restart', 'broker-1', {}, false],
  ['instance.start', 'a', {}, false],
  ['instance.reconnect-network', 'a', { networkAttached: false }, true],
  ['instance.reconnect-network', 'a', {}, false],
  ['node.reboot', 'a', {}, false],
])('%s of %s, an unhealthy instance with %j, only restores capacity: %s', (name, id, state, expected) => {
  const orders = testCluster().replicaGroups[0]!;
  const inventory = testCluster({
    instances: [testInstance(id, 'worker', 'node-1', state)],
    replicaGroups: [orders, { ...orders, id: 'empty', members: [] }],
  });
  expect(restores({ actions: [actionOn(name, id)], facts: { inventory, unhealthyInstances: new Set([id]) } })).toBe(
    expected,
  );
});

const facts = {
  inventory: testCluster({
    instances: [
      testInstance('down', 'worker', 'node-1', { state: 'stopped' }),
      testInstance('hung', 'worker', 'node-2'),
      testInstance('well', 'worker', 'node-3'),
    ],
  }),
  unhealthyInstances: new Set(['down', 'hung']),
};
const restarts = (...ids: string[]) => ({ facts, actions: ids.map((id) => actionOn('instance.restart', id)) });
const scales = (id: string, to: number) => ({ facts, actions: [actionOn('workload.scale', id, { to })] });

test('a scale-out restores capacity up to the declared size', () => {
  expect([3, 4, 6, 7].filter((to) => restores(scales('worker', to)))).toEqual([4, 6]);
  expect(['gateway', 'gone'].filter((id) => restores(scales(id, 1)))).toEqual(['gateway']);
});

test('a plan is no recovery if it is empty, disrupts anything, or rests on unverified telemetry', () => {
  expect(
    [restarts(), restarts('down', 'well'), { ...restarts('down'), plan: { trust: 'queried' } as const }].map(restores),
  ).toEqual([false, false, false]);
});

const why = verbatimStatement('test');

/** The checks that pass although every limit fails. */
function waivedFor(given: GuardCase, reason = why) {
  const failing = limitTable.map((limit) => ({
    ...limit,
    check: () => failedCheck(limit.name, 'deny', 'GUARD_STOP', reason),
  }));
  return checkLimits(failing, guardContextFor(given)).filter(({ ok }) => ok);
}

const budgets = ['limits.changeBudget.perTarget', 'limits.changeBudget.perCluster'];

test.each([
  ['capacity', 'capacity: {}', 'left-to-capacity', budgets],
  ['patch', 'patching: {}', 'left-to-patching', [...budgets, 'limits.holdDown', 'limits.breaker']],
] as const)('a %s plan under "%s" has its own pacing', (kind, section, code, names) => {
  expect(waivedFor({ plan: { kind }, policy: policyWith({}, section) })).toEqual(
    names.map((name) => passedCheck(name, statement(code, { why }))),
  );
});

test('an open breaker binds a patch too', () => {
  expect(waivedFor({ plan: { kind: 'patch' } }, { code: 'breaker-open' } as Statement)).toMatchObject([
    { name: 'limits.holdDown' },
  ]);
});

test('a recovery that touches a running instance stays within the storm limit', () => {
  const policy = policyWith({ recovery: '{ setAside: [storm] }' });
  const isWaived = (given: GuardCase) =>
    listWaivedChecks(waivedFor({ ...given, policy })).setAside?.includes('limits.storm');
  expect([restarts('down'), scales('worker', 6), restarts('down', 'hung'), restarts('well')].map(isWaived)).toEqual([
    true,
    true,
    false,
    undefined,
  ]);
});

test('a kind of plan that no limit binds is named in the error', () => {
  expect(() => waivedFor({ plan: { kind: 'newer' as PlanKind } })).toThrow(/newer/);
});

test('every waiver has a condition for the reference', () => {
  expect(Object.values(limitWaivers).filter(({ when }) => !when)).toEqual([]);
});
