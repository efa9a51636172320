import { expect, test } from 'vitest';
import { checkErrorBudget, checkEvidenceTrust } from '../../../../agent/guard/limits/trust.ts';
import type { ActionSpec } from '../../../../model/actions.ts';
import type { Plan } from '../../../../model/plan.ts';
import { statement } from '../../../../model/statement.ts';
import type { SloStatus } from '../../../../model/telemetry/slo-status.ts';
import { asking, guardContextFor, passing } from '../expected-checks.ts';
import { actionOn, planFor, policyWith } from '../fixture.ts';

const checkOf = (plan: Partial<Plan>, ...actions: ActionSpec[]) =>
  checkEvidenceTrust(guardContextFor({ plan, actions }));
const scale = actionOn('workload.scale', 'worker');
const warm = actionOn('workload.keep-warm', 'worker');
const mayScale = passing('evidence', statement('queried-may-scale'));
const asks = asking('evidence', 'GUARD_EVIDENCE', statement('only-queried'));

test('queried data justifies only scaling and paging, and pushed data nothing', () => {
  expect([checkOf({ trust: 'queried' }, scale), checkOf({ trust: 'queried' }, scale, warm)]).toEqual([mayScale, asks]);
  expect(checkOf({ trust: 'queried' }, actionOn('person.page', 'test'))).toEqual(
    passing('evidence', statement('only-calls', { why: asks.why })),
  );
  expect(checkOf({ trust: 'pushed' }, scale)).toEqual(asking('evidence', 'GUARD_EVIDENCE', statement('only-pushed')));
});

test('a capacity plan may also keep replicas warm on queried data, but not drain a node', () => {
  const plan = {
    trust: 'queried',
    kind: 'capacity',
    cause: { ...planFor([]).cause, kind: 'planned-capacity' },
  } as const;
  expect([checkOf(plan, warm), checkOf(plan, actionOn('node.drain', 'node-4'))]).toEqual([mayScale, asks]);
});

test('of the SLOs with the name, the one with the least error budget counts, unless it was pushed', () => {
  const budgetOf = (more: Partial<SloStatus>) => {
    const slos = Object.entries({ 'east/lag': 0.9, 'west/lag': 0.1, lag: 0.8, flag: 0 }).map(
      ([sloId, budgetRatio]) => ({ sloId, budgetRatio, value: 1, good: true, badMs: 0, ...more }),
    );
    return checkErrorBudget(
      guardContextFor({
        policy: policyWith({ errorBudget: '{ slo: lag, under: 0.2, effect: ask }' }),
        facts: { slos },
      }),
    );
  };
  expect(budgetOf({})).toEqual(
    asking(
      'limits.errorBudget',
      'GUARD_ERROR_BUDGET',
      statement('error-budget-left', { slo: 'lag', ratio: 0.1, minRatio: 0.2 }),
    ),
  );
  expect(budgetOf({ trust: 'pushed' })).toEqual(
    passing('limits.errorBudget', statement('error-budget-pushed', { slo: 'lag' })),
  );
});
