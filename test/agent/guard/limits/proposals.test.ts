import { expect, test } from 'vitest';
import { failedCheck } from '../../../../agent/guard/check.ts';
import { checkAutomatedProposal, isShortLivedDenial } from '../../../../agent/guard/limits/proposals.ts';
import { checkRehearsal } from '../../../../agent/guard/limits/trust.ts';
import { isReversible } from '../../../../agent/guard/reversible.ts';
import type { Plan, PlanStep, Proposer } from '../../../../model/plan.ts';
import { statement, verbatimStatement } from '../../../../model/statement.ts';
import { asking, denying, guardContextFor, passing } from '../expected-checks.ts';
import { actionOn, testStep } from '../fixture.ts';

const none = [0, 0, 0] as const;
const rehearsed = (sparedMs: number) =>
  ({
    status: 'rehearsed',
    doNothing: none,
    withPlan: none,
    spared: [0, sparedMs, 0],
    recoversAlone: 0,
    horizonMs: 1,
    checkpoints: [],
    assumptions: [],
  }) as const;
const scale = testStep(actionOn('workload.scale', 'worker'), { undo: actionOn('workload.scale', 'worker', { to: 6 }) });
const why = verbatimStatement('test');

function checksOf(step: PlanStep, more: Partial<Plan> = {}, source: Proposer['source'] = 'model') {
  const proposal = { source, by: null, reason: null, steps: [], clears: [] };
  return checkAutomatedProposal(guardContextFor({ plan: { steps: [scale, step], proposal, ...more } }));
}

test('only an operator may propose a severe action', () => {
  const reboot = testStep(actionOn('node.reboot', 'node-4'));
  expect(checksOf(reboot)).toEqual([
    denying('proposal.risk', 'GUARD_PROPOSAL_RISK', statement('machine-severe', { action: 'node.reboot' })),
  ]);
  expect(checksOf(reboot, {}, 'person')).toEqual([]);
});

test("a model's proposal is denied if it rehearses worse than doing nothing", () => {
  expect(checksOf(scale, { rehearsal: rehearsed(-10_000) })).toEqual([
    denying('proposal.rehearsal', 'GUARD_REHEARSAL', statement('reason-code', { code: 'GUARD_REHEARSAL' })),
  ]);
  expect([checksOf(scale, { rehearsal: rehearsed(-9_999) }), checksOf(scale)]).toEqual([[], []]);
});

test("a model's proposal stays denied if a twin that does not fit objects to it", () => {
  expect(checksOf(scale, { rehearsal: { status: 'cannot-rehearse', why, unfit: { objects: true } } })).toEqual([
    denying('proposal.rehearsal', 'GUARD_REHEARSAL', statement('unfit-twin-objects')),
  ]);
});

test.each([
  { ...scale, undo: null },
  testStep(actionOn('queue.pause-consumer', 'orders'), { undo: actionOn('queue.resume-consumer', 'orders') }),
])('a step without undo or of high risk needs a rehearsal: $action.name', (step) => {
  expect(checksOf(step)).toEqual([
    denying(
      'proposal.rehearsal',
      'GUARD_UNREHEARSED',
      statement('machine-unrehearsed', { action: step.action.name, why }),
    ),
  ]);
  expect(checksOf(step, { rehearsal: rehearsed(0) })).toEqual([]);
});

test.each([
  ['deny', 60_000, true],
  ['deny', 60_001, false],
  ['deny', null, false],
  ['ask', 1, false],
] as const)('%s for %s ms is a short-lived denial: %s', (effect, ms, expected) => {
  expect(isShortLivedDenial(failedCheck('limit', effect, 'GUARD_WINDOW', why, ms))).toBe(expected);
});

test("a data engine's rehearsal asks only if it objects, whatever its timings", () => {
  const checkOf = (objects: boolean) =>
    checkRehearsal(
      guardContextFor({
        plan: { rehearsal: { ...rehearsed(objects ? 0 : -60_000), service: { dataAwayMs: 5, objects } } },
      }),
    );
  const found = statement('data-rehearsed', { awayMs: 5 });
  expect([checkOf(true), checkOf(false)]).toEqual([
    asking('rehearsal', 'GUARD_REHEARSAL', found),
    passing('rehearsal', found),
  ]);
});

test('an action outside the catalogue is not reversible', () =>
  expect(isReversible('made.up' as never, false)).toBe(false));
