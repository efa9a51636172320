import { expect, test } from 'vitest';
import { chooseByRehearsal } from '../../../agent/plan/ranking/choose.ts';
import type { Interval80, Plan, Rehearsal } from '../../../model/plan.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { scalePlan } from '../execute/plans.ts';

function rehearsed(spared: Interval80): Rehearsal {
  const some: Interval80 = [0, 0, 0];
  return {
    status: 'rehearsed',
    doNothing: [0, 100_000, 200_000],
    withPlan: some,
    spared,
    recoversAlone: 0,
    horizonMs: 1,
    checkpoints: [],
    assumptions: [],
  };
}

function candidate(playbook: string, rehearsal: Rehearsal): Plan {
  return { ...scalePlan({}), playbook, rehearsal };
}

const unknown: Rehearsal = { status: 'cannot-rehearse', why: verbatimStatement('x') };

test("the rules' order is kept if the twin cannot rehearse the first plan", () => {
  expect(
    chooseByRehearsal([candidate('a', unknown), candidate('b', rehearsed([60_000, 70_000, 80_000]))]).playbook,
  ).toBe('a');
});

test("a plan that is worse than doing nothing ranks last, unless the difference is below the twin's resolution", () => {
  const harmful = candidate('harmful', rehearsed([-90_000, -10_000, 0]));
  expect(chooseByRehearsal([harmful, candidate('page', unknown)]).playbook).toBe('page');
  expect(chooseByRehearsal([harmful]).playbook).toBe('harmful');
  expect(
    chooseByRehearsal([candidate('slow', rehearsed([-90_000, -9_999, 0])), candidate('page', unknown)]).playbook,
  ).toBe('slow');
});

test('a plan that ends the loss ranks above one that only reduces it, for the same cause only', () => {
  const eases = candidate('eases', rehearsed([0, 5_000, 20_000]));
  const ends = candidate('ends', rehearsed([20_000, 60_000, 90_000]));
  expect(chooseByRehearsal([eases, ends]).playbook).toBe('ends');
  expect(chooseByRehearsal([eases, candidate('gambles', rehearsed([-10_001, 60_000, 90_000]))]).playbook).toBe('eases');
  expect(chooseByRehearsal([eases, candidate('alike', rehearsed([20_000, 24_000, 90_000]))]).playbook).toBe('eases');
  const elsewhere = { ...ends, cause: { ...ends.cause, entity: { kind: 'instance' as const, id: 'worker-9' } } };
  expect(chooseByRehearsal([eases, elsewhere]).playbook).toBe('eases');
});
